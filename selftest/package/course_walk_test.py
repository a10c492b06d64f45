# Part of Raftlab, under the MIT License (see LICENSE).
"""Types the walk "course" of docs/planning.md with both packages: from a new course to a student's grade."""

import csv
import json
import re
import resource
import shutil
import tarfile
import unittest
from pathlib import Path

from course_server import CourseServer
from installed import BUILD, InstalledCase

from handout.files import write_files
from handout.labs import ROOT, version_of
from handout.site.installers import ARCHIVE_FOLDER, PROCESSORS, SHIPPED, archive_name
from selftest.package.installation import install_package

TEST = "tests/kvserver/kv_1a_first_test.cc"
FIRST_PUT = """#include "tests/harness/registry.h"
#include "tests/kvserver/kv_service.h"
LAB_TEST(Kv1A, FirstPut, 10, "A first Put") {
  tests::KvService(world, {}).CheckPut(0, "%s", "v", 0, tests::KvService::Outcome::%s);
}
"""


def cpu_seconds() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


class CourseWalk(InstalledCase):
    @classmethod
    def install(cls, prefix: Path) -> None:
        install_package(BUILD, prefix, with_staff=True)
        # Stand-ins for the release's portable archives, which take too long to build.
        shipped = prefix / "lib/raftlab-staff/programs" / SHIPPED
        shipped.mkdir(exist_ok=True)
        for processor in PROCESSORS:
            write_files(cls.work / processor, {"share/raftlab/VERSION": version_of(ROOT),
                                               "libexec/raftlab/facts.sh": f"processor={processor}\n"})
            with tarfile.open(shipped / archive_name(processor), "w:gz") as archive:
                archive.add(cls.work / processor, ARCHIVE_FOLDER)

    def setUp(self):
        self.environment |= {"CCACHE_DISABLE": "1"}
        self.server = CourseServer(self.work / "site/downloads")
        self.addCleanup(self.server.stop)

    def type(self, folder, block):
        """Prints the CPU time of each line."""
        said = ""
        for line in block.splitlines():
            before = cpu_seconds()
            said += self.run_in(folder, "bash", "-ec", line.replace("~/", f"{self.work}/"))
            print(f"{cpu_seconds() - before:6.1f} CPU seconds: {line.partition('  #')[0]}", flush=True)
        return said

    def test_the_first_way_of_the_manual(self):
        page = (ROOT / "docs/planning.md").read_text()
        begin, publish, correct, hand_in, grade = re.findall(r"(?s)<!-- run: course -->\n```sh\n(.*?)```", page)
        course, folder = self.work / "my-course", self.work / "my-labs"
        self.type(self.work, begin)
        self.type(self.work, publish)
        self.raftlab(self.work, "start", "1A", folder, "--course", self.server.address)
        self.solve(folder, "1A")
        self.assertIn("hidden tests give", self.type(folder, "raftlab test"))

        # A wrong test is refused. The instructor then publishes one that this student fails, and changes it.
        write_files(course, {TEST: FIRST_PUT % ("k", "kNoKey")})
        self.raftlab(self.work, "course", "--fair", course, "FirstPut", code=1, says="reference fails")
        self.raftlab(self.work, "course", course, code=2, says="the reference solution fails your test Kv1A.FirstPut")
        server, put = folder / "kvserver/server.cc", "Server::Put(const PutArgs& args) {"
        server.write_text(server.read_text().replace(put, put + 'if (args.key == "odd") return {.error = Error::kNoKey};'))
        write_files(course, {TEST: FIRST_PUT % ("odd", "kOk")})
        self.type(self.work, publish)
        self.raftlab(folder, "next", says="The test Kv1A.FirstPut is new")
        self.assertNotIn("All tests pass", self.raftlab(folder, "test", code=1, says="Kv1A.FirstPut"))
        write_files(course, {TEST: FIRST_PUT % ("k", "kOk")})
        self.type(self.work, correct)
        self.assertRegex(self.type(folder, hand_in), rf"(?s){TEST} has changed.*All tests pass.*Assignment 1A: due Sun")

        (self.work / "submissions").mkdir()
        shutil.copy(folder / "handin-1A.zip", self.work / "submissions/ada.zip")
        self.type(self.work, grade)
        with open(self.work / "points.csv", encoding="utf-8-sig", newline="") as table:
            self.assertEqual([(row["submission"], float(row["1A"])) for row in csv.DictReader(table)], [("ada", 100)])
        stored = next(self.work.glob("grades/received/ada/1A-*/run-1.json")).read_text()
        self.assertRegex(stored, "(?s)(?=.*Kv1A.FirstPut)(?=.*Kv1A.KeysWithOnePrefix)")
        self.assertEqual(list(self.work.glob("cache/raftlab/courses/*/workshop")), [])  # no framework was compiled
        self.raftlab(self.work, "read", "planning", says="docs/planning.html")
        self.raftlab(self.work, "read", "review-answers", says="grading/review-answers.html")
        self.raftlab(folder, "read", "review-answers", code=2, says="your course has no such page")
        self.assertEqual(list(folder.rglob("review-answers*")), [])

    def test_new_edit_and_site_build_nothing(self):
        self.type(self.work, "raftlab course --new raft --assignments 2A,2B+2C,2D,3A+3B --first-day 2027-09-06")
        settings = self.work / "raft/course.toml"
        settings.write_text(settings.read_text().replace('released = "2A"', 'released = "2B+2C"'))
        self.assertNotIn("WARNING", self.type(self.work, "raftlab site --course raft --out raft-site"))
        self.assertEqual(list(self.work.glob("cache/raftlab/source-*/build/*/build.ninja")), [])
        site = self.work / "raft-site"
        archives = [f"downloads/{archive_name(processor)}" for processor in PROCESSORS]
        for path in (*archives, "runs/2A-terms.html", "play/figure8.html"):
            self.assertTrue((site / path).is_file(), path)
        self.assertIn("Sun 2027-10-31 23:59", (site / "index.html").read_text())
        folder = self.start("2A", "--course", site / "downloads/course.json")
        self.raftlab(folder, "status", says="3A+3B  due Sun 2027-10-31 23:59")

    def test_a_folder_plays_a_scenario_names_a_lacking_test_and_packs_two_labs(self):
        course = self.work / "two-labs"
        write_files(course, {"course.toml": 'name = "C"\nreleased = "2A"\n[stages]\n1A = 50\n2A = 50\n'
                                            '[[assignments]]\nname = "Warm up"\nstages = ["1A", "2A"]\n',
                             "tests/raft/raft_2a_first-leader_test.play": "elect n0\nexpect leader n0\n"})
        self.type(self.work, "raftlab course two-labs --publish two.json")
        published = json.loads((self.work / "two.json").read_text())
        published["public_tests"].append({"test": "Raft2A.OfAnotherVersion", "points": 1})
        (self.work / "two.json").write_text(json.dumps(published))
        folder = self.start("1A", "--course", "two.json")
        self.raftlab(folder, "next")
        self.solve(folder, "2A")
        said = self.raftlab(folder, "test", "--seeds", "1", says="Raft2A.FirstLeader")
        self.assertRegex(said, "this folder lacks.*Raft2A.OfAnotherVersion")
        self.assertNotIn("All tests pass", said)
        self.raftlab(folder, "submit", "warm up", says="2A: Your files earn")
        packed = self.run_in(folder, "cmake", "-E", "tar", "tf", "handin-Warm-up.zip").split()
        self.assertLessEqual({"kvserver/server.cc", "raft/raft.cc"}, set(packed))


if __name__ == "__main__":
    unittest.main()
