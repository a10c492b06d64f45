#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""The stored lists of written files still tell Raftlab's own files from those that a user has edited."""

import unittest

from sample_case import SampleCase

from handout.output_folder import OutputFolder
from handout.site.folder import STAGE, Audience, SiteFolder
from handout.usage_error import Misuse
from tools.install.folder.course_files import deliver_course_files


class FileListsTest(SampleCase):
    def test_a_site_keeps_its_audience_and_notices_an_edit(self):
        site = self.unpack("file-lists-1") / "site"
        self.assertEqual(SiteFolder(site).audience, Audience(STAGE, "1A", "guided"))
        (site / "assets/boxes.css").write_text("mine")
        self.assertRaisesRegex(Misuse, "boxes.css has changed", SiteFolder, site)

    def test_only_an_unedited_output_is_replaced(self):
        unedited, edited = (self.unpack("file-lists-1", name) / "exercises" for name in ("unedited", "edited"))
        OutputFolder(unedited).write({"1A.html": b"new"})
        self.assertEqual((unedited / "1A.html").read_text(), "new")
        (edited / "1A.html").write_text("mine")
        self.assertRaisesRegex(Misuse, "1A.html has changed", OutputFolder(edited).write, {"1A.html": b"new"})

    def test_only_an_unedited_file_of_a_former_course_is_removed(self):
        unedited, edited = (self.unpack("file-lists-1", name) / "folder" for name in ("unedited", "edited"))
        (edited / "AGENTS.md").write_text("mine")
        for folder in (unedited, edited):
            deliver_course_files(folder)
        self.assertFalse((unedited / "AGENTS.md").exists())
        self.assertEqual((edited / "AGENTS.md").read_text(), "mine")


if __name__ == "__main__":
    unittest.main()
