# Part of Raftlab, under the MIT License (see LICENSE).
"""Prepares a student's folder for git."""

import contextlib
import os
import subprocess
from collections.abc import Sequence
from pathlib import Path

from handout.files import Files, read_text
from tools.install.folder.record import RECORD
from tools.install.folder.view import HERE


def with_git_settings(folder: Path, path: str) -> Files:
    """Returns .gitignore or .gitattributes with the lines of ours that it lacks, or nothing if it has them all."""
    ours = read_text(HERE / "files" / path.removeprefix("."))
    present = read_text(folder / path) if (folder / path).exists() else ""
    missing = "".join(f"{line}\n" for line in ours.splitlines() if line not in present.splitlines())
    if not missing:
        return {}
    return {path: f"{present}\n{missing}" if present else missing}


def add_new_files(folder: Path, paths: Sequence[str]) -> None:
    """If git tracks the folder, stages the untracked ones. `git stash` would refuse those of --intent-to-add."""
    def git(*words: str) -> list[str]:
        done = subprocess.run(["git", "-C", folder, "--literal-pathspecs", *words], stdin=subprocess.DEVNULL,
                              capture_output=True, check=False)
        return os.fsdecode(done.stdout).split("\0")[:-1]

    with contextlib.suppress(OSError):  # git need not be installed
        if paths and git("ls-files", "-z", RECORD):
            git("add", "--", *git("ls-files", "-z", "--others", "--exclude-standard", "--", *paths))
