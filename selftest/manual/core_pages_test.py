#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""The pages of the core teach in one order, follow their steps, and fold their long tables."""

import json
import re
import unittest

from handout.comments import without_comments
from handout.course.dropped import without_dropped
from handout.labs import ROOT, load_labs, stages_of
from handout.layout import matching, place_of
from handout.leaks import solution_lines
from handout.manual.links import anchors_of, links_in
from handout.manual.steps import steps_of, task_of_step
from handout.marks import without_marked
from handout.usage_error import UsageError

LABS = load_labs()
PAGES = {stage: (ROOT / f"handout/pages/{stage}.md").read_text() for lab in LABS for stage in lab.core}
ORDER = ["The ideas", "Try it", "What to write", "A typical trap", "The commands", "Hand in",
         "The tests", "Rules of the tests", "Three questions"]
STEP_BY_STEP = ["2A", "2B", "2C", "2D"]  # these pages explain each idea in the section of its step
FOLDED_CHOICES = [*STEP_BY_STEP, "3A", "4B"]
FOLD = r"(?s)<details>.*?</details>"


def sections_of(stage: str) -> dict[str, str]:
    """Maps each heading to its text, in the page's order. Students with a bare skeleton must get these, too."""
    _, *parts = re.split(r"(?m)^###? (.*)\n", without_marked("LAB_GUIDE", stage, PAGES[stage]))
    return dict(zip(parts[::2], parts[1::2]))


class CorePagesTest(unittest.TestCase):
    def setUp(self) -> None:
        self.assertGreaterEqual(len(PAGES), 10)

    def test_the_demands_come_before_the_submission_and_the_tables_last(self) -> None:
        for stage, page in PAGES.items():
            with self.subTest(stage):
                self.assertRegex(page, r"\A# .*\n\n\*\*The problem\.\*\*")
                headings = list(sections_of(stage))
                order = ORDER[ORDER.index("What to write"):] if stage in STEP_BY_STEP else ORDER
                self.assertEqual([heading for heading in headings if heading in order], order)
                self.assertEqual((headings[0], headings[-1]), (order[0], order[-1]))
                if stage not in FOLDED_CHOICES:
                    self.assertLess(headings.index("What you may choose"), headings.index("Hand in"))

    def test_the_choices_are_in_one_fold_to_which_the_task_links(self) -> None:
        for stage in FOLDED_CHOICES:
            with self.subTest(stage):
                sections = sections_of(stage)
                self.assertRegex(sections["What you may choose"],
                                 r"(?s)\A\s*<details>\n<summary>Tolerances and permitted choices<.*</details>\s*\Z")
                self.assertIn("(#what-you-may-choose)", sections["What to write"])
                self.assertNotIn("may choose here", PAGES[stage])

    def test_all_hints_are_in_one_section(self) -> None:
        for stage, page in PAGES.items():
            self.assertEqual(re.findall(r"(?m)^(?:#+ )?Hints\b.*", page), ["## Hints"], stage)

    def test_a_caption_begins_with_words_and_ends_with_its_command(self) -> None:
        captions = [caption for path in matching(ROOT, "handout/pages/*.md")
                    for caption in re.findall(r"(?s)\.svg\)\n\n(\*.*?)\n(?:\n|<!-- end)", path.read_text())
                    if "./lab " in caption]
        self.assertGreater(len(captions), 30)
        self.assertEqual([it for it in captions if not re.fullmatch(r"(?s)\*\w.*`\./lab [^`]*`\.?\*", it)], [])

    def test_the_story_of_figure_8_has_the_leaders_of_its_picture(self) -> None:
        story = sections_of("2B")["Why the leader's own term"]
        picture = (ROOT / "handout/pages/figures/2B-figure8.svg").read_text()
        _, *parts = re.split(r">(n\d)<", picture)
        drawn = {(server, term) for server, row in zip(parts[::2], parts[1::2])
                 for term in re.findall(r"leader, term (\d+)", row)}
        self.assertEqual(set(re.findall(r"(n\d) (?:leads|wins) term (\d+)", story)), drawn)

    def test_the_questions_say_where_their_answers_are(self) -> None:
        """A learner's folder has the students' pages, so LAB_STAFF would hide the sentence from its reader."""
        answers = (ROOT / "grading/review-answers.md").read_text()
        for stage, page in PAGES.items():
            self.assertIn("./lab read review-answers", without_marked("LAB_STAFF", stage, page), stage)
            self.assertIn(f"\n## {stage}\n", answers)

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


class StepsTest(unittest.TestCase):
    def test_each_step_has_a_section_with_an_idea_and_then_its_task(self) -> None:
        for stage in STEP_BY_STEP:
            sections = re.findall(r"(?ms)^## (Step [^\n]*)(.*?)(?=^## )", PAGES[stage])
            steps = steps_of(stage)
            self.assertEqual([title for title, _ in sections], [f"Step {it.number}: {it.title}" for it in steps])
            for step, (_, text) in zip(steps, sections):
                self.assertIn(step.task, text)
                self.assertLess(text.index("### "), text.index("### Task"), step.title)

    def test_each_step_has_hints_and_names_a_section_of_its_page(self) -> None:
        tables = matching(ROOT, "handout/pages/steps/*.json")
        self.assertTrue(tables)
        for table in tables:
            page = place_of(ROOT, f"handout/pages/{table.stem}.md").read_text()
            hints = page.partition("\n## Hints\n")[2]
            for number, step in enumerate(json.loads(table.read_text()), 1):
                with self.subTest(table.stem, step=number):
                    self.assertIn(f"\nFor step {number}:\n\n- ", hints)
                    self.assertRegex(page, rf"\n###? {re.escape(step['section'])}\n")

    def test_a_constructor_of_a_skeleton_warns_of_its_moved_parameters(self) -> None:
        code = "".join(path.read_text() for path in matching(ROOT, "handout/skeletons/*/*.cc"))
        constructors = re.findall(r"(?ms)^(\w+)::\1(\([^{]*)\{\n(.*?)^\}", code)
        moved = [(name, body) for _, head, body in constructors for name in re.findall(r"std::move\((\w+)\)", head)]
        self.assertGreater(len(moved), 5)
        self.assertEqual([name for name, body in moved if f"`{name}`" not in body], [])

    def test_what_a_task_needs_comes_before_it(self) -> None:
        for stage, heading, task in (("2A", "The essential API", 1), ("2A", "The world you program in", 1),
                                     ("2B", "Why the leader's own term", 5), ("2D", "A typical trap", 1),
                                     ("2B", "The essential API", 3), ("2C", "The essential API", 1)):
            self.assertLess(PAGES[stage].index(f"### {heading}"), PAGES[stage].index(f"### Task {task}"), heading)

    def test_the_first_task_comes_within_500_words_apart_from_the_tools(self) -> None:
        tools = r"(?ms)^### (What is given|The world you program in|The essential API)\n.*?(?=^##)"
        for stage in STEP_BY_STEP:
            page = re.sub(tools, "", without_comments(PAGES[stage]))
            self.assertLessEqual(len(page[:page.index("### Task 1")].split()), 500, stage)

    def test_a_bare_page_has_no_steps_but_all_ideas_figures_and_choices(self) -> None:
        kept = r"(?m)^### (?!Task).*|^!\[.*|^- \*\*.*"
        for stage in STEP_BY_STEP:
            bare = without_marked("LAB_GUIDE", stage, PAGES[stage])
            self.assertNotRegex(bare, r"(?i)(step|task) \d|Hints")
            self.assertEqual(re.findall(kept, bare), re.findall(kept, PAGES[stage]))
            self.assertLessEqual({anchor for path, anchor in links_in(stage, bare) if path == stage}, anchors_of(bare))

    def test_a_step_names_no_check_that_the_course_has_dropped(self) -> None:
        task = steps_of("2B")[-1].task
        first, *others = re.findall(r"\w+2B\.\w+", task)
        self.assertEqual(re.findall(r"\w+2B\.\w+", without_dropped([first], task)), others)
        self.assertIn("no test in your course", without_dropped([first, *others], task))

    def test_a_marker_for_an_unknown_step_gets_a_sentence(self) -> None:
        self.assertRaisesRegex(UsageError, '"2A 99", which is not in', task_of_step, "2A 99")


class FoldsTest(unittest.TestCase):
    def test_each_page_folds_its_tests_and_rules_after_the_submission(self) -> None:
        for stage in stages_of(LABS):
            body, _, end = place_of(ROOT, f"handout/pages/{stage}.md").read_text().partition("## Hand in\n")
            for head in ("| test | subject |", "| id | rule |"):
                self.assertIn(f"</summary>\n\n{head}", end, stage)
                self.assertNotIn(head, body + re.sub(FOLD, "", end), stage)


if __name__ == "__main__":
    unittest.main()
