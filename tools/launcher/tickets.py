# Part of Raftlab, under the MIT License (see LICENSE).
"""Keeps a server's token out of the browser's arguments, which every user of the machine can read.

The browser gets an address with a ticket in place of the token, and the server redirects it to the real address.
A ticket works once, for a few minutes, and only for a connection of our own user, so nobody can win a race for it.
The server sets no cookie, because a browser would send it to every port of 127.0.0.1, also to another user's server.
"""

from __future__ import annotations

import contextlib
import hmac
import os
import re
import socket
import sys
import threading
import time
from pathlib import Path

_LIFETIME = 10 * 60 * 10**9  # nanoseconds; a browser may ask for a confirmation or a login first
_TICKET = re.compile(r"once-([0-9]{1,20})-[0-9a-f]{32}")

Endpoint = tuple[str, int]  # an IPv4 address and a port


def with_ticket(address: str, token: str) -> str:
    """A ticket is signed with the token, so another process than the server can issue it."""
    return address.replace(token, _ticket_of(token, time.time_ns()), 1)


def is_ticket(word: str) -> bool:
    return bool(_TICKET.fullmatch(word))


class Tickets:
    def __init__(self, token: str) -> None:
        self._token = token
        self._used: set[str] = set()
        self._lock = threading.Lock()

    def redeem(self, ticket: str, client: Endpoint, server: Endpoint) -> bool:
        """The attempt of another user does not use the ticket up."""
        found = _TICKET.fullmatch(ticket)
        if not found or not hmac.compare_digest(ticket, _ticket_of(self._token, int(found[1]))):
            return False
        if time.time_ns() - int(found[1]) > _LIFETIME or not _is_own_connection(client, server):
            return False
        with self._lock:
            is_new = ticket not in self._used
            self._used.add(ticket)
        return is_new


def _ticket_of(token: str, issued: int) -> str:
    return f"once-{issued}-{hmac.digest(token.encode(), str(issued).encode(), 'sha256').hex()[:32]}"


def _is_own_connection(client: Endpoint, server: Endpoint) -> bool:
    """ssh and VS Code forward a port as our user, and the system's relays do so as root."""
    if "CODESPACE_NAME" in os.environ:  # one person has the machine, and its relay may run as any user
        return True
    owner = _owner_of(client, server)
    if owner is None:  # under WSL, the browser's socket may belong to Windows
        return "WSL_DISTRO_NAME" in os.environ
    return owner in (os.geteuid(), 0)


def _owner_of(client: Endpoint, server: Endpoint) -> int | None:
    """Returns the user of the client's socket. See proc_net(5); an IPv6 socket may connect to an IPv4 address."""
    for table, prefix in (("tcp", ""), ("tcp6", "::ffff:")):
        wanted = [_in_table(prefix + host, port) for host, port in (client, server)]
        with contextlib.suppress(OSError):
            for row in map(str.split, Path("/proc/net", table).read_text().splitlines()):
                if row[1:3] == wanted and row[9] != "0":  # a closed socket has no inode, and seems to be root's
                    return int(row[7])
    return None


def _in_table(host: str, port: int) -> str:
    packed = socket.inet_pton(socket.AF_INET6 if ":" in host else socket.AF_INET, host)
    words = (int.from_bytes(packed[at:at + 4], sys.byteorder) for at in range(0, len(packed), 4))
    return "".join(f"{word:08X}" for word in words) + f":{port:04X}"
