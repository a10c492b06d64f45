# Part of Raftlab, under the MIT License (see LICENSE).
"""Reads the student's files, so that a command can tell whether they have changed."""

import contextlib
import os
import zlib
from collections.abc import Collection, Iterable
from pathlib import Path
from typing import NamedTuple

from handout.layout import place_of
from handout.manifest import Manifest
from tools.launcher import scenarios
from tools.launcher.workspace import Workspace


class Version(NamedTuple):
    text: bytes
    written: int  # the ctime, which also reveals an edit that was undone, and which no program can set back


Versions = dict[Path, Version]


def read_versions(paths: Iterable[Path]) -> Versions:
    """Skips a file that an editor is replacing right now. The build reports a file that stays unreadable."""
    versions = {}
    for path in paths:
        with contextlib.suppress(OSError):
            versions[path] = Version(path.read_bytes(), path.stat().st_ctime_ns)
    return versions


def read_code(workspace: Workspace, labs: Iterable[Manifest]) -> Versions:
    return read_versions(place_of(workspace.work or workspace.root, path) for lab in labs for path in workspace.own_files(lab))


def read_own_tests(workspace: Workspace) -> Versions:
    return read_versions([*workspace.own_tests.all_files(), *scenarios.own_files(workspace)])


def with_labs_below(workspace: Workspace, folders: Collection[str]) -> list[Manifest]:
    below = [folder for lab in workspace.labs if lab.folder in folders for folder in lab.builds_on]
    return [lab for lab in workspace.labs if lab.folder in (*folders, *below)]


def digest_of_code(workspace: Workspace, folder: str) -> str:
    """Changes with the student's files in this lab, and in the labs below it. So it does with a course's tests."""
    digest = 0
    for lab in with_labs_below(workspace, [folder]):
        for path, version in read_code(workspace, [lab]).items():
            name = path.relative_to(workspace.work or workspace.root)
            digest = zlib.crc32(os.fsencode(f"{name}\n") + version.text, digest)
    for test in sorted((workspace.root / "course/tests" / folder).glob("*.*")):  # in a student's folder
        digest = zlib.crc32(test.read_bytes(), digest)
    return str(digest)
