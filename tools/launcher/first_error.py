# Part of Raftlab, under the MIT License (see LICENSE).
"""Finds the first error of a failed build, and the student's line behind it. It knows g++, clang and the linkers."""

from __future__ import annotations

import itertools
import re
from collections.abc import Sequence
from pathlib import Path
from typing import NamedTuple

# Quoted code is indented. GNU ld does not call its errors so.
_ERROR = re.compile(r"(?:(?P<place>\S.*?): )??"
                    r"(?:(?:fatal )?error: |(?=undefined reference to |multiple definition of ))(?P<message>.*)")
_WARNING = re.compile(r"\S.*: warning: ")
# The way from a template or a header back to its user. Both compilers print it from the inside out.
_CONTEXT = re.compile(r"\S.*:\d+:   |\S.*: (In|At|in function) |(In file included| +|    inlined) from ")
_NOTE = re.compile(r"\S.*: note: ")
_INCLUDE = re.compile(r"(In file included| +) from ")
_LONGEST_MESSAGE = 600  # characters; the names of templates can fill a screen


class _Place(NamedTuple):
    file: Path
    line: int
    column: int  # 0 if it is unknown

    def __str__(self) -> str:
        path = self.file.relative_to(Path.cwd()) if self.file.is_relative_to(Path.cwd()) else self.file
        return f"{path}:{self.line}" + (f":{self.column}" if self.column else "")


def first_error(output: Sequence[str], own_files: Sequence[Path]) -> list[str]:
    """Returns a few lines in the compiler's format, or none if the output has no error."""
    for index, line in enumerate(output):
        if (error := _ERROR.match(line)) and not _WARNING.match(line):
            return _describe(error, _related_lines(output, index), own_files)
    return []


def _describe(error: re.Match[str], related: Sequence[str], own_files: Sequence[Path]) -> list[str]:
    message = _shortened(error["message"])
    if place := _own_place(error["place"] or error["message"], own_files):
        return [f"{place}: error: {message}", *_quote(place)]
    for line in related:
        if place := _own_place(line, own_files):  # editors list errors, but no notes
            return [_shortened(error[0]), f"{place}: error: your code leads to this error here", *_quote(place)]
    return [_shortened(error[0])]


def _shortened(message: str) -> str:
    """The complaint may stand on either side of a long name."""
    half = _LONGEST_MESSAGE // 2
    return message if len(message) <= _LONGEST_MESSAGE else f"{message[:half]} ... {message[-half:]}"


def _related_lines(output: Sequence[str], index: int) -> list[str]:
    """g++ names the user of a template before the error, and clang after it. An #include says least, so it is last."""
    def is_no_diagnostic(line: str) -> bool:
        return not _ERROR.match(line) and not _WARNING.match(line)

    before = list(itertools.takewhile(lambda line: is_no_diagnostic(line) and not _NOTE.match(line),
                                      reversed(output[:index])))
    after = itertools.takewhile(is_no_diagnostic, output[index + 1:])
    related = [*filter(_CONTEXT.match, reversed(before)), *filter(_NOTE.match, after)]
    return sorted(related, key=lambda line: bool(_INCLUDE.match(line)))


def _own_place(text: str, own_files: Sequence[Path]) -> _Place | None:
    """The path may be relative, or lead through a folder's view. So its last two parts are enough for a match."""
    for file in sorted(own_files, key=lambda file: str(file) not in text):
        ending = re.escape(f"{file.parent.name}/{file.name}")
        if found := re.search(rf"(?:^|[/ ]){ending}:(\d+)(?::(\d+))?", text):
            return _Place(file, int(found[1]), int(found[2] or 0))
    return None


def _quote(place: _Place) -> list[str]:
    try:
        code = place.file.read_text("utf-8-sig", "replace").split("\n")[place.line - 1]
    except (OSError, IndexError):  # the file has changed meanwhile
        return []
    quote = [f"{place.line:5} | {code}"]
    # The compilers count tabs and wide characters differently.
    if place.column and code.isascii() and "\t" not in code:
        quote.append(f"{'':5} | {'^':>{place.column}}")
    return quote
