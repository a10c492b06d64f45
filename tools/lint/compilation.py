# Part of Raftlab, under the MIT License (see LICENSE).
"""Tells how to compile one C++ file alone, and which headers of the project it reads.

CMake's own commands do not fit clang-tidy. They compile many sources as one file, with a header
that g++ has precompiled. So only the options that change the meaning of the code are taken.
"""

import functools
import json
import os
import re
import shlex
from pathlib import Path

INCLUDE = re.compile(r'^\s*#\s*include\s*"([^"]+)"', re.MULTILINE)
_OF_LIBRARIES = ("NDEBUG", "_GLIBCXX_ASSERTIONS")  # these macros change the meaning of the system's headers


@functools.cache
def _text_of(file: Path) -> str:
    return file.read_text(errors="replace")


@functools.cache
def includes_of(file: Path) -> list[str]:
    return INCLUDE.findall(_text_of(file))


def meaningful_options(command: str) -> list[str]:
    options = []
    words = iter(shlex.split(command))
    for word in words:
        if word in ("-isystem", "-iquote"):
            options.append(word + next(words))
        elif word.startswith(("-D", "-I", "-std=")):
            options.append(word)
    return options


def read_options(build: Path) -> dict[Path, list[str]]:
    """Returns the options of each source that the build compiles, by its absolute path."""
    options: dict[Path, list[str]] = {}
    for entry in json.loads((build / "compile_commands.json").read_text()):
        file = Path(entry["file"])
        is_unity = file.parent.name == "Unity"
        of_entry = meaningful_options(entry["command"])
        for source in map(Path, includes_of(file)) if is_unity else [file]:
            options.setdefault(source, of_entry)
    return options


def options_for(file: Path, known: dict[Path, list[str]]) -> list[str]:
    """A header, or a source outside the build, gets the options of its nearest neighbor."""
    if file in known:
        return known[file]
    return known[max(known, key=lambda other: len(Path(os.path.commonpath([file, other])).parts))]


def without_unused_macros(options: list[str], files: list[Path]) -> list[str]:
    """Drops each -D whose macro none of the files mentions. More sources can then share a batch."""
    def is_used(option: str) -> bool:
        macro = option.removeprefix("-D").partition("=")[0]
        return macro in _OF_LIBRARIES or any(macro in _text_of(file) for file in files)

    return [option for option in options if not option.startswith("-D") or is_used(option)]


def headers_of(file: Path, options: list[str]) -> set[Path]:
    """Follows each #include "...", even inside #if. Headers of the system are left out."""
    folders = tuple(option[2:] for option in options if option.startswith("-I"))
    found: set[Path] = set()
    unread = [file]
    while unread:
        new = _included_by(unread.pop(), folders) - found
        found |= new
        unread += new
    return found


@functools.cache
def _included_by(reader: Path, folders: tuple[str, ...]) -> set[Path]:
    headers = set()
    for name in includes_of(reader):
        places = (os.path.join(folder, name) for folder in [str(reader.parent), *folders])
        if place := next(filter(os.path.isfile, places), None):
            headers.add(Path(place).resolve())
    return headers
