# Part of Raftlab, under the MIT License (see LICENSE).
"""The checks of a build: their commands from ctest, and their declarations from selftest/declarations.cmake."""

import json
import os
import subprocess
from dataclasses import dataclass
from fnmatch import fnmatchcase
from pathlib import Path
from typing import Any

from handout.layout import place_of

_NOT_BUILT = "_NOT_BUILT"


@dataclass(frozen=True)
class Check:
    name: str
    number: int | None  # ctest's number in an everyday run; a slow check has none
    about: tuple[str, ...]  # paths and patterns, from the root
    programs: tuple[Path, ...]  # those that it declares, and those in its command
    scripts: tuple[str, ...]  # the tree's files in its command
    is_declared: bool  # otherwise it runs for every change
    is_program: bool  # its command is a compiled program rather than a script

    @property
    def group(self) -> str:
        """Hundreds of checks are a graded test, such as Raft2A.ReElection. Their program stands for them."""
        is_graded_test = "." in self.name and bool(self.programs)
        return self.programs[0].name if is_graded_test else self.name.split(".")[0]

    def is_about(self, path: str) -> bool:
        return any(matches(path, pattern) for pattern in self.about)


def read_checks(root: Path, build: Path) -> list[Check]:
    declared = dict(line.split("=", 1) for line in (build / "checks_about.txt").read_text().splitlines())
    numbers = {test["name"]: number for number, test in enumerate(_tests_of(build), 1)}
    tests = _tests_of(build, "-C", "slow")
    # In place of the graded tests of a missing program, ctest has a placeholder for each stage.
    unbuilt = {test["name"].removesuffix(_NOT_BUILT) for test in tests if test["name"].endswith(_NOT_BUILT)}
    checks = [_check_of(test, numbers.get(test["name"]), declared.get(test["name"], ""), root, build)
              for test in tests if not test["name"].endswith(_NOT_BUILT)]
    return checks + [check for program in sorted(unbuilt) for check in _expected_tests(program, root, build, numbers)]


def _expected_tests(program: str, root: Path, build: Path, numbers: dict[str, int]) -> list[Check]:
    """Takes the names from the lab's costs.csv. They all get a placeholder's number, so running one of them fails."""
    costs = place_of(root, f"tests/{program.removesuffix('_tests')}/costs.csv")
    rows = costs.read_text().splitlines()[1:] if costs.exists() else []
    names = [row.split(",")[0] for row in rows] or [program]
    return [Check(name, numbers[program + _NOT_BUILT], about=(), programs=(build / "tests" / program,), scripts=(),
                  is_declared=True, is_program=True) for name in names]


def _check_of(test: dict[str, Any], number: int | None, declaration: str, root: Path, build: Path) -> Check:
    words = test.get("command", [])  # ctest gives none if the program is missing
    subjects = [subject for subject in declaration.split(";") if subject]
    about = tuple(subject for subject in subjects if not os.path.isabs(subject))
    # A path may be the value of a variable, as in BUILDER=/path.
    paths = [Path(word.rpartition("=")[2]) for word in [*words, *subjects]]
    files = [path for path in paths if path.is_relative_to(root) and not path.is_dir()]
    programs = tuple(file for file in files if file.is_relative_to(build))
    scripts = tuple(str(file.relative_to(root)) for file in files if file not in programs)
    is_graded_test = any(it["name"] == "LABELS" and "stage" in it["value"] for it in test.get("properties", []))
    command = words[:1] if is_graded_test else words[2:3]  # step.sh and the check's name come first
    return Check(test["name"], number, about, programs, scripts, is_declared=bool(subjects) or is_graded_test,
                 is_program=any(Path(word) in programs for word in command))


def _tests_of(build: Path, *options: str) -> list[dict[str, Any]]:
    listing = subprocess.run(["ctest", "--show-only=json-v1", *options], cwd=build, check=True, stdout=subprocess.PIPE)
    tests: list[dict[str, Any]] = json.loads(listing.stdout)["tests"]
    return tests


def matches(path: str, pattern: str) -> bool:
    return fnmatchcase(path, pattern) or fnmatchcase(path, f"{pattern}/*")
