# Part of Raftlab, under the MIT License (see LICENSE).
"""What course.json has of a course's own lab, and which commands of the staff build that lab."""

import json
import shutil
import unittest

from course_case import CourseCase, hidden_test

from handout.course.publish import publication_of
from handout.course.published import parse_published
from handout.course.site import make_site
from handout.course.tests import helpers_in
from handout.cut import skeleton_of
from handout.files import bytes_of, write_files
from handout.labs import ROOT
from handout.usage_error import UsageError
from selftest.course.two_stages import lab_with_two_stages
from tools.install.folder.labs import labs_of
from tools.launcher.command_line import parse
from tools.launcher.staff_labs import of_grading, of_limits, of_names_in_course
from tools.launcher.table import read_table
from tools.launcher.workspace import open_tree


class PublishedLabs(CourseCase):
    def copy_batching(self):
        shutil.copytree(ROOT / "examples/batching", self.folder, dirs_exist_ok=True,
                        ignore=shutil.ignore_patterns("known-tests.txt"))

    def published(self):
        publication = publication_of(self.load())
        self.assertEqual((publication.problems, publication.obstacles), ([], []))
        return parse_published(bytes_of(publication.text), "it")

    def append(self, path, text):
        self.write(path, (self.folder / path).read_text() + text)

    def test_the_example_travels_without_its_solution_and_its_hidden_test(self):
        self.copy_batching()
        self.write("batch/notes.txt", "Mine.")
        published = self.published()
        self.assertCountEqual(published.files, [
            "batch/lab.json", "batch/program.cc", "handout/skeletons/batch/batcher.h", "handout/pages/6A.md",
            "handout/skeletons/batch/batcher.cc", "tests/batch/batch_6a_test.cc", "tests/batch/batch_cluster.h",
            "tests/batch/rules.h"])
        self.assertNotRegex(published.text, "open_batch_|LonelyProposer")
        self.settle("2A = 30;2B = 45;6A = 25", top='released = "2B"')
        self.assertNotRegex(self.published().text, "batch|6A")

    def test_a_lab_on_our_raft_comes_with_what_it_may_assume(self):
        self.copy_batching()
        self.settle("2A = 30;2B = 45;6A = 25", top='released = "6A";raft = "ours"')
        files = self.published().files
        self.assertIn("(2D.md#what-a-service-may-assume)", files["handout/pages/6A.md"])
        self.assertRegex(files["handout/pages/2D.md"], r"\A# From the page of 2D\n\n### What a service may assume\n")

    def test_a_folder_cuts_the_skeleton_of_a_handout_and_gets_no_later_stage(self):
        for kind, released in (("guided", "0A"), ("guided", "0B"), ("bare", "0A"), ("bare", "0B")):
            with self.subTest(kind=kind, released=released):
                write_files(self.folder, lab_with_two_stages())
                self.settle("0A = 50;0B = 50", top=f'released = "{released}";skeleton = "{kind}"')
                published, [own] = self.published(), self.load().own_labs
                received = labs_of(published)[0]
                for stage in received.stages:
                    self.assertEqual(*(skeleton_of(lab, stage, kind == "bare") for lab in (received, own)))
                self.assertEqual(received.stages[-1], released)
                self.assertEqual("roduct" in published.text, released == "0B")
                self.assertEqual("A hint" in published.text, kind == "guided")
                self.assertNotIn("For the staff", published.text)

    def test_a_lab_in_one_source_travels_as_its_skeleton(self):
        self.add_toy_lab()
        self.settle("0A = 100")
        skeleton = (self.folder / "handout/skeletons/toy/sum.cc").read_text()
        shutil.rmtree(self.folder / "handout/skeletons")
        solution = (self.folder / "toy/sum.cc").read_text()
        self.write("toy/sum.cc", f"#if LAB_SOLUTION\n{solution}#else\n{skeleton}#endif\n")
        published = self.published()
        self.assertEqual(skeleton_of(labs_of(published)[0], "0A"), {"toy/sum.cc": skeleton})
        self.assertNotIn("answer.sum", published.text)

    def test_a_leak_or_a_wrong_manifest_stops_the_publication(self):
        line = "  open_batch_.push_back(command);\n"
        solution = "".join(path.read_text() for path in sorted(ROOT.glob("examples/batching/batch/batcher.*")))
        for path, text, part in (
                ("batch/program.cc", line, "has a line of the solution"),
                ("tests/batch/batch_cluster.h", line, "has a line of the solution"),
                ("handout/pages/6A.md", line, "has a line of the solution"),
                ("handout/skeletons/batch/batcher.h", "// Batch6A.LonelyProposer\n", "names a hidden test"),
                ("handout/skeletons/batch/batcher.cc", solution, "contains your whole solution"),
                ("batch/program.cc", "#if LAB_SOLUTION\nint answer;\n#endif\n", "under #if LAB_SOLUTION")):
            with self.subTest(path=path, part=part):
                self.copy_batching()
                self.append(path, text)
                self.assertIn(part, "".join(publication_of(self.load()).problems))
        self.copy_batching()
        self.write("batch/lab.json", (self.folder / "batch/lab.json").read_text().replace('"share"', '"shares"'))
        self.assertIn("batch/lab.json has a field 'shares'", "".join(publication_of(self.load()).problems))

    def test_a_reader_refuses_a_lab_that_no_course_has(self):
        self.copy_batching()
        good = json.loads(self.published().text)
        manifest = json.loads(self.published().files["batch/lab.json"])
        outside = manifest["stages"][0] | {"edited": ["../lab"]}
        for folder, change, part in (
                ("batch", {"given": ["../../lab.cc"]}, "given"), ("batch", {"stages": []}, "stages"),
                ("batch", {"stages": [outside]}, "edited"), ("batch", {"lab": "7"}, "stages"),
                ("batch", {"builds_on": ["none"]}, "builds on none/"),
                ("raft", {}, "uses itself"), ("given", {}, "uses itself"), ("sim", {}, "uses itself")):
            text = json.dumps(good | {"files": [{"path": f"{folder}/lab.json", "text": json.dumps(manifest | change)}]})
            with self.subTest(folder=folder, change=change), self.assertRaisesRegex(UsageError, part):
                labs_of(parse_published(bytes_of(text), "it"))

    def test_a_stage_of_our_lab_is_refused_with_the_way_out(self):
        self.copy_batching()
        manifest = (self.folder / "batch/lab.json").read_text()
        self.write("batch/lab.json", manifest.replace('"6A"', '"2X"').replace('"6"', '"2"'))
        self.assertRaisesRegex(UsageError, 'cannot add a stage to it; .* "builds_on": ."raft"', self.load)

    def test_a_command_builds_a_lab_only_for_its_stages(self):
        self.copy_batching()
        workspace, commands = open_tree(ROOT), read_table(ROOT).commands
        grade = ["class", "--out", str(self.work / "grades")]
        for labs_of_line, name, words, labs in (
                (of_limits, "gradescope", ["2B"], ["raft"]), (of_limits, "gradescope", ["6A"], ["batch"]),
                (of_limits, "gradescope", ["--stages", "2B,6A"], ["raft", "batch"]),
                (of_grading, "grade", [*grade, "--stages", "2A"], ["raft"]),
                (of_grading, "grade", grade, ["raft", "batch"]),
                (of_names_in_course, "test", ["Batch6A.Burst"], ["batch"]),
                (of_names_in_course, "test", ["Burst"], ["raft", "batch"])):
            wanted = labs_of_line(workspace, parse(commands[name], [*words, "--course", str(self.folder)]))
            with self.subTest(words=words):
                self.assertEqual(make_site(self.load(), self.build(), wanted, with_programs=False).labs, labs)

    def build(self):
        """An empty build, beside which the sites of this test lie."""
        write_files(self.work, {"build/release/build.ninja": ""})
        return self.work / "build/release"

    def test_the_helpers_of_an_idle_lab_are_compiled_only_if_a_test_includes_them(self):
        files = {"tests/toy/steps.cc": "", "tests/raft/steps.cc": "",
                 "tests/toy/a_test.cc": '#include "tests/toy/steps.h"'}
        self.assertEqual(helpers_in(files, idle=["toy"]), ["tests/raft/steps.cc"])
        files["tests/raft/a_test.cc"] = '#include "tests/toy/steps.h"\n' + hidden_test("Raft2A", "Ours")
        self.assertEqual(helpers_in(files, idle=["toy"]), ["tests/toy/steps.cc", "tests/raft/steps.cc"])

    def test_released_takes_the_name_of_an_assignment(self):
        assignment = '[[assignments]];name = "The Log";stages = ["2B", "2C"]'
        for name in ("The Log", "the-log", "2B+2C", "2C"):
            self.settle("2A = 25;2B = 25;2C = 25;2D = 25", top=f'released = "{name}"', points=assignment)
            self.assertEqual(self.load().released, ["2A", "2B", "2C"])
        self.settle("2A = 50;2B = 25;2C = 25", top='released = "The Lag"', points=assignment)
        self.assertRaisesRegex(UsageError, "the nearest is The Log", self.load)


if __name__ == "__main__":
    unittest.main()
