#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""The graded tests of each release still compile. They stand for all functions and headers that an instructor may use."""

import os
import unittest

from sample_case import RELEASES, ROOT, SampleCase
from selftest.counted import at_least


class GradedTestsTest(SampleCase):
    def expect_to_compile(self, files, *options):
        self.assertTrue(files)
        (self.work / "all.cc").write_text("".join(f'#include "{file}"\n' for file in sorted(files)))
        self.expect(0, os.environ["CXX"], "-std=c++20", "-fsyntax-only", "-DLAB_SOLUTION=1", "-I", ROOT, *options, "all.cc")

    def test_62a7c7d(self):
        tree = self.unpack("tests-62a7c7d")
        (self.work / "headers.cmake").write_text(
            f'cmake_minimum_required(VERSION 3.25)\ninclude("{ROOT}/tests/old_layout.cmake")\n'
            f'raftlab_write_old_headers("{self.work}/headers" "{tree}/handout/rubric.csv")\n')
        self.expect(0, "cmake", "-P", "headers.cmake")
        for lab in ("raft", "kv", "shard"):
            with self.subTest(lab):
                self.expect_to_compile(list(tree.glob(f"tests/{lab}_*_test.cc")), "-I", "headers")
        with self.subTest("every old path"):
            self.expect_to_compile(list(self.work.glob("headers/*/*.h")))

    def test_later_releases(self):
        for release in RELEASES[1:]:
            tree = self.unpack(f"tests-{release}")
            for lab in at_least(1, sorted(tree.glob("tests/*"))):
                with self.subTest(release=release, lab=lab.name):
                    # Some tests of Paxos include tests of Raft.
                    self.expect_to_compile(list(lab.glob("*_test.cc")), "-iquote", tree)


if __name__ == "__main__":
    unittest.main()
