# Part of Raftlab, under the MIT License (see LICENSE).
"""Gives a check its own copy of the installed package, without the exercises. A run of the checks installs it once."""

import compileall
import os
import py_compile
import subprocess
from pathlib import Path

from handout.files import locked
from handout.labs import ROOT


def install_package(build: Path, prefix: Path, with_staff: bool = False) -> None:
    shared = os.environ.get("SELFTEST_SHARED")  # see selftest/shared/set_up.sh; a plain ctest has none
    if shared is None:
        _install(build, prefix, with_staff)
        return
    original = Path(shared, "staff" if with_staff else "student")
    with locked(original.with_suffix(".lock")):
        if not original.exists():
            unfinished = original.with_suffix(f".{os.getpid()}")
            _install(build, unfinished, with_staff)
            unfinished.rename(original)
    subprocess.run(["cp", "-aT", original, prefix], check=True)


def prepare_clone() -> None:
    """Makes the package for the folders of this clone, as their first command would."""
    subprocess.run([ROOT / "tools/install/clone/raftlab", "help"], check=True, stdout=subprocess.DEVNULL)
    _translate_modules(ROOT / "build/student/share/raftlab")


def _install(build: Path, prefix: Path, with_staff: bool) -> None:
    if with_staff:
        install_package(build, prefix)
    for component in ["staff"] if with_staff else ["raftlab", "student"]:
        subprocess.run(["cmake", "--install", build, "--prefix", prefix, "--component", component], check=True,
                       stdout=subprocess.DEVNULL, env=os.environ | {"LAB_NO_PRACTICE": "1"})
    _translate_modules(prefix / "share/raftlab")


def _translate_modules(share: Path) -> None:
    """Raftlab writes no bytecode, so each of a check's commands would translate the same modules again."""
    for folder in ("handout", "tools"):
        compileall.compile_dir(share / folder, quiet=1, invalidation_mode=py_compile.PycInvalidationMode.CHECKED_HASH)
