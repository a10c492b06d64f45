# Part of Raftlab, under the MIT License (see LICENSE).
"""Tries what Raftlab needs from the kernel and from the machine."""

from __future__ import annotations

import json
import os
import resource
import shutil
import socket
import struct
import sys
import tempfile
import time
from pathlib import Path

from handout import machine
from handout.usage_error import SEE_DOCTOR, Fault
from tools.launcher.doctor.finding import Finding, attempt
from tools.launcher.environment import Environment, check_needs_of_a_run
from tools.launcher.local_server import LOOPBACK
from tools.launcher.workspace import RELEASE, Workspace

_UNCONFINED = "`--security-opt seccomp=unconfined`"
# sim/isolation/lockdown.cc has the exact limit, and the trial with built programs uses that one.
_SERVER_ADDRESSES = 4150 * machine.MIB
_ROOM_FOR_FOLDER, _ROOM_FOR_FRAMEWORK, _ROOM_FOR_SCRATCH = 300 * machine.MIB, 1024 * machine.MIB, 100 * machine.MIB

# This program puts a filter in force that allows all calls. It stands in for `node_host --try` until that is built.
_SECCOMP_TRIAL = f"""
import ctypes, os, struct, sys
libc, word = ctypes.CDLL(None, use_errno=True), ctypes.c_ulong
allow = ctypes.create_string_buffer({struct.pack("HBBI", 0x06, 0, 0, 0x7FFF0000)!r})  # BPF_RET, SECCOMP_RET_ALLOW
program = struct.pack("HP", 1, ctypes.addressof(allow))
no_new_privileges, set_seccomp, filter_mode = 38, 22, word(2)
if libc.prctl(no_new_privileges, word(1), word(0), word(0), word(0)) or libc.prctl(set_seccomp, filter_mode, program):
    sys.exit("this machine refuses seccomp filters (%s)" % os.strerror(ctypes.get_errno()))
"""


def try_isolation(workspace: Workspace) -> list[Finding]:
    """Returns the findings about isolated servers, and about the sandbox around them."""
    built = _ask_tool(workspace)
    trial = built or _try_without_build()
    if cause := trial["no_isolation"].replace(SEE_DOCTOR, "").rstrip(". "):
        if "ulimit" in cause or "prlimit" in cause:
            cure = "Raise that limit in the file that sets it, such as ~/.bashrc, or ask the administrator."
        elif "seccomp" in cause:
            cure = ("An emulator has no such filters. On a Mac with an Arm processor, use an image for arm64. "
                    "On Windows, use WSL 2.")
        else:
            cure = f"Set TMPDIR to a folder whose programs all users may run. In a container, add {_UNCONFINED}."
        isolation = Finding("isolation", cause, "Tests run in one process, and nothing checks that a grader gets the "
                            "same results. `--isolated` and `./lab grade` do not work.", cure)
    else:
        isolation = Finding("isolation", "a server's process starts" if built else "seccomp filters work")
    if not trial["no_sandbox"]:
        return [isolation, Finding("sandbox", "bubblewrap works")]
    if "RAFTLAB_TOOLCHAIN" in os.environ:  # the portable archive cannot grade, and its user may not have root
        return [isolation, Finding("sandbox", "not available, but only graders need it")]
    return [isolation, Finding("sandbox", trial["no_sandbox"].rstrip("."), "Only grading needs it. `./lab grade` "
                               "refuses to start.", trial["cure_of_sandbox"])]


def try_addresses() -> Finding:
    """Two starts of a program must have the same addresses."""
    first, second = (attempt(["setarch", os.uname().machine, "-R", "cat", "/proc/self/maps"]) for _ in range(2))
    if first.is_ok and first == second:
        return Finding("address randomisation", "it can be switched off")
    return Finding("address randomisation", "it stays on" if first.is_ok else first.first_line,
                   "Code that depends on addresses, such as a map of pointers, may run differently each time.",
                   f"In a container, start it with {_UNCONFINED}.")


def try_memory() -> Finding:
    try:
        check_needs_of_a_run()
    except Fault as fault:
        return Finding("memory", fault.args[0].rstrip("."), "No test can run.",
                       f"Ask the administrator to allow it. In a container, add {_UNCONFINED}.", stops_tests=True)
    free, addresses = machine.free_memory(), resource.getrlimit(resource.RLIMIT_AS)[0]
    seen = "the free memory is unknown" if free is None else f"{_size(free)} free"
    amounts = [] if free is None else [free]
    if addresses != resource.RLIM_INFINITY:
        seen += f", and `ulimit -v` allows {_size(addresses)} for each process"
        amounts.append(addresses)
    if min(amounts, default=machine.COMPILER_BYTES) >= machine.COMPILER_BYTES:
        return Finding("memory", seen)
    return Finding("memory", seen, f"A compiler needs up to {_size(machine.COMPILER_BYTES)}, so a build may stop.",
                   "Close other programs, or raise the limit: `memory` in .wslconfig under WSL, `--memory` in Docker.")


def try_disks(workspace: Workspace, environment: Environment) -> list[Finding]:
    scratch = Path(os.environ.get("TMPDIR", "/tmp"))
    findings = [_try_disk("temporary files", scratch, _ROOM_FOR_SCRATCH, "or set TMPDIR to another folder")]
    if workspace.is_folder:
        place = environment.cache
        if workspace.work is not None and _why_not_writable(place):  # as in tools/install/folder/view.py
            place = workspace.work / ".cache"
        findings.append(_try_disk("your build", place, _ROOM_FOR_FOLDER, "or set XDG_CACHE_HOME to another folder"))
    if workspace.installer is not None:
        findings.append(_try_disk("the framework's build", workspace.installer / "build", _ROOM_FOR_FRAMEWORK,
                                  "or move this tree to another disk"))
    return findings


def try_clock(workspace: Workspace) -> Finding:
    now, installed = time.time(), (workspace.framework / "lab").stat().st_mtime
    seen = time.strftime("%Y-%m-%d %H:%M %z", time.localtime(now))
    if installed <= now + 2:
        return Finding("clock", seen)
    # A tree's own files get new dates before a build (stale_builds.py).
    return Finding("clock", f"{seen}, which is before the date of Raftlab's files",
                   "The build compares dates, so it may repeat work or refuse to start.",
                   "Set the clock. Under WSL, `wsl --shutdown` in PowerShell does that.",
                   stops_tests=workspace.installer is None)


def try_browser(environment: Environment) -> Finding:
    """It opens no window."""
    try:
        with socket.create_server((LOOPBACK, 0)) as server, socket.create_connection(server.getsockname(), timeout=5):
            pass
    except OSError as error:
        return Finding("browser", f"no server can listen on {LOOPBACK}: {error.strerror or error}",
                       "`./lab play` does not work. `./lab read` names a file that you can open.",
                       "In a container, leave out `--network none`.")
    if environment.browser:
        return Finding("browser", f"{environment.browser[0]} gets addresses on {LOOPBACK}")
    return Finding("browser", "there is no screen, or no program that opens a browser",
                   "`./lab read` and `./lab play` print an address, and open nothing.",
                   "Open that address yourself, after you have forwarded its port, or set BROWSER to a command.")


def _ask_tool(workspace: Workspace) -> dict[str, str]:
    """Returns the fields of tools/runner/commands/doctor_command.cc, or {} if the programs are not built."""
    builds = [workspace.ready, (workspace.installer or workspace.root) / "build" / RELEASE]
    for build in filter(None, builds):
        if (build / "tests/node_host").exists():
            outcome = attempt(["env", f"RAFTLAB_BUILD={build}", build / "runner/raftlab", "doctor"])
            if outcome.is_ok:
                fields: dict[str, str] = json.loads(outcome.output.splitlines()[-1])
                return fields
    return {}


def _try_without_build() -> dict[str, str]:
    seccomp = attempt([sys.executable, "-ISc", _SECCOMP_TRIAL])
    cause = "" if seccomp.is_ok else seccomp.first_line
    addresses = resource.getrlimit(resource.RLIMIT_AS)[1]
    if addresses != resource.RLIM_INFINITY and addresses < _SERVER_ADDRESSES:
        cause = f"`ulimit -v` is {addresses // 1024} on this machine, and a server needs {_SERVER_ADDRESSES // 1024}"
    sandbox = attempt(["bwrap", "--unshare-all", "--unshare-user", "--ro-bind", "/", "/", "true"])
    return {"no_isolation": cause, "no_sandbox": "" if sandbox.is_ok else sandbox.first_line,
            "cure_of_sandbox": f"Install the package bubblewrap. In a container, add {_UNCONFINED}."}


def _try_disk(purpose: str, place: Path, room: int, other_way: str) -> Finding:
    need = f"disk for {purpose}"
    if why := _why_not_writable(place):
        return Finding(need, f"cannot write to {place}: {why}", "No test can run.",
                       f"Make that folder writable, {other_way}.", stops_tests=True)
    free = shutil.disk_usage(_nearest_folder(place)).free
    if free >= room:
        return Finding(need, f"{_size(free)} free in {place}")
    return Finding(need, f"only {_size(free)} free in {place}", "A build or a test may stop.",
                   f"Free {_size(room)} there, {other_way}.")


def _why_not_writable(place: Path) -> str:
    try:
        with tempfile.TemporaryFile(dir=_nearest_folder(place), buffering=0) as file:
            file.write(bytes(machine.MIB))
            os.fsync(file.fileno())  # a quota on a server shows only now
    except OSError as error:
        return str(error.strerror)
    return ""


def _nearest_folder(place: Path) -> Path:
    """The doctor leaves nothing behind, so it tries the folder in which a missing one would be made."""
    return next(folder for folder in (place, *place.parents) if os.path.exists(folder))


def _size(amount: int) -> str:
    mebibytes = amount / machine.MIB
    return f"{mebibytes / 1024:.1f} GiB" if mebibytes >= 1024 else f"{mebibytes:.0f} MiB"
