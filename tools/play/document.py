# Part of Raftlab, under the MIT License (see LICENSE).
"""The HTML of the page: the picture of a run (report/viewer/), with the files of page/ on top of it."""

import html
import json
from collections.abc import Mapping
from pathlib import Path

from handout.usage_error import UsageError

_FILES = Path(__file__).parent / "page"
_SCRIPTS = ("script.js", "flights.js", "ring.js", "stage.js", "branches.js", "storage.js", "actions.js", "news.js",
            "narration.js", "slow_run.js", "source.js", "controls.js")
_NO_CONNECTIONS = "default-src 'none';"  # in the Content-Security-Policy of report/viewer/page.html


def live_page(picture: str, setup: Mapping[str, object]) -> str:
    """page/branches.js explains `setup`."""
    connected = picture.replace(_NO_CONNECTIONS, f"{_NO_CONNECTIONS} connect-src 'self';", 1)
    return _extended(connected, {"isLive": True, **setup})


def recorded_page(picture: str, back: str) -> str:
    """Needs no server: a reader can step through the run, but cannot change it. `back` is the address of a link."""
    return _extended(picture, {"isLive": False, "back": back})


def waiting_page(problem: UsageError) -> str:
    """The viewer is part of the test program. So this page stands in until the first build has worked."""
    return _read("waiting.html").replace("{{problem}}", html.escape("\n\n".join(problem.args)))


def _extended(picture: str, setup: Mapping[str, object]) -> str:
    markup, _, rest = picture.partition("<script>\n")
    viewer, _, end = rest.rpartition("</script>")
    markup = markup.replace("</style>", f"{_read('play.css')}</style>", 1) + _read("play.html")
    data = json.dumps(setup).replace("<", "\\u003c")  # a student's text must not end the element
    scripts = viewer + "".join(map(_read, _SCRIPTS))
    return f'{markup}<script type="application/json" id="setup">{data}</script>\n<script>\n{scripts}</script>{end}'


def _read(name: str) -> str:
    return (_FILES / name).read_text("utf-8")
