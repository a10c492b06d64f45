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

COURSE = Publishing("course", {}, "1A", with_build=False)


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

    def test_a_correction_permits_only_its_result_and_expires_with_the_release_that_made_it(self):
        def reason_for(total, earlier):
            old, new = (table("a.csv", f"login,total\nada,{it}\n") for it in (90, total))
            [difference] = differences(COURSE, old, new)
            return corrections.reason_for(difference, earlier)

        correction = corrections.Correction((0, 23, 0), lambda difference: difference.new == "80", "It was wrong.")
        with mock.patch.object(corrections, "CORRECTIONS", [correction]):
            self.assertEqual(reason_for(80, (0, 23, 0)), "It was wrong.")
            self.assertEqual(reason_for(70, (0, 23, 0)), "")
            self.assertEqual(reason_for(80, (0, 24, 0)), "")


class Long(unittest.TestCase):
    def test_each_difference_from_the_last_release_has_a_reason(self):
        command = [sys.executable, "-B", COMPARISON / "compare.py", RELEASES[-1]]
        self.assertEqual(subprocess.run(command, cwd=ROOT, check=False).returncode, 0)


if __name__ == "__main__":
    unittest.main()
