#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""Every guess stands in its lab's guesses.h, and is used."""

import re
import sys
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2]))

from handout.labs import ROOT  # noqa: E402
from handout.layout import matching  # noqa: E402
from selftest.counted import at_least  # noqa: E402

TABLES = {path: path.read_text() for path in matching(ROOT, "tests/*/guesses.h")}
SOURCES = {path: path.read_text(errors="replace") for folder in ("tests", "report", "sim", "labrpc")
           for path in matching(ROOT, f"{folder}/**/*") if path.suffix in (".h", ".cc") and "variants" not in path.parts}


class Guesses(unittest.TestCase):
    def test_no_other_file_words_a_guess(self):
        for path in at_least(300, SOURCES.keys() - TABLES.keys()):
            worded = re.findall(r'(?:\.|->)(?:step|hint) \+?=\s*(?:absl::Str\w+\(\s*)?"[^"]+', SOURCES[path])
            self.assertEqual(worded, [], path)

    def test_every_guess_and_suspect_is_used(self):
        words = re.findall(r"\bk[A-Z]\w+", " ".join(SOURCES.values()))
        for table in at_least(8, TABLES.values()):
            for name in re.findall(r"constexpr (?:Guess|char) (k\w+)", table):
                self.assertGreater(words.count(name), 1, name)


if __name__ == "__main__":
    unittest.main()
