# Part of Raftlab, under the MIT License (see LICENSE).
"""The way to the user's browser.

A browser may be unable to read our files: a snap sees no hidden folder and no /tmp, and the browser of a container,
of WSL or of Codespaces runs on another system. All of them reach an address on 127.0.0.1, by a forwarded port if need
be. So a browser always gets an address (page_server.py). The user also learns the file, in case no port is forwarded.
"""

from __future__ import annotations

import contextlib
import os
import shlex
import shutil
import subprocess
import sys
from pathlib import Path

# Under WSL, the browser is a program of Windows. Only some distributions have wslview.
_ON_WINDOWS = (["wslview"], ["rundll32.exe", "url.dll,FileProtocolHandler"])


def find_browser() -> list[str]:
    """Returns the command that opens an address, or [] if there is none."""
    # BROWSER is a list of commands. VS Code sets it in a container, over ssh and in Codespaces.
    commands = [_words_of(entry) for entry in os.environ.get("BROWSER", "").split(os.pathsep)]
    if "WSL_DISTRO_NAME" in os.environ:
        commands += _ON_WINDOWS
    # Without a screen, xdg-open would start a browser in the terminal.
    if os.environ.get("DISPLAY") or os.environ.get("WAYLAND_DISPLAY"):
        commands.append(["xdg-open"])
    return next((command for command in commands if command and shutil.which(command[0])), [])


def open_in_browser(address: str) -> None:
    """Does nothing unless a user sits at a terminal. All users can see the address, so it must not have a token."""
    command = find_browser()
    if not command or not sys.stdout.isatty():
        return
    has_place = any("%s" in word for word in command)
    words = [word.replace("%s", address) for word in command] if has_place else [*command, address]
    with contextlib.suppress(OSError):  # the caller has printed the address
        # In a session of its own, the browser survives the Ctrl-C that ends `./lab play`.
        subprocess.Popen(words, stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL,
                         start_new_session=True)


def show_page(sentence: str, page: Path, folder: Path | None = None, anchor: str = "") -> None:
    """Prints the sentence and the page's place, and opens the page. It may link to the other files below `folder`.

    Without a terminal, a script reads the output. It gets only the file, and no server stays behind.
    """
    if not sys.stdout.isatty():
        print(f"{sentence}\n  {page}", flush=True)
        return
    from tools.launcher.page_server import address_of, token_in  # http.server takes long to load
    from tools.launcher.tickets import with_ticket

    try:
        address = address_of(page, folder) + (f"#{anchor}" if anchor else "")
    except OSError:  # no cache, or no network at all
        print(f"{sentence}\n  {page}", flush=True)
        open_in_browser(str(page))
        return
    print(f"{sentence}\n  {address}\nIf your browser cannot reach that address, open the file:\n  {page}", flush=True)
    open_in_browser(with_ticket(address, token_in(address)))


def _words_of(entry: str) -> list[str]:
    """An entry is a program, whose path may have spaces, or a command with options."""
    if shutil.which(entry):
        return [entry]
    try:
        return shlex.split(entry)
    except ValueError:
        return []
