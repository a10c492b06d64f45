# Part of Raftlab, under the MIT License (see LICENSE).
"""The checks of a build: their commands from ctest, and their declarations from selftest/declarations.cmake."""

import json
import os
import subprocess
from dataclasses import dataclass
from fnmatch import fnmatchcase
from pathlib import Path
from typing import Any

_WRAPPERS = ("step.sh", "needs.sh")  # these only start the check's command


@dataclass(frozen=True)
class Check:
    name: str
    number: int | None  # ctest's number in an everyday run; a slow check has none
    about: tuple[str, ...]  # paths and patterns, from the root
    programs: tuple[Path, ...]  # all of whose sources it is about
    scripts: tuple[str, ...]  # the tree's files in its command
    is_program: bool  # its command is a test program, whose inputs the build knows

    @property
    def is_declared(self) -> bool:
        return bool(self.about or self.programs)

    def is_about(self, path: str) -> bool:
        return any(matches(path, pattern) for pattern in self.about)

    def claims(self, path: str) -> bool:
        """A pattern such as *.cc is a kind of file in the whole tree, and says nothing about a file's users."""
        return any(matches(path, pattern) for pattern in self.about if not pattern.startswith("*"))


def read_checks(root: Path, build: Path) -> list[Check]:
    declared = dict(line.split("=", 1) for line in (build / "checks_about.txt").read_text().splitlines())
    numbers = {test["name"]: number for number, test in enumerate(_tests_of(build), 1)}
    return [_check_of(test, numbers.get(test["name"]), declared.get(test["name"], ""), root)
            for test in _tests_of(build, "-C", "slow")]


def _check_of(test: dict[str, Any], number: int | None, declaration: str, root: Path) -> Check:
    words = test.get("command", [])  # ctest gives none if the program is missing
    subjects = [subject for subject in declaration.split(";") if subject]
    programs = [Path(subject) for subject in subjects if os.path.isabs(subject)]
    labels: list[str] = next((it["value"] for it in test.get("properties", []) if it["name"] == "LABELS"), [])
    if "stage" in labels:  # a graded test, which GoogleTest has found
        programs += map(Path, words[:1])
    files = [Path(word) for word in words if word.startswith(f"{root}/") and not word.endswith(_WRAPPERS)]
    scripts = [str(file.relative_to(root)) for file in files if file.is_file()]
    return Check(test["name"], number, tuple(subject for subject in subjects if not os.path.isabs(subject)),
                 tuple(programs), tuple(script for script in scripts if not script.startswith("build/")),
                 is_program=_first_of(words) in programs)


def _first_of(words: list[str]) -> Path:
    """step.sh takes the check's name, and then its command."""
    command = words[2:] if words and words[0].endswith(_WRAPPERS[0]) else words
    return Path(*command[:1])


def _tests_of(build: Path, *options: str) -> list[dict[str, Any]]:
    listing = subprocess.run(["ctest", "--show-only=json-v1", *options], cwd=build, check=True, stdout=subprocess.PIPE)
    tests: list[dict[str, Any]] = json.loads(listing.stdout)["tests"]
    return tests


def matches(path: str, pattern: str) -> bool:
    return fnmatchcase(path, pattern) or fnmatchcase(path, f"{pattern}/*")
