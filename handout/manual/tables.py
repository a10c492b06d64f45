# Part of Raftlab, under the MIT License (see LICENSE).
"""The generated parts of the pages. In the manual, such a part lies between <!-- table: NAME --> and <!-- end -->."""

import posixpath
import re
from collections.abc import Callable
from functools import cache
from pathlib import Path

from handout.cut import lines_to_write
from handout.files import read_text
from handout.labs import ROOT, Lab, lab_of, load_labs
from handout.manual.commands import commands_text
from handout.manual.contents import CONTENTS, INDEX
from handout.manual.runs import MARKED, public_tests
from handout.manual.steps import heading_of_step, list_of_steps, task_of_step
from handout.problem import Problem
from handout.rules import folded

_TABLE = re.compile(r"(<!-- table: (\w+) -->).*?(<!-- end -->)", re.DOTALL)
# A course may begin with any lab, so each lab's first page has this text.
_LOCK_ANNOTATIONS = """
*Lock annotations* in a header say who locks the mutex. clang checks them, but g++ ignores them, and they never lock
anything themselves.

- `ABSL_GUARDED_BY(mu_)` on a field: hold `mu_` whenever you read or write the field.
- `ABSL_LOCKS_EXCLUDED(mu_)` on a function: the caller must not hold `mu_`, so lock it in the function.
- `ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_)` on a function: the caller must hold `mu_`, so locking it again is a deadlock.
"""


class Tables:
    def __init__(self, build: Path) -> None:
        self._build = build
        self._labs = load_labs()
        self._tests_of_lab = cache(lambda stage: public_tests(build, lab_of(stage, self._labs)))
        self.lines_of = cache(self._lines_of)
        self.parts_of_stage: dict[str, Callable[[str], str]] = {
            "lines": self.lines_of, "tests": self.tests_of,
            "steps": list_of_steps, "step": heading_of_step, "task": task_of_step}

    def filled(self, text: str) -> str:
        """Returns the page with all parts that need no run."""
        return MARKED.sub(self._part_of_lab_page, _TABLE.sub(self._table, text))

    def tests_of(self, stage: str) -> str:
        rows = [f"`{name}` | {title}" for name, title in self._tests(stage).items()]
        return folded(f"The tests of {stage}", _table("test | subject", rows))

    def _lines_of(self, stage: str) -> str:
        return str(round(lines_to_write(lab_of(stage, self._labs), stage), -1))  # a hint, and no target

    def _tests(self, stage: str) -> dict[str, str]:
        tests = self._tests_of_lab(lab_of(stage, self._labs).stages[0])
        return {test["name"]: test["title"] for test in tests if test["stage"] == stage}

    def _part_of_lab_page(self, found: re.Match[str]) -> str:
        if found[1] not in self.parts_of_stage:
            return found[0]
        return f"<!-- {found[1]}: {found[3]} -->{self.parts_of_stage[found[1]](found[3])}<!-- end -->"

    def _table(self, found: re.Match[str]) -> str:
        makers: dict[str, Callable[[], str]] = {
            "commands": lambda: commands_text(ROOT), "labs": self._lab_rows, "pages": _page_rows,
            "stages": self._stage_rows, "bugs": _number_of_bugs, "report": _short_report, "test": _sample_test,
            "annotations": lambda: _LOCK_ANNOTATIONS}
        if found[2] not in makers:
            raise Problem(f"unknown table {found[2]}; the tables are {', '.join(makers)}.")
        return found[1] + makers[found[2]]() + found[3]

    def _lab_rows(self) -> str:
        def links(lab: Lab, of_core: bool) -> str:
            return ", ".join(f"[{stage}](handout/pages/{stage}.md) {_in_sentence(lab.title(stage))}"
                             for stage in lab.stages if (stage in lab.core) == of_core)

        return _table("lab | core | electives",
                      [f"{lab.name}. {lab.title()} | {links(lab, True)} | {links(lab, False)}" for lab in self._labs])

    def _stage_rows(self) -> str:
        return _table("stage | subject | lines | tests | builds on", [
            f"[{stage}](../handout/pages/{stage}.md) | {lab.title(stage)} | {self.lines_of(stage)} | "
            f"{len(self._tests(stage))} | {', '.join(lab.needs_of(stage)) or 'nothing'}"
            for lab in self._labs for stage in lab.stages])


def _table(head: str, rows: list[str]) -> str:
    return f"\n| {head} |\n{'|---' * (head.count('|') + 1)}|\n" + "".join(f"| {row} |\n" for row in rows)


def _in_sentence(title: str) -> str:
    return title[0].lower() + title[1:]


def _page_rows() -> str:
    def links(pages: dict[str, str]) -> str:
        folder = posixpath.dirname(INDEX)
        return ", ".join(f"[{title}]({posixpath.relpath(path, folder)})" for path, title in pages.items())

    return _table("for | pages", [f"{reader.lower()} | {links(pages)}" for reader, pages in CONTENTS.items()])


def _number_of_bugs() -> str:
    return f"over {(len(list(ROOT.glob('tests/*/known_bugs/*.bug'))) - 1) // 100 * 100:,}"


def _short_report() -> str:
    """Copies the golden screen of a second vote, which the self-test compares with the real one."""
    command, screen = read_text(ROOT / "selftest/screens/golden/E02_votes_for_everybody.txt").split("\n", 1)
    return f"\n```text\n{screen}```\n\nTo repeat this run: `{command.removeprefix('$ ')}`\n"


def _sample_test() -> str:
    """Quotes the test whose failure _short_report() shows."""
    test = re.findall(r"(?ms)^LAB_TEST\(Raft2A, ReElection,.*?^}\n", read_text(ROOT / "tests/raft/raft_2a_test.cc"))[0]
    return f"\n```cpp\n{test}```\n"
