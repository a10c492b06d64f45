# Part of Raftlab, under the MIT License (see LICENSE).
"""One command at a time in a build folder. `lab` and tools/practice/ use the same files, with the program flock."""

import fcntl
import itertools
import os
import shutil
import sys
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from handout.usage_error import Fault, say

# The command as the user has typed it. A launcher that works for another one inherits it.
TYPED = "RAFTLAB_TYPED"
_PAUSE = 0.2  # seconds between two looks at the holder's step


class Lock:
    """The first line of the file names the holder, and the second line has the holder's present step."""

    def __init__(self, descriptor: int) -> None:
        self.descriptor = descriptor

    def tell(self, step: str) -> None:
        text = os.fsencode(f"{os.environ.get(TYPED, './lab')} (process {os.getpid()})\n{step}")
        os.ftruncate(self.descriptor, os.pwrite(self.descriptor, text, 0))

    def try_to_take(self) -> bool:
        try:
            fcntl.flock(self.descriptor, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            return False
        return True

    def wait(self, work: str) -> None:
        """In a terminal, the holder's steps show as if they were ours."""
        say(f"waiting for another command, which {work}: {self._read()[0]}")
        while sys.stderr.isatty() and not self.try_to_take():
            show_step(self._read()[1])
            time.sleep(_PAUSE)
        show_step("")
        fcntl.flock(self.descriptor, fcntl.LOCK_EX)

    def _read(self) -> tuple[str, str]:
        holder, _, step = os.pread(self.descriptor, 4096, 0).decode(errors="replace").partition("\n")
        return holder, step


@contextmanager
def hold(root: Path, name: str, work: str) -> Iterator[Lock]:
    """`work` tells a waiting command what the holder does, as in "builds in build/release"."""
    try:
        (root / "build").mkdir(exist_ok=True)
        lock = Lock(os.open(root / f"build/.lock-{name}", os.O_RDWR | os.O_CREAT, 0o666))
    except OSError as error:
        raise Fault(f"cannot write to {root}/build; does it belong to another user?") from error
    try:
        if not lock.try_to_take():
            lock.wait(work)
        lock.tell("")
        yield lock
    finally:
        os.close(lock.descriptor)


@contextmanager
def private_folder(root: Path) -> Iterator[Path]:
    """Lends an empty folder in build/running/. A later command reuses the folder of one that was killed."""
    (root / "build/running").mkdir(parents=True, exist_ok=True)
    for number in itertools.count():
        folder = root / f"build/running/{number}"
        with open(folder.with_suffix(".lock"), "ab") as file:
            if not Lock(file.fileno()).try_to_take():
                continue
            shutil.rmtree(folder, ignore_errors=True)
            if folder.exists():  # NFS keeps the files of a program that still runs
                continue
            folder.mkdir()
            try:
                yield folder
            finally:
                shutil.rmtree(folder, ignore_errors=True)
            return


def show_step(step: str) -> None:
    """In a terminal, each step replaces the last one on the same line."""
    if sys.stderr.isatty():
        print(f"\r\x1b[K{step[:78]}", end="", file=sys.stderr, flush=True)
