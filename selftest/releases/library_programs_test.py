#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""A project that uses the library of an earlier release builds with today's installed library, and runs as it did."""

import unittest

from sample_case import BUILD, SampleCase, releases_with


class LibraryProgramsTest(SampleCase):
    def build(self, project, *options):
        self.expect(0, "cmake", "-S", project, "-B", project / "build", "-GNinja", f"-DCMAKE_PREFIX_PATH={self.work}/prefix", *options)
        self.expect(0, "ninja", "-C", project / "build", "-j1", "calls_tests" if options else "all")

    def test_each_release(self):
        self.expect(0, "cmake", "--install", BUILD, "--component", "raftlab_library", "--prefix", "prefix")
        for release in releases_with("library"):
            project = self.unpack(f"library-{release}")
            self.build(project)
            self.assertIn("register.one-copy", self.expect(1, project / "build/register_tests", "--seeds", "200"))
            self.assertIn("PASSED  ] 1 test", self.expect(0, project / "build/calls_tests"))
        threads = self.unpack("library-threads-7d3ec6a7")
        self.build(threads)
        said = self.expect(0, threads / "build/user_tests", "--seed", "1", "--gtest_death_test_style=threadsafe")
        self.assertIn("PASSED  ] 9 tests", said)
        self.assertNotIn("warning:", said)
        self.build(project, "-DRAFTLAB_DIRECT_CALLS=ON")
        self.assertIn("Call has another meaning", self.expect(1, project / "build/calls_tests"))


if __name__ == "__main__":
    unittest.main()
