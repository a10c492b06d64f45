#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""A project that uses the library of an earlier release builds with today's installed library, and runs as it did."""

import unittest

from sample_case import BUILD, SampleCase, releases_with
from selftest.counted import at_least

OLDEST, *LATER = releases_with("library")


class LibraryCase(SampleCase):
    def setUp(self):
        super().setUp()
        self.expect(0, "cmake", "--install", BUILD, "--component", "raftlab_library", "--prefix", "prefix")

    def build(self, project, *options):
        self.expect(0, "cmake", "-S", project, "-B", project / "build", "-GNinja", f"-DCMAKE_PREFIX_PATH={self.work}/prefix", *options)
        self.expect(0, "ninja", "-C", project / "build", "-j1", "calls_tests" if options else "all")

    def assert_runs_as_before(self, release):
        project = self.unpack(f"library-{release}")
        self.build(project)
        self.assertIn("register.one-copy", self.expect(1, project / "build/register_tests", "--seeds", "200"))
        self.assertIn("PASSED  ] 1 test", self.expect(0, project / "build/calls_tests"))


class Everyday(LibraryCase):
    def test_the_oldest_release(self):
        self.assert_runs_as_before(OLDEST)


class Long(LibraryCase):
    def test_the_later_releases(self):
        for release in at_least(1, LATER):
            self.assert_runs_as_before(release)

    def test_threads(self):
        project = self.unpack("library-threads-7d3ec6a7")
        self.build(project)
        said = self.expect(0, project / "build/user_tests", "--seed", "1", "--gtest_death_test_style=threadsafe")
        self.assertIn("PASSED  ] 9 tests", said)
        self.assertNotIn("warning:", said)

    def test_direct_calls_are_a_choice(self):
        project = self.unpack(f"library-{LATER[-1]}")
        self.build(project, "-DRAFTLAB_DIRECT_CALLS=ON")
        self.assertIn("Call has another meaning", self.expect(1, project / "build/calls_tests"))


if __name__ == "__main__":
    unittest.main()
