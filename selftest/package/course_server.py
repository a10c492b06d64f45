# Part of Raftlab, under the MIT License (see LICENSE).
"""A web server on 127.0.0.1 for the files of a folder, as an instructor has one for course.json."""

import functools
import threading
from http.server import HTTPServer, SimpleHTTPRequestHandler
from pathlib import Path


class CourseServer:
    def __init__(self, folder: Path) -> None:
        self.requests = requests = list[str]()

        class Handler(SimpleHTTPRequestHandler):
            def do_GET(self) -> None:
                requests.append(self.path)
                if not self.path.startswith("/redirect/"):
                    return super().do_GET()
                self.send_response(302)
                self.send_header("Location", self.path.removeprefix("/redirect/"))
                self.end_headers()

            def log_message(self, format: str, *words: object) -> None:
                pass

        self._server = HTTPServer(("127.0.0.1", 0), functools.partial(Handler, directory=str(folder)))
        self.top = f"http://127.0.0.1:{self._server.server_port}"
        self.address = f"{self.top}/course.json"
        threading.Thread(target=self._server.serve_forever, args=[0.05], daemon=True).start()

    def stop(self) -> None:
        self._server.shutdown()
        self._server.server_close()
