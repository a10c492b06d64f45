#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""safe_outputs_test.py TOOL MADE_UP_CLASS: the staff's commands write private files, and lose none of the user's."""

import os
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

TOOL, MADE_UP_CLASS = sys.argv[1:3]


class SafeOutputs(unittest.TestCase):
    def setUp(self):
        self.work = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.work.chmod(0o755)
        self.grades = self.work / "grades"
        subprocess.run([MADE_UP_CLASS, self.grades], check=True)

    def tool(self, words, code=0, **environment):
        done = subprocess.run([TOOL, *words.split()], cwd=self.work, umask=0o022, capture_output=True, text=True,
                              env=os.environ | {"RAFTLAB_REQUEST": '{"labs": ["kvserver", "raft"]}'} | environment, check=False)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stderr

    def write(self, path, text):
        (self.work / path).parent.mkdir(parents=True, exist_ok=True)
        (self.work / path).write_text(text)

    def mode_of(self, path):
        return (self.work / path).stat().st_mode & 0o777

    def grade_an_empty_submission(self, more, code=0):
        self.write("submissions/ada/kvserver/clerk.cc", "// Not begun.\n")
        return self.tool(f"grade submissions --stages 1A --seeds 1 {more}", code)

    def test_new_outputs_are_private(self):
        self.grade_an_empty_submission("--out new --json all.json")
        self.tool("export csv grades --out points.csv")
        self.tool("export all grades --anonymous --out pages")
        for path in ("new", "new/grades.csv", "all.json", "points.csv", "pages"):
            self.assertEqual(self.mode_of(path) & 0o077, 0, path)

    def test_only_a_group_that_shares_the_folder_gets_access(self):
        for folder, report in ((0o755, 0o600), (0o2770, 0o660), (0o2750, 0o640), (0o1777, 0o600)):
            self.grades.chmod(folder)
            self.tool("export all grades")
            self.assertEqual((self.mode_of("grades"), self.mode_of("grades/grades.csv")), (folder & 0o777, report))

    def test_edited_reports_are_kept(self):
        for path in ("grades/canvas.csv", "grades/submissions/partial/report.html"):
            self.write(path, "my notes")
        self.assertIn("kept as grades/canvas.kept.csv", self.tool("export all grades"))
        self.tool("export all grades")
        kept = {path.name: path.read_text() for path in self.grades.rglob("*.kept*")}
        self.assertEqual(kept, {"canvas.kept.csv": "my notes", "report.kept.html": "my notes"})

    def test_the_reports_of_a_folder_without_digests_are_kept_once(self):
        for record in list(self.grades.rglob(".raftlab-written")):
            record.unlink()
        self.write("grades/grades.csv", "my notes")
        self.assertIn("grades/originals/reports", self.tool("export all grades"))
        self.assertNotIn("kept", self.tool("export all grades"))
        self.assertEqual((self.grades / "originals/reports/grades.csv").read_text(), "my notes")
        self.assertEqual(list(self.grades.rglob("*.kept*")), [])

    def test_an_interrupted_first_export_is_not_taken_for_an_earlier_release(self):
        record = self.grades / ".raftlab-written"
        record.write_text("".join(line for line in record.read_text().splitlines(True) if "grades.html" not in line))
        (self.grades / "grades.html").unlink()
        self.assertNotIn("kept", self.tool("export all grades"))
        self.assertFalse((self.grades / "originals").exists())

    def test_no_output_replaces_an_input(self):
        texts = {"grades/course.key": "k" * 64, "grades/roster.csv": "login\nada\n", "other.csv": "login\nada\n"}
        for path, text in texts.items():
            self.write(path, text)
        (self.work / "link").symlink_to("grades")
        for path in (*texts, "link/roster.csv", "grades/grades.json", "grades/submissions/partial/grade.json"):
            before = (self.work / path).read_bytes()
            self.assertIn("Raftlab reads", self.tool(f"export csv grades --roster other.csv --out {path}", 2))
            self.assertEqual((self.work / path).read_bytes(), before)

    def test_reports_do_not_go_into_the_submissions(self):
        self.assertIn("submissions/ada", self.grade_an_empty_submission("--out .", 2))
        self.assertEqual(os.listdir(self.work / "submissions/ada"), ["kvserver"])

    def test_anonymous_pages_replace_only_anonymous_pages(self):
        shutil.copytree(self.grades, self.work / "other")
        self.assertIn("would replace the grades", self.tool("export all grades --anonymous --out other", 2))
        for _ in range(2):
            self.assertNotIn("kept", self.tool("export all grades --anonymous --out pages"))

    def test_a_replay_refuses_without_a_sandbox(self):
        self.write("bin/bwrap", "#!/bin/sh\nexit 1\n")
        (self.work / "bin/bwrap").chmod(0o755)
        said = self.tool("replay Kv1A.PutAndGet --seed 1 --submission ada", 3,
                         PATH=f"{self.work}/bin:{os.environ['PATH']}")
        self.assertIn("There is no sandbox", said)


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1] + sys.argv[3:])
