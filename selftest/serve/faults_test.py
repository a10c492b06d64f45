#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""Clients use a real cluster while its servers are killed, stopped and cut off.

  faults_test.py RAFTLAB_SERVE LINEARIZE_COMMAND [SECONDS [PAUSE]]

Each client pauses for PAUSE seconds between its operations. The servers make a snapshot every few dozen of them.
What the clients saw must be linearizable, so no answered write may be lost. A server that is killed finds a torn write
at the end of its file, as after a power cut. Sometimes all servers are killed at once.
"""

import json
import os
import pathlib
import random
import re
import signal
import socket
import subprocess
import sys
import tempfile
import threading
import time

from cluster import free_port

SERVE, LINEARIZE = sys.argv[1:3]
SECONDS = float(sys.argv[3]) if len(sys.argv) > 3 else 60
PAUSE = float(sys.argv[4]) if len(sys.argv) > 4 else 0.01
SERVERS, CLIENTS, KEYS = 3, 8, 16
PORT = free_port()
end = time.monotonic() + SECONDS
history, faults, errors = [], [], []


class Client:
    """Speaks with one server at a time, and goes to the next one if that is gone."""

    def __init__(self, server):
        self.server = server
        self.file = None

    def command(self, *words):
        """Returns the reply, or raises OSError."""
        try:
            if self.file is None:
                self.file = socket.create_connection(("127.0.0.1", PORT + self.server), timeout=30).makefile("rwb")
            self.file.write(b"*%d\r\n" % len(words) + b"".join(b"$%d\r\n%s\r\n" % (len(w), w) for w in map(str.encode, words)))
            self.file.flush()
            head = self.file.readline()
            if not head:
                raise OSError("the server is gone")
            if head[:1] == b"-":
                errors.append(head)
            if head[:1] != b"$":
                return head.decode().strip()
            return self.file.read(int(head[1:]) + 2)[:-2].decode() if head != b"$-1\r\n" else ""
        except OSError:
            self.file = None
            self.server = (self.server + 1) % SERVERS
            raise


def use(number):
    """Puts, appends and gets random keys, and writes down what happened."""
    client, chance, writes = Client(number % SERVERS), random.Random(number), 0
    while time.monotonic() < end:
        key, kind = f"k{chance.randrange(KEYS)}", chance.choice(["get", "append", "append", "put"])
        writes += 1
        value = f"{number}.{writes};"
        line = {"client": number, "call": time.monotonic_ns(), "return": None, "op": kind, "key": key}
        if kind != "get":
            line["value"] = value
        try:
            reply = client.command({"put": "SET"}.get(kind, kind.upper()), key, *([] if kind == "get" else [value]))
            line["return"] = time.monotonic_ns()
            if kind == "get":
                line["output"] = reply
        except ConnectionRefusedError:  # the operation has reached no server
            time.sleep(0.1)
            continue
        except OSError:
            number += 100  # the old operation may still take effect, so this is another client now
        history.append(line)
        time.sleep(PAUSE)


def find_servers():
    """Maps the number of each server to its process."""
    ports = subprocess.run(["ss", "-Hltnp"], capture_output=True, text=True, check=True).stdout
    found = {int(port) - PORT: int(process) for port, process in re.findall(r":(\d+)\s.*\"raftlab_serve\",pid=(\d+),", ports)}
    return {server: found[server] for server in range(SERVERS) if server in found}


def tear(path, chance):
    """Appends a write that the disk has not finished: old bytes of the file, zeros or random bytes."""
    record = path.read_bytes()[-chance.randrange(1, 500):]
    with open(path, "ab") as file:
        file.write(chance.choice([record, bytes(len(record)), chance.randbytes(len(record))])[:chance.randrange(len(record))])


def disturb(data):
    """Brings one fault after the other."""
    chance = random.Random(1)
    while time.monotonic() < end - 5:
        time.sleep(chance.uniform(0.5, 3))
        server = chance.randrange(SERVERS)
        processes = find_servers()
        for _ in range(100):
            if len(processes) < SERVERS:
                time.sleep(0.3)
                processes = find_servers()
        assert len(processes) == SERVERS, "a server has ended by itself, or has not come back"
        process = processes[server]
        fault = chance.choice(3 * ["kill", "stop", "cut"] + ["kill all"])
        faults.append(fault)
        if fault.startswith("kill"):
            victims = range(SERVERS) if fault == "kill all" else [server]
            for victim in victims:
                os.kill(processes[victim], signal.SIGKILL)
            time.sleep(chance.uniform(0.5, 2))
            for victim in victims:
                tear(data / "lab3" / f"n{victim}" / "saved", chance)
                subprocess.run([SERVE, "--data", data, "--restart", str(victim)], check=True)
        elif fault == "stop":
            os.kill(process, signal.SIGSTOP)
            time.sleep(chance.uniform(0.1, 2))
            os.kill(process, signal.SIGCONT)
        else:
            client = Client(server)
            for other in range(SERVERS):
                if other != server:
                    client.command("CUT", str(other))
            time.sleep(chance.uniform(0.1, 2))
            client.command("HEAL")


def main():
    with tempfile.TemporaryDirectory() as folder:
        data = pathlib.Path(folder) / "disks"
        said = open(f"{folder}/said", "w+", encoding="utf-8")
        cluster = subprocess.Popen([SERVE, "--port", str(PORT), "--data", data, "--max-raft-state", "8192"], stderr=said)
        while "a leader" not in pathlib.Path(said.name).read_text(encoding="utf-8"):
            time.sleep(0.1)
            assert cluster.poll() is None
        clients = [threading.Thread(target=use, args=(number,), daemon=True) for number in range(CLIENTS)]
        for client in clients:
            client.start()
        try:
            disturb(data)
            for client in clients:
                client.join()
        finally:
            cluster.send_signal(signal.SIGINT)
            cluster.wait()
        answered = [line for line in history if line["return"]]
        slowest = max(line["return"] - line["call"] for line in answered) / 1e9
        print(f"{len(history)} operations, {len(answered)} answered, the slowest after {slowest:.1f} s;",
              ", ".join(f"{faults.count(fault)} times {fault}" for fault in sorted(set(faults))))
        assert not errors, errors
        assert len(answered) > SECONDS, "nearly nothing was answered"
        path = pathlib.Path(folder) / "history.jsonl"
        lines = [{"schema": "raftlab-history-1", "model": "kv"}, *history]
        path.write_text("".join(json.dumps(line) + "\n" for line in lines), encoding="utf-8")
        return subprocess.run([LINEARIZE, path], check=False).returncode


if __name__ == "__main__":
    sys.exit(main())
