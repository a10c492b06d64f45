#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""Known bugs that an instructor wrote for an earlier release still build, and the tests find them."""

import shutil
import unittest

from sample_case import SAMPLES, STAFF_TOOL, SampleCase, releases_with
from selftest.counted import at_least

OLDEST, *LATER = releases_with("known-bugs")


class KnownBugCase(SampleCase):
    def assert_edits_killed(self, release):
        zoo = self.unpack(f"known-bugs-{release}")
        said = self.expect(0, STAFF_TOOL, "mutants", "--quick", "--sample", "all", "--jobs", "1", "--zoo", zoo, "--out", release)
        for bug in at_least(1, zoo.glob("*/known_bugs/*.bug")):
            self.assertRegex(said, rf"{bug.stem} .*killed")


class Everyday(KnownBugCase):
    """The oldest sample of each format."""

    def test_the_patch_is_killed(self):
        folder = self.work / "zoo/raft/known_bugs"
        folder.mkdir(parents=True)
        shutil.copy(SAMPLES / "known-bug-0218729.diff", folder / "E04_stored.patch")
        said = self.expect(0, STAFF_TOOL, "mutants", "--quick", "--jobs", "1", "--zoo", self.work / "zoo",
                           "--out", self.work / "out", "E04")
        self.assertRegex(said, r"E04_stored .*killed")

    def test_the_edits_are_killed(self):
        self.assert_edits_killed(OLDEST)


class Long(KnownBugCase):
    def test_the_edits_are_killed(self):
        for release in at_least(1, LATER):
            self.assert_edits_killed(release)


if __name__ == "__main__":
    unittest.main()
