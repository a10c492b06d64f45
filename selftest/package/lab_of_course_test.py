# Part of Raftlab, under the MIT License (see LICENSE).
"""The lab of docs/own-lab.md with both packages: from the course through a student's folder to the grade."""

import csv
import json
import shutil
import subprocess
import unittest

from course_walk_test import cpu_seconds
from installed import BUILD, InstalledCase, contents_of

from handout.files import read_text, write_files
from handout.labs import ROOT


class LabOfCourse(InstalledCase):
    @classmethod
    def install(cls, prefix):
        for component in ("raftlab", "student", "staff"):
            subprocess.run(["cmake", "--install", BUILD, "--prefix", prefix, "--component", component], check=True,
                           stdout=subprocess.DEVNULL)

    def timed(self, folder, *words, **expected):
        before = cpu_seconds()
        said = self.raftlab(folder, *words, **expected)
        print(f"{cpu_seconds() - before:6.1f} CPU seconds: raftlab {' '.join(words)}", flush=True)
        return said

    def test_from_the_course_to_the_grade(self):
        self.environment |= {"CCACHE_DISABLE": "1"}
        course = shutil.copytree(ROOT / "examples/batching", self.work / "batching")
        self.timed(self.work, "gradescope", "2B", "--course", "batching")
        self.assertEqual(list(self.work.glob("cache/raftlab/courses/**/batch_*.o")), [])
        self.timed(self.work, "course", "batching", "--publish", "course.json")

        folder = self.start("2B", "--course", "course.json")
        self.solve(folder, "2B")
        self.raftlab(folder, "next", says="The current stage is 6A")
        self.timed(folder, "test", code=1, says="batch.executes")
        self.raftlab(folder, "replay", code=1, says="batch.executes")
        received = b"".join([*contents_of(folder).values(), *contents_of(folder / "given/course").values()])
        self.assertNotRegex(received, b"open_batch_|LonelyProposer")

        # A report leaves the given files out of the student's lines.
        solution = {path: read_text(course / path) for path in ("batch/batcher.h", "batch/batcher.cc")}
        crashing = solution["batch/batcher.cc"].replace("open_batch_.push_back(command)", "open_batch_[7] = command")
        write_files(folder, solution | {"batch/batcher.cc": crashing})
        self.assertNotIn("batch/program.cc:", self.raftlab(folder, "test", code=1, says="batch/batcher.cc:"))

        write_files(folder, solution)
        self.timed(folder, "test", "--seeds", "1", "--json", "../folder.json", says="6A: 75.0 of 75.0")
        self.raftlab(self.work, "test", "6A", "--seeds", "1", "--json", "staff.json", "--course", "batching")
        runs, of_staff = ({run["test"] for run in json.loads(read_text(self.work / name))["runs"]}
                          for name in ("folder.json", "staff.json"))
        self.assertEqual(of_staff - runs, {"Batch6A.LonelyProposer"})
        (self.work / "class").mkdir()
        self.timed(folder, "submit", "--out", "../class/ada.zip", says="raft/commit.cc")
        self.timed(self.work, "grade", "class", "--stages", "6A", "--seeds", "2", "--out", "grades",
                   "--course", "batching")
        self.raftlab(self.work, "export", "csv", "grades", "--out", "points.csv")
        with open(self.work / "points.csv", encoding="utf-8-sig", newline="") as table:
            self.assertEqual([(row["submission"], float(row["6A"])) for row in csv.DictReader(table)], [("ada", 100)])
        self.assertEqual(list(self.work.glob("cache/raftlab/courses/*/workshop")), [])  # no framework was compiled

        write_files(course, {"handout/skeletons/batch/batcher.cc": "nonsense\n"})
        self.raftlab(self.work, "course", "batching", "--publish", "broken.json", code=2, says="nonsense")
        self.assertFalse((self.work / "broken.json").exists())


if __name__ == "__main__":
    unittest.main()
