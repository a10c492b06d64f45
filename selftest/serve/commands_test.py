#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""The commands of each lab give true answers, and a bad command reaches no log.

  commands_test.py RAFTLAB_SERVE [TEST...]
"""

import concurrent.futures
import re
import select
import signal
import sys
import unittest

from cluster import OK, Cluster, await_true, text

PROGRAM = sys.argv.pop(1)


class LabTest(unittest.TestCase):
    lab = 0

    @classmethod
    def setUpClass(cls):
        cls.cluster = Cluster(PROGRAM, "--lab", str(cls.lab))
        cls.addClassCleanup(cls.cluster.close)

    def tearDown(self):
        self.assertNotIn("has ended", self.cluster.said())

    def connect(self, server=0):
        client = self.cluster.client(server)
        self.addCleanup(client.close)
        return client

    def assert_refused(self, *commands):
        for words in commands:
            self.assertRegex(self.cluster.ask(0, *words), b"^-ERR ", words)


class Lab2(LabTest):
    lab = 2

    def test_only_commands_that_a_service_could_give(self):
        self.assert_refused(["START", ""], ["START", "\1noop"], ["START"], ["CUT", "3"], ["CUT", "-1"])
        await_true("a leader takes it", lambda: self.cluster.ask(1, "START", "a\nb\x1b").startswith(b"+index"))
        await_true("it is applied", lambda: re.search(r"applied \d+: a\?b\?\n", self.cluster.said()))


class Lab3(LabTest):
    lab = 3

    def at_once(self, clients, *words):
        for client in clients:
            client.send(*words)
        return [client.read() for client in clients]

    def test_concurrent_appends_get_different_lengths(self):
        clients = [self.connect(i % 3) for i in range(8)]
        lengths = [int(reply[1:]) for _ in range(10) for reply in self.at_once(clients, "APPEND", "race", "x")]
        self.assertEqual(sorted(lengths), list(range(1, 81)))
        self.assertEqual(clients[0]("GET", "race"), text("x" * 80))

    def test_one_of_concurrent_dels_deletes(self):
        clients = [self.connect(i % 3) for i in range(6)]
        rounds = []
        for _ in range(10):
            self.assertEqual(clients[0]("SET", "prize", "1"), OK)
            rounds.append(sum(int(reply[1:]) for reply in self.at_once(clients, "DEL", "prize")))
        # A server that stands still for three seconds loses its claim. A loaded machine may do that.
        self.assertGreaterEqual(rounds.count(1), 8, rounds)

    def test_more_clients_than_clerks(self):
        self.assertEqual(self.at_once([self.connect() for _ in range(100)], "SET", "x", "1"), [OK] * 100)
        self.assertLessEqual(self.cluster.clerks(0), 64)


class Lab4(LabTest):
    lab = 4

    def test_only_changes_that_the_lab_defines(self):
        client = self.connect(4)
        self.assertEqual([client("SET", "x", "1"), client("LEAVE", 101)], [OK, OK])
        before = client("QUERY")
        self.assert_refused(["MOVE", 10, 100], ["MOVE", -1, 100], ["MOVE", 2**64, 100], ["MOVE", 1, 101], ["MOVE", 1, 0], ["JOIN", 102],
                            ["JOIN", "x\r\n+OK"], ["LEAVE", 0], ["LEAVE", ""], ["QUERY", 1])
        self.assertEqual([client("JOIN", 100), client("LEAVE", 101), client("QUERY")], [OK, OK, before])
        self.assertEqual([client("JOIN", 101), client("LEAVE", 100), client("JOIN", 100), client("MOVE", 0, 101)], [OK] * 4)
        self.assertRegex(client("QUERY"), rb"group 101 .* shards 0,")
        self.assertEqual(client("GET", "x"), text(1))


class Lab5(LabTest):
    lab = 5

    def await_queue(self, length):
        """Waits until so many clients hold the lock or wait for it."""
        await_true(f"{length} are in the queue", lambda: len(re.findall(rb"n\d{10}", self.cluster.ask(2, "LS", "/lock"))) == length)

    def test_bad_paths_and_the_nodes_of_the_lock_are_refused(self):
        self.assert_refused(["CREATE", "", 1], ["CREATE", "a", 1], ["TICKET", "/a/", 1], ["SET", "/..", 1], ["DELETE", "/"], ["AWAIT", ""],
                            ["CREATE", "/lock", 1], ["TICKET", "/lock/a", 1], ["GET", "/none"], ["AWAIT", "/none"])
        path = b"/\0\r\n\xff"
        self.assertEqual([self.cluster.ask(0, "CREATE", path, ""), self.cluster.ask(0, "DELETE", path)], [text(path), OK])

    def test_a_connection_reads_its_own_writes(self):
        def write_and_read(number):
            with self.cluster.client(number % 3) as client:
                path = f"/own{number}"
                self.assertEqual(client("CREATE", path, ""), text(path))
                for value in range(20):
                    self.assertEqual([client("SET", path, value), client("GET", path)], [OK, text(value)])
        with concurrent.futures.ThreadPoolExecutor(9) as threads:
            list(threads.map(write_and_read, range(9)))

    def test_the_lock_belongs_to_a_connection(self):
        holder, leaver, waiter = self.connect(0), self.connect(1), self.connect(0)
        self.assertEqual([holder("LOCK"), holder("LOCK")], [OK, OK])
        self.assert_refused(["UNLOCK"])
        leaver.send("LOCK")
        self.await_queue(2)
        waiter.send("LOCK")
        self.await_queue(3)
        leaver.close()
        self.await_queue(2)
        self.assertEqual(select.select([waiter.socket], [], [], 0)[0], [])
        self.assertEqual([holder("UNLOCK"), waiter.read(), holder("UNLOCK")[:4]], [OK, OK, b"-ERR"])
        self.assertEqual(holder("HOLDER"), text("the client of n0"))
        waiter.close()
        await_true("the lock is free", lambda: holder("HOLDER") == text("nobody"))

    def test_watchers_have_a_limit_and_leave_no_clerk(self):
        self.assertEqual(self.cluster.ask(1, "CREATE", "/watched", 1), text("/watched"))
        for keys in (["watched"], ["/watched", "/other"]):
            self.assertIn(b"use AWAIT to wait until", self.cluster.ask(1, "WATCH", *keys))
        before = self.cluster.clerks(1)
        watchers = [self.connect(1) for _ in range(65)]
        for number, watcher in enumerate(watchers):
            watcher.send("AWAIT" if number % 2 else "WATCH", "/watched")
        refused = await_true("one is refused", lambda: select.select([watcher.socket for watcher in watchers], [], [], 0)[0])
        self.assertIn(b"at most 64 clients", refused[0].recv(100))
        self.assertEqual(self.cluster.ask(1, "GET", "/watched")[:1], b"$")
        for watcher in watchers:
            watcher.close()
        await_true("their clerks have ended", lambda: self.cluster.clerks(1) <= before)


class Lab5Pause(LabTest):
    lab = 5

    def test_a_holder_that_has_lost_the_lock_cannot_take_it_from_the_next_one(self):
        # The others go on, although they still remember the paused server as their leader.
        paused = int(await_true("one leads", lambda: re.search(rb"n(\d): leader", self.cluster.ask(0, "INFO")))[1])
        going = (paused + 1) % 3
        client = self.connect(paused)
        self.assertEqual([self.cluster.ask(going, "CREATE", "/a", 1), client("LOCK")], [text("/a"), OK])
        self.cluster.signal(paused, signal.SIGSTOP)
        with self.cluster.client(going) as other:
            await_true("a session outlasts the pause", lambda: other("LOCK") == OK)
            self.cluster.signal(paused, signal.SIGCONT)
            self.assertEqual([client("SET", "/a", 2), client("UNLOCK"), client("HOLDER")], [OK, OK, text(f"the client of n{going}")])
        self.assertEqual(client("LOCK"), OK)


if __name__ == "__main__":
    unittest.main()
