# Part of Raftlab, under the MIT License (see LICENSE).
"""Finds the first error of a failed build, its reason, and the student's line behind it.

It knows g++, clang and the linkers.
"""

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
_DIAGNOSTIC = re.compile(r"(?P<file>\S.*?):\d+:\d+: (?:fatal )?(?P<kind>error|warning|note): +(?P<message>.*)")
_CANDIDATE = re.compile(r"(built-in )?candidate(?! expects)|there (is|are) \d+ candidate")
# Why a candidate does not fit a call. Of a library's many overloads, the earliest match is closest to the intent.
_MISFITS = ["conflicting types", "discards qualifiers|not marked const|would lose const",
            "no known conversion|cannot convert", r"(expects|requires) .*argument",
            "mismatched types|could not match|couldn.t (deduce|infer)|not derived from|constraints not satisfied"]
_OF_OPERATOR = re.compile(r"no match for .operator|invalid operands")  # these messages name the types themselves
_ONLY_POINTS = re.compile(r"\bhere\b|expanded from|(expansion|definition) of macro|to match this")
# How g++ spells the element of a vector, and a string.
_LONG_NAMES = {r"__gnu_cxx::__alloc_traits<std::allocator<(.+?) ?>, \1 ?>::value_type": r"\1",
               r"std::__cxx11::basic_string<char>": "std::string"}
_LONGEST_MESSAGE = 600  # characters; the names of templates can fill a screen


class _Place(NamedTuple):
    file: Path
    line: int
    column: int  # 0 if it is unknown

    def __str__(self) -> str:
        path = self.file.relative_to(Path.cwd()) if self.file.is_relative_to(Path.cwd()) else self.file
        return f"{path}:{self.line}" + (f":{self.column}" if self.column else "")


class WithoutOverloads:
    """Filters the lines of a build. An error loses its list of candidates, and all that lies inside a library."""

    def __init__(self, own_files: Sequence[Path]) -> None:
        self.has_omitted = False
        self._own_files = own_files
        self._context: list[str] = []  # it belongs to the next diagnostic
        self._is_in_error = False
        self._hides_notes = False
        self._hides_line = False
        self._follows_diagnostic = False

    def take(self, line: str) -> list[str]:
        """Returns the lines to show now."""
        diagnostic = _DIAGNOSTIC.match(line)
        if not diagnostic and _CONTEXT.match(line):
            self._context.append(line)
            return []
        # clang 14 does not indent the code that it quotes.
        is_quote = line.startswith((" ", "\t", "^", "~")) or (self._follows_diagnostic and not _ERROR.match(line))
        self._follows_diagnostic = bool(diagnostic)
        if diagnostic:
            self._hides_line = self._hides(diagnostic)
        elif not is_quote:
            self._hides_line = False
        self.has_omitted |= self._hides_line
        lines = [*self.take_rest(), line]
        return [] if self._hides_line else lines

    def take_rest(self) -> list[str]:
        lines, self._context = self._context, []
        return lines

    def _hides(self, diagnostic: re.Match[str]) -> bool:
        is_in_library = _is_in_library(diagnostic, self._own_files)
        if diagnostic["kind"] != "note":
            self._is_in_error = diagnostic["kind"] == "error"
            self._hides_notes = self._is_in_error and is_in_library
        elif self._is_in_error and _CANDIDATE.match(diagnostic["message"]):
            self._hides_notes = True
        return self._hides_notes or (self._is_in_error and is_in_library)


def first_error(output: Sequence[str], own_files: Sequence[Path]) -> list[str]:
    """Returns a few lines in the compiler's format, or none if the output has no error."""
    for index, line in enumerate(output):
        if (error := _ERROR.match(line)) and not _WARNING.match(line):
            reasons = _reasons(error["message"], _notes_in(output[index + 1:], own_files), own_files)
            return [*_describe(error, _related_lines(output, index), own_files),
                    *(f"note: {_shortened(reason['message'])}" for reason in reasons)]
    return []


def _is_in_library(diagnostic: re.Match[str], own_files: Sequence[Path]) -> bool:
    return "/include/" in diagnostic["file"] and not _own_place(diagnostic[0], own_files)


def _notes_in(rest: Sequence[str], own_files: Sequence[Path]) -> list[re.Match[str]]:
    """Returns the notes before the next message. g++ also explains a library's candidate with a nested error."""
    notes: list[re.Match[str]] = []
    for diagnostic in filter(None, map(_DIAGNOSTIC.match, rest)):
        if diagnostic["kind"] == "note":
            notes.append(diagnostic)
        elif not (any(_CANDIDATE.match(note["message"]) for note in notes) and _is_in_library(diagnostic, own_files)):
            break
    return notes


def _reasons(message: str, notes: list[re.Match[str]], own_files: Sequence[Path]) -> list[re.Match[str]]:
    """Chooses at most two of an error's notes. g++ gives a candidate and its misfit a note each, and clang one."""
    candidates = [note for note in notes if _CANDIDATE.match(note["message"])]
    if not candidates:
        return [note for note in notes if not _ONLY_POINTS.search(note["message"])][:1]
    if "ambiguous" in message:
        return candidates[:2]
    misfits = []
    candidate = candidates[0]
    for note in notes:
        candidate = note if note in candidates else candidate
        rank = next((at for at, words in enumerate(_MISFITS) if re.search(words, note["message"])), None)
        is_unrelated = _OF_OPERATOR.match(message) and not _own_place(candidate[0], own_files)
        if rank is None or is_unrelated:
            continue
        if not _is_in_library(candidate, own_files):
            return [note] if note is candidate else [candidate, note]
        misfits.append((rank, note))
    return [min(misfits, key=lambda misfit: misfit[0])[1]] if misfits else []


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
    for long_name, short_name in _LONG_NAMES.items():
        message = re.sub(long_name, short_name, message)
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
        if found := re.search(rf"(?:^|[/ ]){ending}:(\d{{1,9}})(?::(\d{{1,9}}))?\b", text):
            return _Place(file, int(found[1]), int(found[2] or 0))
    return None


def _quote(place: _Place) -> list[str]:
    try:
        code = place.file.read_text("utf-8-sig", "replace").split("\n")[place.line - 1]
    except (OSError, IndexError):  # the file has changed meanwhile
        return []
    quote = [f"{place.line:5} | {code}"]
    # The compilers count tabs and wide characters differently.
    if 0 < place.column <= len(code) + 1 and code.isascii() and "\t" not in code:
        quote.append(f"{'':5} | {'^':>{place.column}}")
    return quote
