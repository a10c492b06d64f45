# Part of Raftlab, under the MIT License (see LICENSE).
"""A term with a course: the grades follow its file, and remember it."""

import json
import shutil
import unittest

from course_case import CourseCase

from handout.labs import ROOT

STAGES = "1A = 20;1B = 20;1C = 50;2A = 10"


class GradesTest(CourseCase):
    def grade(self, *words, code=0):
        return self.tool("grade", "class", "--stages", "1A,1C", "--seeds", "1", "--out", "grades", *words, code=code)

    def test_a_term(self):
        shutil.copytree(ROOT / "kvserver", self.work / "class/ada/kvserver")
        self.settle(STAGES)
        first, second = [test.name for test in self.load().tests if test.stage == "1A"][:2]
        self.settle(STAGES, top=f'dropped = ["{first}"]')
        self.assertIn("no stage 2B", self.tool("grade", "class", "--stages", "2B", "--out", "grades",
                                               "--course", self.folder, code=2))
        self.assertFalse((self.work / "grades").exists())
        self.assertIn("Seeds come from grades/course.key", self.grade("--course", self.folder))
        self.assertIn("<h1>Grades: Systems</h1>", (self.work / "grades/grades.html").read_text())
        report = self.work / "grades/submissions/ada/report.html"
        self.assertNotIn(first, report.read_text())

        # The shares weigh the total, also between labs.
        (self.work / "grades/adjustments.csv").write_text("submission,stage,points\nada,1C,set 40\nada,2A,set 0\n")
        self.assertEqual(float(self.exported()["ada"]["total"]), (20 * 100 + 50 * 40) / 80)
        self.assertIn("ada 1C: from 100 to 40", self.tool("export", "all", "grades"))

        # Other points and another dropped test need no run.
        names = [test.name for test in self.load().tests if test.stage == "1A"]
        self.settle(STAGES, top=f'dropped = ["{first}", "{names[-1]}"]', points=f"{second} = 1000000")
        said = self.grade()
        self.assertIn("(as before)", said)
        self.assertNotRegex(said, "Seeds come from|runs in bubblewrap")
        self.assertNotIn("is dropped", said)  # nobody has to act on it
        self.assertIn(f"{names[-1]} is dropped in the course", (self.work / "grades/grades.html").read_text())
        self.assertRegex(self.tool("export", "prairielearn", "grades"), r'"max_points": 99\.9')

        # A test that comes back has no results yet.
        self.settle(STAGES)
        self.assertIn(f"Some grades of 1A were computed without {first}", self.tool("export", "all", "grades"))
        self.assertNotRegex(self.grade(), "as before|were computed without")
        self.assertIn(first, report.read_text())

        # The table's time is in the course's zone, too.
        plan = ('[[assignments]];name = "Server";stages = ["1A", "1C"];due = "2026-10-01 23:59";'
                "[late];percent_a_day = 10;grace_minutes = ")
        (self.work / "grades/adjustments.csv").unlink()
        (self.work / "grades/deadlines.csv").write_text("what,who,value\nhanded in Server,ada,2026-10-02 00:10\n")
        for minutes, points in ((5, "90"), (15, "100")):
            self.settle(STAGES, top='time_zone = "Europe/Berlin"', points=f"{plan}{minutes}")
            row = self.exported()["ada"]
            self.assertEqual((row["assignment Server"], row["not yet due"]), (points, "1B 2A"))

        # The course gives the seeds and the key.
        (self.work / "grades/deadlines.csv").unlink()
        self.settle(STAGES, top='seeds = 2;key = "course.key"')
        words = ["grade", "class", "--stages", "1A", "--out", "grades"]
        (self.folder / "course.key").unlink()
        self.assertIn("copy it there", self.tool(*words, code=2))
        shutil.move(self.work / "grades/course.key", self.folder)
        self.assertNotIn("Seeds come from", self.tool(*words, "--plan"))  # the folder knows this key
        plan_of_parts = json.loads((self.work / "grades/parts/plan.json").read_text())["chosen"]["seeds"][0]
        self.assertEqual((plan_of_parts["seeds"], plan_of_parts["key"]), ("2", f"{self.folder}/course.key"))

        self.folder.rename(self.work / "moved")
        self.assertIn("give its new location with --course", self.tool("export", "csv", "grades", code=2))


if __name__ == "__main__":
    unittest.main()
