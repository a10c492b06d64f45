#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""An unchanged submission stays one version in an old grades folder, and keeps its time."""

import csv
import json
import unittest

from sample_case import STAFF_TOOL, SampleCase


def versions_in(grades):
    return {name: [path.name for path in grades.glob(f"received/{name}/1A-*")] for name in ("ada", "zoe")}


class VersionsTest(SampleCase):
    def test_976fb4c4(self):
        """Ada has added and stray files. Zoe includes a header beside her lab, and had no points for that reason."""
        sample = self.unpack("versions-976fb4c4")
        grades = sample / "grades"
        (grades / "deadlines.csv").write_text("what,submission,value\n1A,,2026-10-02 23:59\npercent a day,,10\n")
        before = versions_in(grades)
        self.expect(0, STAFF_TOOL, "grade", sample / "class", "--stages", "1A", "--seeds", "1..1",
                    "--collected", "2026-10-09 12:00", "--out", grades)
        after = versions_in(grades)
        self.assertEqual(after["ada"], before["ada"])
        stored = json.loads((grades / "submissions/zoe/grade.json").read_text())
        self.assertNotIn("other-submission", [finding["kind"] for finding in stored["findings"]])
        self.assertIn("common/debug.h", [file["path"] for file in stored["files"]])
        rows = csv.DictReader((grades / "grades.csv").read_text().splitlines())
        self.assertEqual({row["submission"]: row["1A"] for row in rows}, {"ada": "100", "zoe": "100"})


if __name__ == "__main__":
    unittest.main()
