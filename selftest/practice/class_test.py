# Part of Raftlab, under the MIT License (see LICENSE).
"""`./lab interview` and `./lab repair` on a graded class: the reference, two other designs, and code that does not work."""

import csv
import os
import shutil
import subprocess
import tarfile
import tempfile
import unittest
from pathlib import Path

from claims import Claims, run_practice
from handout.cut import skeleton_of
from handout.files import write_files
from handout.labs import ROOT, lab_in
from tools.practice.moments import moments_of
from tools.practice.programs import Programs

RAFT = lab_in("raft")
STAFF = Path(os.environ["RAFTLAB_BUILD"]) / "grading/raftlab_staff"


def grade(folder, out, *words):
    subprocess.run([STAFF, "grade", folder, "--stages", "2A", "--seeds", "1", "--out", out, *words],
                   env=os.environ | {"RAFTLAB_REQUEST": '{"labs": ["raft"]}'}, capture_output=True, check=False)
    with open(out / "grades.csv", encoding="utf-8-sig") as table:
        return list(csv.DictReader(table))


class GradedClass(Claims):
    @classmethod
    def setUpClass(cls):
        cls.work = Path(cls.enterClassContext(tempfile.TemporaryDirectory(prefix="a class ")))
        cls.grades = cls.work / "grades"
        solutions = {name: RAFT.solution_in(ROOT / "tests/raft/variants" / name) for name in ("etcd_style", "polling_ticker")}
        solutions |= {"reference": RAFT.reference(), "skeleton": skeleton_of(RAFT, "2A"),
                      "broken": skeleton_of(RAFT, "2A") | {"raft/raft.cc": "#error\n"}}
        for name, files in solutions.items():
            write_files(cls.work / "class" / name, files)
        grade(cls.work / "class", cls.grades)

    def test_interview(self):
        done = run_practice("interview", self.grades, "--stage", "2A")
        self.assertEqual(done.returncode, 0, done.stderr)
        for words in ("reference: 4 moments", "etcd_style: 4 moments", "polling_ticker: 4 moments",
                      "broken: The code does not build", "skeleton: The runs of this code reach none"):
            self.assertIn(words, done.stdout)
        answers = (self.grades / "interview/2A/answers/etcd_style.html").read_text()
        with Programs(RAFT).submission(self.grades / "submissions/etcd_style", "2A") as tester:
            self.assertIn("bwrap", " ".join(tester.arguments))
            for moment in moments_of(RAFT, "2A", tester, "etcd_style 2A"):
                self.assertIn(f"{moment.test} --seed {moment.seed} ", answers)
                self.check_moment(tester, moment)
        self.assertIn("no graded files of 2B", run_practice("interview", self.grades, "--stage", "2B").stderr)
        self.assertIn("no questions for an interview about lab 3", run_practice("interview", self.grades, "--stage", "3A").stderr)

    def test_grading_notices_an_unrepaired_copy(self):
        done = run_practice("repair", self.grades, "--stage", "2A", "--bugs", "2")
        self.assertEqual(done.returncode, 0, done.stderr)
        out = self.grades / "repair/2A"
        with open(out / "bugs.csv", encoding="utf-8-sig") as table:
            rows = list(csv.DictReader(table))
        self.assertEqual(len(rows), 5)
        self.assertEqual([path.stat().st_mode & 0o077 for path in (out, out / "bugs.csv")], [0, 0])
        with tarfile.open(out / rows[0]["file"]) as archive:
            self.assertEqual(len({entry.mtime for entry in archive}), 1)
        (self.work / "repairs").mkdir()
        shutil.copy(out / rows[0]["file"], self.work / "repairs")
        grade(self.work / "repairs", out / "grades", "--key", self.grades / "course.key")
        [report] = (out / "grades").glob("submissions/*/grade.json")
        self.assertIn(f'"id": "{rows[0]["rule"]}"', report.read_text())
        self.assertIn("is not the course key", run_practice("repair", self.grades, "--stage", "2A", "--key", ROOT / "LICENSE").stderr)


if __name__ == "__main__":
    unittest.main()
