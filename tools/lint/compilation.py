# Part of Raftlab, under the MIT License (see LICENSE).
"""Tells how to compile one C++ file alone, and which headers of the project it reads.

CMake's own commands do not fit clang-tidy. They compile many sources as one file, with a header
that g++ has precompiled. So only the options that change the meaning of the code are taken.
"""

import json
import os
import re
import shlex
from pathlib import Path

INCLUDE = re.compile(r'^\s*#\s*include\s*"([^"]+)"', re.MULTILINE)


def includes_of(file: Path) -> list[str]:
    return INCLUDE.findall(file.read_text(errors="replace"))


def meaningful_options(command: str) -> list[str]:
    options = []
    words = iter(shlex.split(command))
    for word in words:
        if word in ("-isystem", "-iquote"):
            options += [word, next(words)]
        elif word.startswith(("-D", "-I", "-std=")):
            options.append(word)
    return options


def read_options(build: Path) -> dict[Path, list[str]]:
    """Returns the options of each source that the build compiles, by its absolute path."""
    options: dict[Path, list[str]] = {}
    for entry in json.loads((build / "compile_commands.json").read_text()):
        file = Path(entry["file"])
        is_unity = file.parent.name == "Unity"
        for source in map(Path, includes_of(file)) if is_unity else [file]:
            options.setdefault(source, meaningful_options(entry["command"]))
    return options


def read_units(build: Path) -> dict[Path, Path]:
    """Returns the unit of each source that the build compiles together with others."""
    files = [Path(entry["file"]) for entry in json.loads((build / "compile_commands.json").read_text())]
    return {Path(source): file for file in files if file.parent.name == "Unity" for source in includes_of(file)}


def options_for(file: Path, known: dict[Path, list[str]]) -> list[str]:
    """A header, or a source outside the build, gets the options of its nearest neighbor."""
    if file in known:
        return known[file]
    return known[max(known, key=lambda other: len(Path(os.path.commonpath([file, other])).parts))]


def headers_of(file: Path, options: list[str]) -> set[Path]:
    """Follows each #include "...", even inside #if. Headers of the system are left out."""
    folders = [Path(option[2:]) for option in options if option.startswith("-I")]
    found: set[Path] = set()
    unread = [file]
    while unread:
        reader = unread.pop()
        for name in includes_of(reader):
            places = (folder / name for folder in [reader.parent, *folders])
            header = next((place.resolve() for place in places if place.is_file()), None)
            if header and header not in found:
                found.add(header)
                unread.append(header)
    return found
