# Part of Raftlab, under the MIT License (see LICENSE).
"""Compiles a course's tests and labs, and links them with the framework's archives. CMakeLists.txt has the rules."""

import json
import shlex
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path

from handout.course.building import run_build
from handout.course.model import Course
from handout.course.scenarios import SUFFIX as SCENARIO
from handout.course.tests import PLAYER, helpers_in, included_labs
from handout.files import locked, read_text, sha256_of, write_files
from handout.machine import compiler_jobs
from handout.usage_error import run_with_progress

_LIBRARY = ("test_harness", "report", "sim", "labgob_json", "labgob", "linearizability")  # the others of the library are empty


@dataclass(frozen=True)
class Archives:
    """The compiled framework: in the installed packages, or in the release build of a checkout."""

    facts: Path  # package.cmake
    folders: list[Path]
    programs: Path  # it has Raftlab's programs, at their paths in a build folder
    build: Path | None  # of a checkout, which builds an archive when it is needed first

    @classmethod
    def of_build(cls, build: Path) -> "Archives | None":
        """Returns None for a preset without archives, such as one with a sanitizer."""
        if (build / "package.cmake").exists():  # a link to the package (tools/install/folder/staff.py)
            facts = (build / "package.cmake").resolve()
            return cls(facts, [build / "archives", facts.parents[1]], build, None)
        if (build / "package/package.cmake").exists():
            folders = [build / name for name in ("package", "tests", "report", "sim", "labgob", "linearizability")]
            return cls(build / "package/package.cmake", folders, build, build)
        return None

    def named(self, *patterns: str) -> list[Path]:
        return [path for pattern in patterns for folder in self.folders
                for path in sorted(folder.glob(f"lib{pattern}.a"))]


def can_link(course: Course, labs: list[str]) -> bool:
    """The archives have the player of scenarios only for Raftlab's labs."""
    return not any(lab.folder in labs and _has_scenarios(course, lab.folder) for lab in course.own_labs)


def programs_of(lab: str, course: Course) -> list[str]:
    """Returns the paths of a build folder that depend on the course. The servers of our labs do not."""
    is_own = any(own.folder == lab for own in course.own_labs)
    return [f"tests/{lab}_tests", f"tests/{lab}_judge", *([f"{lab}/lib{lab}_server.so"] if is_own else [])]


class Linker:
    """The build of one course. `tree` has Raftlab's sources and the course's. REQUIRES: the lock of the courses."""

    def __init__(self, course: Course, archives: Archives | None, tree: Path, for_students: bool = False) -> None:
        """Without archives, it can only compile, and uses CMake's default compiler."""
        self._course, self._archives, self._tree, self._for_students = course, archives, tree, for_students
        # CMake cannot change the compiler of a build folder.
        compiler = read_text(archives.facts).partition("\n")[0] if archives else ""
        self.folder = tree.parent / "linked" / sha256_of(compiler)[:8]
        self._labs = [lab.folder for lab in course.labs if course.test_sources(lab.folder)]
        self._own = [lab.folder for lab in course.own_labs]

    def compile(self, sources: list[str]) -> dict[str, Path]:
        """Returns the object file of each source that compiles."""
        self._write("course.cmake", _as_cmake(self._variables(idle=[])))
        self._build(["build.ninja"], "CMake cannot configure the course's tests")
        commands = json.loads(read_text(self.folder / "compile_commands.json"))
        outputs = {Path(entry["file"]): _output_of(entry["command"]) for entry in commands}
        targets = {source: outputs[self._tree / source] for source in sources}
        objects = {source: self.folder / target for source, target in targets.items()}
        for file in objects.values():
            file.unlink(missing_ok=True)  # a failing compiler would leave the old one in place
        run_with_progress("finding the helpers that the public tests need",
                          ["ninja", "-j", str(compiler_jobs()), "-k", "0", *targets.values()], self.folder)
        return {source: file for source, file in objects.items() if file.exists()}

    def link_tests(self, labs: list[str]) -> dict[str, Path]:
        """Returns the programs of these labs, by their paths in a build folder."""
        idle = [lab for lab in self._own if lab not in labs]
        self._provide_archives(labs, idle)
        self._write("course.cmake", _as_cmake(self._variables(idle)))
        for lab in labs:
            if lab in self._own:
                self._build([f"{lab}_course", f"{lab}_server"], f"{self._course.folder / lab}/ does not build")
        self._build([f"{lab}_{kind}" for lab in labs for kind in ("tests", "judge")], "the course's tests do not link")
        return {path: self.folder / path.removeprefix("tests/")
                for lab in labs for path in programs_of(lab, self._course)}

    def link_designs(self, rules: str, names: list[str]) -> None:
        """`rules` calls add_design() of CMakeLists.txt. REQUIRES: link_tests() has run."""
        self._write("designs.cmake", rules)
        self._build(names, "one of our designs does not build with the course's tests")

    def _provide_archives(self, labs: list[str], idle: list[str]) -> None:
        build = self._archives.build if self._archives else None
        if build is None:
            return
        used = {*labs, *included_labs(self._course.files, idle)}  # a test may use the clusters of another lab
        targets = sorted({"raftlab_for_own_labs" if lab.folder in self._own else f"{lab.folder}_for_course"
                          for lab in self._course.labs if lab.folder in used})
        targets += [f"{lab}_play_archive" for lab in labs if _has_scenarios(self._course, lab)]
        with locked(build.parent / f".lock-{build.name}"):  # that of tools/launcher/locks.py
            run_build(self._course, self._tree, "the framework does not build",
                      ["cmake", "--build", str(build), "-j", str(compiler_jobs()), "--target", *targets])

    def _variables(self, idle: list[str]) -> dict[str, Sequence[str | Path]]:
        def named(*patterns: str) -> list[Path]:
            return self._archives.named(*patterns) if self._archives else []

        variables: dict[str, Sequence[str | Path]] = {
            "facts": [self._archives.facts] if self._archives else [], "tree": [self._tree], "labs": self._labs,
            "for_students": ["ON"] if self._for_students else [],
            "players": [path for path in self._course.files if PLAYER.fullmatch(path)],
            "libraries": named("*_test_support", "test_oracles", "sim_isolation", *_LIBRARY),
            "support": helpers_in(self._course.files, idle),
            "local": named("local_host_archive"), "remote": named("remote_host_archive")}
        if self._archives and self._own:
            variables |= {"programs": [self._archives.programs], "own_labs": self._own,
                          "all_labs": [lab.folder for lab in self._course.labs]}
            variables |= {f"{lab.folder}_builds_on": lab.builds_on for lab in self._course.labs}
            variables |= {f"{lab.folder}_given": lab.given for lab in self._course.labs}
        for lab in self._labs:
            player = named(f"{lab}_play_archive") if _has_scenarios(self._course, lab) else []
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


def _has_scenarios(course: Course, lab: str) -> bool:
    return any(it.path.startswith(f"tests/{lab}/") and it.path.endswith(SCENARIO) for it in course.declared)


def _output_of(command: str) -> str:
    words = shlex.split(command)
    return words[words.index("-o") + 1]


def _as_cmake(variables: Mapping[str, Sequence[str | Path]]) -> str:
    return "".join(f"set({name}{''.join(f' [=[{word}]=]' for word in words)})\n" for name, words in variables.items())
