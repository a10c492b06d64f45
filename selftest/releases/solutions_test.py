#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""The reference solution of each release earns all points as a submission, in every stage that the release had."""

import csv
import unittest

from sample_case import STAFF_TOOL, SampleCase

SECOND_RELEASE = "1A,1B,1C,2A,2B,2C,2D,2E,2F,2G,2H,3A,3B,4A,4B,4C,4D,5A,5B,5C,5D,PA,PB,PC"


class SolutionsTest(SampleCase):
    def expect_all_points(self, release, stages):
        solution = self.unpack(f"solution-{release}")
        said = self.expect(0, STAFF_TOOL, "grade", solution, "--stages", stages, "--seeds", "1..1", "--out", "grades")
        [row] = csv.DictReader((self.work / "grades/grades.csv").read_text().splitlines())
        self.assertEqual({stage: row[stage] for stage in stages.split(",")}, dict.fromkeys(stages.split(","), "100"), said)

    def test_62a7c7d(self):
        self.expect_all_points("62a7c7d", "2A,2B,2C,2D,3A,3B,4A,4B")

    def test_0218729(self):
        self.expect_all_points("0218729", SECOND_RELEASE)

    def test_3cfb6420(self):
        self.expect_all_points("3cfb6420", SECOND_RELEASE + ",MA,MB,SA,SB,SC")

    def test_7d3ec6a7(self):
        self.expect_all_points("7d3ec6a7", SECOND_RELEASE + ",MA,MB,SA,SB,SC")

    def test_229f2654(self):
        self.expect_all_points("229f2654", SECOND_RELEASE + ",MA,MB,SA,SB,SC")

    def test_976fb4c4(self):
        self.expect_all_points("976fb4c4", SECOND_RELEASE + ",MA,MB,SA,SB,SC")


if __name__ == "__main__":
    unittest.main()
