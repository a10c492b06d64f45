# Part of Raftlab, under the MIT License (see LICENSE).
"""`./lab watch`: runs `./lab test` with its arguments after each save. The last failure runs first."""

import contextlib
import os
import signal
import subprocess
import sys

from handout.manifest import Manifest
from handout.usage_error import FAILED, INTERRUPTED, USAGE
from tools.launcher.call import Call
from tools.launcher.hint import show_task_before_build
from tools.launcher.keys import Keys
from tools.launcher.needed_labs import read_reached_steps, read_last_runs, stage_named
from tools.launcher.own_code import Versions, read_code, read_own_tests
from tools.launcher.request import with_fields
from tools.launcher.workspace import Workspace

_PAUSE = 0.2  # seconds between two checks of the files


class Saved(Exception):
    """A file has changed."""


class Watch:
    def __init__(self, workspace: Workspace) -> None:
        self._workspace = workspace
        self._work = workspace.work or workspace.root
        self._labs = Manifest.read_all(workspace.root)  # also those that `next` may add meanwhile
        self._files = self._read()

    def run_round(self, arguments: list[str]) -> int:
        """Returns the exit code of the tests. Raises Saved if a save has made them needless."""
        if failure := self._last_failure():
            code = self._run(["test", *failure], is_quiet=True)
            # The compiler has said why. But an isolated run may be from another machine, and impossible on this one.
            if code > USAGE and "--isolated" not in failure:
                return code
            if code <= FAILED:
                state = "still fails" if code == FAILED else "passes now"
                print(f"{failure[0]}, seed {failure[2]}: {state}. Running your selected tests.", flush=True)
        return self._run(["test", *arguments])

    def await_save(self, stage: str) -> None:
        """Meanwhile, a key runs a command. `stage` is that of the hints, or empty for the current one."""
        commands = {"h": ["hint", *stage.split()], "r": ["report"]}
        with contextlib.suppress(Saved), Keys() as keys:
            offer = "h for the hints, r for the whole report, or " if keys.are_available() else ""
            while True:
                print(f"Waiting for your next save. Press {offer}Ctrl-C to stop.", flush=True)
                while (key := keys.wait(_PAUSE).lower()) not in commands:
                    self._look()
                _clear_screen()
                self._run(commands[key])

    def _read(self) -> Versions:
        return read_code(self._workspace, self._labs) | read_own_tests(self._workspace)

    def _look(self) -> None:
        before, self._files = self._files, self._read()
        if before != self._files:
            raise Saved

    def _last_failure(self) -> list[str]:
        """Returns the arguments of its run, from the file of tools/runner/guide/last_runs.h."""
        with contextlib.suppress(KeyError):
            last = read_last_runs(self._workspace.root)
            failure = last["reported"]
            # A guided test soon reaches the failure anyway. The suite of a test ends in its stage.
            stage = failure["test"].partition(".")[0][-2:]
            is_guided = sys.stdout.isatty() and stage in read_reached_steps(self._workspace.root)
            if failure["test"] in last["failed"] and not is_guided:
                isolated = ["--isolated"] if failure.get("isolated") else []
                return [failure["test"], "--seed", str(failure["seed"]), "--strategy", failure["strategy"], *isolated]
        return []

    def _run(self, words: list[str], is_quiet: bool = False) -> int:
        workspace = self._workspace
        settings = {"RAFTLAB_FOLDER": str(self._work), "LAB_PRESET": workspace.chosen_preset,
                    **with_fields(is_watching=True, grader_check="never" if is_quiet else "after")}
        with subprocess.Popen(["bash", workspace.framework / "lab", *words], start_new_session=True,
                              stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL if is_quiet else None,
                              env=os.environ | settings) as test:
            try:
                while True:
                    with contextlib.suppress(subprocess.TimeoutExpired):
                        return test.wait(_PAUSE)
                    self._look()
            finally:
                if test.poll() is None:
                    os.killpg(test.pid, signal.SIGTERM)


def _clear_screen() -> None:
    print("\x1b[H\x1b[2J" if sys.stdout.isatty() else "", end="", flush=True)


def watch(call: Call) -> int:
    workspace = call.workspace
    if workspace.supply is not None:  # a save must not interrupt the first build of the framework
        if workspace.awaits_first_build():
            show_task_before_build(workspace, call.line)
        targets = ["node_host", "raftlab_variables", *(f"{lab}_tests" for lab in call.labs)]
        workspace.supply(workspace, targets, "raftlab")
    for number in (signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, signal.default_int_handler)
    watcher = Watch(workspace)
    try:
        while True:
            _clear_screen()
            with contextlib.suppress(Saved):
                if watcher.run_round(call.line.words) == USAGE:
                    return USAGE
                watcher.await_save(stage_named(workspace, call.line))
    except KeyboardInterrupt:
        return INTERRUPTED
