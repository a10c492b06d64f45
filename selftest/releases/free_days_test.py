#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""A grades folder keeps the order of free days that produced its gradebook, whichever release wrote it."""

import csv
import json
import shutil
import unittest

from sample_case import STAFF_TOOL, SampleCase, files_of

# Ada has four free days, and submits both 1A and 1B four days late. An adjustment makes 1A worth less.
COURSE = 'name = "Systems"\ntime_zone = "UTC"\n[stages]\n1A = 25\n1B = 75\n'
DEADLINES = ("what,submission,value\n1A,,2026-10-01\n1B,,2026-10-08\npercent a day,,25\nfree days,,4\n"
             "handed in 1A,ada,2026-10-05 12:00\nhanded in 1B,ada,2026-10-12 12:00\ntime zone,,UTC\n")
BY_DEADLINE, BY_TOTAL = (50, 0), (0, 100)
SAMPLES = {"grades-9": BY_DEADLINE, "grades-47b1ae58": BY_TOTAL, "recounted-47b1ae58": BY_TOTAL}


class FreeDaysTest(SampleCase):
    def open(self, sample):
        shutil.rmtree(self.work / "sample", ignore_errors=True)
        self.grades = self.unpack(sample, "sample") / "grades"
        (self.grades / "course-link.json").unlink()  # a course would have to be built
        shutil.rmtree(self.grades / "marks", ignore_errors=True)
        (self.grades / "adjustments.csv").write_text("submission,stage,points\nada,1A,-50\n")
        (self.grades / "deadlines.csv").write_text(DEADLINES)

    def export(self, code=0):
        return self.expect(code, STAFF_TOOL, "export", "all", self.grades)

    def adas_cells(self):
        ada = next(csv.DictReader((self.grades / "grades.csv").read_text().splitlines()))
        return float(ada["1A"]), float(ada["1B"])

    def test_the_order_outlasts_changed_tables_and_a_conversion(self):
        for sample, cells in SAMPLES.items():
            with self.subTest(sample):
                self.open(sample)
                for deadlines in (DEADLINES.replace("free days,,4", "free days,,0"), DEADLINES):
                    (self.grades / "deadlines.csv").write_text(deadlines)
                    self.export()
                self.assertEqual(self.adas_cells(), cells)

    def test_without_the_class_page_the_reports_decide(self):
        for sample, cells in SAMPLES.items():
            with self.subTest(sample):
                self.open(sample)
                (self.grades / "grades.html").unlink()
                self.export()
                self.assertEqual(self.adas_cells(), cells)

    def test_a_new_folder_spends_free_days_by_deadline(self):
        self.open("grades-9")
        plain = self.work / "plain"
        self.expect(0, STAFF_TOOL, "grade", self.grades.with_name("class") / "eve", "--stages", "1A", "--seeds", "1..1",
                    "--out", plain)
        self.assertEqual(json.loads((plain / "received/settings.json").read_text())["free_days_order"], "deadline")

    def test_grading_in_parts_keeps_the_order(self):
        self.open("grades-9")
        (self.grades / "grades.json").unlink()  # then only the results show the release, and the part adds a new one
        plan = [self.grades.with_name("class") / "eve", "--stages", "1A", "--seeds", "1..1", "--plan"]
        for words in (plan, ["--part", "1"], ["--merge"]):
            self.expect(0, STAFF_TOOL, "grade", *words, "--out", self.grades)
        self.assertEqual(self.adas_cells(), BY_DEADLINE)

    def test_a_setting_changes_the_order_for_good(self):
        self.open("recounted-47b1ae58")
        course = self.grades.with_name("course")
        (course / "course.toml").write_text(COURSE + '[late]\nfree_days_order = "deadline"\n')
        said = self.expect(0, STAFF_TOOL, "export", "all", self.grades, "--course", course)
        self.assertIn("changes from protect-total to deadline", said)
        self.assertIn("ada 1B: from 100 to 0", said)
        (course / "course.toml").write_text(COURSE)
        self.assertNotIn("changes from", self.export())
        self.assertEqual(self.adas_cells(), BY_DEADLINE)

    def test_unknown_settings_are_refused_and_untouched(self):
        self.open("grades-9")
        for schema, order in (("raftlab-settings-99", "deadline"), ("raftlab-settings-1", "lottery")):
            settings = json.dumps({"schema": schema, "free_days_order": order})
            (self.grades / "received/settings.json").write_text(settings)
            before = files_of(self.grades)
            self.assertIn("settings.json cannot be read", self.export(2))
            self.assertEqual(files_of(self.grades), before)


if __name__ == "__main__":
    unittest.main()
