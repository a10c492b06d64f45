# Part of Raftlab, under the MIT License (see LICENSE).
"""The output of `./lab doctor`. It has no colours, and shows the user's home as ~, so that it can go into a forum."""

from __future__ import annotations

import os
import re
import shlex
import textwrap
from collections.abc import Iterator
from pathlib import Path

from handout import machine
from handout.usage_error import FAULT, with_typed_name
from tools.launcher.call import Call
from tools.launcher.doctor import system, toolchain
from tools.launcher.doctor.finding import Finding, attempt
from tools.launcher.environment import Environment, decide
from tools.launcher.workspace import Workspace

_WIDTH = 110
_INDENT = " " * 11


def examine(call: Call) -> int:
    workspace = call.workspace
    environment = decide(workspace, call.line.command)
    _print(_describe(workspace))
    _print("\nConfiguration:")
    for name, value in _decisions(environment).items():
        _print(f"  {name:9}{value}")
    _print("\nChecks:")
    can_test = True
    for finding in _trials(workspace, environment):
        _print(with_typed_name(_text_of(finding)))
        can_test &= not finding.stops_tests
    _print("\nTests can run." if can_test else "\nTests cannot run until each PROBLEM is fixed.")
    return 0 if can_test else FAULT


def _trials(workspace: Workspace, environment: Environment) -> Iterator[Finding]:
    yield toolchain.try_python(workspace)
    build, libdw = toolchain.try_build(workspace, environment.compiler)
    yield build
    yield from system.try_isolation(workspace)
    yield system.try_addresses()
    yield system.try_memory()
    yield from system.try_disks(workspace, environment)
    yield system.try_clock(workspace)
    yield system.try_browser(environment)
    yield toolchain.try_gdb(workspace)
    yield libdw
    if not build.stops_tests:
        yield from toolchain.try_clangd(workspace, environment.compiler)


def _describe(workspace: Workspace) -> str:
    version = attempt(["bash", workspace.framework / "lab", "--version"]).first_line
    release = Path("/etc/os-release")
    names = re.findall(r'^PRETTY_NAME="?([^"\n]*)', release.read_text("utf-8", "replace"), re.MULTILINE) \
        if release.is_file() else []
    kernel = os.uname()
    kind = "the installed package" if workspace.work is None and workspace.installer is None else workspace.kind.value
    if "RAFTLAB_TOOLCHAIN" in os.environ:
        kind = kind.replace("installed package", "portable archive")
    return f"{version}, {kind}\n{', '.join([*names, f'{kernel.sysname} {kernel.release}', kernel.machine])}"


def _decisions(environment: Environment) -> dict[str, str]:
    cores = machine.usable_cores()
    reason = f"; {machine.BUILD_JOBS} is set" if machine.wanted_build_jobs() else ""
    return {"Python": environment.python, "compiler": environment.compiler, "cache": str(environment.cache),
            "jobs": f"{environment.build_jobs} for a build and {environment.jobs} for tests, "
                    f"on {cores} core{'' if cores == 1 else 's'}{reason}",
            "browser": shlex.join(environment.browser) or "none"}


def _text_of(finding: Finding) -> str:
    state = "PROBLEM" if finding.stops_tests else "warning" if finding.consequence else "ok"
    paragraphs = [(f"  {state:9}", f"{finding.need}: {finding.seen}")]
    if finding.consequence:
        paragraphs += [(_INDENT, f"Consequence: {finding.consequence}"), (_INDENT, f"Cure: {finding.cure}")]
    return "\n".join(textwrap.fill(_without_home(text), _WIDTH, initial_indent=start, subsequent_indent=_INDENT + "  ",
                                   break_long_words=False, break_on_hyphens=False) for start, text in paragraphs)


def _without_home(text: str) -> str:
    home = os.path.expanduser("~").rstrip("/")
    return re.sub(rf"(?<![\w/.-]){re.escape(home)}(?![\w.-])", "~", text) if home.startswith("/") else text


def _print(text: str) -> None:
    print(_without_home(text), flush=True)
