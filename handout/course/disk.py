# Part of Raftlab, under the MIT License (see LICENSE).
"""Looks for files, and takes only "no such file" for an absence. pathlib also hides other errors."""

import os
import stat
from collections.abc import Iterator
from pathlib import Path


def is_there(path: Path) -> bool:
    """A link that leads nowhere is there, so that reading it fails with its name."""
    try:
        path.lstat()
    except (FileNotFoundError, NotADirectoryError):
        return False
    return True


def files_below(folder: Path) -> Iterator[Path]:
    """Yields all that is no folder, at any depth. Links to folders below `folder` are not followed."""
    if not is_there(folder) or not stat.S_ISDIR(folder.stat().st_mode):
        return
    with os.scandir(folder) as entries:
        for entry in entries:
            yield from files_below(Path(entry)) if entry.is_dir(follow_symlinks=False) else [Path(entry)]
