# Part of Raftlab, under the MIT License (see LICENSE).
"""Ties a command to one version of the student's files, although the student saves and other commands rebuild.

A command starts programs long after its build, and holding the build's lock until then would block `watch`. So the
command runs in a private mirror of the build folder, build/running/N/PRESET, which has hard links to its programs.
A rebuild leaves those intact, because linkers and raftlab_solution replace their outputs and never overwrite them.
"""

from __future__ import annotations

import contextlib
import os
import shutil
from collections.abc import Collection, Sequence
from pathlib import Path

from handout.usage_error import Fault, say
from tools.launcher.build import BuildFailed
from tools.launcher.command_line import CommandLine
from tools.launcher.locks import hold, private_folder
from tools.launcher.own_code import Versions, digest_of_code, read_code, read_own_tests, with_labs_below
from tools.launcher.workspace import Provided, Workspace

_MOST_BUILDS = 5


class PinnedBuild(contextlib.ExitStack):
    """The mirror exists until this object is closed."""

    def __init__(self, workspace: Workspace, line: CommandLine, labs: Sequence[str]) -> None:
        super().__init__()
        self._workspace, self._line, self._labs = workspace, line, labs
        self._files: Versions = {}
        self.digests: dict[str, str] = {}  # of the code that was built, by lab

    def provide(self, targets: Sequence[str], program: str = "") -> Provided:
        """Like Workspace.provide(), but returns the mirror. Repeats a build during which a file was written."""
        workspace = self._workspace
        counts_lines = any(target.endswith("_covered") for target in targets)
        if counts_lines:  # the paths of gcov's counters are compiled into the program
            self.enter_context(hold(workspace.root, f"{workspace.preset}-coverage", "measures coverage"))
        for _ in range(_MOST_BUILDS):
            self._files = self._read()
            self.digests = {lab: digest_of_code(workspace, lab) for lab in self._labs}
            try:
                provided = workspace.provide(targets, program, lambda build: self._mirror(build, targets, counts_lines))
                if self._read() == self._files:
                    return provided
            except BuildFailed:
                if self._read() == self._files:
                    raise
            if self.changed_files():
                say("your files have changed during the build; rebuilding.")
            if workspace.enter is not None:  # a folder's view must learn of new files
                workspace.enter(workspace, self._line)
        raise Fault(f"your files have changed during {_MOST_BUILDS} builds in a row; type the command again.")

    def changed_files(self) -> list[str]:
        """Returns the files that were edited, added or removed since the build."""
        if not self.digests:  # nothing was pinned
            return []
        then, now = ({(path, version.text) for path, version in files.items()} for files in (self._files, self._read()))
        return sorted({self._name_of(path) for path, _ in then ^ now})

    def report_changes(self) -> None:
        if changed := self.changed_files():
            others = f" and {len(changed) - 1} more" if changed[1:] else ""
            say(f"your files have changed since the build ({changed[0]}{others}). "
                "The result above is for the earlier version.")

    def _read(self) -> Versions:
        workspace = self._workspace
        return read_code(workspace, with_labs_below(workspace, self._labs)) | read_own_tests(workspace)

    def _name_of(self, path: Path) -> str:
        return str(path.relative_to(self._workspace.work or self._workspace.root))

    def _mirror(self, build: Path, targets: Sequence[str], with_sources: bool) -> Path:
        if not targets:
            return build
        mirror = self.enter_context(private_folder(self._workspace.root)) / build.name
        outputs = [*(build / "tests" / target for target in targets),
                   *(path for lab in self._labs for path in (build / lab).glob("*"))]
        try:
            _link_folder(build, mirror, {path for path in outputs if path.is_file() and not path.is_symlink()})
        except OSError:  # some disks have no links at all; report_changes() still warns there
            return build
        if with_sources:  # tools/runner/coverage/ quotes them
            for path, version in self._files.items():
                copy = mirror / "sources" / self._name_of(path)
                copy.parent.mkdir(parents=True, exist_ok=True)
                copy.write_bytes(version.text)
        return mirror


def _link_folder(folder: Path, mirror: Path, pinned: Collection[Path]) -> None:
    """The pinned files become hard links, and all else symbolic links."""
    mirror.mkdir()
    parents = {path.parent for path in pinned}
    for path in folder.iterdir():
        link = mirror / path.name
        if path in parents:
            _link_folder(path, link, pinned)
        elif path not in pinned:
            link.symlink_to(path)
        else:
            try:
                os.link(path, link)
            except OSError:  # AFS has no hard links between folders
                shutil.copy2(path, link)
