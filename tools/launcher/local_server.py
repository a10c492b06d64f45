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

    def objection(self, token: str) -> str:
        """Returns the reason for a refusal, or "".

        Host stops DNS rebinding, Origin stops other sites, and the token stops other users of this machine.
        """
        own_names = self.server.names_of_own_port()
        host, origin = self.headers.get("Host", "").lower(), self.headers.get("Origin")
        if host not in own_names and not _LOCAL_HOST.fullmatch(host):
            return f"This page is served only as 127.0.0.1 or localhost, and the browser has asked for {host}."
        # Whoever forwards the port may speak https to the browser.
        own_origins = {f"{scheme}://{name}" for scheme in ("http", "https") for name in (host, *own_names)}
        if origin is not None and origin.lower() not in own_origins:
            return f"Another site may not use this page: the request to {host} has come from {origin}."
        if not secrets.compare_digest(token.encode(errors="replace"), self.server.token.encode()):
            return "The token is missing or outdated. Open the full URL printed by the last command."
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
