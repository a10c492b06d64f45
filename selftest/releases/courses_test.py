#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""The course of each release still has the weights, points and digests from which its grades were computed."""

import json
import unittest
from pathlib import Path

from sample_case import SampleCase, releases_with

from handout.course.judged_by import judged_by
from handout.course.load import load_course
from handout.course.publish import publication_of

# As 0.22.0 computed them. With another digest, the stored results of a stage would count as outdated.
DIGESTS = {"1A": "fc305f1e64679f249ac2f5f83521895e7abfd86b8aa510898543d6d6d5d98bf2",
           "2A": "15a50135460788f12b4ca6a71ef03956eb46545e76725bcfb4ac507b72371f5a",
           "2B": "93a266af346079ddfbf60ea8c4b0e47849eeda77268a8559f269767a04d40690"}


class CoursesTest(SampleCase):
    def course_of(self, release):
        return load_course(self.unpack(f"course-{release}") / "course")

    def test_a_course_publishes_the_settings_that_it_published(self):
        def settings_in(text):
            return {key: value for key, value in json.loads(text).items()
                    if key not in ("schema", "raftlab", "published", "public_tests", "files")}

        for release in releases_with("course"):
            with self.subTest(release):
                course = self.course_of(release)
                stored = settings_in((course.folder / "course.json").read_text())
                self.assertLessEqual({"stages", "points", "dropped", "grading"}, stored.keys())
                self.assertEqual(settings_in(publication_of(course).text), stored)

    def test_a_course_keeps_its_digests(self):
        for release in releases_with("course"):
            with self.subTest(release):
                judges = judged_by(self.course_of(release), Path("build"))
                digests = {stage: text.partition("\n")[2] for stage, text in judges.items()}
                self.assertEqual({stage: digest for stage, digest in digests.items() if digest}, DIGESTS)


if __name__ == "__main__":
    unittest.main()
