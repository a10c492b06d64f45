# Part of Raftlab, under the MIT License (see LICENSE).
"""A command that may write a picture, such as `./lab replay --html run.html`, also shows it to a user at a terminal."""

from __future__ import annotations

import sys
from pathlib import Path

from tools.launcher.browser import show_page
from tools.launcher.call import Call
from tools.launcher.processes import run_in_foreground


def run_and_show(call: Call) -> int:
    picture = Path(call.line.value("--html") or call.line.command.default_picture).absolute()
    if not sys.stdout.isatty():
        return call.finish_with_program()
    before = _version_of(picture)
    code = run_in_foreground(call.program)
    if _version_of(picture) not in (before, None):
        show_page("Open the picture in your browser:", picture)
    return code


def _version_of(path: Path) -> tuple[int, int] | None:
    """A picture may also go to a device or a pipe, which nobody can show."""
    return (path.stat().st_ino, path.stat().st_ctime_ns) if path.is_file() else None
