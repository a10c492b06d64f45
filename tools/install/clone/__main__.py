# Part of Raftlab, under the MIT License (see LICENSE).
"""`./lab start`, and each command in a folder from this clone, begin here and go on in the clone's students' package.

That package has no compiled files at first. links.py adds them when a command needs them. This file runs before each
command of a folder, so it imports little unless the package must be made again.
"""

import os
import sys

_CLONE = os.path.realpath(os.path.join(os.path.dirname(os.path.realpath(__file__)), "../../.."))
_PREFIX = f"{_CLONE}/build/student"
_STAMP = f"{_PREFIX}/made"
# With the labs' folders, these have all files of the package.
_SOURCES = ("lab", "CMakeLists.txt", "cmake", "docs", "handout", "labgob", "labrpc", "linearizability", "sim", "tests",
            "tools", "viewer")
_ONLY_FOR_STAFF = ("known_bugs", "variants", "__pycache__")
_FAULT, _INTERRUPTED = 3, 130  # exit codes of ./lab


def is_fresh() -> bool:
    if not os.path.exists(_STAMP):
        return False
    made = os.stat(_STAMP).st_mtime_ns
    return not any(_has_newer_file(entry, made) for entry in os.scandir(_CLONE)
                   if entry.name in _SOURCES or os.path.exists(f"{entry.path}/lab.json"))


def _has_newer_file(entry: os.DirEntry[str], time: int) -> bool:
    if not entry.is_dir(follow_symlinks=False):
        return entry.stat(follow_symlinks=False).st_mtime_ns > time
    return entry.name not in _ONLY_FOR_STAFF and any(_has_newer_file(inner, time) for inner in os.scandir(entry))


def make_package() -> bool:
    """Returns whether it has worked. Another command may have made the package while this one waited for the lock."""
    import fcntl
    import shutil
    import subprocess

    try:
        os.makedirs(f"{_CLONE}/build", exist_ok=True)
        lock = open(f"{_PREFIX}.lock", "ab")
    except OSError:
        print(f"lab: cannot write to {_CLONE}/build; does it belong to another user?", file=sys.stderr)
        return False
    with lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if is_fresh():
            return True
        shutil.rmtree(_PREFIX, ignore_errors=True)
        version = subprocess.check_output(["bash", f"{_CLONE}/lab", "--version"], text=True).split()[-1]
        command = [sys.executable, "-BEm", "tools.install.package", "clone", version, _PREFIX]
        if subprocess.call(command, cwd=_CLONE) != 0:
            return False
        with open(_STAMP, "wb"):
            return True


if __name__ == "__main__":
    try:
        if not is_fresh() and not make_package():
            sys.exit(_FAULT)
    except KeyboardInterrupt:
        sys.exit(_INTERRUPTED)
    entry = f"{_PREFIX}/share/raftlab/tools/install/folder/__main__.py"
    os.execv(sys.executable, [sys.executable, "-S", "-X", "utf8", entry, *sys.argv[1:]])
