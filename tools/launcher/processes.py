# Part of Raftlab, under the MIT License (see LICENSE).
"""How the launcher starts other programs."""

from __future__ import annotations

import os
import signal
import subprocess
import sys
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import IO, NoReturn, Union

Words = Sequence[Union[str, Path]]  # Python 3.9 cannot evaluate str | Path


def become(command: Words) -> NoReturn:
    """Replaces this process."""
    sys.stdout.flush()
    # Python ignores these signals, and a program would inherit that.
    for number in (signal.SIGPIPE, signal.SIGXFSZ):
        signal.signal(number, signal.SIG_DFL)
    os.execvp(command[0], [os.fspath(word) for word in command])


def run_in_foreground(command: Words, environment: Mapping[str, str] | None = None, folder: Path | None = None,
                      output: IO[bytes] | None = None, errors: IO[bytes] | None = None) -> int:
    """Returns the exit code as a shell does. The program decides how it ends after a signal, so we only wait."""
    # The user's open files stay, as in `./lab test --json >(jq .)`.
    with subprocess.Popen(command, env=environment, cwd=folder, stdout=output, stderr=errors, close_fds=False) as child:
        handlers = {number: signal.signal(number, lambda received, _: child.send_signal(received))
                    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP)}
        try:
            code = child.wait()
        finally:
            for number, handler in handlers.items():
                signal.signal(number, handler)
    return code if code >= 0 else 128 - code


def python_module(framework: Path, words: Sequence[str]) -> list[str]:
    """Returns the command that runs a module of the framework. `words` begin with the module's name."""
    return ["env", f"PYTHONPATH={framework}", sys.executable, "-BPm", *words]
