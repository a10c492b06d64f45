# Part of Raftlab, under the MIT License (see LICENSE).
"""Finds the source files of a tree, their languages, and the files that are exempt from lint."""

import enum
import re
import subprocess
from dataclasses import dataclass
from pathlib import Path

EXEMPT_LIST = Path("tools/lint/exempt.txt")
# Data that earlier releases wrote. It must stay as it is, even if it contains source code.
STORED_SAMPLES = Path("selftest/releases/samples")


class Language(enum.Enum):
    CXX = enum.auto()
    SHELL = enum.auto()
    PYTHON = enum.auto()
    JAVASCRIPT = enum.auto()


SUFFIXES = {".cc": Language.CXX, ".h": Language.CXX, ".sh": Language.SHELL,
            ".py": Language.PYTHON, ".js": Language.JAVASCRIPT}
INTERPRETERS = {rb"(ba)?sh": Language.SHELL, rb"python3?": Language.PYTHON}


@dataclass(frozen=True)
class Tree:
    root: Path
    languages: dict[Path, Language]  # of all source files, by their paths from the root
    exempt: frozenset[Path]

    def all_in(self, language: Language) -> list[Path]:
        return [path for path, its in self.languages.items() if its is language]

    def linted_in(self, language: Language) -> list[Path]:
        return [path for path in self.all_in(language) if path not in self.exempt]


def language_of(file: Path) -> Language | None:
    """Decides by the suffix, or by the first line of a script."""
    if file.suffix in SUFFIXES:
        return SUFFIXES[file.suffix]
    with file.open("rb") as stream:
        first_line = stream.readline(200)
    for name, language in INTERPRETERS.items():
        if re.match(rb"#!.*[/ ]" + name + rb"\b", first_line):
            return language
    return None


def is_test(path: Path) -> bool:
    return path.stem.endswith("_test")


def read_tree(root: Path) -> Tree:
    """Includes new files that are not committed yet. Raises CalledProcessError outside git."""
    names = subprocess.run(["git", "ls-files", "-z", "--cached", "--others", "--exclude-standard"],
                           cwd=root, check=True, stdout=subprocess.PIPE, text=True).stdout
    languages = {}
    for path in sorted(Path(name) for name in names.split("\0") if name):
        if path.is_relative_to(STORED_SAMPLES) or not (root / path).is_file():
            continue
        if language := language_of(root / path):
            languages[path] = language
    lines = (root / EXEMPT_LIST).read_text().splitlines()
    return Tree(root, languages, frozenset(Path(line) for line in lines if not line.startswith("#")))
