#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""`./lab watch`: runs `./lab test` with its arguments after each save. The last failure runs first."""

import contextlib
import json
import os
import signal
import subprocess
import sys
import time
from pathlib import Path

_SUFFIXES = (".cc", ".cpp", ".h", ".hpp", ".inc")
_PAUSE = 0.2  # seconds between two looks at the files
_FAILED, _USAGE, _INTERRUPTED = 1, 2, 130  # exit codes of ./lab


class Saved(Exception):
    """A file has changed."""


class Watch:
    def __init__(self) -> None:
        self._root, self._work = Path(os.environ["RAFTLAB_ROOT"]), Path(os.environ["RAFTLAB_WORK"])
        self._dates = self._read_dates()

    def run_round(self, arguments: list[str]) -> int:
        """Returns the exit code of the tests. Raises Saved if a save has made them needless."""
        if failure := self._last_failure():
            code = self._test(failure, is_quiet=True)
            if code > _USAGE:  # the compiler has told why
                return code
            if code != _USAGE:
                print(f"{failure[0]}, seed {failure[2]}: {'still fails' if code == _FAILED else 'passes now'}. All tests follow.\n",
                      flush=True)
        return self._test(arguments)

    def await_save(self) -> None:
        with contextlib.suppress(Saved):
            while True:
                time.sleep(_PAUSE)
                self._look()

    def _read_dates(self) -> dict[Path, int]:
        dates = {}
        for lab in (manifest.parent.name for manifest in self._root.glob("*/lab.json")):
            for path in [*(self._work / lab).rglob("[!.]*"), *(self._work / "tests" / lab).glob("[!.]*")]:
                with contextlib.suppress(OSError):  # an editor may replace the file meanwhile
                    if path.suffix in _SUFFIXES:
                        dates[path] = path.stat().st_mtime_ns
        return dates

    def _look(self) -> None:
        before, self._dates = self._dates, self._read_dates()
        if before != self._dates:
            raise Saved

    def _last_failure(self) -> list[str]:
        """Returns the arguments of its run, from the file of tools/runner/last_runs.h."""
        with contextlib.suppress(OSError, ValueError, KeyError):
            last = json.loads((self._root / "build/last.json").read_bytes())
            failure = last["reported"]
            if failure["test"] in last["failed"]:
                return [failure["test"], "--seed", str(failure["seed"]), "--strategy", failure["strategy"]]
        return []

    def _test(self, arguments: list[str], is_quiet: bool = False) -> int:
        with subprocess.Popen(["bash", os.environ["RAFTLAB_LAUNCHER"], "test", *arguments], start_new_session=True,
                              stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL if is_quiet else None,
                              env=os.environ | {"RAFTLAB_FOLDER": str(self._work)}) as test:
            try:
                while True:
                    with contextlib.suppress(subprocess.TimeoutExpired):
                        return test.wait(_PAUSE)
                    self._look()
            finally:
                if test.poll() is None:
                    os.killpg(test.pid, signal.SIGTERM)


def main(arguments: list[str]) -> int:
    for number in (signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, signal.default_int_handler)
    watch = Watch()
    try:
        while True:
            print("\x1b[H\x1b[2J" if sys.stdout.isatty() else "", end="", flush=True)
            with contextlib.suppress(Saved):
                if watch.run_round(arguments) == _USAGE:
                    return _USAGE
                print("\nWaiting for your next save. Ctrl-C ends.", flush=True)
                watch.await_save()
    except KeyboardInterrupt:
        return _INTERRUPTED


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
