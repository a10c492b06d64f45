# Part of Raftlab, under the MIT License (see LICENSE).
"""A real cluster for tests, and a Redis client that shows every byte of a reply."""

import os
import pathlib
import random
import signal
import socket
import subprocess
import tempfile
import time
from collections.abc import Callable, Iterable
from typing import TypeVar

PATIENCE = 120  # seconds; only a test that fails waits so long
PAGE_PORT, PEER_PORTS = 900, 1000  # above the first port for clients
OK = b"+OK\r\n"
CLOSED = b""
Word = bytes | str | int
Result = TypeVar("Result")


def await_true(what: str, look: Callable[[], Result]) -> Result:
    """Returns the first result of `look` that is true."""
    end = time.monotonic() + PATIENCE
    while not (result := look()):
        assert time.monotonic() < end, f"waited in vain until {what}"
        time.sleep(0.05)
    return result


def free_port() -> int:
    """The first port of a cluster whose ports are all free. They lie below those that the system gives to clients."""
    while True:
        port = random.SystemRandom().randrange(10000, 30000)
        try:
            for offset in (*range(9), PAGE_PORT, *range(PEER_PORTS, PEER_PORTS + 9)):
                with socket.socket() as probe:
                    probe.bind(("127.0.0.1", port + offset))
            return port
        except OSError:
            continue


def text(word: Word) -> bytes:
    """The word in the protocol's form, as a part of a request or as a reply."""
    data = word if isinstance(word, bytes) else str(word).encode()
    return b"$%d\r\n%s\r\n" % (len(data), data)


def encode(*words: Word) -> bytes:
    return b"*%d\r\n" % len(words) + b"".join(map(text, words))


class Client:
    def __init__(self, port: int) -> None:
        self.socket = socket.create_connection(("127.0.0.1", port), PATIENCE)
        self._file = self.socket.makefile("rb")

    def send(self, *words: Word) -> None:
        self.socket.sendall(encode(*words))

    def read(self) -> bytes:
        """The bytes of the next reply, or CLOSED."""
        head = self._file.readline()
        if head[:1] == b"$" and int(head[1:]) >= 0:
            return head + self._file.read(int(head[1:]) + 2)
        if head[:1] in (b"*", b"%"):
            return head + b"".join(self.read() for _ in range(int(head[1:]) * (2 if head[:1] == b"%" else 1)))
        return head

    def __call__(self, *words: Word) -> bytes:
        self.send(*words)
        return self.read()

    def exchange(self, data: bytes) -> list[bytes]:
        """Sends these bytes and nothing more, and returns all replies."""
        self.socket.sendall(data)
        self.socket.shutdown(socket.SHUT_WR)
        with self:
            return list(iter(self.read, CLOSED))

    def close(self) -> None:
        self._file.close()
        self.socket.close()

    def __enter__(self) -> "Client":
        return self

    def __exit__(self, *_: object) -> None:
        self.close()


def children(process: int) -> list[int]:
    return [int(word) for word in pathlib.Path(f"/proc/{process}/task/{process}/children").read_text().split()]


class Cluster:
    """Runs `program`, which is raftlab_serve, on free ports and in a temporary folder."""

    def __init__(self, program: str, *options: str) -> None:
        self._folder = tempfile.TemporaryDirectory()
        self._command = [program, "--data", f"{self._folder.name}/disks"]
        self._said = pathlib.Path(self._folder.name) / "said"
        while not self._start(options):
            assert "cannot open port" in self.said(), self.said()  # another program was faster
        self._servers = children(self._process.pid)[int("--page" in options):]

    def _start(self, options: Iterable[str]) -> bool:
        self.port = free_port()
        with self._said.open("w") as said:
            self._process = subprocess.Popen([*self._command, "--fresh", "--port", str(self.port), *options], stderr=said)
        try:
            await_true("the cluster runs", lambda: "Ctrl-C" in self.said() or self._process.poll() is not None)
        except AssertionError:
            self._process.kill()
            raise
        return self._process.poll() is None

    def said(self) -> str:
        return self._said.read_text(errors="replace")

    def client(self, server: int = 0) -> Client:
        return Client(self.port + server)

    def ask(self, server: int, *words: Word) -> bytes:
        with self.client(server) as client:
            return client(*words)

    def signal(self, server: int, number: int) -> None:
        os.kill(self._servers[server], number)

    def clerks(self, server: int) -> int:
        """The number of clerks beside this server."""
        return int(self.ask(server, "CLERKS")[1:])

    def close(self) -> None:
        self._process.send_signal(signal.SIGINT)
        self._process.wait()
        self._folder.cleanup()

    def __enter__(self) -> "Cluster":
        return self

    def __exit__(self, *_: object) -> None:
        self.close()
