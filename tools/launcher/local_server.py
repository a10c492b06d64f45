# Part of Raftlab, under the MIT License (see LICENSE).
"""The base of our HTTP servers. They answer only the user's own browser, also through a forwarded port."""

from __future__ import annotations

import contextlib
import os
import re
import secrets
from http import HTTPStatus
from http.server import BaseHTTPRequestHandler
from socketserver import ThreadingTCPServer
from typing import Any

from tools.launcher.tickets import Tickets, is_ticket

LOOPBACK = "127.0.0.1"
# Any port will do, because a container or ssh may forward another one to ours.
_LOCAL_HOST = re.compile(r"(127\.0\.0\.1|localhost|\[::1\])(:\d+)?")


class LocalServer(ThreadingTCPServer):
    """Unlike http.server.HTTPServer, it asks no name server at its start, which is slow without a network."""

    allow_reuse_address = True
    daemon_threads = True

    def __init__(self, handler: type[LocalHandler], port: int = 0, address: str = LOOPBACK) -> None:
        super().__init__((address, port), handler)
        self.port: int = self.server_address[1]
        self.token = secrets.token_hex(16)
        self.tickets = Tickets(self.token)

    def names_of_own_port(self) -> set[str]:
        """Codespaces gives each port a public name. It rewrites Host, Origin or both to localhost, with our port."""
        names = {f"{host}:{self.port}" for host in (LOOPBACK, "localhost")}
        name, domain = os.environ.get("CODESPACE_NAME"), os.environ.get("GITHUB_CODESPACES_PORT_FORWARDING_DOMAIN")
        return names | {f"{name}-{self.port}.{domain}".lower()} if name and domain else names


class LocalHandler(BaseHTTPRequestHandler):
    server: LocalServer
    timeout = 60  # seconds; a browser opens connections that it never uses

    def handle(self) -> None:
        with contextlib.suppress(ConnectionError):  # the user has reloaded the page
            super().handle()

    def log_message(self, format: str, *arguments: Any) -> None:
        """The terminal belongs to the command."""

    def admit(self, token: str) -> bool:
        """Returns true if the caller may serve the request. Otherwise, the browser has got a refusal or a redirect."""
        objection = self._foreign_site()
        if not objection and secrets.compare_digest(token.encode(errors="replace"), self.server.token.encode()):
            return True
        if not objection and self._redeem(token):
            self.send_response(HTTPStatus.SEE_OTHER)
            # Without a host, because the browser may know us by another name or port.
            self.send_header("Location", self.path.replace(token, self.server.token, 1))
            self.send_header("Content-Length", "0")
            self.end_headers()
            return False
        problem = "This address works only once" if is_ticket(token) else "The token is missing or outdated"
        self.refuse(objection or f"{problem}. Open the full URL printed by the last command.")
        return False

    def refuse(self, reason: str) -> None:
        self.send_text(HTTPStatus.FORBIDDEN, "text/plain", reason)

    def _redeem(self, ticket: str) -> bool:
        is_local_path = re.match(r"/[\w?]", self.path)  # to a browser, //name is another site
        return bool(is_local_path) and self.server.tickets.redeem(ticket, self.client_address,
                                                                  self.connection.getsockname())

    def _foreign_site(self) -> str:
        """Returns the reason for a refusal, or "". Host stops DNS rebinding, and Origin stops other sites."""
        own_names = self.server.names_of_own_port()
        host, origin = self.headers.get("Host", "").lower(), self.headers.get("Origin")
        if host not in own_names and not _LOCAL_HOST.fullmatch(host):
            return f"This page is served only as 127.0.0.1 or localhost, and the browser has asked for {host}."
        # Whoever forwards the port may speak https to the browser.
        own_origins = {f"{scheme}://{name}" for scheme in ("http", "https") for name in (host, *own_names)}
        if origin is not None and origin.lower() not in own_origins:
            return f"Another site may not use this page: the request to {host} has come from {origin}."
        return ""

    def send(self, status: HTTPStatus, kind: str, body: bytes) -> None:
        self.send_response(status)
        self.send_header("Content-Type", kind)
        self.send_header("Content-Length", str(len(body)))
        self.send_header("Cache-Control", "no-store")
        self.send_header("X-Content-Type-Options", "nosniff")
        self.send_header("Referrer-Policy", "same-origin")  # the address has the token
        self.end_headers()
        self.wfile.write(body)

    def send_text(self, status: HTTPStatus, kind: str, text: str) -> None:
        self.send(status, f"{kind}; charset=utf-8", text.encode(errors="replace"))
