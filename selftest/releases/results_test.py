#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""Raftlab never reads a results file, but the scripts of a course do. So today's files have the keys of stored ones."""

import json
import unittest

from sample_case import BUILD, SampleCase


def keys_of(value, path=""):
    """The place and the type of every value, as in ("runs.seed", "number")."""
    if isinstance(value, dict):
        return {key for name, item in value.items() for key in keys_of(item, f"{path}.{name}".lstrip("."))}
    if isinstance(value, list):
        return {(path, "list")} | {key for item in value for key in keys_of(item, path)}
    return {(path, "number" if type(value) in (int, float) else type(value).__name__)}


class ResultsTest(SampleCase):
    def test_keys_stay(self):
        self.expect(0, BUILD / "grading/raftlab_reference", "grade", "--reference", "--stages", "2A", "--seeds", "1",
                    "--json", "now.json")
        now = keys_of(json.loads((self.work / "now.json").read_text()))
        stored = keys_of(json.loads((self.unpack("results-2") / "results.json").read_text()))
        self.assertIn(("tests.points", "number"), stored)
        self.assertEqual(stored - now, set())


if __name__ == "__main__":
    unittest.main()
