#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""This tree gives the results of the last release, and the list of corrections excuses no regression."""

import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from sample_case import RELEASES, ROOT
from selftest.counted import at_least

COMPARISON = ROOT / "selftest/releases/comparison"
sys.path.insert(0, str(COMPARISON))

from corrections import reason_for  # noqa: E402
from outcome import Output, differences, table_output  # noqa: E402
from publishing import CONTENTS, INTACT, NORMALISED, Publishing  # noqa: E402
from rosters import Export, Rosters  # noqa: E402
from semesters import Semester  # noqa: E402
from submissions import Upload  # noqa: E402

COURSE = Publishing("course", {"fill.cc": "zzPublic", "exam.md": "zzSecret", "talk.pdf": "zzPublic"}, with_build=False)


def is_permitted(case, old, new, name="output", since=(0, 15, 0), is_upgrade=False):
    found = at_least(1, differences(case, {name: old}, {name: new}, is_upgrade))
    return all(reason_for(difference, since) for difference in found)


def published(*paths, state=INTACT):
    return Output(0, {(path, CONTENTS): state for path in paths})


def row(cells):
    return Output(0, {("ada", column): str(cell) for column, cell in {"login": "ada", **cells}.items()})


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

    def test_only_a_private_file_may_disappear(self):
        self.assertTrue(is_permitted(COURSE, published("exam.md"), published()))
        self.assertFalse(is_permitted(COURSE, published("fill.cc"), published()))

    def test_only_an_intact_public_file_may_appear(self):
        self.assertTrue(is_permitted(COURSE, published(), published("fill.cc", "talk.pdf")))
        self.assertFalse(is_permitted(COURSE, published(), published("exam.md")))
        self.assertFalse(is_permitted(COURSE, published(), published("talk.pdf", state=NORMALISED)))

    def test_an_output_that_was_refused_must_have_the_right_files(self):
        self.assertTrue(is_permitted(COURSE, Output(1), published("fill.cc", "talk.pdf")))
        self.assertFalse(is_permitted(COURSE, Output(1), published("talk.pdf")))
        self.assertFalse(is_permitted(COURSE, Output(1), published(*COURSE.files)))

    def test_a_correction_expires_with_the_release_that_made_it(self):
        self.assertFalse(is_permitted(COURSE, published(), published("fill.cc"), since=(0, 17, 1)))

    def test_an_export_must_fill_the_existing_column(self):
        case = Rosters(1)
        case.exports = {"output": Export(["canvas"], "", own_title="PA1: Server")}
        filled = row({"PA1: Server (501)": 50})
        self.assertTrue(is_permitted(case, Output(2), filled))
        self.assertFalse(is_permitted(case, filled, Output(2)))
        self.assertFalse(is_permitted(case, Output(2), row({"Server": 100})))

    def test_an_upgrade_must_not_move_free_days(self):
        case = Semester(2)
        case.syllabus.late["free_days"] = 4
        posted, moved = row({"1A": 100, "1B": 60, "total": 70}), row({"1A": 60, "1B": 100, "total": 90})
        self.assertTrue(is_permitted(case, posted, moved, "grades.csv"))
        self.assertFalse(is_permitted(case, posted, moved, "grades.csv", is_upgrade=True))
        self.assertFalse(is_permitted(case, moved, posted, "grades.csv"))

    def test_a_review_may_end_only_if_a_new_sheet_has_another_version(self):
        case = Semester(1)
        upload = Upload("ada", "", ["1A"], None)
        flagged, settled = row({"look": "1A", "warnings": "1"}), row({"look": "", "warnings": "0"})
        case.uploads = [upload]
        self.assertFalse(is_permitted(case, flagged, settled, "grades.csv"))
        case.uploads = [upload, upload]
        self.assertTrue(is_permitted(case, flagged, settled, "grades.csv"))
        self.assertFalse(is_permitted(case, flagged, settled, "grades.csv", is_upgrade=True))


class Long(unittest.TestCase):
    def test_each_difference_from_the_last_release_has_a_reason(self):
        command = [sys.executable, "-B", COMPARISON / "compare.py", RELEASES[-1]]
        self.assertEqual(subprocess.run(command, cwd=ROOT, check=False).returncode, 0)


if __name__ == "__main__":
    unittest.main()
