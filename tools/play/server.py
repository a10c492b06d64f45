# Part of Raftlab, under the MIT License (see LICENSE).
"""The HTTP server of the page. It runs the student's code and writes files, so it answers only its own page.

    GET  /          the page
    GET  /sources   {code, file}: a digest of the code, and the text of the opened file
    POST /run       {text, variables} gives {data, report}; the text null means the opened run of a test
    POST /save      {name, text, replace} gives {path, command}

Each address ends in ?token=TOKEN. A request that fails gets {problem, detail}.
"""

import contextlib
import json
import re
import secrets
from http import HTTPStatus
from http.server import BaseHTTPRequestHandler
from socketserver import ThreadingTCPServer
from typing import Any
from urllib.parse import parse_qs

from handout.problem import Problem
from tools.play.session import LARGEST_SCENARIO, NameTaken, Session

# Any port will do, because a container or ssh may forward another one to ours.
_LOCAL_HOST = re.compile(r"(127\.0\.0\.1|localhost|\[::1\])(:\d+)?", re.IGNORECASE)
_LARGEST_BODY = 4 * LARGEST_SCENARIO  # leaves room for the escapes of JSON


class Server(ThreadingTCPServer):
    """Unlike http.server.HTTPServer, it asks no name server at its start, which is slow without a network."""

    allow_reuse_address = True
    daemon_threads = True

    def __init__(self, session: Session, port: int) -> None:
        super().__init__(("127.0.0.1", port), _Handler)
        self.session = session
        self.token = secrets.token_hex(16)

    @property
    def url(self) -> str:
        return f"http://127.0.0.1:{self.server_address[1]}/?token={self.token}"


class _Handler(BaseHTTPRequestHandler):
    server: Server
    timeout = 60  # seconds; a browser opens connections that it never uses

    def handle(self) -> None:
        with contextlib.suppress(ConnectionError):  # the user has reloaded the page
            super().handle()

    def log_message(self, format: str, *arguments: Any) -> None:
        """The terminal shows only builds."""

    def do_GET(self) -> None:
        route, _, query = self.path.partition("?")
        if objection := self._objection(query):
            self._send(HTTPStatus.FORBIDDEN, "text/plain", objection)
            return
        try:
            self._answer(f"{self.command} {route}")
        except NameTaken as problem:
            self._send_problem(HTTPStatus.CONFLICT, *problem.args)
        except Problem as problem:
            self._send_problem(HTTPStatus.BAD_REQUEST, *problem.args)
        except OSError as error:
            self._send_problem(HTTPStatus.INTERNAL_SERVER_ERROR, f"{error}.")

    do_POST = do_GET

    def _objection(self, query: str) -> str:
        """Host stops DNS rebinding, Origin stops other sites, and the token stops other users of this machine."""
        host = self.headers.get("Host", "")
        if not _LOCAL_HOST.fullmatch(host):
            return "This page is served only as 127.0.0.1 or localhost."
        if self.headers.get("Origin") not in (None, f"http://{host}"):
            return "Another site may not use this page."
        token = parse_qs(query).get("token", [""])[0]
        if not secrets.compare_digest(token.encode(), self.server.token.encode()):
            return "Open the whole address that ./lab play has printed, with its token."
        return ""

    def _answer(self, request: str) -> None:
        session = self.server.session
        if request == "GET /":
            self._send(HTTPStatus.OK, "text/html", session.page())
        elif request == "GET /sources":
            self._send_json(session.sources())
        elif request == "POST /run":
            replay = session.replay(*self._read_fields(text=str | None, variables=bool))
            self._send_json({"data": replay.data, "report": replay.report})
        elif request == "POST /save":
            self._send_json(session.save(*self._read_fields(name=str, text=str, replace=bool)))
        else:
            self._send_problem(HTTPStatus.NOT_FOUND, "there is no such page.")

    def _read_fields(self, **types: Any) -> list[Any]:
        malformed = Problem(f"the request must be a JSON object with {', '.join(types)}.")
        try:
            size = int(self.headers.get("Content-Length", ""))
            if not 0 <= size <= _LARGEST_BODY:
                raise Problem(f"a scenario has at most {LARGEST_SCENARIO // 1024} KB.")
            body = json.loads(self.rfile.read(size))
            values = [body[name] for name in types]
        except (ValueError, KeyError, TypeError, RecursionError) as error:
            raise malformed from error
        if not all(map(isinstance, values, types.values())):
            raise malformed
        return values

    def _send_problem(self, status: HTTPStatus, sentence: str = "the terminal shows an error.", *details: str) -> None:
        self._send_json({"problem": sentence, "detail": "\n".join(details)}, status)

    def _send_json(self, value: object, status: HTTPStatus = HTTPStatus.OK) -> None:
        self._send(status, "application/json", json.dumps(value))

    def _send(self, status: HTTPStatus, kind: str, text: str) -> None:
        body = text.encode(errors="replace")
        self.send_response(status)
        self.send_header("Content-Type", f"{kind}; charset=utf-8")
        self.send_header("Content-Length", str(len(body)))
        self.send_header("Cache-Control", "no-store")
        self.send_header("X-Content-Type-Options", "nosniff")
        self.end_headers()
        self.wfile.write(body)
