# Part of Raftlab, under the MIT License (see LICENSE).
"""Tells .ci/run how long a command has spent on installing and on building."""

import contextlib
import os
import time
from collections.abc import Iterator

# The checks start launchers of their own, whose time belongs to the checks. So they must not inherit the variable.
_FILE = os.environ.pop("RAFTLAB_PHASES", "")


def _cpu_seconds() -> float:
    spent = os.times()
    return spent.user + spent.system + spent.children_user + spent.children_system


@contextlib.contextmanager
def phase(name: str) -> Iterator[None]:
    """Appends the line "NAME WALL_SECONDS CPU_SECONDS" to the file, if there is one."""
    wall, cpu = time.monotonic(), _cpu_seconds()
    try:
        yield
    finally:
        if _FILE:
            with open(_FILE, "a", encoding="utf-8") as file:
                print(name, f"{time.monotonic() - wall:.1f} {_cpu_seconds() - cpu:.1f}", file=file)
