# Part of Raftlab, under the MIT License (see LICENSE).
"""A Workspace says where the framework, the student's files, the build and the programs are, and provides targets.

    kind      framework               root             work        ready programs
    CHECKOUT  the tree                the tree         the tree    none
    HANDOUT   the tree                the tree         the tree    none
    SOURCE    the unpacked source     the same         the same    links to the packages raftlab and raftlab-staff
    PACKAGE   PREFIX/share/raftlab    a folder's view  the folder  PREFIX/lib/raftlab/programs
    CLONE     CLONE/build/student/..  a folder's view  the folder  links into the clone's build, made on demand

open_tree() makes the first three, and tools/install/folder/workspace.py makes the last two.
"""

from __future__ import annotations

import os
from collections.abc import Callable, Iterator, Mapping, Sequence
from enum import Enum
from functools import cache
from pathlib import Path
from typing import NamedTuple, NoReturn

from handout.files import MANIFEST, write_files
from handout.layout import place_of
from handout.manifest import Manifest
from handout.own_tests import OwnTests
from tools.launcher.build import Pin, build_targets
from tools.launcher.command_line import CommandLine
from tools.launcher.presets import variable_of_preset
from tools.launcher.processes import become
from tools.launcher.stale_builds import compiler_of_package
from tools.launcher.table import AUDIENCES, LEARNER, STUDENT, Command

RELEASE = "release"  # the usual preset
PAGES = "raftlab-pages"  # in a student's folder


class Kind(Enum):
    CHECKOUT = "a checkout"
    HANDOUT = "a handout"
    SOURCE = "the staff's unpacked source"
    PACKAGE = "a folder of the installed package"
    CLONE = "a folder of a clone"


class Provided(NamedTuple):
    build: Path  # the folder that has the targets
    program: Path | None


# Runs a command line somewhere else, or raises a UsageError that says where it belongs.
Delegate = Callable[["Workspace", CommandLine], NoReturn]


class Workspace(NamedTuple):
    kind: Kind
    framework: Path  # Raftlab's own files
    root: Path  # a tree with the shape of a handout: programs read it, and CMake builds in its folder build/
    work: Path | None  # the student's files; None with the package, outside of any folder
    audiences: Sequence[str]  # whose commands the help lists
    delegates: Mapping[str, Delegate]  # by audience; those commands do not run here
    launcher: str = "./lab"  # in help and messages; with_typed_name() replaces ./lab where it would not work
    installer: Path | None = None  # the tree whose `lab` installs packages; None if they are installed already
    chosen_preset: str = ""
    ready: Path | None = None  # programs that need no build here, at their paths in a build folder
    installation: str = ""  # in a student's folder: it changes when a build no longer fits the installed files

    # Only in a student's folder. `enter` turns the workspace into that of the folder, for a command that needs one.
    enter: Callable[["Workspace", CommandLine], tuple["Workspace", CommandLine]] | None = None
    # Makes sure that the ready programs have what these targets need.
    supply: Callable[["Workspace", Sequence[str], str], None] | None = None

    @property
    def preset(self) -> str:
        return self.chosen_preset or RELEASE

    @property
    def has_sanitizer(self) -> bool:
        return self.preset != RELEASE and bool(variable_of_preset(self.root, self.preset, "LAB_SANITIZE"))

    @property
    def is_folder(self) -> bool:
        return self.kind in (Kind.PACKAGE, Kind.CLONE)

    @property
    def labs(self) -> list[Manifest]:
        return _labs_in(self.root)

    @property
    def own_tests(self) -> OwnTests:
        return OwnTests(self.work or self.root)

    def own_files(self, lab: Manifest) -> list[str]:
        return lab.own_files(self.work or self.root)

    def place_for_pages(self) -> Path:
        """A browser may see the student's folder, but neither the cache nor the package (browser.py)."""
        if not self.is_folder or self.work is None or not os.access(self.work, os.W_OK):
            return self.root / "build/pages"
        write_files(self.work / PAGES, {".gitignore": "*\n"})
        return self.work / PAGES

    def has(self, command: Command) -> bool:
        """A handout has only the parts of its stages, and a folder has only the labs that it has received."""
        if self.kind is Kind.HANDOUT and not (self.root / command.needs_path).exists():
            return False
        if not command.needs_lab:
            return True
        # Until a command enters the folder, `labs` are those of the package.
        if self.is_folder and self.work is not None and not (self.work / command.needs_lab).is_dir():
            return False
        return any(lab.folder == command.needs_lab for lab in self.labs)

    def awaits_first_build(self) -> bool:
        """True if a student may have to wait minutes for the framework, which a package has ready."""
        if self.kind not in (Kind.HANDOUT, Kind.CLONE):
            return False
        return not (self.root / "build" / self.preset / "build.ninja").exists()

    def provide(self, targets: Sequence[str], program: str = "", pin: Pin = Path) -> Provided:
        """Builds what is not ready. `program` is a path in a build folder, such as "runner/raftlab"."""
        name = Path(program).name
        if self.supply is not None:
            self.supply(self, targets, name)
        # A folder cannot build the framework. So it takes the ready programs with each preset.
        ready = self.ready if self.is_folder or self.preset == RELEASE else None
        if ready is not None and (not program or (ready / program).exists()):
            is_all_ready = all(_has_target(ready, target) for target in targets)
            home = ready if is_all_ready and (targets or program) else self._build(targets, pin)
            return Provided(home, ready / program if program else None)
        home = self._build([name, *targets] if program else targets, pin)
        return Provided(home, home / program if program else None)

    def _build(self, targets: Sequence[str], pin: Pin) -> Path:
        if not targets:
            return self.root / "build" / self.preset
        installation = f"{self.installation} {compiler_of_package(self.ready)}" if self.is_folder else ""
        return build_targets(self.root, self.preset, targets, self.kind is Kind.HANDOUT, installation, pin,
                             self._all_own_files())

    def _all_own_files(self) -> Iterator[Path]:
        yield from self.own_tests.all_files()
        yield from (place_of(self.work or self.root, path) for lab in self.labs for path in self.own_files(lab))


def open_tree(root: Path, preset: str = "") -> Workspace:
    """Returns the workspace of a tree that has its own CMakeLists.txt."""
    if (root / MANIFEST).exists():
        return Workspace(Kind.HANDOUT, framework=root, root=root, work=root, audiences=[STUDENT], delegates={},
                         installer=root, chosen_preset=preset)
    installed = root / "build/installed"  # tools/install/folder/staff.py makes it
    ready = installed if installed.is_dir() else None
    return Workspace(Kind.SOURCE if ready else Kind.CHECKOUT, framework=root, root=root, work=root, audiences=AUDIENCES,
                     delegates={LEARNER: _to_students_files}, installer=None if ready else root, chosen_preset=preset,
                     ready=ready)


def typed_words(workspace: Workspace, line: CommandLine) -> list[str]:
    """Returns the arguments with which another launcher runs the same command."""
    preset = ["--preset", workspace.chosen_preset] if workspace.chosen_preset else []
    return [*preset, line.row.name.split()[0], *line.words]


@cache
def _labs_in(root: Path) -> list[Manifest]:
    """In a folder's view, the labs that the folder has not received have no stages."""
    return [lab for lab in Manifest.read_all(root) if lab.stages]


def _to_students_files(workspace: Workspace, line: CommandLine) -> NoReturn:
    become(["bash", workspace.root / "lab", "--in-folder", *typed_words(workspace, line)])


def _has_target(folder: Path, target: str) -> bool:
    names = (target, f"lib{target}.so")
    return any(os.path.isfile(part / name) for part in folder.glob("*") for name in names)
