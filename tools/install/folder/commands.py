# Part of Raftlab, under the MIT License (see LICENSE).
"""The functions of `start`, `next` and `upgrade` in the table of commands. growth.py does their work."""

import os
import signal
import subprocess
import sys
from pathlib import Path

from handout.usage_error import UsageError, say
from tools.install.folder import growth
from tools.install.folder.course_source import Followed, fetch, stored_in
from tools.install.folder.record import CLONE
from tools.install.folder.workspace import folder_of
from tools.launcher.call import Call
from tools.launcher.locks import TYPED
from tools.launcher.packages import has_compiler

_LOWEST_PRIORITY = 19


def start(call: Call) -> None:
    stage, skeleton = call.line.value("STAGE"), call.line.value("--skeleton")
    if "--skeleton" in call.line.values and skeleton not in ("guided", "bare"):
        raise UsageError(f"--skeleton {skeleton}: choose guided or bare.")
    if not stage:
        growth.list_stages(_course_of(call))
        return
    earlier = call.line.path("--from")
    followed = _course_of(call) or (stored_in(earlier) if earlier else None)
    stage = growth.stage_named(stage, followed.course if followed else None)
    folder = Path(call.line.value("FOLDER") or f"my-{stage}")
    takes_ours = "--our-solutions" in call.line.values
    if takes_ours and "--from" in call.line.values:
        raise UsageError("--from and --our-solutions both supply the earlier stages, so give only one of them.")
    _make_resumable()
    growth.start(call.workspace, stage, folder, skeleton or None, followed, earlier, takes_ours)
    if CLONE and all(stream.isatty() for stream in (sys.stdin, sys.stdout, sys.stderr)):
        _begin_first_build(CLONE, folder.resolve())


def add_next(call: Call) -> None:
    _make_resumable()
    folder = folder_of(call.workspace, call.line)
    stage = call.line.value("STAGE") or None
    growth.add_next(call.workspace, folder, stage, _course_of(call), call.line.path("--from"))


def upgrade(call: Call) -> None:
    _make_resumable()
    growth.upgrade(folder_of(call.workspace, call.line), _course_of(call))


def _course_of(call: Call) -> Followed | None:
    return fetch(call.line.value("--course")) if "--course" in call.line.values else None


def _make_resumable() -> None:
    def stop(number: int, frame: object) -> None:
        say("interrupted; rerun the command to resume.")
        raise KeyboardInterrupt

    for number in (signal.SIGINT, signal.SIGTERM):
        signal.signal(number, stop)


def _begin_first_build(clone: Path, folder: Path) -> None:
    """The learner reads the task meanwhile. A later command waits at the lock of this build, and shows its steps."""
    if not has_compiler(clone):  # an installation may ask for a password, which a background process cannot do
        print("\nYour first test installs the compiler and builds the framework, which takes a few minutes.")
        return
    settings = {"LAB_NO_INSTALL": "1", f"{TYPED}_BY_USER": f"the first build for {folder}, in the background"}
    # Its own process group keeps it from the terminal's Ctrl-C. A session of its own would undo its low priority,
    # because Linux shares the processors fairly among sessions first (autogroup, in sched(7)).
    build = subprocess.Popen(["nice", "-n", str(_LOWEST_PRIORITY), "sh", folder / "lab", "build"], cwd=folder,
                             env=os.environ | settings, process_group=0, stdin=subprocess.DEVNULL,
                             stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
    print(f"\nThe first build has started in the background, at low priority (`kill -- -{build.pid}` stops it).\n"
          "Meanwhile, read the lab page, or the first task with `./lab hint`. Your first test will reuse this build.")
