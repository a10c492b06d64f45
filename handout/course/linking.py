# Part of Raftlab, under the MIT License (see LICENSE).
"""Compiles only a course's own tests, and links them with the framework's archives. CMakeLists.txt has the rules."""

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path

from handout.course.building import run_build
from handout.course.model import Course
from handout.course.scenarios import SUFFIX as SCENARIO
from handout.course.tests import SUPPORT
from handout.files import locked, read_text, sha256_of, write_files
from handout.machine import compiler_jobs

_LIBRARY = ("test_harness", "sim", "labgob_json", "labgob", "linearizability")  # the others of the library are empty


@dataclass(frozen=True)
class Archives:
    """The compiled framework: in the installed packages, or in the release build of a checkout."""

    facts: Path  # package.cmake
    folders: list[Path]
    build: Path | None  # of a checkout, which builds an archive when it is needed first

    @classmethod
    def of_build(cls, build: Path) -> "Archives | None":
        """Returns None for a preset without archives, such as one with a sanitizer."""
        if (build / "package.cmake").exists():  # a link to the package (tools/install/folder/staff.py)
            facts = (build / "package.cmake").resolve()
            return cls(facts, [build / "archives", facts.parents[1]], None)
        if (build / "package/package.cmake").exists():
            folders = [build / name for name in ("package", "tests", "sim", "labgob", "linearizability")]
            return cls(build / "package/package.cmake", folders, build)
        return None

    def named(self, *patterns: str) -> list[Path]:
        return [path for pattern in patterns for folder in self.folders
                for path in sorted(folder.glob(f"lib{pattern}.a"))]


class Linker:
    """The build of one course. `tree` has Raftlab's sources and the course's. REQUIRES: the lock of the courses."""

    def __init__(self, course: Course, archives: Archives, tree: Path) -> None:
        self._course, self._archives, self._tree = course, archives, tree
        # CMake cannot change the compiler of a build folder.
        self.folder = tree.parent / "linked" / sha256_of(read_text(archives.facts).partition("\n")[0])[:8]
        self._labs = [lab.folder for lab in course.labs if course.test_sources(lab.folder)]

    def link_tests(self, labs: list[str]) -> dict[str, Path]:
        """Returns the programs of these labs, by their paths in a build folder."""
        self._provide_archives(labs)
        self._write("course.cmake", _as_cmake(self._variables()))
        names = [f"{lab}_{kind}" for lab in labs for kind in ("tests", "judge")]
        self._build(names, "the course's tests do not link")
        return {f"tests/{name}": self.folder / name for name in names}

    def link_designs(self, rules: str, names: list[str]) -> None:
        """`rules` calls add_design() of CMakeLists.txt. REQUIRES: link_tests() has run."""
        self._write("designs.cmake", rules)
        self._build(names, "one of our designs does not build with the course's tests")

    def _has_scenarios(self, lab: str) -> bool:
        return any(it.path.startswith(f"tests/{lab}/") and it.path.endswith(SCENARIO) for it in self._course.declared)

    def _provide_archives(self, labs: list[str]) -> None:
        build = self._archives.build
        if build is None:
            return
        # A test may use the clusters of another lab, and the oracles come with lab 2.
        texts = "\n".join(text for path, text in self._course.files.items() if path.startswith("tests/"))
        included = {"raft" if name == "oracles" else name for name in re.findall(r'#include "tests/(\w+)/', texts)}
        targets = [f"{lab.folder}_for_course" for lab in self._course.labs if lab.folder in {*labs, *included}]
        targets += [f"{lab}_play_archive" for lab in labs if self._has_scenarios(lab)]
        with locked(build.parent / f".lock-{build.name}"):  # that of tools/launcher/locks.py
            run_build(self._course, self._tree, "the framework does not build",
                      ["cmake", "--build", str(build), "-j", str(compiler_jobs()), "--target", *targets])

    def _variables(self) -> dict[str, Sequence[str | Path]]:
        named = self._archives.named
        variables: dict[str, Sequence[str | Path]] = {
            "facts": [self._archives.facts], "tree": [self._tree], "labs": self._labs,
            "libraries": named("*_test_support", "test_oracles", "sim_isolation", *_LIBRARY),
            "support": [path for path in self._course.files if SUPPORT.fullmatch(path)],
            "local": named("local_host_archive"), "remote": named("remote_host_archive")}
        for lab in self._labs:
            player = named(f"{lab}_play_archive") if self._has_scenarios(lab) else []
            variables |= {f"{lab}_sources": self._course.test_sources(lab),
                          f"{lab}_whole": named(f"{lab}_public_tests", f"{lab}_hidden_tests") + player,
                          f"{lab}_support": named(f"{lab}_test_support"), f"{lab}_reference": named(f"{lab}_reference")}
        return variables

    def _write(self, name: str, text: str) -> None:
        """With a new date, CMake would run again. So it must for a new file, which it does not watch yet."""
        if not (self.folder / name).exists():
            (self.folder / "build.ninja").unlink(missing_ok=True)
        elif read_text(self.folder / name) == text:
            return
        write_files(self.folder, {name: text})

    def _build(self, targets: list[str], failure: str) -> None:
        if not (self.folder / "build.ninja").exists():
            run_build(self._course, self._tree, "CMake cannot configure the course's tests",
                      ["cmake", "-G", "Ninja", "-S", str(self._course.root / "handout/course"), "-B", str(self.folder)])
        run_build(self._course, self._tree, failure,
                  ["ninja", "-C", str(self.folder), "-j", str(compiler_jobs()), *targets])


def _as_cmake(variables: Mapping[str, Sequence[str | Path]]) -> str:
    return "".join(f"set({name}{''.join(f' [=[{word}]=]' for word in words)})\n" for name, words in variables.items())
