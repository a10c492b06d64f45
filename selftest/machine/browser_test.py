# Part of Raftlab, under the MIT License (see LICENSE).
"""Pages and pictures reach a browser that can read none of our files, and reach nobody else."""

import contextlib
import http.client
import os
import pty
import re
import socket
import subprocess
import tempfile
import time
import unittest
from pathlib import Path
from unittest import mock
from urllib.parse import urljoin, urlsplit
from urllib.request import ProxyHandler, build_opener

from handout.labs import ROOT
from tools.launcher.browser import find_browser
from tools.launcher.page_server import token_in
from tools.launcher.tickets import Tickets, with_ticket

CODESPACE = {"CODESPACE_NAME": "fuzzy-yak", "GITHUB_CODESPACES_PORT_FORWARDING_DOMAIN": "forwarded.test"}


def get(url, path=None, **headers):
    """Returns the status and the text. The request always goes to the address of `url`."""
    address = urlsplit(url)
    with contextlib.closing(http.client.HTTPConnection(address.netloc)) as connection:
        connection.request("GET", path or address.path, headers=headers)
        response = connection.getresponse()
        return response.status, response.read().decode()


class BrowserTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        # The server ends when this folder is gone.
        cls.work = Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        cls.opened = cls.work / "opened"
        os.mkfifo(cls.opened)
        cls.browser = cls.program("my browser", f"echo \"$1\" >'{cls.opened}'")
        cls.task = cls.at_terminal("read", "2A")

    @classmethod
    def program(cls, name, script=""):
        (cls.work / name).write_text(f"#!/bin/sh\n{script}\n")
        (cls.work / name).chmod(0o755)
        return str(cls.work / name)

    @classmethod
    def at_terminal(cls, *words):
        """Returns the printed address. The browser must get one that leads there once, and lacks the token."""
        ours, theirs = pty.openpty()
        settings = {"BROWSER": cls.browser, "XDG_CACHE_HOME": str(cls.work / ".cache"), "LAB_NO_INSTALL": "1"}
        subprocess.run([ROOT / "lab", *words], cwd=cls.work, env=os.environ | settings | CODESPACE, stdout=theirs,
                       check=True)
        os.close(theirs)
        said = b""
        with open(ours, "rb", buffering=0) as terminal, contextlib.suppress(OSError):  # after the last line
            while part := terminal.read(4096):
                said += part
        printed = re.findall(r"http://127\.0\.0\.1:\S+", said.decode())
        [opened] = cls.opened.read_text().split()
        assert printed and token_in(printed[0]) not in opened, said
        with build_opener(ProxyHandler({})).open(opened) as page:
            assert page.url.partition("#")[0] == printed[0].partition("#")[0] and "Set-Cookie" not in page.headers
        assert get(opened)[0] == 403
        return printed[0]

    def test_the_task_has_its_figures_and_links(self):
        status, page = get(self.task)
        targets = re.findall(r'(?:src|href)="([\w./-]+\.(?:svg|html))', page)
        self.assertEqual((status, bool(targets)), (200, True))
        self.assertEqual([target for target in targets if get(urljoin(self.task, target))[0] != 200], [])

    def test_a_picture_comes_from_the_same_server_without_its_neighbours(self):
        (self.work / "history.txt").write_text('model kv\n1 100 250 put x "1"\n')
        picture = self.at_terminal("linearize", "history.txt", "--html", "my picture #1.html")
        self.assertEqual(urlsplit(picture).netloc, urlsplit(self.task).netloc)
        self.assertEqual(get(picture), (200, (self.work / "my picture #1.html").read_text()))
        self.assertNotIn("model kv\n", get(urljoin(picture, "history.txt"))[1])

    def test_no_other_file_is_served(self):
        _, token, link, _ = urlsplit(self.task).path.split("/", 3)
        for path in (f"{link}/../../lab", f"{link}/%2e%2e/%2e%2e/lab", f"{link}/{ROOT}/lab", f"{link}/%00",
                     "address", ".."):
            self.assertEqual(get(self.task, f"/{token}/{path}")[0], 404, path)

    def test_a_forwarded_port_passes_the_guards_and_another_site_does_not(self):
        port = urlsplit(self.task).port
        local, public = f"localhost:{port}", f"fuzzy-yak-{port}.forwarded.test"
        for host, origin in ((local, f"https://{local}"), (public, f"http://{local}"), (local, f"https://{public}"),
                             ("localhost:9", "http://localhost:9")):
            self.assertEqual(get(self.task, Host=host, Origin=origin)[0], 200, (host, origin))
        for host, origin in ((local, "http://localhost:9"), (local, "null"), (local, "https://other-9.forwarded.test"),
                             (f"other-{port}.forwarded.test", f"https://{local}"),
                             (local, f"https://{local}.other.test")):
            self.assertEqual(get(self.task, Host=host, Origin=origin)[0], 403, (host, origin))
        self.assertEqual(get(self.task, re.sub(r"^/\w+", "/0", urlsplit(self.task).path))[0], 403)

    def test_the_choice_of_the_browser(self):
        for name in ("xdg-open", "rundll32.exe", "firefox"):
            self.program(name)
        for variables, command in (({}, []), ({"DISPLAY": ":0"}, ["xdg-open"]),
                                   ({"DISPLAY": ":0", "WSL_DISTRO_NAME": "Debian"},
                                    ["rundll32.exe", "url.dll,FileProtocolHandler"]),
                                   ({"BROWSER": "gone:firefox --new-tab %s"}, ["firefox", "--new-tab", "%s"]),
                                   ({"BROWSER": "it's gone", "WAYLAND_DISPLAY": "0"}, ["xdg-open"])):
            with mock.patch.dict(os.environ, {"PATH": str(self.work), **variables}, clear=True):
                self.assertEqual(find_browser(), command, variables)


@mock.patch.dict(os.environ, clear=True)
class TicketTest(unittest.TestCase):
    def setUp(self):
        self.server = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        self.tickets, self.ticket = Tickets("token"), with_ticket("token", "token")

    def redeem(self, ticket, user=None, family=socket.AF_INET):
        own_user = os.geteuid()
        os.seteuid(own_user if user is None else user)
        try:
            client = self.enterContext(socket.socket(family))
        finally:
            os.seteuid(own_user)
        client.connect(("127.0.0.1" if family == socket.AF_INET else "::ffff:127.0.0.1", self.server.getsockname()[1]))
        accepted, address = self.server.accept()
        with accepted:
            return self.tickets.redeem(ticket, address, accepted.getsockname())

    def test_only_a_fresh_ticket_of_this_server_works(self):
        with mock.patch("time.time_ns", return_value=time.time_ns() - 3600 * 10**9):
            old = with_ticket("token", "token")
        tickets = [old, with_ticket("other", "other"), "", "once-1-é", self.ticket, self.ticket]
        self.assertEqual(list(map(self.redeem, tickets)), [False] * 4 + [True, False])

    @unittest.skipUnless(os.geteuid() == 0, "only root can be another user")
    def test_another_user_cannot_come_first(self):
        self.assertEqual([self.redeem(self.ticket, user=65533), self.redeem(self.ticket)], [False, True])

    @unittest.skipUnless(os.path.exists("/proc/net/tcp6"), "no IPv6")
    def test_a_browser_may_use_an_ipv6_socket(self):
        self.assertTrue(self.redeem(self.ticket, family=socket.AF_INET6))

    def test_a_socket_of_no_local_user_counts_only_under_wsl(self):
        ends = ("127.0.0.1", 1), self.server.getsockname()
        self.assertFalse(self.tickets.redeem(self.ticket, *ends))
        os.environ["WSL_DISTRO_NAME"] = "Debian"
        self.assertTrue(self.tickets.redeem(self.ticket, *ends))


if __name__ == "__main__":
    unittest.main()
