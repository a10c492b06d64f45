# Part of Raftlab, under the MIT License (see LICENSE).
"""Which seeds `grade` runs by default, and which it keeps. The argument is the staff's tool."""

import hmac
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
        self.key = self.work / "key"
        self.key.write_text("5eed" * 16)

    def grade(self, files, *options):
        """Returns the tally of each test's runs."""
        write_files(self.work / "class/ada", files)
        done = subprocess.run([TOOL, "grade", "class", "--stages", "1A", "--out", "grades", *options],
                              cwd=self.work, capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, 0, done.stdout[-2000:] + done.stderr)
        [stage] = json.loads((self.work / "grades/submissions/ada/grade.json").read_text())["sheet"]["stages"]
        return {test["test"]: (test["tally"]["passed"], test["tally"]["failed"]) for test in stage["tests"]}

    def test_a_graded_stage_keeps_its_seeds_until_the_plan_is_asked_for(self):
        fixed = dict.fromkeys(PLAN, (20, 0))
        planned = {test: (seeds, 0) for test, seeds in PLAN.items()}
        self.assertNotEqual(fixed, planned)
        self.assertEqual(self.grade(LAB.reference(), "--seeds", "20"), fixed)
        self.assertEqual(self.grade(LAB.reference()), fixed)
        self.assertEqual(self.grade(LAB.reference(), "--seeds", "planned"), planned)
        self.assertEqual(self.grade(LAB.reference()), planned)

    def test_the_manuals_recipe_gives_the_planned_seeds(self):
        self.grade(LAB.reference())
        course_key = (self.work / "grades/course.key").read_bytes().strip()
        key = hmac.new(course_key, b"raftlab stage 1A", "sha256").hexdigest().encode()
        seeds = sorted(int.from_bytes(hmac.digest(key, b"raftlab seed %d" % i, "sha256")[:8]) % 2**53 for i in range(20))
        results = json.loads((self.work / "grades/submissions/ada/grade.json").read_text())["results"]
        self.assertEqual(results["seeds"], [seed - seed % 27720 + k for k, seed in enumerate(seeds, 1)])

    def test_only_a_failing_test_gets_all_seeds(self):
        bug = ROOT / "tests/kvserver/known_bugs/F21_unlocks_before_write.bug"
        tallies = self.grade(solution_of(bug, LAB, LAB.reference()).files, "--key", self.key)
        rare = {test for test, (passed, failed) in tallies.items() if passed and failed}
        self.assertTrue(0 < len(rare) < len(PLAN), tallies)
        always = {test for test, (passed, _) in tallies.items() if not passed}  # these stop after five failures
        self.assertEqual({test: sum(tally) for test, tally in tallies.items()},
                         PLAN | dict.fromkeys(rare, 20) | dict.fromkeys(always, 5))


if __name__ == "__main__":
    unittest.main()
