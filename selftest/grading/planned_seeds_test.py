# Part of Raftlab, under the MIT License (see LICENSE).
"""Which seeds `grade` runs by default, and which it keeps. The argument is the staff's tool."""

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
from tools.upkeep.seed_plan import read_plan  # noqa: E402

TOOL = sys.argv.pop(1)
LAB = lab_in("kvserver")
PLAN = {test: seeds for test, seeds in read_plan(LAB).items() if "1A." in test}


class PlannedSeedsTest(unittest.TestCase):
    def setUp(self):
        self.work = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def grade(self, files, *options):
        """Returns the verdicts of each test's runs."""
        write_files(self.work / "class/ada", files)
        done = subprocess.run([TOOL, "grade", "class", "--stages", "1A", "--out", "grades", *options], cwd=self.work,
                              capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, 0, done.stdout[-2000:] + done.stderr)
        tests = json.loads((self.work / "grades/submissions/ada/grade.json").read_text())["results"]["tests"]
        return {test["test"]["name"]: [run["verdict"] for run in test["runs"]] for test in tests}

    def test_a_graded_stage_keeps_its_seeds_until_the_plan_is_asked_for(self):
        fixed = {test: ["pass"] * 20 for test in PLAN}
        planned = {test: ["pass"] * seeds for test, seeds in PLAN.items()}
        self.assertNotEqual(fixed, planned)
        self.assertEqual(self.grade(LAB.reference(), "--seeds", "20"), fixed)
        self.assertEqual(self.grade(LAB.reference()), fixed)
        self.assertEqual(self.grade(LAB.reference(), "--seeds", "planned"), planned)
        self.assertEqual(self.grade(LAB.reference()), planned)

    def test_only_a_failing_test_gets_all_seeds(self):
        bug = ROOT / "tests/kvserver/known_bugs/F25_no_lock.bug"  # it fails only the watched runs
        verdicts = self.grade(solution_of(bug, LAB, LAB.reference()).files)
        failed = {test for test, runs in verdicts.items() if set(runs) != {"pass"}}
        self.assertTrue(failed)
        self.assertEqual({test: len(runs) for test, runs in verdicts.items()}, PLAN | dict.fromkeys(failed, 20))


if __name__ == "__main__":
    unittest.main()
