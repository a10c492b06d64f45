# Part of Raftlab, under the MIT License (see LICENSE).
"""Builds parts of the students' package for a folder, and links them into build/student/. It takes no solution.

../package/CMakeLists.txt lists the parts, with their places in the installed package.
"""

import subprocess
from pathlib import Path

from handout.files import read_text, write_changed
from handout.usage_error import Fault
from tools.launcher.build import BuildFailed
from tools.launcher.call import Call
from tools.launcher.locks import hold


def build_for_folder(call: Call) -> None:
    targets = call.line.values["TARGETS"]
    clone = call.workspace.root
    # The staff's unpacked source has ready programs, but not the parts of a folder's build.
    try:
        build = call.workspace._replace(ready=None).provide(targets).build
    except BuildFailed as failure:
        raise Fault("the framework does not build, which is not caused by your code; see the first error "
                    "above.") from failure
    prefix = clone / "build/student"
    programs = prefix / "lib/raftlab/programs"
    with hold(clone, "student", "prepares the students' files"):
        _forget_deleted_files(programs)
        for line in read_text(build / "package/clone_links.txt").splitlines():
            installed, built = line.split()
            _link(prefix / installed, build / built)
        if any(target.endswith("_for_folder") for target in targets):
            _install_library(build, prefix, programs)
        with open(programs / "built", "a") as record:
            print(*targets, sep="\n", file=record)


def _forget_deleted_files(programs: Path) -> None:
    """After the clone's build was deleted, only the targets of this command are there again."""
    dead = [link for link in programs.glob("*/*") if not link.exists()]
    for link in dead:
        link.unlink()
    if dead:
        (programs / "built").unlink(missing_ok=True)
        if (programs / "package.cmake").exists():
            (programs / "package.cmake").touch()  # so each folder looks for the archives again


def _install_library(build: Path, prefix: Path, programs: Path) -> None:
    command = ["cmake", "--install", str(build), "--prefix", str(prefix), "--component", "raftlab_for_folders"]
    if subprocess.run(command, stdout=subprocess.DEVNULL, check=False).returncode != 0:
        raise Fault(f"cannot install the library into {prefix}; see the message above.")
    # A clone builds no ready objects, so a folder compiles the given files itself.
    lines = read_text(build / "package/package.cmake").splitlines(keepends=True)
    facts = "".join(line for line in lines if "_ready " not in line)
    write_changed(programs, {"package.cmake": facts})


def _link(path: Path, target: Path) -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    if target.is_file() and not path.is_symlink():
        path.symlink_to(target)
