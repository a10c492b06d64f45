# Part of Raftlab, under the MIT License (see LICENSE).
"""The one place that decides the Python, the compiler, the cache, the number of jobs and the way to a browser.

The launcher exports these decisions, so no program that it starts has to guess from PATH:

    RAFTLAB_PYTHON              the Python of the launcher, which the file `lab` has found
    CXX                         the compiler
    CMAKE_BUILD_PARALLEL_LEVEL  the number of compilers that may run at once
    RAFTLAB_JOBS                the default of --jobs

Python programs get the cache from handout/machine.py, and only the launcher starts a browser.
`./lab doctor` prints all five decisions.
"""

from __future__ import annotations

import os
import resource
import shutil
import sys
from pathlib import Path
from typing import NamedTuple

from handout import machine
from handout.usage_error import SEE_DOCTOR, Fault, say
from tools.launcher.browser import find_browser
from tools.launcher.packages import uses_apt
from tools.launcher.stale_builds import compiler_of_package, configured
from tools.launcher.table import Command
from tools.launcher.workspace import RELEASE, Workspace

_SYSTEM_COMPILER = "/usr/bin/c++"  # of the package build-essential
# A run reserves more addresses than it uses: for its libraries, its heap, and the stacks of its fibers.
_LEAST_ADDRESSES = 3 * machine.RUN_BYTES
_MOST_JOBS = 512  # as in tests/harness/seeds.h
_ADDR_NO_RANDOMIZE, _ASK_PERSONALITY = 0x0040000, 0xFFFFFFFF  # of personality(2)
_TOLD_OF_ADDRESSES = "RAFTLAB_TOLD_OF_ADDRESSES"


class Environment(NamedTuple):
    python: str
    compiler: str  # a command, as in CXX
    cache: Path
    build_jobs: int
    jobs: int
    browser: list[str]  # a command; empty if there is none


def decide(workspace: Workspace, command: Command) -> Environment:
    """REQUIRES: provide_packages(), which may have activated conda-forge."""
    bytes_of_a_job = machine.COMPILER_BYTES if command.jobs_compile else machine.RUN_BYTES
    return Environment(python=sys.executable, compiler=compiler_of(workspace), cache=machine.user_cache(),
                       build_jobs=machine.compiler_jobs(), jobs=min(machine.jobs_that_fit(bytes_of_a_job), _MOST_JOBS),
                       browser=find_browser())


def export(workspace: Workspace, environment: Environment) -> None:
    os.environ.update(RAFTLAB_PYTHON=environment.python, RAFTLAB_JOBS=str(environment.jobs))
    # In a tree, the user's compiler still counts for a preset that has no build yet.
    if workspace.is_folder or not os.environ.get("CXX"):
        os.environ["CXX"] = environment.compiler
    if not machine.wanted_build_jobs():
        os.environ[machine.BUILD_JOBS] = os.environ[machine.CHOSEN_BUILD_JOBS] = str(environment.build_jobs)
    # A login may leave the name of a folder that is gone, or that belongs to another user.
    if not os.access(os.environ.get("TMPDIR", "/tmp"), os.W_OK | os.X_OK):
        os.environ.pop("TMPDIR", None)


def compiler_of(workspace: Workspace) -> str:
    """Code must fit the framework's objects, so their compiler comes first. PATH is only the last resort."""
    if workspace.installer is None:
        of_framework = compiler_of_package(workspace.ready)
    else:
        of_framework = configured(workspace.installer / "build" / RELEASE).get("CMAKE_CXX_COMPILER", "")
    if os.path.isfile(of_framework):
        return of_framework
    if chosen := os.environ.get("CXX"):  # by the user, or by cmake/conda.sh
        return chosen
    if uses_apt(workspace) and os.path.isfile(_SYSTEM_COMPILER):
        return _SYSTEM_COMPILER
    return shutil.which("c++") or shutil.which("g++") or shutil.which("clang++") or "c++"


def check_needs_of_a_run() -> None:
    """Without these, a correct solution would seem to crash, or to use too much memory."""
    addresses = resource.getrlimit(resource.RLIMIT_AS)[0]
    if addresses != resource.RLIM_INFINITY and addresses < _LEAST_ADDRESSES:
        raise Fault(f"`ulimit -v` is {addresses // 1024} on this machine, and a run needs {_LEAST_ADDRESSES // 1024}.")
    if hasattr(os, "memfd_create"):  # a Python that was built for an old C library lacks the function
        try:
            os.close(os.memfd_create("raftlab-trial"))
        except OSError as error:
            raise Fault(f"this machine refuses the system call memfd_create ({error.strerror}), "
                        "and each run needs it.") from error


def note_random_addresses() -> None:
    """Otherwise each test program would print this note (report/run.cc)."""
    try:
        import ctypes  # only a command with runs needs it
    except ImportError:  # pyenv builds Python without it, unless the system has the headers of libffi
        return
    personality = ctypes.CDLL(None).personality
    present = personality(ctypes.c_ulong(_ASK_PERSONALITY))
    if present != -1 and personality(ctypes.c_ulong(present | _ADDR_NO_RANDOMIZE)) != -1:
        personality(ctypes.c_ulong(present))
    elif _TOLD_OF_ADDRESSES not in os.environ:
        os.environ[_TOLD_OF_ADDRESSES] = "1"
        say("this machine cannot switch address randomisation off, so code that depends on addresses may run "
            f"differently each time. {SEE_DOCTOR}")
