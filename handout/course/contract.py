# Part of Raftlab, under the MIT License (see LICENSE).
"""A lab page is the contract, so it must have the course's public tests, rules and limits."""

import re
from pathlib import PurePosixPath

from handout.assignments import note_on_raft
from handout.course.audience import given_files
from handout.course.contents import students_text
from handout.course.folder import PAGES
from handout.course.model import Course
from handout.course.page_rules import PageRules
from handout.course.tests import Test, declared_tests, our_sources
from handout.files import Files
from handout.labs import lab_of
from handout.manual.parts import LOCK_ANNOTATIONS, Parts
from handout.quoted_limits import with_limits
from handout.rules import HEADING, section, with_section
from handout.usage_error import UsageError

# Unlike in Raftlab's pages, a comment may only resemble a marker, so a part contains no other comment.
_PART = re.compile(r"(<!-- (?P<kind>\w+): (?P<words>[^>]*?) -->)(?P<text>(?:(?!<!--).)*)<!-- end -->", re.DOTALL)
_NOTICE = ("> **Your course has its own [rules](#rules-of-the-tests) for this stage.** They take precedence over the "
           "advice, the examples and the permitted choices on this page.\n>\n")


class Contract:
    def __init__(self, course: Course, stages: list[str]) -> None:
        """It has nothing that students of these stages do not get."""
        self._course, self._stages = course, stages
        files = {path: students_text(course, path, text) for path, text in given_files(course, stages).items()}
        own_tests = _tests_in(course, files)
        self._parts = Parts(course.labs, [test for test in course.declared if test.path not in course.files]
                            + own_tests, files)
        self.rules = PageRules(course, files, own_tests)

    def filled(self, path: str, page: str) -> str:
        stage = PurePosixPath(path).stem
        try:
            page = _PART.sub(lambda part: self._part(part, is_ours=path not in self._course.files), page)
            page = with_limits(page, self.rules.usual, self.rules.changed, self.rules.off)
        except UsageError as problem:
            raise UsageError(f"{self._course.folder / path}: {' '.join(problem.args)}") from problem
        if path != f"{PAGES}{stage}.md" or stage not in self._stages:
            return page
        page = with_section(page, section(self.rules.tables, lab_of(stage, self._course.labs), stage))
        return self._with_notice(self._with_note_on_raft(self._with_tests(page, stage), stage), stage)

    def _part(self, part: re.Match[str], is_ours: bool) -> str:
        """An instructor may have copied one of our pages and edited a task, so only the tests replace a text."""
        kind, is_empty = part["kind"], not part["text"].strip()
        if (kind, part["words"]) == ("table", "annotations") and is_empty:
            return f"{part[1]}{LOCK_ANNOTATIONS}<!-- end -->"
        follows_course = kind == "tests" or (is_ours and kind != "lines")
        if kind not in self._parts.makers or not (is_empty or follows_course):
            return part[0]
        try:
            return f"{part[1]}{self._parts.makers[kind](part['words'])}<!-- end -->"
        except UsageError:
            if is_empty:
                raise
            return part[0]  # such as a step of ours that the course's own table lacks

    def _with_tests(self, page: str, stage: str) -> str:
        """A page without the marker may be a copy of a student's page, which has the table."""
        if f"<!-- tests: {stage} -->" in page:
            return page
        table = self._parts.makers["tests"](stage)
        copied = re.search(rf"\n<details>\n<summary>The tests of {stage}</summary>\n.*?</details>\n", page, re.DOTALL)
        if copied:
            return page.replace(copied[0], table)
        body, heading, rest = page.rpartition(HEADING)
        return f"{body}## The tests\n{table}\n{heading}{rest}"

    def _with_notice(self, page: str, stage: str) -> str:
        """Our prose teaches a design for the usual limits, and the table of rules is folded."""
        lab = lab_of(stage, self._course.labs)
        rules = self.rules.tables.of_stage(stage) + (self.rules.tables.of_stage("all") * (stage == lab.stages[0]))
        items = "".join(f"> - {rule.item()}\n" for rule in rules if self.rules.is_of_course(rule))
        if not items or lab in self._course.own_labs:
            return page
        return _below_title(page, _NOTICE + items)

    def _with_note_on_raft(self, page: str, stage: str) -> str:
        note = note_on_raft_in(self._course, stage)
        return page if note in page else _below_title(page, f"> **{note}**\n")


def note_on_raft_in(course: Course, stage: str) -> str:
    """Returns the Markdown for the stage's page, or "" if that needs no note."""
    if not lab_of(stage, course.labs).runs_on_raft(stage):
        return ""
    return note_on_raft({"raft": course.raft}, "[the page of 2D](2D.md#what-a-service-may-assume)")


def _below_title(page: str, lines: str) -> str:
    title = re.search(r"^# .*\n", page, re.MULTILINE)
    end = title.end() if title else 0
    return f"{page[:end]}\n{lines}\n{page[end:].lstrip()}"


def _tests_in(course: Course, files: Files) -> list[Test]:
    """Reads the sources as students get them, because a section for the staff may have a test, too."""
    paths = [path for path in files if path.startswith("tests/") and path.endswith("_test.cc")]
    sources = our_sources(course.root, [lab.folder for lab in course.labs]) | files if paths else {}
    return [test for path in paths for test in declared_tests(path, sources)]
