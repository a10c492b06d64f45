# Part of Raftlab, under the MIT License (see LICENSE).
"""Runs a scenario or a test once, and returns its picture (viewer/page.h)."""

import os
import re
import signal
import subprocess
import tempfile
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import NamedTuple

from handout.machine import plain_locale
from handout.problem import Fault
from tools.launcher import scenarios

# Seconds. The engine ends an endless loop by itself, much earlier; this limit only keeps the page alive.
_LONGEST_RUN = 180
_DATA = re.compile(r'id="data">([^<]*)')  # in viewer/page.html


class Replay(NamedTuple):
    picture: str
    report: str  # as the terminal shows it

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
        with tempfile.TemporaryDirectory() as folder:
            path = Path(folder, "scenario.play")
            path.write_text(text, "utf-8", "replace")
            run = TestRun(scenarios.test_name(path), seed, strategy)
            picture, report = self.repeat(run, scenarios.environment(self.lab, [path]))
        # The file is gone, so the report's command would replay nothing.
        return Replay(picture, re.sub(r"(?m)^  (replay|each write): .*\n", "", report.replace(f"{folder}/", "")))

    def repeat(self, run: TestRun, environment: Mapping[str, str] | None = None) -> Replay:
        program = self.build / "tests" / scenarios.target(self.lab)
        options = ["--strategy", run.strategy, *(["--stop-at", run.stop_at] if run.stop_at else [])]
        if self.records_variables:
            options.append("--variables")
        with tempfile.TemporaryDirectory() as folder:
            page = Path(folder, "run.html")
            command = [str(program), "--replay", run.test, "--seed", str(run.seed), *options, "--html", str(page)]
            output = _output_of(command, {**plain_locale(), **(environment or {})})
            picture = page.read_text("utf-8") if page.exists() else ""
        if not picture:
            raise Fault("the test program exited before the run began.", output)
        return Replay(picture, "".join(line for line in output.splitlines(True) if str(page) not in line))


def _output_of(command: Sequence[str], environment: Mapping[str, str]) -> str:
    # The run is a child of the test program, so only a signal to the whole group ends both.
    with subprocess.Popen(command, env=environment, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                          stderr=subprocess.STDOUT, start_new_session=True) as program:
        try:
            output = program.communicate(timeout=_LONGEST_RUN)[0].decode(errors="replace")
        except subprocess.TimeoutExpired as error:
            raise Fault(f"the run has not ended after {_LONGEST_RUN} seconds.") from error
        finally:
            if program.poll() is None:
                os.killpg(program.pid, signal.SIGKILL)
    if program.returncode < 0:
        output += f"{signal.strsignal(-program.returncode)}. Look at the constructors of your global variables.\n"
    return output
