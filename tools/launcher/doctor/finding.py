# Part of Raftlab, under the MIT License (see LICENSE).
"""The result of one trial, and the way to run its program."""

from __future__ import annotations

import subprocess
from collections.abc import Sequence
from pathlib import Path
from typing import NamedTuple

from handout.machine import plain_locale

_LONGEST_TRIAL = 120  # seconds; an emulated compiler is slow


class Finding(NamedTuple):
    need: str
    seen: str
    consequence: str = ""  # empty if all is well
    cure: str = ""
    stops_tests: bool = False


class Outcome(NamedTuple):
    is_ok: bool
    output: str

    @property
    def first_line(self) -> str:
        return self.output.strip().partition("\n")[0]


def attempt(command: Sequence[str | Path]) -> Outcome:
    """Whatever goes wrong is a result of the trial."""
    try:
        done = subprocess.run(command, env=plain_locale(), stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT, encoding="utf-8", errors="replace", timeout=_LONGEST_TRIAL,
                              check=False)
    except OSError as error:
        return Outcome(False, f"cannot start {command[0]}: {error.strerror}")
    except subprocess.SubprocessError as error:
        return Outcome(False, str(error))
    if done.returncode != 0 and not done.stdout.strip():
        return Outcome(False, f"{command[0]} exited with code {done.returncode}")
    return Outcome(done.returncode == 0, done.stdout)
