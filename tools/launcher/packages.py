# Part of Raftlab, under the MIT License (see LICENSE).
"""The launcher's side of the system's packages. The file `lab` installs them, from apt or from conda-forge."""

import os
import subprocess
from pathlib import Path

from handout.usage_error import Fault, UsageError, say
from tools.launcher.call import Call
from tools.launcher.processes import become
from tools.launcher.table import Command
from tools.launcher.workspace import Workspace

# The packages of conda-forge's compilers set these variables when their environment is activated.
_COMPILER_SETTINGS = ("CC", "CXX", "CFLAGS", "CPPFLAGS", "CXXFLAGS", "LDFLAGS", "CMAKE_PREFIX_PATH", "PKG_CONFIG_PATH",
                      "CPATH", "CPLUS_INCLUDE_PATH", "LIBRARY_PATH", "LD_LIBRARY_PATH")


def provide_packages(workspace: Workspace, command: Command) -> None:
    """Installs what the command needs, and gives this process the environment of the right compiler."""
    tree = workspace.installer
    if tree is None:
        return
    lists = ["compiler"] if command.needs_compiler else []
    lists += [*command.packages, *(f"?{packages}" for packages in command.optional_packages)]
    if lists or (tree / "build/.conda").exists():
        _provide(tree, "--provide", f"./lab {command.name}", *lists)
    if uses_apt(workspace):
        leave_conda()


def uses_apt(workspace: Workspace) -> bool:
    """Has `lab` found the compiler and the libraries among the packages of the system?"""
    tree = workspace.installer
    return tree is not None and (tree / "build/.installed-build").exists() and not (tree / "build/.conda").exists()


def enter_conda(tree: Path) -> None:
    """Gives this process the environment of conda-forge, without switching the tree's other builds to it."""
    _provide(tree, "--conda-variables")


def _provide(tree: Path, *words: str) -> None:
    done = subprocess.run(["bash", tree / "lab", *words], stdout=subprocess.PIPE, check=False)
    if done.returncode != 0:
        raise Fault()  # `lab` has said why
    if done.stdout:  # it has activated conda-forge
        os.environb.clear()
        os.environb.update(entry.partition(b"=")[::2] for entry in done.stdout.split(b"\0") if entry)


def has_compiler(tree: Path) -> bool:
    """Would a build in this tree begin without any installation?"""
    return subprocess.run(["bash", tree / "lab", "--has-compiler"], capture_output=True, check=False).returncode == 0


def leave_conda() -> None:
    """Keeps the user's active conda environments out of a build with the system's compiler.

    Their programs move to the end of PATH, so that a command still finds one that the system lacks.
    """
    folders = os.environ.get("PATH", "").split(os.pathsep)
    of_conda = [folder for folder in folders if os.path.isdir(f"{folder}/../conda-meta")]
    if not of_conda:
        return
    os.environ["PATH"] = os.pathsep.join([folder for folder in folders if folder not in of_conda] + of_conda)
    prefixes = [os.path.dirname(folder.rstrip("/")) for folder in of_conda]
    for name in _COMPILER_SETTINGS:
        value = os.environ.get(name, "")
        # The compiler may have no path, as in CXX=x86_64-conda-linux-gnu-c++.
        if "-conda-" in value or any(prefix in value for prefix in prefixes):
            del os.environ[name]


def install(call: Call) -> None:
    """`./lab install`. The file `lab` does this without Python, because a container's recipe has only that file."""
    if "--clangd" in call.line.values:  # tools/install/portable/first_use.sh answers for the archive
        raise UsageError("only the portable archive's `install --clangd`, without further words, adds a clangd.")
    if call.workspace.installer is None:
        say("Raftlab is installed already.")
    else:
        become(["bash", call.workspace.installer / "lab", "install"])
