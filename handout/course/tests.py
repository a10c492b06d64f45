# Part of Raftlab, under the MIT License (see LICENSE).
"""The graded tests, as their sources declare them. So a course is checked without a build."""

import functools
import math
import re
from collections.abc import Collection, Iterator
from dataclasses import dataclass
from pathlib import Path

from handout.files import Files, as_unicode, bytes_of, read_text, text_of
from handout.layout import SUBFOLDER, graded_sources
from handout.usage_error import UsageError

HIDDEN = "_hidden_test.cc"
STEP_CHECKS = "_steps_test.cc"  # our sources with this ending have no graded test
HIDDEN_SCENARIO = "_hidden_test.play"
# A source that tests may call, as in tests/CMakeLists.txt.
SUPPORT = re.compile(rf"tests/[^/]*/{SUBFOLDER}[^/]*(?<!_test)\.cc")
PLAYER = re.compile(r"tests/[^/]*/play/[^/]*\.cc")  # a source of `./lab play`
_COMMENT_OR_TEXT = re.compile(r'''//.*|/\*(?s:.*?)\*/|("(?:\\.|[^"\\\n])*"|'(?:\\.|[^'\\\n])')''')
_DECLARATION = re.compile(r'''^[ \t]*(?: LAB_(?:TEST|SCENARIO) \s*\( \s*(?P<suite>\w+)\s*,
                                           \s*(?P<name>\w+)\s*, (?P<points>[^,]*),
                                           \s*(?P<title>(?:"(?:\\.|[^"\\])*"\s*)*)
                                       | \#include \s* "(?P<included>tests/[^"]*_test\.cc)"
                                       | \#(?:define|undef) [ ]+ (?P<macro>\w+) [ ]* (?P<value>\w*) [ ]*$ )''',
                          re.MULTILINE | re.VERBOSE)


@dataclass(frozen=True)
class Test:
    name: str  # "Raft2A.ReElection"
    points: float
    path: str  # of its source, in the tree
    title: str = ""

    @property
    def stage(self) -> str:
        return stage_of(self.name)

    @property
    def program(self) -> str:
        """Its path in a build folder."""
        return f"tests/{self.path.split('/')[1]}_tests"

    @property
    def hidden(self) -> bool:
        return self.path.endswith((HIDDEN, HIDDEN_SCENARIO))


def stage_of(test: str) -> str:
    return test.partition(".")[0][-2:]


def our_sources(root: Path, labs: list[str]) -> Files:
    """Returns the sources of the graded tests that Raftlab's tree has for the labs in these folders."""
    return {path: read_text(file) for lab in labs for path, file in graded_sources(root, lab).items()
            if not path.endswith(STEP_CHECKS)}


def declared_tests(path: str, sources: Files) -> list[Test]:
    """Returns the tests of one source. It may include other test sources, and rename their suites by macros.

    It may also leave some of them out, and give all the same points, as tests/storage/storage_sc_raft_test.cc does.
    """
    left_out = re.findall(r'"([^"]*)"', "".join(re.findall(r"\bkLeftOut\[\] = \{([^}]*)", sources.get(path, ""))))
    return [Test(name, _points(path, name, points), path, string_of(title))
            for name, points, title in _declarations(path, sources, {}) if name not in left_out]


def included_labs(files: Files, idle: Collection[str]) -> set[str]:
    """Returns the folders of tests/ that a course's tests include. An `idle` lab's tests count only if included."""
    found: set[str] = set()
    while True:
        texts = [text for path, text in files.items()
                 if path.startswith("tests/") and path.split("/")[1] not in set(idle) - found]
        names = set(re.findall(r'#include "tests/(\w+)/', "\n".join(texts)))
        if names == found:
            return found | ({"raft"} if "oracles" in found else set())  # the oracles come with lab 2
        found = names


def helpers_in(files: Files, idle: Collection[str]) -> list[str]:
    """Returns the sources without tests, except those that only the `idle` labs need."""
    unneeded = set(idle) - included_labs(files, idle) if idle else set()
    return [path for path in files if SUPPORT.fullmatch(path) and path.split("/")[1] not in unneeded]


@functools.cache  # a command loads the same sources several times
def without_comments(source: str) -> str:
    return _COMMENT_OR_TEXT.sub(lambda it: it[1] or "", source)


@functools.cache
def string_of(literals: str) -> str:
    """Returns the value of adjacent string literals of C++, on one line."""
    def unescaped(escape: re.Match[bytes]) -> bytes:
        return bytes([int(escape[1], 8) % 256]) if escape[1] else b" " if escape[2] in b"nrt" else escape[2]

    joined = "".join(re.findall(r'"((?:\\.|[^"\\])*)"', literals))
    return " ".join(as_unicode(text_of(re.sub(rb"\\(?:([0-7]{1,3})|(.))", unescaped, bytes_of(joined)))).split())


def _declarations(path: str, sources: Files, suites: dict[str, str]) -> Iterator[tuple[str, str, str]]:
    others = {other: text for other, text in sources.items() if other != path}
    for found in _DECLARATION.finditer(without_comments(sources.get(path, ""))):
        if found["macro"]:
            suites[found["macro"]] = found["value"]
        elif found["included"]:
            yield from _declarations(found["included"], others, suites)
        else:
            points = suites.get("LAB_INCLUDED_POINTS") or " ".join(found["points"].split())
            yield f"{suites.get(found['suite']) or found['suite']}.{found['name']}", points, found["title"]


def _points(path: str, name: str, text: str) -> float:
    if not re.fullmatch(r"\d+\.?\d*|\.\d+", text):
        raise UsageError(f"{path}: write the points of {name} as a plain non-negative number, not as `{text}`.")
    if math.isinf(float(text)):
        raise UsageError(f"{path}: the points of {name} have too many digits.")
    return float(text)
