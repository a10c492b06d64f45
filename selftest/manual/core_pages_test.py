#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""The pages of the core teach in one order, and `./lab read` lists their sections."""

import re
import shutil
import unittest
from unittest import mock

from handout.labs import ROOT, load_labs
from handout.leaks import solution_lines
from handout.manual.links import anchors_of
from handout.marks import without_marked
from tools.launcher.read import as_html

LABS = load_labs()
PAGES = {stage: (ROOT / f"handout/pages/{stage}.md").read_text() for lab in LABS for stage in lab.core}
ORDER = ["The ideas", "Try it", "What to write", "A typical trap", "The commands", "Hand in",
         "What you may choose", "The tests", "Rules of the tests", "Three questions"]


def sections_of(stage: str) -> dict[str, str]:
    """Maps each heading to its text, in the page's order. Students with a bare skeleton must get these, too."""
    _, *parts = re.split(r"(?m)^###? (.*)\n", without_marked("LAB_GUIDE", stage, PAGES[stage]))
    return dict(zip(parts[::2], parts[1::2]))


class CorePagesTest(unittest.TestCase):
    def setUp(self) -> None:
        self.assertGreaterEqual(len(PAGES), 10)

    def test_the_ideas_come_before_the_steps_and_the_tables_last(self) -> None:
        for stage, page in PAGES.items():
            with self.subTest(stage):
                self.assertRegex(page, r"\A# .*\n\n\*\*The problem\.\*\*")
                headings = list(sections_of(stage))
                self.assertEqual([heading for heading in headings if heading in ORDER], ORDER)
                self.assertEqual((headings[0], headings[-1]), (ORDER[0], ORDER[-1]))

    def test_each_page_invites_to_a_run(self) -> None:
        for stage in PAGES:
            self.assertRegex(sections_of(stage)["Try it"], r"\./lab (play |replay .* --html)", stage)

    def test_each_trap_has_a_few_wrong_and_right_lines_and_none_of_a_solution(self) -> None:
        secrets = solution_lines(LABS)
        self.assertTrue(secrets)
        for stage in PAGES:
            with self.subTest(stage):
                [code] = re.findall(r"(?s)```cpp\n(.*?)```", sections_of(stage)["A typical trap"])
                self.assertRegex(code, r"(?s)// Wrong: .*// Right: ")
                self.assertLessEqual(code.count("\n"), 12)
                self.assertEqual([line for line in secrets if line in code], [])

    def test_each_page_ends_with_three_questions(self) -> None:
        for stage in PAGES:
            _, *items = re.split(r"(?m)^\d\. ", sections_of(stage)["Three questions"])
            self.assertEqual([item.strip()[-1] for item in items], ["?"] * 3, stage)

    def test_the_contents_lead_to_each_section_with_and_without_a_renderer(self) -> None:
        page = PAGES["2B"] + "\n```sh\n## no heading\n```\n"
        for renderer in (shutil.which("cmark-gfm"), None):
            with self.subTest(renderer), mock.patch("shutil.which", return_value=renderer):
                shown = as_html(page)
                [contents] = re.findall(r"<nav>.*</nav>", shown)
                title, *sections = re.findall(r'<h\d id="(.*?)"', shown)
                self.assertEqual(re.findall(r'href="#(.*?)"', contents), sections)
                self.assertEqual({title, *sections}, anchors_of(page))


if __name__ == "__main__":
    unittest.main()
