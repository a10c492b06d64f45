# Part of Raftlab, under the MIT License (see LICENSE).
"""The clusters that bench/serve.py compares. Each server syncs its disk before a write is answered."""

import abc
import contextlib
import os
import re
import signal
import socket
import subprocess
import time
from pathlib import Path
from typing import Iterable

from serve_clients import GrpcWire, RedisWire, Wire, fields_of, run

SERVERS = 3


def free_ports(offsets: Iterable[int]) -> int:
    """Returns a port such that all these ports above it are free."""
    wanted = list(offsets)
    for first in range(21000, 30000, 20):
        with contextlib.suppress(OSError), contextlib.ExitStack() as stack:
            for offset in wanted:
                stack.enter_context(socket.create_server(("127.0.0.1", first + offset)))
            return first
    raise OSError("there are no free ports")


def children_of(process: int) -> list[int]:
    return [int(child) for child in Path(f"/proc/{process}/task/{process}/children").read_text().split()]


class System(abc.ABC):
    name: str
    started: list["subprocess.Popen[bytes]"]

    @abc.abstractmethod
    def wires(self, servers: list[int]) -> list[Wire]:
        """Returns the connection of a client for each of these servers."""

    @abc.abstractmethod
    def leaders(self) -> dict[int, int]:
        """Returns the term of each server that leads."""

    @abc.abstractmethod
    def process_of(self, server: int) -> int:
        ...

    def processes(self) -> list[int]:
        found = [process.pid for process in self.started]
        for process in found:
            found += children_of(process)
        return found

    def cpu_seconds(self) -> float:
        fields = [Path(f"/proc/{process}/stat").read_text().rsplit(")", 1)[1].split() for process in self.processes()]
        return sum(int(ticks) for line in fields for ticks in line[11:15]) / os.sysconf("SC_CLK_TCK")

    def megabytes(self) -> float:
        """The proportional set size: a page that two processes share counts once."""
        texts = [Path(f"/proc/{process}/smaps_rollup").read_text() for process in self.processes()]
        return sum(int(size) for text in texts for size in re.findall(r"^Pss: +(\d+)", text, re.M)) / 1024

    def stop(self) -> None:
        for process in self.started:
            process.send_signal(signal.SIGKILL)
            process.wait()


class Ours(System):
    def __init__(self, build: Path, folder: Path, lab: int) -> None:
        self.name = f"lab {lab}"
        self.port = free_ports([*range(9), *range(1000, 1009)])
        said = folder / f"lab{lab}.txt"
        command = [f"{build}/serve/raftlab_serve", "--lab", str(lab), "--port", str(self.port), "--data", f"{folder}/{lab}"]
        with said.open("wb") as file:
            self.started = [subprocess.Popen(command, stderr=file)]
        while b"Ctrl-C" not in said.read_bytes():
            if self.started[0].poll() is not None:
                raise OSError(said.read_text())
            time.sleep(0.1)

    def wires(self, servers: list[int]) -> list[Wire]:
        return [RedisWire(self.port + server) for server in servers]

    def leaders(self) -> dict[int, int]:
        info = run(self.wires([0]), iter([(b"INFO",)])).last_reply or b""
        return {int(server): int(term) for server, term in re.findall(rb"n(\d+)[^\n]*: leader in term (\d+)", info)}

    def process_of(self, server: int) -> int:
        return children_of(self.started[0].pid)[server]  # they began in the order of their numbers


class Etcd(System):
    name = "etcd"

    def __init__(self, folder: Path) -> None:
        self.port = free_ports(range(2 * SERVERS))
        clients = [f"http://127.0.0.1:{self.port + i}" for i in range(SERVERS)]
        peers = [f"http://127.0.0.1:{self.port + SERVERS + i}" for i in range(SERVERS)]
        self.started = [subprocess.Popen(
            ["etcd", "--name", f"e{i}", "--data-dir", f"{folder}/e{i}",
             "--initial-cluster", ",".join(f"e{j}={peers[j]}" for j in range(SERVERS)),
             "--listen-client-urls", clients[i], "--advertise-client-urls", clients[i],
             "--listen-peer-urls", peers[i], "--initial-advertise-peer-urls", peers[i]],
            stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) for i in range(SERVERS)]
        while all(server.poll() is None for server in self.started):
            with contextlib.suppress(OSError):
                if self.leaders():
                    return
            time.sleep(0.1)
        self.stop()
        raise OSError("etcd has ended")

    def wires(self, servers: list[int]) -> list[Wire]:
        shared = {server: GrpcWire(self.port + server) for server in set(servers)}
        return [shared[server] for server in servers]

    def leaders(self) -> dict[int, int]:
        header, member, leader, term = 1, 2, 4, 6  # the fields of StatusResponse, and of its header
        found = {}
        for server in range(SERVERS):
            status = fields_of(run(self.wires([server]), iter([(b"INFO",)])).last_reply or b"")
            if leader in status and status[leader] == fields_of(bytes(status[header]))[member]:
                found[server] = int(status[term])
        return found

    def process_of(self, server: int) -> int:
        return self.started[server].pid
