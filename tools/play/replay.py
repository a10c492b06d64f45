# Part of Raftlab, under the MIT License (see LICENSE).
"""Runs a scenario or a test, and returns its picture (report/viewer/page.h)."""

import contextlib
import json
import os
import re
import signal
import subprocess
import tempfile
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path
from typing import NamedTuple

from handout.machine import plain_locale
from handout.usage_error import Fault
from tools.launcher import scenarios

# Seconds. The engine ends an endless loop by itself, much earlier; this limit only keeps the page alive.
_LONGEST_RUN = 180
_COLUMNS_OF_PANEL = "60"
_DATA = re.compile(r'id="data">([^<]*)')  # in report/viewer/page.html
_FILE = Path("scenario.play")  # in a temporary folder
_TEST = scenarios.test_name(_FILE)


class Replay(NamedTuple):
    picture: str
    report: str  # as the terminal shows it
    story: str = ""  # of a failure, as `./lab test` tells it; only with variables

    @property
    def data(self) -> str:
        return "".join(_DATA.findall(self.picture))


class TestRun(NamedTuple):
    """The arguments of `./lab replay`."""

    test: str
    seed: int
    strategy: str = "mix"
    stop_at: str = ""


class Engine(NamedTuple):
    build: Path
    lab: str  # its folder
    records_variables: bool = False

    def play(self, text: str, seed: int, strategy: str = "mix") -> Replay:
        with _as_file(text) as path:
            replay = self.repeat(TestRun(_TEST, seed, strategy), scenarios.environment(self.lab, [path]))
        report, story = (_without_file(path, it) for it in (replay.report, replay.story))
        return Replay(replay.picture, report, story)

    def repeat(self, run: TestRun, environment: Mapping[str, str] | None = None) -> Replay:
        command = [self._program, "--replay", run.test, "--seed", str(run.seed), "--strategy", run.strategy]
        if run.stop_at:
            command += ["--stop-at", run.stop_at]
        with tempfile.TemporaryDirectory() as folder:
            page = Path(folder, "run.html")
            variables = ["--variables"] if self.records_variables else []
            has_passed, output = _run([*command, *variables, "--html", str(page)], environment)
            picture = page.read_text("utf-8") if page.exists() else ""
        if not picture:
            raise Fault("the test program exited before the run began.", output)
        report = "".join(line for line in output.splitlines(True) if str(page) not in line)
        if has_passed or not self.records_variables:
            return Replay(picture, report)
        _, story = _run([*command, "--story"], {**(environment or {}), "RAFTLAB_COLUMNS": _COLUMNS_OF_PANEL})
        return Replay(picture, report, story.partition("\n")[2])  # the first line only names the test

    def always_passes(self, text: str, runs: Sequence[tuple[int, str]]) -> bool:
        """Plays the scenario with each seed and strategy, until one fails."""
        with _as_file(text) as path, tempfile.TemporaryFile("w+") as jobs:
            for number, (seed, strategy) in enumerate(runs):  # tests/harness/run_record.h has the fields
                print(json.dumps({"id": number, "test": _TEST, "seed": seed, "strategy": strategy, "log": False,
                                  "finds_races": True, "race_is_rule": True}), file=jobs)
            jobs.seek(0)
            command = [self._program, "--worker", "--no-reports"]
            environment = scenarios.environment(self.lab, [path])
            with _started(command, environment, jobs.fileno(), subprocess.DEVNULL) as worker:
                passed = 0
                for answer in worker.stdout or ():
                    if json.loads(answer.decode(errors="replace"))["run"]["verdict"] != "pass":
                        break
                    passed += 1
        return passed == len(runs)

    @property
    def _program(self) -> str:
        return str(self.build / "tests" / scenarios.target(self.lab))


@contextlib.contextmanager
def _as_file(text: str) -> Iterator[Path]:
    with tempfile.TemporaryDirectory() as folder:
        (folder / _FILE).write_text(text, "utf-8", "replace")
        yield folder / _FILE


def _without_file(path: Path, output: str) -> str:
    """The file is gone, so no command that names its test would work."""
    lines = output.replace(f"{path.parent}/", "").splitlines(True)
    return "".join(line for line in lines if f" {_TEST} --" not in line)


@contextlib.contextmanager
def _started(command: Sequence[str], environment: Mapping[str, str] | None, stdin: int,
             stderr: int) -> Iterator[subprocess.Popen[bytes]]:
    variables = plain_locale()
    variables.pop("RAFTLAB_COLUMNS", None)  # the page is no terminal, and wraps long lines itself
    variables.update(environment or {})
    with subprocess.Popen(command, env=variables, stdin=stdin, stdout=subprocess.PIPE, stderr=stderr,
                          start_new_session=True) as program:
        try:
            yield program
        finally:
            # A run is a child of the test program, so only a signal to the whole group ends both.
            if program.poll() is None:
                os.killpg(program.pid, signal.SIGKILL)


def _run(command: Sequence[str], environment: Mapping[str, str] | None) -> tuple[bool, str]:
    """Returns whether the program has succeeded, and its output."""
    with _started(command, environment, subprocess.DEVNULL, subprocess.STDOUT) as program:
        try:
            output = program.communicate(timeout=_LONGEST_RUN)[0].decode(errors="replace")
        except subprocess.TimeoutExpired as error:
            raise Fault(f"the run has not ended after {_LONGEST_RUN} seconds.") from error
    if program.returncode < 0:
        output += f"{signal.strsignal(-program.returncode)}. Look at the constructors of your global variables.\n"
    return program.returncode == 0, output
