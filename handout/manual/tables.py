# Part of Raftlab, under the MIT License (see LICENSE).
"""The generated parts of the pages. In the manual, such a part lies between <!-- table: NAME --> and <!-- end -->."""

import posixpath
import re
from collections.abc import Callable

from handout.course.tests import declared_tests, our_sources
from handout.files import read_text
from handout.labs import ROOT, Lab, load_labs
from handout.layout import matching
from handout.manual.commands import commands_text
from handout.manual.contents import CONTENTS, INDEX
from handout.manual.parts import LOCK_ANNOTATIONS, Parts, table_of
from handout.manual.runs import MARKED
from handout.usage_error import UsageError

_TABLE = re.compile(r"(<!-- table: (\w+) -->).*?(<!-- end -->)", re.DOTALL)


class Tables:
    def __init__(self) -> None:
        self._labs = load_labs()
        sources = our_sources(ROOT, [lab.folder for lab in self._labs])
        self.parts = Parts(self._labs, [test for path in sources for test in declared_tests(path, sources)])

    def filled(self, text: str) -> str:
        """Returns the page with all parts that need no run."""
        return MARKED.sub(self._part_of_lab_page, _TABLE.sub(self._table, text))

    def _part_of_lab_page(self, found: re.Match[str]) -> str:
        if found[1] not in self.parts.makers:
            return found[0]
        return f"<!-- {found[1]}: {found[3]} -->{self.parts.makers[found[1]](found[3])}<!-- end -->"

    def _table(self, found: re.Match[str]) -> str:
        makers: dict[str, Callable[[], str]] = {
            "commands": lambda: commands_text(ROOT), "labs": self._lab_rows, "pages": _page_rows,
            "stages": self._stage_rows, "bugs": _number_of_bugs, "report": _short_report, "test": _sample_test,
            "annotations": lambda: LOCK_ANNOTATIONS}
        if found[2] not in makers:
            raise UsageError(f"unknown table {found[2]}; the tables are {', '.join(makers)}.")
        return found[1] + makers[found[2]]() + found[3]

    def _lab_rows(self) -> str:
        def links(lab: Lab, of_core: bool) -> str:
            return ", ".join(f"[{stage}](handout/pages/{stage}.md) {_in_sentence(lab.title(stage))}"
                             for stage in lab.stages if (stage in lab.core) == of_core)

        return table_of("lab | core | electives",
                        [f"{lab.name}. {lab.title()} | {links(lab, True)} | {links(lab, False)}" for lab in self._labs])

    def _stage_rows(self) -> str:
        return table_of("stage | subject | lines | tests | builds on", [
            f"[{stage}](../handout/pages/{stage}.md) | {lab.title(stage)} | {self.parts.lines_of(stage)} | "
            f"{len(self.parts.tests_of(stage))} | {', '.join(lab.needs_of(stage)) or 'nothing'}"
            for lab in self._labs for stage in lab.stages])


def _in_sentence(title: str) -> str:
    return title[0].lower() + title[1:]


def _page_rows() -> str:
    def links(pages: dict[str, str]) -> str:
        folder = posixpath.dirname(INDEX)
        return ", ".join(f"[{title}]({posixpath.relpath(path, folder)})" for path, title in pages.items())

    return table_of("for | pages", [f"{reader.lower()} | {links(pages)}" for reader, pages in CONTENTS.items()])


def _number_of_bugs() -> str:
    return f"over {(len(matching(ROOT, 'tests/*/known_bugs/*.bug')) - 1) // 100 * 100:,}"


def _short_report() -> str:
    """Copies the golden screen of a second vote, which the self-test compares with the real one."""
    command, screen = read_text(ROOT / "selftest/screens/golden/E02_votes_for_everybody.txt").split("\n", 1)
    return f"\n```text\n{screen}```\n\nTo repeat this run: `{command.removeprefix('$ ')}`\n"


def _sample_test() -> str:
    """Quotes the test whose failure _short_report() shows."""
    test = re.findall(r"(?ms)^LAB_TEST\(Raft2A, ReElection,.*?^}\n", read_text(ROOT / "tests/raft/2a/raft_2a_test.cc"))[0]
    return f"\n```cpp\n{test}```\n"
