# Part of Raftlab, under the MIT License (see LICENSE).
"""What this machine offers: memory and cores for parallel jobs, a cache, and a locale without translations.

This module imports nothing of Raftlab, and each handout and package has it. tools/launcher/environment.py hands its
answers to all programs that the launcher starts.
"""

from __future__ import annotations

import math
import os
from collections.abc import Iterator
from pathlib import Path

MIB = 1 << 20
# g++ collects no garbage below 1 GB (cmake/raftlab.cmake), so each large unit comes close to this peak.
COMPILER_BYTES = 1100 * MIB
RUN_BYTES = 256 * MIB

LIMITS = "RAFTLAB_LIMITS"  # the variable with a course's limits (sim/world/adjustable.h)
BUILD_JOBS = "CMAKE_BUILD_PARALLEL_LEVEL"
# It has the same value if a launcher has set BUILD_JOBS. Then that value is no wish of the user, and may be outdated.
CHOSEN_BUILD_JOBS = "RAFTLAB_CHOSEN_BUILD_JOBS"

_SYSTEM = Path("/")
# The files with a control group's limit and use of memory, and the prefix of its statistics: in version 2, and in 1.
_MEMORY_FILES = (("memory.max", "memory.current", ""), ("memory.high", "memory.current", ""),
                 ("memory.limit_in_bytes", "memory.usage_in_bytes", "total_"))


def compiler_jobs() -> int:
    """Returns how many compilers may run at once: the user's number, or as many as fit this machine now."""
    return wanted_build_jobs() or jobs_that_fit(COMPILER_BYTES)


def wanted_build_jobs() -> int:
    """Returns the number that the user has set, or 0."""
    value = os.environ.get(BUILD_JOBS, "")
    return int(value) if value.isdecimal() and value != os.environ.get(CHOSEN_BUILD_JOBS) else 0


def jobs_that_fit(bytes_of_a_job: int, system: Path = _SYSTEM) -> int:
    """Returns at least 1. `system` is the folder with proc/ and sys/."""
    memory = free_memory(system)
    cores = usable_cores(system)
    return cores if memory is None else max(1, min(cores, memory // bytes_of_a_job))


def free_memory(system: Path = _SYSTEM) -> int | None:
    """Returns the bytes that new programs can take without swapping, or None if the system does not tell."""
    amounts = []
    if (kilobytes := _figures_in(system / "proc/meminfo").get("MemAvailable")) is not None:
        amounts.append(kilobytes * 1024)
    # In a container, /proc/meminfo describes the host.
    for group in _control_groups(system, "memory"):
        for limit_file, use_file, prefix in _MEMORY_FILES:
            limit, use = _numbers_in(group / limit_file), _numbers_in(group / use_file)
            if not limit:
                continue
            # The use includes cached files, which the kernel drops when a program needs the memory.
            statistics = _figures_in(group / "memory.stat")
            cached = sum(statistics.get(f"{prefix}{state}_file", 0) for state in ("active", "inactive"))
            amounts.append(max(0, limit[0] - max(0, sum(use) - cached)))
    return min(amounts, default=None)


def usable_cores(system: Path = _SYSTEM) -> int:
    """A container sees all cores of its host, but may get the time of only a few."""
    counts = [len(os.sched_getaffinity(0))]
    for group in _control_groups(system, "cpu"):
        share = _numbers_in(group / "cpu.max")
        share = share or _numbers_in(group / "cpu.cfs_quota_us") + _numbers_in(group / "cpu.cfs_period_us")
        if len(share) == 2 and all(share):  # without a limit, the quota is "max" or -1
            counts.append(math.ceil(share[0] / share[1]))
    return min(counts)


def user_cache() -> Path:
    """Returns Raftlab's folder in the user's cache. It may be missing, or read-only."""
    # The XDG specification says to ignore a relative path.
    for folder in (os.environ.get("XDG_CACHE_HOME", ""), os.path.expanduser("~/.cache")):
        if os.path.isabs(folder):
            return Path(folder, "raftlab")
    return Path("/nonexistent/.cache/raftlab")  # Debian's home of a user who has none


def plain_locale() -> dict[str, str]:
    """Returns the environment for a program whose output we read: the C locale, with file names in UTF-8."""
    kept = {name: value for name, value in os.environ.items() if not name.startswith(("LC_", "LANG"))}
    return kept | {"LANG": "C.UTF-8"}


def _control_groups(system: Path, controller: str) -> Iterator[Path]:
    """Yields the folders of this process's groups and of their parents, each of which may set a limit.

    Docker mounts the container's own group at the top, so the folders below it need not exist.
    """
    for line in _text_of(system / "proc/self/cgroup").splitlines():
        _, controllers, path = line.split(":", 2)
        if controllers and controller not in controllers.split(","):
            continue
        top = system / "sys/fs/cgroup" / (controller if controllers else "")  # version 2 has no names of controllers
        group = Path(path.lstrip("/"))
        yield from (top / folder for folder in (group, *group.parents))


def _figures_in(path: Path) -> dict[str, int]:
    """Reads lines such as "MemAvailable: 812 kB"."""
    rows = [line.split() for line in _text_of(path).splitlines()]
    return {row[0].rstrip(":"): int(row[1]) for row in rows if len(row) > 1 and row[1].isdecimal()}


def _numbers_in(path: Path) -> list[int]:
    return [int(word) for word in _text_of(path).split() if word.isdecimal()]


def _text_of(path: Path) -> str:
    try:
        return path.read_text("utf-8", "replace")
    except OSError:
        return ""
