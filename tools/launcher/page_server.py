# Part of Raftlab, under the MIT License (see LICENSE).
"""Serves the pages of `read` and `practice`, and the pictures of runs, so that a browser needs no access to our files.

One process in the background serves all commands of a user on this machine. Its folder in the cache has a link to each
shown file or folder, and the address is /TOKEN/LINK/PATH. It ends when nobody has used it for hours, or when its
folder is gone.
"""

from __future__ import annotations

import fcntl
import hashlib
import mimetypes
import os
import socket
import time
from http import HTTPStatus
from pathlib import Path
from typing import NoReturn
from urllib.parse import quote, unquote, urlsplit

from handout.files import locked
from handout.machine import user_cache
from handout.private import make_cache_folder
from tools.launcher.local_server import LOOPBACK, LocalHandler, LocalServer

_LONGEST_IDLE = 8 * 3600  # seconds
_PAUSE = 2  # seconds between two looks at the folder
_ADDRESS = "address"  # a file; the server holds its lock
_PAGE = "text/html; charset=utf-8"


def address_of(page: Path, folder: Path | None) -> str:
    """Starts the server unless it runs. It shows all files below `folder`, or else the page alone."""
    # Two machines may share a home, but not their ports.
    home = user_cache() / "page-server" / socket.gethostname()
    make_cache_folder(home.parent)
    home.mkdir(mode=0o700, exist_ok=True)
    shown = (folder or page).resolve()
    link = home / hashlib.sha256(bytes(shown)).hexdigest()[:8]
    with locked(home / "turn"):
        server = _find_or_start(home)
        if not link.is_symlink():
            link.symlink_to(shown)
    return f"{server}/{link.name}/{quote(bytes(page.relative_to(folder or page.parent)))}"


def token_in(address: str) -> str:
    return urlsplit(address).path.split("/")[1]


def _find_or_start(home: Path) -> str:
    with open(home / _ADDRESS, "a+") as record:
        try:
            fcntl.flock(record, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            os.utime(home / _ADDRESS)  # this counts as a use
            return (home / _ADDRESS).read_text()
        for old in filter(Path.is_symlink, home.iterdir()):
            old.unlink()
        # The socket listens before the fork, so the browser need not wait for the child.
        with _Server(home) as server:
            address = f"http://{LOOPBACK}:{server.port}/{server.token}"
            record.truncate(0)
            print(address, end="", file=record, flush=True)
            if os.fork() == 0:
                _serve_in_background(server, record.fileno())
        return address


def _serve_in_background(server: _Server, record: int) -> NoReturn:
    try:
        os.setsid()
        os.chdir("/")
        nothing = os.open(os.devnull, os.O_RDWR)
        # An inherited pipe or lock would keep somebody waiting for hours.
        for descriptor in set(map(int, os.listdir("/proc/self/fd"))) - {server.fileno(), record, nothing}:
            os.dup2(nothing, descriptor)
        while (state := os.fstat(record)).st_nlink > 0 and time.time() - state.st_mtime < _LONGEST_IDLE:
            server.handle_request()
    finally:
        os._exit(0)


def _type_of(file: Path) -> str:
    """A run's picture may be saved under any name, so a file of an unknown type is a page."""
    kind, compression = mimetypes.guess_type(file.name)
    if compression:
        return "application/octet-stream"
    return kind if kind and kind != "text/html" else _PAGE


class _Server(LocalServer):
    timeout = _PAUSE

    def __init__(self, home: Path) -> None:
        super().__init__(_Handler)
        self.home = home


class _Handler(LocalHandler):
    server: _Server

    def do_GET(self) -> None:
        _, token, link, path = (*urlsplit(self.path).path.split("/", 3), "", "", "")[:4]
        if not self.admit(token):
            return
        try:
            os.utime(self.server.home / _ADDRESS)
            file = self._find(link, unquote(path, errors="surrogateescape"))
            body = file.read_bytes()
        except (OSError, ValueError):
            self.send_text(HTTPStatus.NOT_FOUND, "text/plain", "There is no such page. Rerun the command.")
            return
        self.send(HTTPStatus.OK, _type_of(file), body)

    def _find(self, link: str, path: str) -> Path:
        shown = (self.server.home / link).readlink()
        file = (shown / path).resolve() if shown.is_dir() else shown
        if not file.is_relative_to(shown) or not file.is_file():
            raise FileNotFoundError(path)
        return file
