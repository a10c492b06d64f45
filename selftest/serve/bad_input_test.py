#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""Bad input harms only its own connection, at the port for clients and at the live page.

  bad_input_test.py RAFTLAB_SERVE [TEST...]
"""

import contextlib
import http.client
import pathlib
import random
import re
import resource
import select
import signal
import sys
import unittest

from cluster import CLOSED, OK, PAGE_PORT, PATIENCE, Client, Cluster, await_true, encode, text

PROGRAM = sys.argv.pop(1)
MIB = 1 << 20
NIL, PONG = b"$-1\r\n", b"+PONG\r\n"


class ClientPort(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = Cluster(PROGRAM, "--servers", "1")
        cls.addClassCleanup(cls.cluster.close)

    def setUp(self):
        self.bystander = self.connect()

    def tearDown(self):
        self.assertEqual(self.bystander("SET", "bystander", "1"), OK)
        self.assertNotIn("has ended", self.cluster.said())

    def connect(self):
        client = self.cluster.client()
        self.addCleanup(client.close)
        return client

    def test_empty_lines_are_skipped(self):
        self.assertEqual(self.connect().exchange(b"\n" * 500_000 + b"*0\r\n" * 100_000 + b"PING\r\n"), [PONG])

    def test_a_long_pipeline_keeps_its_order(self):
        numbers = range(20_000)
        self.assertEqual(self.connect().exchange(b"".join(encode("ECHO", i) for i in numbers)), [text(i) for i in numbers])

    def test_a_large_request_gets_an_error_and_the_connection_goes_on(self):
        client = self.connect()
        self.assertEqual(client("ECHO", bytes(MIB)), text(bytes(MIB)))
        for words, limit in [([bytes(MIB + 1)], MIB), ([bytes(20 * MIB)], MIB), ([bytes(MIB)] * 5, 4 * MIB), ([b"x"] * 1023, 1024)]:
            self.assertRegex(client("SET", "large", *words), b"^-ERR .* at most %d " % limit)
        self.assertEqual([client("MULTI"), client("SET", "large", bytes(MIB + 1))[:4], client("EXEC")[:10]], [OK, b"-ERR", b"-EXECABORT"])
        self.assertEqual(client("GET", "large"), NIL)

    def test_an_endless_line_gets_an_error(self):
        self.assertEqual(self.connect().exchange(b"x" * 8 * MIB), [b"-ERR Protocol error: too big inline request\r\n"])

    def test_appends_end_at_the_limit_of_a_value(self):
        client = self.connect()
        for size in range(1, 8):
            self.assertEqual(client("APPEND", "growing", bytes(MIB)), b":%d\r\n" % (size * MIB))
        self.assertIn(b"-ERR string exceeds maximum allowed size", client("APPEND", "growing", bytes(MIB)))
        self.assertEqual([client("STRLEN", "growing"), client("DEL", "growing")], [b":%d\r\n" % (7 * MIB), b":1\r\n"])

    def test_a_broken_request_is_not_executed(self):
        self.assertEqual(self.connect().exchange(encode("SET", "half", "value")[:-3]), [])
        self.assertRegex(b"".join(self.connect().exchange(encode("SET", "half", "value").replace(b"$5", b"$2"))), b"^-ERR Protocol")
        self.assertEqual(self.bystander("GET", "half"), NIL)

    def test_a_client_may_leave_before_its_replies(self):
        with self.connect() as client:
            client.socket.sendall(b"".join(encode("APPEND", "left", i) for i in range(5)))
        await_true("all five are executed", lambda: self.bystander("GET", "left") == text("01234"))

    def test_http_ends_the_connection(self):
        for method in b"POST", b"PUT", b"GET":
            self.connect().exchange(method + b" / HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\nSET web 1\r\n")
        self.assertEqual(self.bystander("GET", "web"), NIL)

    def test_a_client_that_does_not_read_is_stopped(self):
        client = self.connect()
        with contextlib.suppress(ConnectionError):
            for _ in range(100):  # more than all buffers on the way can take
                client.send("ECHO", bytes(MIB))
            client.send("SET", "unread", "1")
            replies = list(iter(client.read, CLOSED))
            self.assertLess(len(replies), 100)
            if replies[-1].startswith(b"-"):  # on a slow machine, the server may have given up before
                self.assertIn(b"does not read its replies", replies[-1])
        self.assertEqual(self.bystander("GET", "unread"), NIL)

    def test_unfinished_requests_share_a_limit(self):
        clients = [self.connect() for _ in range(90)]
        for client in clients:
            client.socket.sendall(b"*9\r\n" + text(bytes(MIB)) * 3)
        ready, _, _ = select.select([client.socket for client in clients], [], [], PATIENCE)
        self.assertIn(b"-ERR the buffers of all clients", ready[0].recv(100))

    def test_connections_have_a_limit(self):
        most_files = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
        resource.setrlimit(resource.RLIMIT_NOFILE, (min(most_files, 4096), most_files))
        with contextlib.ExitStack() as stack:
            clients = [stack.enter_context(self.cluster.client()) for _ in range(min(1000, most_files - 50))]
            self.assertEqual(clients[-1].read(), b"-ERR max number of clients reached\r\n")
            self.assertEqual(self.bystander("SET", "full", "1"), OK)
            for client in clients[:10]:
                self.assertEqual(client.exchange(b"PING\r\n"), [PONG])
            self.assertEqual(self.cluster.ask(0, "PING"), PONG)

    def test_random_bytes(self):
        chance = random.Random(1)
        pieces = [b"*", b"$", b"\r\n", b"\n", b" ", b'"', b"'", b"\\", b"-1", b"0", b"2", b"\0", b"MULTI\n", b"EXEC\n", b"HELLO ", b"CLIENT ",
                  b"COMMAND ", b"DOCS ", b"CONFIG GET ", b"SETNAME ", b"AUTH ", b"[", b"GET ", b"APPEND ", encode("DEL", "0")]
        for _ in range(500):
            with self.cluster.client() as client:
                for reply in client.exchange(b"".join(chance.choices(pieces, k=chance.randrange(30))) + b"\n"):
                    self.assertRegex(reply, re.compile(rb"\A([-+:_][^\r\n]*|[$*%].*)\r\n\Z", re.DOTALL))

    def test_the_handout_lists_every_command(self):
        page = (pathlib.Path(__file__).parents[2] / "handout/pages/serve.md").read_text()
        names = re.findall(r"^\+([A-Z]+)", self.bystander("COMMANDS").decode(), re.MULTILINE)
        self.assertIn("GET", names)
        for name in names:
            self.assertRegex(page, rf"`{name}\b")


class NoMajority(unittest.TestCase):
    def test_clients_that_give_up_leave_no_clerk_and_others_wait(self):
        with Cluster(PROGRAM) as cluster, cluster.client() as patient:
            for server in 1, 2:
                cluster.signal(server, signal.SIGSTOP)
            patient.send("APPEND", "patient", "x")
            for number in range(150):
                with cluster.client() as client:
                    self.assertEqual(client("PING"), PONG)
                    client.send("SET", "x", number)
                self.assertLess(cluster.clerks(0), 100)  # 64, and those that are ending
            # An error would be a lie, because this write may still happen.
            self.assertEqual(cluster.client().exchange(encode("SET", "x", "in doubt")), [])
            await_true("only the patient client has a clerk", lambda: cluster.clerks(0) == 1)
            for server in 1, 2:
                cluster.signal(server, signal.SIGCONT)
            self.assertEqual(patient.read(), b":1\r\n")


class LivePage(unittest.TestCase):
    def setUp(self):
        self.cluster = Cluster(PROGRAM, "--page")
        self.addCleanup(self.cluster.close)
        self.port = self.cluster.port + PAGE_PORT
        self.token = self.cluster.said().partition("?token=")[2].split()[0]

    def status(self, path, action=None, query=None, **headers):
        query = f"?token={self.token}" if query is None else query
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", self.port, timeout=PATIENCE)) as connection:
            connection.request("GET" if action is None else "POST", path + query, action, headers)
            return connection.getresponse().status

    def test_other_users_get_nothing(self):
        with Cluster(PROGRAM, "--page") as other:
            self.assertNotIn(self.token, other.said())
        for query in "", "?token=", "?token=" + "0" * 32, f"?token={self.token[:-1]}", f"?token={self.token}0":
            self.assertEqual([self.status("/", query=query), self.status("/run", query=query),
                              self.status("/", "kill 0", query=query)], [403] * 3)
        self.assertEqual(self.cluster.ask(0, "SET", "x", "1"), OK)

    def test_other_pages_get_nothing(self):
        for headers in [{"Host": "other.invalid"}, {"Host": f"other.invalid:{self.port}"}, {"Origin": "http://other.invalid"},
                        {"Origin": "null"}, {"Origin": "http://127.0.0.1:1"}]:
            self.assertEqual([self.status("/", **headers), self.status("/run", **headers), self.status("/", "kill 0", **headers)], [403] * 3)
        self.assertEqual(self.status("/run", Host=f"localhost:{self.port}", Origin=f"http://localhost:{self.port}"), 200)
        self.assertEqual(self.cluster.ask(0, "SET", "x", "1"), OK)

    def test_no_button_and_no_bytes_end_the_page(self):
        self.assertEqual(self.status("/", "kill 0"), 200)
        await_true("n0 has ended", lambda: "n0 has ended" in self.cluster.said())
        for action in "cut 0 1", "cut 1 0", "cut 0 0", "mend 0 1", "pause 0", "continue 0", "kill 0", "", "cut", "cut 0 9", "kill -1":
            self.assertEqual(self.status("/", action), 200)
        with contextlib.ExitStack() as stack:
            for data in [b"", b"\0" * 99, b"GET / HTTP/1.1\r\n", b"POST / HTTP/1.1\r\nContent-Length: 99999999999\r\n\r\n"] * 80:
                stack.enter_context(Client(self.port)).socket.sendall(data)
            self.assertEqual(self.status("/"), 200)
        self.assertNotIn("the page has ended", self.cluster.said())


if __name__ == "__main__":
    unittest.main()
