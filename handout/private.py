# Part of Raftlab, under the MIT License (see LICENSE).
"""The modes of new files and folders that hold hidden tests, solutions, keys or students' code."""

import stat
from pathlib import Path

from handout.machine import user_cache


def private_mode(parent: Path) -> int:
    """Returns the mode for a new entry of this folder. The group has access only if the folder is set up for it."""
    mode = parent.stat().st_mode
    is_for_group = mode & stat.S_ISGID or not mode & stat.S_IRWXO
    is_shared = is_for_group and mode & stat.S_IWGRP and not mode & stat.S_IWOTH
    return 0o770 if is_shared else 0o700


def make_private_folder(folder: Path) -> None:
    """An existing folder keeps its mode."""
    folder.parent.mkdir(parents=True, exist_ok=True)
    folder.mkdir(private_mode(folder.parent), exist_ok=True)


def make_cache_folder(folder: Path) -> None:
    """Each new level of the user's cache is private, because the levels above it may exist with any mode."""
    if folder.parent.is_relative_to(user_cache()):
        make_cache_folder(folder.parent)
    make_private_folder(folder)
