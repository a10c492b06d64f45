# Part of Raftlab, under the MIT License (see LICENSE).
"""What a data race and a memory error cost at the grader. The argument is the staff's tool."""

import csv
import json
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2]))
from grading.known_bugs.solutions import solution_of  # noqa: E402
from handout.files import write_files  # noqa: E402
from handout.labs import ROOT, lab_in  # noqa: E402

TOOL = sys.argv.pop(1)
BUGS = {"race": "F25_no_lock", "memory-error": "F26_reads_erased_entry"}


class DetectorRulesTest(unittest.TestCase):
    def setUp(self):
        self.work = Path(self.enterContext(tempfile.TemporaryDirectory()))
        lab = lab_in("kvserver")
        for name, bug in BUGS.items():
            solution = solution_of(ROOT / f"tests/kvserver/known_bugs/{bug}.bug", lab, lab.reference())
            write_files(self.work / "class" / name, solution.files)

    def tool(self, code, *words):
        done = subprocess.run([TOOL, *words], cwd=self.work, capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, code, done.stdout[-2000:] + done.stderr)
        return done.stdout

    def grade(self, *options):
        self.tool(0, "grade", "class", "--stages", "1A", "--out", "grades", *options)
        rows = csv.DictReader((self.work / "grades/grades.csv").read_text(encoding="utf-8-sig").splitlines())
        return {row["submission"]: float(row["1A"]) for row in rows}

    def test_each_costs_as_conduct_with_any_seeds_and_its_replay_fails(self):
        self.assertEqual(self.grade("--seeds", "1..1"), dict.fromkeys(BUGS, 95))
        self.assertEqual(self.grade("--seeds", "7"), dict.fromkeys(BUGS, 95))
        for name in BUGS:
            grade = json.loads((self.work / f"grades/submissions/{name}/grade.json").read_text())
            run = next(run for test in grade["results"]["tests"] for run in test["runs"] if run["verdict"] != "pass")
            self.assertEqual(run["rule"]["id"], f"run.no-{name}")
            said = self.tool(1, "replay", run["test"], "--seed", str(run["seed"]), "--stop-at", run["stop_at"],
                             "--submission", f"grades/submissions/{name}")
            self.assertRegex(said, rf"(?s)kvserver/server.cc:\d+.*rule run.no-{name}")

    def test_the_strict_policy_does_not_depend_on_the_number_of_seeds(self):
        points = self.grade("--seeds", "1..2", "--counting", "strict")
        self.assertLess(max(points.values()), 95)
        self.assertEqual(self.grade("--seeds", "1..10"), points)

    def test_a_course_chooses_the_warning_for_both(self):
        write_files(self.work, {"course/course.toml": 'name = "C"\nraces = "warning"\n[stages]\n1A = 100\n'})
        self.assertEqual(self.grade("--seeds", "2", "--course", "course"), dict.fromkeys(BUGS, 100))
        self.assertIn("data race", (self.work / "grades/submissions/race/report.html").read_text())


if __name__ == "__main__":
    unittest.main()
