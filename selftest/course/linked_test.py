# Part of Raftlab, under the MIT License (see LICENSE).
"""A course's tests and scenarios are linked with the built framework, graded, and tried on our other designs."""

import json
import shutil
import subprocess
import unittest

from course_case import CourseCase, hidden_test

from handout.cut import solution_of
from handout.files import write_files
from handout.labs import ROOT, lab_of, load_labs

SCENARIO = "tests/raft/raft_2a_first-leader_hidden_test.play"
ELECTION = "play 1\nlab 2A\ntitle A \"leader\" \\ for ever\nelect n0\nexpect leader n0\n"


class Everyday(CourseCase):
    def test_a_scenario_is_a_test_with_points_and_a_misfit_is_a_skip(self):
        self.settle(points="Raft2A.FirstLeader = 7")
        (self.folder / SCENARIO).parent.mkdir(parents=True)
        (self.folder / SCENARIO).write_text(ELECTION, encoding="utf-16", newline="\r\n")
        self.write("tests/raft/raft_2a_misfit_test.play", "submit n0 a\n")
        self.tool("test", "FirstLeader", "Misfit", "--seeds", "2", "--json", "runs.json", "--course", self.folder, code=1)
        self.assertIn("the reference solution skips your test Raft2A.Misfit", self.tool("course", self.folder, code=2))
        runs = json.loads((self.work / "runs.json").read_text())["runs"]
        self.assertEqual({(run["test"], run["verdict"]) for run in runs},
                         {("Raft2A.FirstLeader", "pass"), ("Raft2A.Misfit", "skip")})
        self.assertRegex(self.tool("list", "FirstLeader", "--course", self.folder), r'A "leader" \\ for ever')

    def test_an_old_course_keeps_its_names_its_headers_and_its_grades(self):
        self.settle("1A = 100")
        self.write("known-tests.txt", "# raftlab-known-tests-1\n")
        helper = '#include "sim/failure.h"\nconstexpr char kWords[] = "my own";\nconstexpr bool kFails = %s;\n'
        self.write("tests/kvserver/kv_service.h", helper % "false")
        path = "tests/kvserver/kv_1a_own_test.cc"
        body = """if (kFails) sim::Fail(sim::Verdict::kSafety, absl::StrJoin(absl::StrSplit(kWords, ' '), "-"));"""
        source = '#include "tests/kvserver/kv_service.h"\n' + hidden_test("Kv1A", "PutAndGet", body)
        self.write(path, source)
        said = self.tool("course", self.folder, "--accept", "--publish", "course.json")
        self.assertRegex(said, "Kv1A.PutAndGet, too. Yours replaces it")
        self.assertEqual(self.tool("list", "--course", self.folder).count(" Kv1A.PutAndGet "), 1)

        shutil.copytree(ROOT / "kvserver", self.work / "class/ada/kvserver")
        server = self.work / "class/ada/kvserver/server.cc"
        # Quotes kvserver/server.cc: `.version = version + 1`
        server.write_text(server.read_text().replace(".version = version + 1", ".version = version + 2"))
        grade = ["grade", "class", "--seeds", "1", "--out", "grades", "--course", self.folder]

        # The test has passed, but its helper changes.
        self.write("tests/kvserver/kv_service.h", helper % "true")
        for words in (grade, ["course", self.folder], ["gradescope", "1A", "--course", self.folder]):
            self.assertRegex(self.tool(*words, code=2), "the reference solution fails your test Kv1A.PutAndGet .*my-own")
        self.assertEqual([name for name in ("grades", "autograder.zip") if (self.work / name).exists()], [])
        self.write("tests/kvserver/kv_service.h", helper % "false")

        self.tool(*grade)
        as_graded = self.exported()
        self.settle("1A = 100", points="Kv1A.PutAndGet = 200")
        expected = self.exported()
        self.assertNotEqual(expected, as_graded)
        for broken in ('#include "absent.h"\n' + source, source.replace("3", "three")):
            self.write(path, broken)
            self.assertEqual(self.exported(), expected)
        self.assertIn("as they were graded", self.tool("export", "all", "grades"))
        self.tool("grade", "class", "--seeds", "1", "--out", "grades", code=2)


class Long(CourseCase):
    def fair(self, *words, code=0):
        done = subprocess.run([ROOT / "lab", "course", "--fair", self.folder, *words], capture_output=True, text=True)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout

    def test_a_scenario_grades_and_an_export_sees_its_change(self):
        self.settle(points="Raft2A.FirstLeader = 50")
        self.write(SCENARIO, ELECTION.replace("elect", "elcet"))
        self.assertIn(f"{self.folder / SCENARIO}:4: ", self.tool("course", self.folder, code=2))
        self.write(SCENARIO, ELECTION)
        write_files(self.work / "class/ada", solution_of(lab_of("2A", load_labs()), "2A"))
        self.tool("grade", "class", "--seeds", "1", "--out", "grades", "--course", self.folder)
        self.assertEqual(float(self.exported()["ada"]["2A"]), 100)

        # Neither the points nor the place of the course are a part of the judge.
        self.folder = self.folder.rename(self.work / "moved")
        self.settle()
        self.assertNotIn("have changed", self.tool("export", "all", "grades", "--course", self.folder))
        self.write(SCENARIO, ELECTION + "submit n0 a\nrun 2s\nexpect applied a on n0\n")  # which needs 2B
        self.assertIn("The tests have changed since the grading of 2A", self.tool("export", "csv", "grades"))
        self.tool("grade", "grades/received", "--stages", "2A", "--seeds", "1", "--out", "grades")
        self.assertNotIn("have changed", self.tool("export", "csv", "grades"))
        self.assertLess(float(self.exported()["ada"]["2A"]), 100)

    def test_a_design_that_a_test_rejects_is_named(self):
        self.settle("2A = 50;2B = 50")
        self.write(SCENARIO, ELECTION)
        self.write("tests/raft/raft_2a_first-term_test.play", "timeout n0\nexpect term n0 1\n")  # not with pre-votes
        self.assertRegex(self.fair("FirstLeader"), r"Raft2A.FirstLeader: all \d+ designs pass")
        said = self.fair("FirstTerm", "--seeds", "3", code=1)
        self.assertRegex(said, r"NOT FAIR.\n  always_steady fails with 3 of 3 seeds")
        self.assertNotIn("reference", said)

    def test_the_designs_of_each_lab_build(self):
        labs = load_labs()
        stages = [stage for lab in labs for stage in lab.stages]
        self.settle(";".join(f"{stage} = {100 / len(stages)}" for stage in stages))
        for lab in labs:
            self.write(f"tests/{lab.folder}/a_hidden_test.cc",
                       f'#include "tests/harness/registry.h"\nLAB_TEST(Any{lab.stages[0]}, Empty, 1, "Nothing") {{}}\n')
        self.assertEqual(self.fair("--seeds", "1").count("designs pass"), len(labs))


if __name__ == "__main__":
    unittest.main()
