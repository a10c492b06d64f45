# Part of Raftlab, under the MIT License (see LICENSE).
"""Changes that ninja misses, because it compares only dates: of the compiler, the package, the path, the clock.

A build folder has nothing of the student's (progress.py), so a doubtful one is simply made again.
"""

from __future__ import annotations

import contextlib
import os
import re
import shutil
import time
from collections.abc import Iterable, Iterator
from pathlib import Path

from handout.usage_error import Fault, say

_ORIGIN = "origin.txt"
_PARTLY_DELETED = "a part of the last build was deleted"
_CLOCK_SLACK = 2  # seconds; some file systems round their dates
_CACHE_ENTRY = re.compile(r"^(CMAKE_CXX_COMPILER|CMAKE_HOME_DIRECTORY|CMAKE_COMMAND):\w+=(.*)", re.MULTILINE)


def configured(folder: Path) -> dict[str, str]:
    """Returns the programs and the source folder from CMake's cache, or {} if CMake has not finished there."""
    if not (folder / "build.ninja").exists():
        return {}
    try:
        return dict(_CACHE_ENTRY.findall((folder / "CMakeCache.txt").read_text("utf-8", "surrogateescape")))
    except OSError:
        return {}


def compiler_of_package(programs: Path | None) -> str:
    """tools/install/package/CMakeLists.txt writes the file."""
    if programs is None or not (programs / "package.cmake").is_file():
        return ""
    facts = (programs / "package.cmake").read_text("utf-8", "replace")
    return "".join(re.findall(r'^set\(compiler "(.*)"\)', facts, re.MULTILINE))


def discard_if_stale(root: Path, folder: Path, installation: str) -> None:
    if reason := _why_stale(root, folder, installation):
        say(f"rebuilding from scratch because {reason}.")
        shutil.rmtree(folder)


def record_origin(folder: Path, installation: str) -> None:
    if not (folder / _ORIGIN).exists():
        (folder / _ORIGIN).write_text(_origin_of(folder, installation), "utf-8", "surrogateescape")


def discard_future_outputs(folder: Path, now: float) -> None:
    """An edit would look older than an output from the future, which a fast or corrected clock leaves behind."""
    log, rules = folder / ".ninja_log", folder / "build.ninja"
    if not _is_after(log, now) or not rules.exists():
        return
    # After its header, each line of the log has the fields start, end, date, output and hash.
    outputs = {folder / name for line in os.fsdecode(log.read_bytes()).split("\n") for name in line.split("\t")[3:4]}
    outputs.discard(rules)
    future = [path for path in folder.rglob("*") if not path.is_symlink() and _is_after(path, now)]
    for path in future:
        if path in outputs and path.is_file():
            path.unlink()
        else:
            os.utime(path)
    if rules in future:
        os.utime(rules, (1, 1))  # so ninja runs CMake again


def discard_outdated_own_tests(folder: Path, own_files: Iterable[Path]) -> None:
    """`mv` and `cp -p` restore a file with its old date, so only its ctime shows that it is newer than an object."""
    objects = [path for top in (folder, folder / "tests") for path in top.glob("CMakeFiles/*_own.dir/**/*.o")]
    if not objects:
        return
    dates = {path: path.stat().st_mtime_ns for path in objects}
    for file in own_files:
        with contextlib.suppress(FileNotFoundError):  # an editor may replace the file right now
            status = file.stat()
            for path, compiled in dates.items():
                if status.st_mtime_ns <= compiled < status.st_ctime_ns:
                    path.unlink(missing_ok=True)


def correct_future_dates(root: Path, now: float) -> None:
    """A source from the future is compiled each time. For such an input of CMake, ninja gives up after 100 tries."""
    for entry in _sources_in(root, is_top=True):
        with contextlib.suppress(OSError):  # an editor may replace the file right now
            if entry.stat().st_mtime > now + _CLOCK_SLACK:
                os.utime(entry)
    top = root / "CMakeLists.txt"
    if _is_after(top, max(now, time.time())):  # it is a link to the package
        raise Fault(f"this machine's clock says {time.ctime(now)}, which is before the date of {top.resolve()}. "
                    "Set the clock, because the build compares dates.")


def _sources_in(folder: Path | os.DirEntry[str], is_top: bool = False) -> Iterator[os.DirEntry[str]]:
    """Follows no link. The user may keep other folders in the tree, such as submissions, whose dates must stay."""
    for entry in os.scandir(folder):
        if entry.is_file(follow_symlinks=False):
            if not is_top or entry.name.startswith("CMake") or entry.name.endswith((".cmake", "sha256")):
                yield entry
        elif entry.is_dir(follow_symlinks=False) and (not is_top or _is_built(Path(entry))):
            yield from _sources_in(entry)


def _is_built(folder: Path) -> bool:
    if folder.name in ("cmake", "electives", "tools", "handout"):
        return True
    has_rules = os.path.exists(folder / "CMakeLists.txt") or os.path.exists(folder / "lab.json")
    return has_rules and not os.path.exists(folder / "lab")  # that would be another tree


def _why_stale(root: Path, folder: Path, installation: str) -> str:
    cache = configured(folder)
    if not cache:
        is_rest = (folder / "build.ninja").exists() and (folder / "CMakeFiles").exists()
        return _PARTLY_DELETED if is_rest else ""
    source = Path(cache.get("CMAKE_HOME_DIRECTORY", root))
    if not source.exists() or not source.samefile(root):
        return f"the last build was made in {source}"
    for program in (cache.get("CMAKE_CXX_COMPILER"), cache.get("CMAKE_COMMAND")):
        if program and not shutil.which(program):
            return f"{program} is gone"
    if not (folder / "CMakeFiles/rules.ninja").exists():
        return _PARTLY_DELETED
    if not (folder / _ORIGIN).exists():  # an earlier release has built here, or CMake alone
        return "Raftlab has changed" if installation else ""
    if (folder / _ORIGIN).read_text("utf-8", "surrogateescape") != _origin_of(folder, installation):
        return "Raftlab or its compiler has changed"
    return ""


def _origin_of(folder: Path, installation: str) -> str:
    """A package keeps the sizes and dates of its files, so two machines with the same packages can share a build."""
    compiler = shutil.which(configured(folder).get("CMAKE_CXX_COMPILER", ""))
    version = f"{os.path.getsize(compiler)} {int(os.path.getmtime(compiler))}" if compiler else ""
    return f"{installation}\n{version}\n"


def _is_after(path: Path, now: float) -> bool:
    return path.exists() and path.stat().st_mtime > now + _CLOCK_SLACK
