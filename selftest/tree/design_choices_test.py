#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""Each seeded solution draws exactly the choices that the pages of its lab allow."""

import re
import sys
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2]))

from handout.cxx import words_of  # noqa: E402
from handout.labs import ROOT, load_labs  # noqa: E402
from handout.layout import place_of  # noqa: E402


def items_of(stage):
    page = place_of(ROOT, f"handout/pages/{stage}.md").read_text()
    section = re.findall(r"(?ms)^## What you may choose\n(.*?)^## ", page)
    return {(stage, title) for title in re.findall(r"(?m)^- \*\*(.*?)\.?\*\*", "".join(section))}


class DesignChoicesTest(unittest.TestCase):
    def test_pages_and_solutions_agree(self):
        for lab in load_labs():
            with self.subTest(lab.folder):
                files = lab.solution_in(lab.home / "tests" / lab.folder / "variants" / f"seeded_{lab.folder}")
                rows = re.findall(r'DesignChoice\s+(k\w+)\s*\{\s*"(\w+)",\s*"([^"]*)"', files.pop(f"{lab.folder}/design_choices.h", ""))
                self.assertEqual({row[1:] for row in rows}, set().union(*map(items_of, lab.stages)))
                used = {word for text in files.values() for word in words_of(text)}
                self.assertEqual({row[0] for row in rows} - used, set(), "the solution never draws these")

    def test_the_list_of_a_page_is_read(self):
        self.assertIn(("2B", "Batches"), items_of("2B"))


if __name__ == "__main__":
    unittest.main()
