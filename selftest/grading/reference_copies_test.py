# Part of Raftlab, under the MIT License (see LICENSE).
"""The staff's notice about copies of the reference. No submission compiles, so the check runs no graded test."""

import re
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from handout.cut import skeleton_of, solution_of
from handout.files import read_text, write_files
from handout.labs import ROOT, lab_in
from tools.practice.repair import MARK

TOOL = sys.argv.pop(1)
RAFT = lab_in("raft")


class ReferenceCopies(unittest.TestCase):
    def setUp(self):
        self.work = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def tool(self, *words):
        return subprocess.check_output([TOOL, *words], cwd=self.work, text=True)

    def notices(self, stages, *options, prefix="#include <none>\n", **students):
        for name, files in students.items():
            write_files(self.work / "class" / name, {path: prefix + text for path, text in files.items()})
        said = self.tool("grade", "class", "--stages", stages, *options, "--out", "grades")
        return dict(re.findall(r"(\w+) matches the reference solution \((.*)\)", said))

    def test_only_the_staff_learn_of_a_copy(self):
        independent = {f"raft/{it.name}": read_text(it) for it in (ROOT / "tests/raft/variants/etcd_style").iterdir()}
        notices = self.notices("2A,2B", clone=RAFT.reference(), independent=independent,
                               on_published=solution_of(RAFT, "2A"),
                               repair={path: MARK + text for path, text in solution_of(RAFT, "2B").items()})
        self.assertEqual(list(notices), ["clone"])
        self.assertRegex(notices["clone"], r"^(9\d|100)% of 2A, (9\d|100)% of 2B$")
        self.assertIn(notices["clone"], self.tool("export", "html", "grades"))
        self.tool("export", "all", "grades")
        files = [path for path in (self.work / "grades").rglob("*") if path.is_file()]
        self.assertEqual([path.name for path in files if notices["clone"] in read_text(path)], ["grades.html"])

    def test_nothing_is_published_before_its_deadline(self):
        write_files(self.work, {"grades/deadlines.csv": "what,submission,value\n2A,,2026-10-02\n2B,,2026-10-09\n"})
        self.assertIn("ada", self.notices("2A,2B", "--collected", "2026-10-01 12:00", ada=solution_of(RAFT, "2A")))

    def test_a_copy_without_any_other_code_builds_on_nothing(self):
        files = solution_of(RAFT, "2A") | {"raft/messages.h": ""}
        self.assertIn("ada", self.notices("2A,2B", prefix="", ada=files))

    def test_regrading_the_published_stage_alone_gives_no_notice(self):
        self.assertEqual(self.notices("2A,2B", ada=skeleton_of(RAFT, "2B") | solution_of(RAFT, "2A")), {})
        self.assertEqual(self.notices("2A"), {})

    def test_the_result_files_are_those_of_the_folder(self):
        self.notices("2A", "--json", "grades.json", "--junit", "junit.xml", ada=RAFT.reference())
        for name in ("grades.json", "junit.xml"):
            self.assertEqual(read_text(self.work / name), read_text(self.work / "grades" / name))

    def test_a_short_stage_gets_no_notice_but_the_export_has_the_reference(self):
        files = solution_of(lab_in("kvserver"), "1B")
        self.assertEqual(self.notices("1B", ada=files), {})
        self.tool("export", "jplag", "grades", "--out", "jplag")
        exported = self.work / "jplag/submissions/raftlab+reference"
        self.assertEqual({path: read_text(exported / path) for path in files}, files)


if __name__ == "__main__":
    unittest.main()
