# Part of Raftlab, under the MIT License (see LICENSE).
"""The modes of new files and folders that hold hidden tests, solutions, keys or students' code."""

import os
import stat
from pathlib import Path

from handout.machine import user_cache


def private_mode(parent: Path) -> int:
    """Returns the mode for a new entry of this folder, by the rule of AccessOfGroup() in output_file.cc.

    A group that can merely read a folder is often that of all users, so it counts only with the setgid bit.
    """
    found = parent.stat()
    passes_group_on = found.st_mode & stat.S_ISGID
    is_for_writers = (passes_group_on or found.st_gid == os.getegid()) and found.st_mode & stat.S_IWGRP
    is_for_readers = passes_group_on and not found.st_mode & stat.S_IXOTH
    is_shared = (is_for_writers or is_for_readers) and not found.st_mode & stat.S_IWOTH
    return stat.S_IRWXU | (found.st_mode & stat.S_IRWXG if is_shared else 0)


def make_private_folder(folder: Path) -> None:
    """Also makes the missing folders above it. An existing folder keeps its mode."""
    if folder.is_dir():
        return
    make_private_folder(folder.parent)
    mode = private_mode(folder.parent)
    folder.mkdir(mode, exist_ok=True)
    folder.chmod(mode | folder.stat().st_mode & stat.S_ISGID)  # the umask may have removed the group


def make_cache_folder(folder: Path) -> None:
    """Raftlab owns its cache, so it also closes the levels that exist already."""
    if folder.parent.is_relative_to(user_cache()):
        make_cache_folder(folder.parent)
    folder.parent.mkdir(parents=True, exist_ok=True)
    folder.mkdir(stat.S_IRWXU, exist_ok=True)
    found = folder.stat()
    if found.st_uid == os.geteuid() and found.st_mode & (stat.S_IRWXG | stat.S_IRWXO):
        folder.chmod(stat.S_IRWXU)
