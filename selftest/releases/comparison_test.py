#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""This tree gives the results of the last release, and the list of corrections excuses no regression."""

import subprocess
import sys
import tempfile
import unittest
from pathlib import Path
from unittest import mock

from sample_case import RELEASES, ROOT

COMPARISON = ROOT / "selftest/releases/comparison"
sys.path.insert(0, str(COMPARISON))

import corrections  # noqa: E402
from outcome import differences, table_output  # noqa: E402
from publishing import Publishing  # noqa: E402
from rosters import Rosters  # noqa: E402

COURSE = Publishing("course", {}, with_build=False)


def table(name, text):
    with tempfile.TemporaryDirectory() as folder:
        Path(folder, name).write_text(text)
        return {name: table_output(0, Path(folder, name))}


class Everyday(unittest.TestCase):
    def test_a_column_may_be_added_only_at_the_end_of_grades_csv(self):
        def differs(name, today):
            return any(differences(COURSE, table(name, "login,total\nada,90\n"), table(name, today)))

        self.assertFalse(differs("grades.csv", "login,total,new\nada,90,1\n"))
        self.assertTrue(differs("grades.csv", "login,total,new\nada,80,1\n"))
        self.assertTrue(differs("grades.csv", "login,new,total\nada,1,90\n"))
        self.assertTrue(differs("canvas.csv", "login,total,new\nada,90,1\n"))

    def test_a_correction_expires_with_the_release_that_made_it(self):
        old, new = table("a.csv", "login,total\nada,90\n"), table("a.csv", "login,total\nada,80\n")
        [difference] = differences(COURSE, old, new)
        with mock.patch.object(corrections, "CORRECTIONS", [corrections.Correction((0, 22, 0), bool, "It was wrong.")]):
            self.assertEqual(corrections.reason_for(difference, (0, 22, 0)), "It was wrong.")
            self.assertEqual(corrections.reason_for(difference, (0, 23, 0)), "")

    def test_a_platform_may_lose_only_the_grades_that_are_not_final(self):
        case = Rosters(1)
        name, export = next(it for it in case.exports.items() if it[0].startswith("worksheet"))
        shown = {row[2]: row[4] for row in export.rows[1:] if row[2] not in (case.absent.login, case.in_review.login)}
        final = [f"{login},20" for login, cell in shown.items() if not cell]
        manual = [f"{login},20" for login, cell in shown.items() if cell]
        in_review = [f"{case.in_review.login},0"]

        def is_permitted(rows):
            old, new = (table(name, "\n".join(["Username,Grade", *it])) for it in (final + manual + in_review, rows))
            return all(corrections.reason_for(it, (0, 22, 0)) for it in differences(case, old, new))

        self.assertTrue(is_permitted(final))
        for wrong in (final[1:], [f"{final[0]}.5", *final[1:]], final + manual[:1], final + in_review):
            self.assertFalse(is_permitted(wrong), wrong)


class Long(unittest.TestCase):
    def test_each_difference_from_the_last_release_has_a_reason(self):
        command = [sys.executable, "-B", COMPARISON / "compare.py", RELEASES[-1]]
        self.assertEqual(subprocess.run(command, cwd=ROOT, check=False).returncode, 0)


if __name__ == "__main__":
    unittest.main()
