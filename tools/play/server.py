# Part of Raftlab, under the MIT License (see LICENSE).
"""The HTTP server of the page. It runs the student's code and writes files, so it answers only its own page.

    GET  /          the page
    GET  /sources   {code, file, library}: a digest of the code, the text of the opened file, and the {name, path}
                    of each scenario of the lab
    POST /scenario  {path} gives {text}
    POST /run       {text, variables} gives {data, report, story}; the text null means the opened run of a test
    POST /source    {file, line} gives {first, lines}: the student's lines around it, and the number of the first
    POST /save      {name, text, replace} gives {path, command, text, addsSeed}

Each address ends in ?token=TOKEN. A request that fails gets {problem, detail}, and a refused one gets its reason
as plain text.
"""

import contextlib
import json
from http import HTTPStatus
from typing import Any
from urllib.parse import parse_qs

from handout.own_tests import MOST_SCENARIO_BYTES, SCENARIO_LIMIT
from handout.usage_error import UsageError
from tools.launcher.local_server import LOOPBACK, LocalHandler, LocalServer
from tools.play.session import NameTaken, Session

_LARGEST_BODY = 4 * MOST_SCENARIO_BYTES  # leaves room for the escapes of JSON


class Server(LocalServer):
    def __init__(self, session: Session, port: int, address: str) -> None:
        super().__init__(_Handler, port, address)
        self.session = session

    @property
    def url(self) -> str:
        return f"http://{LOOPBACK}:{self.port}/?token={self.token}"


class _Handler(LocalHandler):
    server: Server

    def do_GET(self) -> None:
        route, _, query = self.path.partition("?")
        if not self.admit(parse_qs(query).get("token", [""])[0]):
            return
        try:
            self._answer(f"{self.command} {route}")
        except NameTaken as problem:
            self._send_problem(HTTPStatus.CONFLICT, *problem.args)
        except UsageError as problem:
            self._send_problem(HTTPStatus.BAD_REQUEST, *problem.args)
        except OSError as error:
            self._send_problem(HTTPStatus.INTERNAL_SERVER_ERROR, f"{error}.")

    do_POST = do_GET

    def refuse(self, reason: str) -> None:
        # Closing a connection with unread data resets it, and the browser would never get the reason.
        with contextlib.suppress(ValueError):
            self.rfile.read(max(0, min(int(self.headers.get("Content-Length", "0")), _LARGEST_BODY)))
        super().refuse(reason)

    def _answer(self, request: str) -> None:
        session = self.server.session
        if request == "GET /":
            self.send_text(HTTPStatus.OK, "text/html", session.page())
        elif request == "GET /sources":
            self._send_json(session.sources())
        elif request == "POST /scenario":
            self._send_json(session.scenario(*self._read_fields(path=str)))
        elif request == "POST /run":
            replay = session.replay(*self._read_fields(text=str | None, variables=bool))
            self._send_json({"data": replay.data, "report": replay.report, "story": replay.story})
        elif request == "POST /source":
            self._send_json(session.source(*self._read_fields(file=str, line=int)))
        elif request == "POST /save":
            self._send_json(session.save(*self._read_fields(name=str, text=str, replace=bool)))
        else:
            self._send_problem(HTTPStatus.NOT_FOUND, "there is no such page.")

    def _read_fields(self, **types: Any) -> list[Any]:
        malformed = UsageError(f"the request must be a JSON object with {', '.join(types)}.")
        try:
            size = int(self.headers.get("Content-Length", ""))
            if not 0 <= size <= _LARGEST_BODY:
                raise UsageError(f"{SCENARIO_LIMIT}.")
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
        self.send_text(status, "application/json", json.dumps(value))
