# Part of Raftlab, under the MIT License (see LICENSE).
"""`./lab start`, and each command in a folder from this clone, begin here and go on in the clone's students' package.

That package has no compiled files at first. links.py adds them when a command needs them. This file runs before each
command of a folder, so it imports little unless the package must be made again.
"""

import os
import sys
import time
import zlib

_CLONE = os.path.realpath(os.path.join(os.path.dirname(os.path.realpath(__file__)), "../../.."))
_PREFIX = f"{_CLONE}/build/student"
_STAMP = f"{_PREFIX}/made"
_ENTRY = f"{_PREFIX}/share/raftlab/tools/install/folder/__main__.py"
# With the folders of the labs and of the framework, these have all files of the package.
_SOURCES = ("lab", "CMakeLists.txt", "docs", "electives", "handout")
_ONLY_FOR_STAFF = ("known_bugs", "variants", "__pycache__")
_FAULT = 3  # an exit code of ./lab


def state_of_sources() -> str:
    """Changes with the name, size or date of any file. Dates are not ordered, because the clock may have been wrong."""
    with open(f"{_CLONE}/cmake/framework_folders.txt") as rows:
        names = {*_SOURCES, *(row.split()[1].partition("/")[0] for row in rows if row.startswith("each "))}
    tops = [entry for entry in os.scandir(_CLONE) if entry.name in names or os.path.exists(f"{entry.path}/lab.json")]
    return str(sum(map(_checksum_of, tops)))


def _checksum_of(entry: os.DirEntry[str]) -> int:
    if entry.is_dir(follow_symlinks=False):
        return 0 if entry.name in _ONLY_FOR_STAFF else sum(map(_checksum_of, os.scandir(entry)))
    about = entry.stat(follow_symlinks=False)
    return zlib.crc32(os.fsencode(f"{entry.path} {about.st_size} {about.st_mtime_ns}"))


def is_from_the_future() -> bool:
    """No folder could build with such a package. The disk's time counts, because a file server has its own clock."""
    if not os.path.exists(_STAMP) or os.stat(_STAMP).st_mtime <= time.time():
        return False
    with open(f"{_PREFIX}.now", "w") as now:
        return os.stat(_STAMP).st_mtime > os.fstat(now.fileno()).st_mtime


def is_fresh(state: str) -> bool:
    if not os.path.exists(_STAMP) or not os.path.exists(_ENTRY) or is_from_the_future():
        return False
    with open(_STAMP) as stamp:
        return stamp.read() == state


def make_package(state: str) -> bool:
    """Returns whether it has worked. Another command may have made the package while this one waited for the lock."""
    import fcntl
    import shutil
    import subprocess

    try:
        os.makedirs(f"{_CLONE}/build", exist_ok=True)
        lock = open(f"{_PREFIX}.lock", "ab")
    except PermissionError:
        print(f"lab: cannot write to {_CLONE}/build; does it belong to another user?", file=sys.stderr)
        return False
    with lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if is_fresh(state):
            return True
        if sys.version_info < (3, 11):
            print(f"lab: this command needs Python 3.11 or later; `{_CLONE}/lab install` installs it.", file=sys.stderr)
            return False
        if is_from_the_future():
            shutil.rmtree(_PREFIX, ignore_errors=True)
        version = subprocess.check_output(["bash", f"{_CLONE}/lab", "--version"], text=True).split()[-1]
        command = [sys.executable, "-BEm", "tools.install.package", "clone", version, _PREFIX]
        if subprocess.call(command, cwd=_CLONE) != 0:
            return False
        with open(_STAMP, "w") as stamp:
            stamp.write(state)
        return True


if __name__ == "__main__":
    try:
        sources = state_of_sources()
        if not is_fresh(sources) and not make_package(sources):
            sys.exit(_FAULT)
    except (Exception, KeyboardInterrupt):
        sys.path[0] = _CLONE
        from handout.usage_error import exit_on_fault

        with exit_on_fault():
            raise
    os.execv(sys.executable, [sys.executable, "-S", "-X", "utf8", _ENTRY, *sys.argv[1:]])
