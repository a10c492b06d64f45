#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""A real cluster loses no answered write, whatever happens to its disks and to its port for peers.

  data_test.py RAFTLAB_SERVE
"""

import contextlib
import os
import pathlib
import random
import re
import shutil
import signal
import socket
import struct
import subprocess
import sys
import tempfile
import time
import unittest

from cluster import OK, PATIENCE, PEER_PORTS, Client, await_true, children, encode, free_port, text

SERVE = sys.argv.pop(1)
HOSTS = ["127.0.0.1", "127.0.0.2", "127.0.0.3"]  # three addresses of this machine
MOST_STRANGERS = 64
GREETING, CALL = 0x32504C52, 0x32504C53


def frame(kind, body, method=b""):
    return struct.pack("<IIQQ", kind, len(method), 1, len(body)) + method + body


class Run:
    """One `./lab serve`."""

    def __init__(self, data, port, *options):
        self.data, self.port = data, port
        self.log = tempfile.NamedTemporaryFile()
        self.process = subprocess.Popen([SERVE, "--data", data, "--port", str(port), *options], stderr=self.log)

    def said(self):
        return pathlib.Path(self.log.name).read_text(errors="replace")

    def await_words(self, words, times=1):
        await_true(f"it says '{words}'", lambda: self.said().count(words) >= times or self.process.poll() is not None)
        assert self.said().count(words) >= times, self.said()
        return self

    def ready(self):
        self.await_words("Ctrl-C")
        self.servers = children(self.process.pid)
        return self

    def ask(self, server, *words):
        with Client(self.port + server) as client:
            return client(*words)

    def kill(self, server):
        os.kill(self.servers[server], signal.SIGKILL)
        self.await_words(f"n{server} has ended")

    def restart(self, server):
        subprocess.run([SERVE, "--data", self.data, "--restart", str(server)], check=True)

    def stop(self):
        self.process.send_signal(signal.SIGINT)
        self.process.wait()

    def close(self):
        self.stop()
        self.log.close()


class DataTest(unittest.TestCase):
    def setUp(self):
        self.work = pathlib.Path(tempfile.mkdtemp())
        self.addCleanup(shutil.rmtree, self.work)
        self.port = free_port()

    def start(self, *options, data="data"):
        run = Run(self.work / data, self.port, *options)
        self.addCleanup(run.close)
        return run

    def expect_refusal(self, code, words, *options, data="data"):
        run = self.start(*options, data=data)
        self.assertEqual(run.process.wait(PATIENCE), code, run.said())
        self.assertIn(words, run.said())

    def test_other_members_and_a_lost_disk_are_refused(self):
        run = self.start().ready()
        run.kill(2)
        self.assertEqual(run.ask(0, "SET", "x", 1), OK)
        run.kill(1)
        (run.data / "lab3/n1/saved").write_bytes(b"")
        run.restart(1)
        run.await_words("n1 cannot start").stop()
        self.expect_refusal(2, "--servers 3", "--servers", "5")
        self.expect_refusal(3, "--without 1")
        self.assertEqual(self.start("--without", "1").ready().ask(2, "GET", "x"), text(1))

    def test_a_second_cluster_is_refused_even_without_the_lock_file(self):
        run = self.start().ready()
        self.assertEqual(run.ask(0, "SET", "x", 1), OK)
        locks = list(run.data.glob("lock-*"))
        self.assertTrue(locks)
        for lock in locks:
            lock.unlink()
        self.expect_refusal(2, "a cluster is already running", "--fresh")
        run.stop()
        self.assertEqual(self.start().ready().ask(0, "GET", "x"), text(1))

    def test_lab_5_reads_its_last_write_after_a_restart(self):
        run = self.start("--lab", "5").ready()
        self.assertEqual(run.ask(0, "CREATE", "/a", "old"), text("/a"))
        for server, (words, reply) in enumerate([(("GET", "/a"), text("new")), (("LS", "/"), text("a"))]):
            self.assertEqual(run.ask(0, "SET", "/a", "new"), OK)
            run.stop()
            run = self.start("--lab", "5").ready()
            self.assertIn(reply, run.ask(server, *words))

    def test_a_follower_catches_up_from_a_large_snapshot(self):
        values = {key: random.Random(key).randbytes(300_000) for key in range(12)}
        run = self.start().ready()
        run.kill(2)
        for key, value in values.items():
            self.assertEqual(run.ask(0, "SET", key, value), OK)
        run.restart(2)
        run.await_words("n2: comes back")
        run.kill(0)
        self.assertEqual(run.ask(1, "SET", "needs", "n2"), OK)
        run.stop()
        run = self.start("--without", "1").ready()  # only n2 has the last write, so it must lead
        for key, value in values.items():
            self.assertTrue(run.ask(0, "GET", key) == text(value), key)

    def test_the_leader_stays_during_a_long_step_but_not_for_ever(self):
        run = self.start().ready()
        leader = await_true("a server leads", lambda: re.search(rb"n(\d): leader in term \d+", run.ask(0, "INFO")))
        follower = (int(leader[1]) + 1) % 3
        code = children(run.servers[int(leader[1])])[0]  # the process with the leader's Raft
        self.assertEqual(run.ask(follower, "SET", "x", 1), OK)
        os.kill(code, signal.SIGSTOP)
        time.sleep(1.5)  # two election timeouts
        os.kill(code, signal.SIGCONT)
        self.assertIn(leader[0], run.ask(follower, "INFO"))
        os.kill(code, signal.SIGSTOP)
        self.assertEqual(run.ask(follower, "SET", "x", 2), OK)

    def test_garbage_on_the_peer_port_ends_only_its_connection(self):
        run, chance = self.start().ready(), random.Random(1)
        address = ("127.0.0.1", self.port + PEER_PORTS)
        with socket.create_connection(address, PATIENCE) as peer, peer.makefile("rb") as file:
            greeting = file.read(struct.unpack("<IIQQ", file.read(24))[3])
        call = frame(CALL, b"no arguments", b"No.Method")
        garbage = [bytes(24), b"GET / HTTP/1.1\r\nHost: here\r\n\r\n", call, frame(GREETING, greeting) + call,
                   frame(GREETING, b"")[:16] + b"\xff" * 8, *(chance.randbytes(500) for _ in range(20)),
                   *(frame(GREETING, greeting[:chance.randrange(len(greeting))] + chance.randbytes(9)) + call for _ in range(200))]
        for data in garbage:
            with socket.create_connection(address, PATIENCE) as peer, contextlib.suppress(ConnectionError):
                peer.sendall(data)
                while peer.recv(4096):
                    pass
        with contextlib.ExitStack() as stack:
            silent = [stack.enter_context(socket.create_connection(address, PATIENCE)) for _ in range(MOST_STRANGERS + 1)]
            while silent[0].recv(4096):  # the oldest one has to go
                pass
            self.assertEqual(run.ask(0, "SET", "x", 1), OK)
        self.assertNotIn("has ended", run.said())

    def test_hosts_listen_alone_and_refuse_strangers_and_new_disks(self):
        def start(host, *options, hosts=HOSTS, data=None):
            return self.start("--hosts", ",".join(hosts), "--self", str(host), *options, data=data or f"host{host}")

        first, second = start(0), start(1)
        first.ready(), second.ready()
        self.assertEqual(first.ask(0, "SET", "x", 1), OK)
        for port in (self.port + 1, self.port + 1 + PEER_PORTS):
            socket.create_connection((HOSTS[1], port), PATIENCE).close()
            self.assertRaises(ConnectionRefusedError, socket.create_connection, (HOSTS[0], port), PATIENCE)
        stranger = start(2, hosts=[HOSTS[0], "127.0.0.4", HOSTS[2]], data="stranger")
        first.await_words("refuses a server: it belongs to another cluster")
        stranger.stop(), second.stop()
        self.expect_refusal(3, "is not the disk that n0 knows", "--hosts", ",".join(HOSTS), "--self", "1", data="empty")
        start(2).ready()
        with socket.create_connection((HOSTS[2], self.port + 2), PATIENCE) as client:
            client.sendall(encode("GET", "x"))
            self.assertEqual(client.recv(100), text(1))


if __name__ == "__main__":
    unittest.main()
