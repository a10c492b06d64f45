# Part of Raftlab, under the MIT License (see LICENSE).
"""Drives a page in Chromium, by its DevTools protocol. `--dump-dom` can neither click nor wait for a worker."""

import base64
import contextlib
import itertools
import json
import os
import subprocess
import time
from collections.abc import Iterator
from pathlib import Path
from typing import IO, Any

LONGEST_WAIT = 300  # seconds
_FLAGS = ["--disable-gpu", "--disable-quic", "--no-first-run", "--disable-background-networking",
          "--disable-component-update", "--disable-sync", "--remote-debugging-pipe"]


class Tab:
    """Its window has the size of a projector."""

    def __init__(self, commands: IO[bytes], answers: IO[bytes]) -> None:
        self._commands, self._answers, self._numbers = commands, answers, itertools.count(1)
        self.errors: list[str] = []  # the exceptions that no script has caught
        self._session: dict[str, str] = {}
        target = self.call("Target.createTarget", url="about:blank")
        self._session = self.call("Target.attachToTarget", flatten=True, **target)
        self.call("Runtime.enable")
        self.call("Emulation.setDeviceMetricsOverride", width=1280, height=720, deviceScaleFactor=1, mobile=False)

    def call(self, method: str, **params: object) -> Any:
        number = next(self._numbers)
        self._commands.write(json.dumps({"id": number, "method": method, "params": params, **self._session}).encode())
        self._commands.write(b"\0")
        self._commands.flush()
        while True:
            message = json.loads(b"".join(iter(lambda: self._answers.read(1).strip(b"\0"), b"")))
            if message.get("method") == "Runtime.exceptionThrown":
                self.errors.append(json.dumps(message["params"]))
            if message.get("id") == number:
                return message.get("result", {})

    def another(self) -> "Tab":
        """Opens a second tab of the same browser."""
        return Tab(self._commands, self._answers)

    def open(self, url: str) -> None:
        self.call("Page.navigate", url=url)

    def value(self, expression: str) -> Any:
        """Returns None if the JavaScript expression throws."""
        reply = self.call("Runtime.evaluate", expression=expression, returnByValue=True, awaitPromise=True)
        return None if "exceptionDetails" in reply else reply.get("result", {}).get("value")

    def await_value(self, expression: str) -> Any:
        """Returns the first value that is true or not empty. After LONGEST_WAIT, returns the last one."""
        deadline = time.monotonic() + LONGEST_WAIT
        while not (value := self.value(expression)) and time.monotonic() < deadline:
            time.sleep(0.1)
        return value

    def middle_of(self, selector: str) -> tuple[float, float]:
        """Scrolls the element into view. A page may still move it in the next frame, so this waits for that frame."""
        assert not self.value("document.hidden"), "a tab in the background gets no frame"
        box = self.value(f"""new Promise(requestAnimationFrame).then(() => {{
            const element = document.querySelector({json.dumps(selector)});
            element.scrollIntoView({{ block: "nearest" }});
            return element.getBoundingClientRect().toJSON();
        }})""")
        assert box and box["width"], f"the page does not show {selector}"
        return box["x"] + box["width"] / 2, box["y"] + box["height"] / 2

    def click(self, selector: str) -> None:
        """Clicks with the mouse, so an element that is hidden or covered gets no click."""
        x, y = self.middle_of(selector)
        for kind in ("mousePressed", "mouseReleased"):
            self.call("Input.dispatchMouseEvent", type=kind, button="left", clickCount=1, x=x, y=y)

    def press(self, *keys: str) -> None:
        """A key is a character, or a name such as ArrowDown."""
        for key in keys:
            text = key if len(key) == 1 else {"Enter": "\r"}.get(key, "")
            self.call("Input.dispatchKeyEvent", type="keyDown", key=key, text=text)
            self.call("Input.dispatchKeyEvent", type="keyUp", key=key)

    def touch(self, *moments: list[tuple[float, float]]) -> None:
        """Each moment has the places of all fingers. They touch at the first one, and leave after the last one."""
        for number, places in enumerate(moments):
            self.call("Input.dispatchTouchEvent", type="touchMove" if number else "touchStart",
                      touchPoints=[{"x": x, "y": y, "id": finger} for finger, (x, y) in enumerate(places)])
        self.call("Input.dispatchTouchEvent", type="touchEnd", touchPoints=[])

    def screenshot(self, path: Path) -> None:
        path.write_bytes(base64.b64decode(self.call("Page.captureScreenshot")["data"]))


@contextlib.contextmanager
def open_tab(profile: Path) -> Iterator[Tab]:
    as_root = ["--no-sandbox"] if os.geteuid() == 0 else []
    command = ["chromium-headless-shell", *_FLAGS, *as_root, f"--user-data-dir={profile}"]
    # Chromium reads its commands from file 3, and writes to file 4. It ends when its pipe is closed.
    with subprocess.Popen(["bash", "-c", 'exec "$@" 3<&0 4>&1 </dev/null &>/dev/null', "-", *command],
                          stdin=subprocess.PIPE, stdout=subprocess.PIPE) as browser:
        assert browser.stdin and browser.stdout
        yield Tab(browser.stdin, browser.stdout)


def await_text(url: str, expression: str, profile: Path) -> str:
    """Returns the first text of the JavaScript expression that is not empty, or else the empty text."""
    with open_tab(profile) as tab:
        tab.open(url)
        return tab.await_value(expression) or ""
