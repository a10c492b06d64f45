#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""A Raft that forgets to save its candidacy, in both ways of counting. The argument is the staff's tool."""

import csv
import json
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
TOOL = sys.argv.pop(1)


class CountingTest(unittest.TestCase):
    def setUp(self):
        self.work = Path(self.enterContext(tempfile.TemporaryDirectory()))
        shutil.copytree(ROOT / "raft", self.work / "ada/raft")
        source = self.work / "ada/raft/election.cc"
        # Quotes raft/election.cc: `void Raft::BecomeCandidate(`, `Persist();`
        before, name, after = source.read_text().partition("void Raft::BecomeCandidate(")
        source.write_text(before + name + after.replace("Persist();", "", 1))

    def tool(self, code, *words):
        done = subprocess.run([TOOL, *words], cwd=self.work, capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, code, done.stdout[-2000:] + done.stderr)
        return done.stdout + done.stderr

    def grade(self, stages, *options):
        self.tool(0, "grade", "ada", "--stages", stages, "--seeds", "1..1", "--out", "grades", *options)
        row, = csv.DictReader((self.work / "grades/grades.csv").read_text().splitlines())
        return [float(row[stage]) for stage in stages.split(",")]

    def test_a_slip_costs_in_its_stage_and_a_begun_stage_keeps_its_way(self):
        strict, = self.grade("2A", "--counting", "strict")
        self.assertLess(strict, 10)
        kept, own = self.grade("2A,2C")
        self.assertEqual(kept, strict)
        self.assertTrue(50 <= own <= 95, own)
        self.assertRegex((self.work / "grades/submissions/ada/report.html").read_text(), r"raft.save-term</code> in \d+ tests; it costs")
        self.assertEqual(self.grade("2A", "--counting", "by-mistake"), [100])
        self.assertIn("by-mistake and strict", self.tool(2, "grade", "ada", "--stages", "2A", "--out", "grades", "--counting", "mild"))

        grade = json.loads((self.work / "grades/submissions/ada/grade.json").read_text())
        behind = next(later for test in grade["results"]["tests"] for run in test["runs"] for later in run["behind"])
        output = self.tool(1, "replay", behind["test"], "--seed", "1", "--stop-at", behind["stop_at"],
                           "--submission", "grades/submissions/ada")
        self.assertIn(f"rule {behind['rule']['id']} ", output)
        self.assertIn(f"hash {behind['hash']}", output)


if __name__ == "__main__":
    unittest.main()
