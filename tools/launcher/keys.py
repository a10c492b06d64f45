# Part of Raftlab, under the MIT License (see LICENSE).
"""Reads single keys from the terminal, without Enter and without an echo."""

from __future__ import annotations

import contextlib
import os
import select
import termios
import time
import tty
from typing import Any

_INPUT = 0  # the descriptor of standard input


class Keys:
    """A context manager, which restores the terminal's settings. Without a terminal, no key ever arrives."""

    def __init__(self) -> None:
        self._settings: list[Any] | None = None

    def __enter__(self) -> Keys:
        return self

    def __exit__(self, *failure: object) -> None:
        if self._settings is not None and self.are_available():
            with contextlib.suppress(termios.error):  # the terminal was closed
                termios.tcsetattr(_INPUT, termios.TCSAFLUSH, self._settings)

    def are_available(self) -> bool:
        """A job in the background would be stopped if it read from its terminal or changed its settings."""
        try:
            return os.tcgetpgrp(_INPUT) == os.getpgrp()
        except OSError:
            return False

    def wait(self, seconds: float) -> str:
        """Returns the key, or "" if none was pressed in this time."""
        if self.are_available():
            with contextlib.suppress(OSError, termios.error):  # the terminal was closed
                return self._read(seconds)
        time.sleep(seconds)
        return ""

    def _read(self, seconds: float) -> str:
        self._settings = self._settings or termios.tcgetattr(_INPUT)
        tty.setcbreak(_INPUT, termios.TCSANOW)  # each time, because a shell resets the terminal after Ctrl-Z
        is_ready = select.select([_INPUT], [], [], seconds)[0]
        # An arrow key sends several bytes at once, which must not count as letters.
        return os.read(_INPUT, 64).decode(errors="replace") if is_ready else ""
