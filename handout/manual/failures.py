# Part of Raftlab, under the MIT License (see LICENSE).
"""Lets a generator name the file that it cannot make, and continue with the other files."""

import os
import subprocess
import sys
import traceback
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from handout.labs import ROOT
from handout.usage_error import UsageError


class Failures:
    def __init__(self) -> None:
        self.places: list[str] = []

    @contextmanager
    def at(self, file: Path, line: int = 0) -> Iterator[None]:
        """An exception ends only the `with` block, and is reported as "FILE:LINE: REASON"."""
        try:
            yield
        except Exception as error:
            place = os.path.relpath(file, ROOT) + (f":{line}" if line else "")
            print(f"{place}: {_reason_of(error)}", file=sys.stderr, flush=True)
            self.places.append(place)


def _reason_of(error: Exception) -> str:
    if isinstance(error, UsageError):
        return " ".join(error.args)
    if isinstance(error, subprocess.CalledProcessError):
        return f"{Path(error.cmd[0]).name} ended with exit code {error.returncode}."
    if isinstance(error, OSError) and error.filename:
        return f"{error.filename}: {error.strerror}."
    # The generator did not expect this input, so the reader also needs the place in its code.
    frames = traceback.extract_tb(error.__traceback__)
    ours = [frame for frame in frames if Path(frame.filename).is_relative_to(ROOT)][-1]
    return f"{error!r} in {ours.name} ({os.path.relpath(ours.filename, ROOT)}:{ours.lineno})."
