# Part of Raftlab, under the MIT License (see LICENSE).
"""The recording of a run, read from its picture. report/viewer/recording.h explains the rows.

One more row follows the line at which a run first reaches a situation: `situation`, with its id.
"""

import base64
import gzip
import json
import re
from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import Any

Row = list[Any]
DATA = re.compile(r'(?<=id="data">)[^<]*')  # of report/viewer/page.html
PARTS = ("sent", "arrived", "answered", "replied", "lost")  # of a message


@dataclass
class Message:
    id: int
    caller: int
    callee: int
    method: str
    place: str  # of the call, in the source
    args: str
    reply: str = ""
    original: int = 0  # of a copy that the network has made
    lines: dict[str, int] = field(default_factory=dict)  # by part


@dataclass
class Line:
    number: int
    nanos: int
    machine: int
    topic: str
    text: str
    rows: list[Row] = field(default_factory=list)
    message: Message | None = None
    part: str = ""

    def values(self, kind: str) -> list[Row]:
        return [row[1:] for row in self.rows if row[0] == kind]


class Recording:
    def __init__(self, page: str) -> None:
        data = DATA.search(page)
        if data is None:
            raise ValueError("this page has no recording")
        rows, texts = (gzip.decompress(base64.b64decode(part)).decode(errors="replace") for part in data[0].split(" "))
        about, _, rows = rows.partition("\n")
        self.page = page
        self.about: dict[str, Any] = json.loads(about)
        self.texts: list[str] = json.loads(texts)
        self.first_rows: list[Row] = []  # before the first line
        self.lines: list[Line] = []
        self._messages: dict[int, Message] = {}
        for row in json.loads(rows):
            self._read(row)
        self.clients: dict[int, int] = {machine: number for _, (machine, number) in self.find("client")}

    def find(self, kind: str) -> Iterator[tuple[int, Row]]:
        """Yields the line and the values of each row of this kind."""
        yield from ((-1, row[1:]) for row in self.first_rows if row[0] == kind)
        yield from ((line.number, row[1:]) for line in self.lines for row in line.rows if row[0] == kind)

    def name_of(self, machine: int) -> str:
        return f"client {self.clients[machine]}" if machine in self.clients else f"n{machine}"

    def _read(self, row: Row) -> None:
        kind, *values = row
        if kind == "line":
            self.lines.append(Line(len(self.lines), values[0], values[1], values[2], self.texts[values[3]]))
            return
        (self.lines[-1].rows if self.lines else self.first_rows).append(row)
        if kind == "sent":
            id_, caller, callee, method, place, length = values
            self._messages[id_] = Message(id_, caller, callee, method, self.texts[place], self._end_of_line(length))
        elif kind == "copy" and (of := self._messages.get(values[1])):
            self._messages[values[0]] = Message(values[0], of.caller, of.callee, of.method, of.place, of.args, original=of.id)
        if kind in PARTS and (message := self._messages.get(values[0])):
            self.lines[-1].message, self.lines[-1].part = message, kind
            message.lines[kind] = len(self.lines) - 1
            if kind == "answered":
                message.reply = self._end_of_line(values[1])

    def _end_of_line(self, length: int) -> str:
        return self.lines[-1].text.encode()[-length:].decode(errors="replace") if length else ""


def pack(about: dict[str, Any], rows: list[Row], texts: list[str]) -> str:
    """Returns the data of a picture, as report/viewer/page.cc writes them."""
    listed = ",\n".join(json.dumps(row, separators=(",", ":")) for row in rows)
    parts = (f"{json.dumps(about)}\n[{listed}]", json.dumps(texts))
    return " ".join(base64.b64encode(gzip.compress(part.encode(), mtime=0)).decode() for part in parts)
