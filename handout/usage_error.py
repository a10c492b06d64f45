# Part of Raftlab, under the MIT License (see LICENSE).
"""Messages for the user."""

from __future__ import annotations

import errno
import os
import re
import signal
import subprocess
import sys
import textwrap
import threading
import time
from collections.abc import Collection, Iterator, Mapping, Sequence
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import TextIO, TypeVar

from handout.machine import plain_locale

Item = TypeVar("Item")

FAILED, USAGE, FAULT, INTERRUPTED = 1, 2, 3, 130  # the exit codes of ./lab
SEE_DOCTOR = "`./lab doctor` checks this machine."  # follows each fault of the machine
COMMAND = "RAFTLAB_COMMAND"  # the file `lab` sets this variable to the name that works in the user's working folder
_ERASE_LINE = "\r\x1b[K"
_FULL = {errno.ENOSPC: "the disk is full", errno.EDQUOT: "your disk quota is used up"}
# Without memory, the dynamic loader fails with an ImportError, and a new thread with a RuntimeError.
_WITHOUT_MEMORY = re.compile("failed to map segment|cannot map zero-fill|annot allocate|can't (start new|allocate)")


class UsageError(Exception):
    """A fault in the input, which ends the command. Each argument is one sentence."""

    def __str__(self) -> str:
        return "\n".join(f"lab: {with_typed_name(sentence)}" for sentence in self.args)


class Fault(UsageError):
    """A fault of the machine or of the build, and not of the command line."""


class Misuse(UsageError):
    """The command line is wrong."""


class Verbatim(str):
    """A sentence whose ./lab is that of another folder."""


def with_typed_name(text: str) -> str:
    """Messages call the launcher ./lab. On their way to the terminal, they get the name that the user can type."""
    if isinstance(text, Verbatim):
        return text
    return re.sub(r"(?<![^ \n`(])\./lab(?=[ \n])", lambda written: os.environ.get(COMMAND, written[0]), text)


def fitted(text: str, stream: TextIO) -> str:
    """Breaks long lines between words if the stream is a terminal. Indented lines and `commands` stay whole."""
    try:
        columns = os.get_terminal_size(stream.fileno()).columns
    except (OSError, ValueError):  # no terminal
        return text
    rows = []
    for line in text.split("\n"):
        if not 0 < columns < len(line) or line[0].isspace():
            rows.append(line)
            continue
        protected = re.sub("`[^`]*`", lambda command: command[0].replace(" ", "\0"), line)
        rows += textwrap.wrap(protected, columns, break_long_words=False, break_on_hyphens=False)
    return "\n".join(rows).replace("\0", " ")


def say(sentence: str) -> None:
    print(fitted(f"lab: {with_typed_name(sentence)}", sys.stderr), file=sys.stderr)
    Progress.silent_since = time.monotonic()


def shortage_behind(error: BaseException | None) -> str:
    """Returns a sentence if the error or one of its causes is a lack of disk space or memory; otherwise ""."""
    if error is None:
        return ""
    if isinstance(error, OSError) and error.errno in _FULL:
        what = error.filename or "a file or the output"
        return f"cannot write {what}, because {_FULL[error.errno]}; free some space, and rerun the command."
    is_refused = isinstance(error, (OSError, ImportError, RuntimeError)) and _WITHOUT_MEMORY.search(str(error))
    if is_refused or isinstance(error, MemoryError):
        return "there is not enough memory; close other programs or raise `ulimit -v`, and rerun the command."
    return shortage_behind(error.__cause__)


@contextmanager
def exit_on_fault() -> Iterator[None]:
    """Surrounds each program. Ends it with one sentence if the machine fails it, or silently after Ctrl-C."""
    try:
        try:
            yield
        finally:
            _flush_output()
    except KeyboardInterrupt:
        sys.exit(INTERRUPTED)
    except Exception as error:
        if shortage := shortage_behind(error):
            say(shortage)
        elif isinstance(error, OSError):
            cause = f"{error.filename}: {error.strerror}" if error.filename else error
            say(f"{cause}. {SEE_DOCTOR}")
        else:
            raise
        sys.exit(FAULT)


def _flush_output() -> None:
    """Python would do this at its exit, where a full disk gives a message about an ignored exception."""
    try:
        with suppress(BrokenPipeError):
            print(end="", flush=True)
    except OSError:
        os.dup2(os.open(os.devnull, os.O_WRONLY), sys.stdout.fileno())  # the buffer keeps its text for the next flush
        raise


@contextmanager
def exit_on_problem(code: int) -> Iterator[None]:
    """Also ends the command after a UsageError, with this exit code."""
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    with exit_on_fault():
        try:
            yield
        except UsageError as problem:
            if shortage_behind(problem):
                raise
            print(problem, file=sys.stderr)
            sys.exit(USAGE if isinstance(problem, Misuse) else code)


class Progress:
    """In a `with` block, breaks each silence with the work and its state: "lab: compiling raft/, 3 of 9, 12 s"."""

    longest_silence = 4.0  # seconds
    silent_since = time.monotonic()

    def __init__(self, work: str, total: int = 0, prints_nothing: bool = False) -> None:
        """If the work prints nothing, a terminal shows the progress on one line, and erases it at the end."""
        self._is_one_line = prints_nothing and sys.stderr.isatty()
        self.work, self.done, self.total = work, 0, total
        self._start = time.monotonic()
        self._has_ended = threading.Event()
        self._speaker = threading.Thread(target=self._speak, daemon=True)

    def __enter__(self) -> "Progress":
        self._speaker.start()
        return self

    def __exit__(self, *failure: object) -> None:
        self._has_ended.set()
        self._speaker.join()

    def _speak(self) -> None:
        while not self._has_ended.wait(self.longest_silence / 8):
            now = time.monotonic()
            state = f"{self.work}, {f'{self.done} of {self.total}, ' if self.total else ''}{now - self._start:.0f} s"
            if self._is_one_line:
                print(f"{_ERASE_LINE}lab: {state}", end="", file=sys.stderr, flush=True)
            elif now - Progress.silent_since >= self.longest_silence:
                say(state)
        if self._is_one_line:
            print(_ERASE_LINE, end="", file=sys.stderr, flush=True)


def counted(work: str, items: Collection[Item]) -> Iterator[Item]:
    """Yields the items, with a Progress of the caller's loop."""
    with Progress(work, len(items)) as progress:
        for progress.done, item in enumerate(items):
            yield item


def run_with_progress(work: str, command: Sequence[str | Path], folder: Path,
                      environment: Mapping[str, str] | None = None) -> tuple[int, str]:
    """Returns the exit code and all output. The progress is that of ninja's steps, or of the tool's runs."""
    output = ""
    with Progress(work) as progress, subprocess.Popen(
            command, cwd=folder, env=environment or plain_locale(), stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT, encoding="utf-8", errors="replace") as child:
        for line in child.stdout or ():
            output += line
            if found := re.match(r"\[?(\d+)(?:/| of )(\d+)(?:\] | runs)", line.replace(",", "")):
                progress.done, progress.total = int(found[1]), int(found[2])
    return child.returncode, output
