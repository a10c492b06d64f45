#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""Compares ./lab serve with etcd: three servers each on this machine, which save before they answer.

  bench/serve.py [--build DIR] [--seconds 2] [--rounds 5]

Prints a table of medians. etcd's clients speak JSON over HTTP, which costs more than Redis's protocol.
Needs etcd-server.
"""

import argparse
import base64
import json
import os
import pathlib
import re
import signal
import socket
import statistics
import subprocess
import tempfile
import threading
import time

ROOT = pathlib.Path(__file__).resolve().parents[1]
PORT = 21000 + os.getpid() % 8000


class Ours:
    """The reference's service of lab 3."""

    name = "./lab serve"

    def __init__(self, build, folder):
        self.log = open(f"{folder}/ours", "w+", encoding="utf-8")
        self.process = subprocess.Popen([build / "serve" / "raftlab_serve", "--port", str(PORT), "--data", f"{folder}/disks"], stderr=self.log)
        while "kill -9" not in self.said():
            time.sleep(0.1)

    def said(self):
        return pathlib.Path(self.log.name).read_text(encoding="utf-8")

    def connect(self, server, timeout=20):
        return socket.create_connection(("127.0.0.1", PORT + server), timeout).makefile("rwb")

    def operate(self, file, key, value=None):
        words = [b"GET", key] if value is None else [b"SET", key, value]
        file.write(b"*%d\r\n" % len(words) + b"".join(b"$%d\r\n%s\r\n" % (len(word), word) for word in words))
        file.flush()
        head = file.readline()
        if head[:1] not in b"+$" or not head:
            raise OSError(head)
        if head[:1] == b"$" and head != b"$-1\r\n":
            file.read(int(head[1:]) + 2)

    def kill_leader(self):
        file = self.connect(0)
        file.write(b"INFO\r\n")
        file.flush()
        info = file.read(int(file.readline()[1:])).decode()
        leader = int(re.search(r"n(\d): leader", info).group(1))
        # The processes began in the order of their numbers.
        processes = subprocess.run(["pgrep", "-P", str(self.process.pid)], capture_output=True, text=True, check=True).stdout.split()
        os.kill(int(processes[leader]), signal.SIGKILL)
        return leader

    def stop(self):
        self.process.send_signal(signal.SIGINT)
        self.process.wait()


class Etcd:
    name = "etcd"

    def __init__(self, _build, folder):
        self.port = PORT + 100
        cluster = ",".join(f"e{i}=http://127.0.0.1:{self.port + 10 + i}" for i in range(3))
        self.servers = [subprocess.Popen(
            ["etcd", "--name", f"e{i}", "--data-dir", f"{folder}/e{i}", "--initial-cluster", cluster,
             "--listen-client-urls", f"http://127.0.0.1:{self.port + i}", "--advertise-client-urls", f"http://127.0.0.1:{self.port + i}",
             "--listen-peer-urls", f"http://127.0.0.1:{self.port + 10 + i}",
             "--initial-advertise-peer-urls", f"http://127.0.0.1:{self.port + 10 + i}"],
            stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) for i in range(3)]
        while self.leader() is None:
            time.sleep(0.1)

    def leader(self):
        for i in range(3):
            try:
                status = self.post(self.connect(i), "maintenance/status", {})
                if status.get("leader") and status["leader"] == status["header"]["member_id"]:
                    return i
            except OSError:
                pass
        return None

    def connect(self, server, timeout=20):
        return socket.create_connection(("127.0.0.1", self.port + server), timeout).makefile("rwb")

    def post(self, file, path, body):
        text = json.dumps(body).encode()
        file.write(b"POST /v3/%s HTTP/1.1\r\nHost: x\r\nContent-Length: %d\r\n\r\n%s" % (path.encode(), len(text), text))
        file.flush()
        status, size = file.readline(), 0
        if b" 200 " not in status:
            raise OSError(status)
        while (line := file.readline()) != b"\r\n":
            if line.lower().startswith(b"content-length:"):
                size = int(line.split(b":")[1])
        return json.loads(file.read(size))

    def operate(self, file, key, value=None):
        body = {"key": base64.b64encode(key).decode()}
        if value is not None:
            body["value"] = base64.b64encode(value).decode()
        self.post(file, "kv/range" if value is None else "kv/put", body)

    def kill_leader(self):
        leader = self.leader()
        self.servers[leader].kill()
        return leader

    def stop(self):
        for server in self.servers:
            server.kill()
            server.wait()


def load(system, clients, seconds, value):
    """Returns the operations per second, and the 99th percentile of their times in ms."""
    times, end = [], time.monotonic() + seconds

    def use(number):
        file, i = system.connect(number % 3), 0
        while (begin := time.monotonic()) < end:
            i += 1
            system.operate(file, b"k%d.%d" % (number, i % 100), value)
            times.append(time.monotonic() - begin)

    threads = [threading.Thread(target=use, args=(number,)) for number in range(clients)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    return len(times) / seconds, 1000 * statistics.quantiles(times, n=100)[-1]


def time_to_recover(system):
    """Returns the seconds from the death of the leader to the next write."""
    dead = system.kill_leader()
    begin = time.monotonic()
    while True:
        try:
            # etcd lets a request to a dead leader wait for seconds. A client that tries again soon is fair to both.
            system.operate(system.connect((dead + 1) % 3, timeout=0.1), b"after", b"1")
            return time.monotonic() - begin
        except OSError:
            pass


def measure(kind, options):
    """Returns the figures of one row of the table, from a new cluster."""
    with tempfile.TemporaryDirectory() as folder:
        system = kind(options.build, folder)
        try:
            one, _ = load(system, 1, options.seconds, b"v" * 100)
            many, slow = load(system, 64, options.seconds, b"v" * 100)
            reads, _ = load(system, 64, options.seconds, None)
            return one, many, slow, reads, time_to_recover(system)
        finally:
            system.stop()


def main():
    parser = argparse.ArgumentParser(description="Compares ./lab serve with etcd.")
    parser.add_argument("--build", type=pathlib.Path, default=ROOT / "build" / "release")
    parser.add_argument("--seconds", type=float, default=2)
    parser.add_argument("--rounds", type=int, default=5)
    options = parser.parse_args()
    print("| | writes/s, 1 client | writes/s, 64 clients | 99% within | reads/s, 64 clients | writes again after |\n|---|---|---|---|---|---|")
    rounds = [{kind: measure(kind, options) for kind in (Ours, Etcd)} for _ in range(options.rounds)]
    for kind in (Ours, Etcd):
        one, many, slow, reads, again = map(statistics.median, zip(*(figures[kind] for figures in rounds)))
        print(f"| {kind.name} | {one:.0f} | {many:.0f} | {slow:.0f} ms | {reads:.0f} | {again:.1f} s |")


if __name__ == "__main__":
    main()
