# Part of Raftlab, under the MIT License (see LICENSE).
"""The staff's commands replace only their own, unchanged files, and create secrets private."""

import os
import subprocess
import tempfile
import unittest
from pathlib import Path
from unittest import mock

from handout.files import write_whole
from handout.labs import ROOT
from handout.output_folder import OutputFolder
from handout.private import make_cache_folder
from handout.usage_error import UsageError


def modes_of(*paths):
    return [path.stat().st_mode & 0o777 for path in paths]


class OutputFolderTest(unittest.TestCase):
    def setUp(self):
        self.work = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.out = self.work / "out"
        self.addCleanup(os.umask, os.umask(0o022))

    def test_an_edited_or_foreign_file_stops_all_writing(self):
        OutputFolder(self.out).write({"a": b"1", "b": b"1"})
        OutputFolder(self.out).write({"a": b"2"})
        for name, why in (("b", "has changed"), ("c", "exists already")):
            (self.out / name).write_text("mine")
            self.assertRaisesRegex(UsageError, why, OutputFolder(self.out).write, {"a": b"3", name: b"3"})
        self.assertEqual([(self.out / name).read_text() for name in "abc"], ["2", "mine", "mine"])

    def test_a_rerun_finishes_after_each_write(self):
        for count in range(4):
            OutputFolder(self.out).write({"a": b"1", "b": b"1"})
            writes = iter([write_whole] * count)
            with mock.patch("handout.output_folder.write_whole", lambda *words: next(writes)(*words)):
                self.assertRaises(StopIteration, OutputFolder(self.out).write, {"a": b"2", "b": b"2"})
            OutputFolder(self.out).write({"a": b"3", "b": b"3"})
            self.assertEqual([(self.out / name).read_text() for name in "ab"], ["3", "3"])

    def test_secrets_are_private_unless_a_group_shares_the_folder(self):
        for mode, wanted in ((0o755, [0o700, 0o600]), (0o3777, [0o700, 0o600]), (0o2770, [0o770, 0o660])):
            out = self.work / str(mode)
            out.mkdir()
            out.chmod(mode)
            OutputFolder(out).write({"answers/ada.html": b""}, private=True)
            self.assertEqual(modes_of(out, out / "answers", out / "answers/ada.html"), [mode & 0o777, *wanted])

    def test_the_cache_is_private(self):
        (self.work / "raftlab").mkdir(0o755)
        with mock.patch.dict(os.environ, XDG_CACHE_HOME=str(self.work)):
            make_cache_folder(self.work / "raftlab/courses")
        self.assertEqual(modes_of(self.work / "raftlab", self.work / "raftlab/courses"), [0o700, 0o700])

    def test_a_release_spares_a_file_with_its_default_name(self):
        (self.work / "handout-1A.tar.gz").write_text("mine")
        done = subprocess.run([ROOT / "lab", "release", "1A", "--no-verify"], cwd=self.work, capture_output=True,
                              text=True, env=os.environ | {"LAB_NO_INSTALL": "1"})
        self.assertIn("handout-1A.tar.gz exists already", done.stderr)
        self.assertEqual((done.returncode, (self.work / "handout-1A.tar.gz").read_text()), (2, "mine"))


if __name__ == "__main__":
    unittest.main()
