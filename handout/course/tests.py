# Part of Raftlab, under the MIT License (see LICENSE).
"""The graded tests, as their sources declare them. So a course is checked without a build."""

import re
from collections.abc import Iterator
from dataclasses import dataclass

from handout.files import Files
from handout.problem import Problem

HIDDEN = "_hidden_test.cc"
STEP_CHECKS = "_steps_test.cc"  # our sources with this ending have no graded test
HIDDEN_SCENARIO = "_hidden_test.play"
# A source that tests may call, as in tests/CMakeLists.txt.
SUPPORT = re.compile(r"tests/[^/]*/((diagnosis|situations)/)?[^/]*(?<!_test)\.cc")
PLAYER = re.compile(r"tests/[^/]*/play/[^/]*\.cc")  # a source of `./lab play`
_COMMENT_OR_TEXT = re.compile(r'''//.*|/\*(?s:.*?)\*/|("(?:\\.|[^"\\\n])*"|'(?:\\.|[^'\\\n])')''')
_DECLARATION = re.compile(r'''^[ \t]*(?: LAB_(?:TEST|SCENARIO) \s*\( \s*(?P<suite>\w+)\s*,
                                           \s*(?P<name>\w+)\s*, (?P<points>[^,]*),
                                       | \#include \s* "(?P<included>tests/[^"]*_test\.cc)"
                                       | \#(?:define|undef) [ ]+ (?P<macro>\w+) [ ]* (?P<value>\w*) [ ]*$ )''',
                          re.MULTILINE | re.VERBOSE)


@dataclass(frozen=True)
class Test:
    name: str  # "Raft2A.ReElection"
    points: float
    path: str  # of its source, in the tree

    @property
    def stage(self) -> str:
        return stage_of(self.name)

    @property
    def hidden(self) -> bool:
        return self.path.endswith((HIDDEN, HIDDEN_SCENARIO))


def stage_of(test: str) -> str:
    return test.partition(".")[0][-2:]


def declared_tests(path: str, sources: Files) -> list[Test]:
    """Returns the tests of one source. It may include other test sources, and rename their suites by macros.

    It may also leave some of them out, and give all the same points, as tests/storage/storage_sc_raft_test.cc does.
    """
    left_out = re.findall(r'"([^"]*)"', "".join(re.findall(r"\bkLeftOut\[\] = \{([^}]*)", sources.get(path, ""))))
    return [Test(name, _points(path, name, points), path) for name, points in _declarations(path, sources, {})
            if name not in left_out]


def without_comments(source: str) -> str:
    return _COMMENT_OR_TEXT.sub(lambda it: it[1] or "", source)


def _declarations(path: str, sources: Files, suites: dict[str, str]) -> Iterator[tuple[str, str]]:
    others = {other: text for other, text in sources.items() if other != path}
    for found in _DECLARATION.finditer(without_comments(sources.get(path, ""))):
        if found["macro"]:
            suites[found["macro"]] = found["value"]
        elif found["included"]:
            yield from _declarations(found["included"], others, suites)
        else:
            points = suites.get("LAB_INCLUDED_POINTS") or found["points"].strip()
            yield f"{suites.get(found['suite']) or found['suite']}.{found['name']}", points


def _points(path: str, name: str, text: str) -> float:
    if not re.fullmatch(r"\d+\.?\d*|\.\d+", text):
        raise Problem(f"{path}: write the points of {name} as a plain non-negative number, not as `{text}`.")
    return float(text)
