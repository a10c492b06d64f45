# Part of Raftlab, under the MIT License (see LICENSE).
"""Reads a command line by its row of the table. So the launcher knows what to build, and a typo needs no build at all.

A program still gets the words as they were typed, and reads them by the same row: with read_own() in Python, and with
tools/command_line/ in C++.
"""

from __future__ import annotations

import re
import sys
from collections.abc import Collection, Iterator, Mapping, Sequence
from pathlib import Path
from typing import NamedTuple

from handout.usage_error import Misuse
from tools.launcher.table import FRAMEWORK, Argument, Command, read_table


class CommandLine(NamedTuple):
    row: Command  # without its cases
    words: list[str]  # as typed, after the command's name
    values: dict[str, list[str]]  # by the name of each given argument; a flag has none

    @property
    def command(self) -> Command:
        return self.row.with_cases(self.values)

    @property
    def audience(self) -> str:
        """An option of the staff makes a student's command one of the staff."""
        given = [it.audience for it in self.row.arguments if it.name in self.values]
        return next((audience for audience in given if audience != self.row.audience), self.row.audience)

    def value(self, name: str) -> str:
        """Returns the last value of an argument, or "" if it is missing."""
        return (self.values.get(name) or [""])[-1]

    def path(self, name: str) -> Path | None:
        return Path(self.value(name)) if name in self.values else None

    def number(self, name: str, default: int, least: int = 1, most: int | None = None) -> int:
        word = self.value(name) if name in self.values else str(default)
        if not re.fullmatch("[0-9]{1,20}", word) or int(word) < least or (most is not None and int(word) > most):
            raise Misuse(f"{name} {word}: give a whole number from {least} {f'to {most}' if most else 'on'}.")
        return int(word)

    def with_defaults(self, defaults: Mapping[str, Sequence[str]]) -> "CommandLine":
        """Adds the arguments that are missing, as if they had been typed."""
        words = self.words
        for name, values in defaults.items():
            if name not in self.values:
                words = [f"{name}={values[0]}", *words] if name.startswith("--") else [*values, *words]
        return parse(self.row, words)

    def check_required(self) -> None:
        for argument in self.row.arguments:
            if self.row.requires(argument) and argument.name not in self.values:
                raise _mistake(self.row, f"{argument.name} is required")


def asks_for_help(words: Sequence[str]) -> bool:
    options = words[:words.index("--")] if "--" in words else words
    return "--help" in options or "-h" in options  # the file `lab` has this list too


def read_own(name: str, words: Sequence[str]) -> CommandLine:
    """For the module of a command, which a script may also start without the launcher. --help ends the process."""
    row = read_table(FRAMEWORK).commands[name]
    if asks_for_help(words):
        from tools.launcher.help_text import help_of

        print(help_of(row, "./lab"), end="")
        sys.exit(0)
    line = parse(row, words, is_last_reader=True)
    line.check_required()
    return line


def parse(row: Command, words: Sequence[str], is_last_reader: bool = False) -> CommandLine:
    """The launcher lets pass what the command's program may understand. The last reader refuses it."""
    values: dict[str, list[str]] = {}
    positional, after_dashes = [], []
    rest = iter(words)
    may_be_number = False
    for word in rest:
        is_optional_value = may_be_number and not word[:1].isalpha() and not _is_option(word)
        may_be_number = False
        if is_optional_value:
            continue  # only the program reads it
        if word == "--":
            after_dashes = list(rest)
        elif not _is_option(word):
            positional.append(word)
        elif word.partition("=")[0] not in row.name.split():
            name, has_value, value = word.partition("=")
            option = _option_named(row, name)
            found = values.setdefault(option.name, [])
            if option.has_optional_number:
                may_be_number = not has_value
            elif option.takes_value:
                found.append(value if has_value else _next_value(row, option, rest, is_last_reader))
            elif has_value and is_last_reader:
                raise _mistake(row, f"{option.name} takes no value")
    surplus = _distribute(row, positional + after_dashes, values)
    # Only a program knows whether one of its options takes several words.
    is_checked_later = bool(row.program or row.module or row.script or after_dashes)
    if surplus and (is_last_reader or not is_checked_later):
        raise _mistake(row, f"{surplus[0]} is an unexpected argument")
    return CommandLine(row, list(words), values)


def hint_of_nearest(word: str, known: Collection[str]) -> str:
    """Returns "; the nearest is test", or "" if no known word is near."""
    import difflib  # only a mistake needs it

    return "".join(f"; the nearest is {nearest}" for nearest in difflib.get_close_matches(word, known, 1, 0.7))


def _is_option(word: str) -> bool:
    """A lone "-" is a file, and "-1" is a number."""
    return word.startswith("-") and word != "-" and not word[1].isdigit()


def _option_named(row: Command, name: str) -> Argument:
    options = {argument.name: argument for argument in row.arguments if argument.is_option}
    if name in options:
        return options[name]
    raise _mistake(row, f"{row.name} has no option {name}{hint_of_nearest(name, options)}")


def _next_value(row: Command, option: Argument, rest: Iterator[str], is_last_reader: bool) -> str:
    word = next(rest, None)
    if word is None or (is_last_reader and _is_option(word)):
        raise _mistake(row, f"{option.name} needs a value")
    return word


def _distribute(row: Command, words: list[str], values: dict[str, list[str]]) -> list[str]:
    """Gives the words to the positional arguments in their order, and returns those that are left."""
    for argument in row.arguments:
        if words and not argument.is_option:
            count = len(words) if argument.repeats else 1
            values[argument.name], words = words[:count], words[count:]
    return words


def _mistake(row: Command, what: str) -> Misuse:
    return Misuse(f"{what}; `./lab {row.name} --help` shows all.")
