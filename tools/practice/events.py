# Part of Raftlab, under the MIT License (see LICENSE).
"""A run as the student of an exercise sees it: its events, without any word of the solution."""

import re
from dataclasses import dataclass

from handout.cxx import words_of
from handout.labs import Lab, load_labs
from handout.layout import matching
from tools.practice.material import notes_of
from tools.practice.recording import PARTS, Line, Message, Recording, Row, pack

_PIECE = re.compile(r'"(?:\\.|[^"\\])*"?|\w+\{|\w+: |, |.', re.DOTALL)
_NAME = re.compile(r"\b(?:[a-z]\w*_\w*|\w*[a-z][A-Z]\w*)")  # an identifier that is no English word
_LONGEST_STRING = 40
_FIRST_BOOT = 1000  # nanoseconds
_FAULTS = {("power", 0): "crashes", ("power", 1): "restarts from its disk", ("pause", 1): "is paused, and does nothing",
           ("pause", 0): "continues after its pause"}
_VERBS = {"sent": "sends {} to {}", "arrived": "receives {} from {}", "answered": "answers {} of {}",
          "replied": "receives the answer to {} from {}", "lost": "gets no answer to {} from {}"}
_DRAWN = ("group", "client", "band", "link", "state", "empty", "change", "table", "operation", "returned",
          "operands")  # rows for the picture
_OF_MESSAGES = ("copy", "arrived", "replied", "lost", "request", "reply", "words")
_OF_CLIENTS = ("client", "operation", "returned", "operands")


@dataclass(frozen=True)
class Event:
    line: Line
    words: str  # they follow the machine's name
    fields: str = ""  # of its message

    @property
    def text(self) -> str:
        return f"{self.words}: {self.fields}" if self.fields else self.words

    @property
    def is_action(self) -> bool:
        """Only a machine's own action can break a rule."""
        line = self.line
        return line.part in ("sent", "answered") or (not line.part and line.topic in ("APLY", "CMND", "DISK"))


def plain_fields(text: str, known: set[str] | None = None) -> str:
    """Removes the names of types from a value as labgob shows it, and fields with unknown names. Shortens strings."""
    kept: list[str] = []
    depth, skipped = 0, -1  # `skipped` is the depth of a field that is being removed
    for piece in _PIECE.findall(text):
        depth += (piece[-1] in "{[" and piece[0] != '"') - (piece in "}]")
        if skipped >= 0 and (depth > skipped or (depth == skipped and piece != ", ")):
            continue
        skipped = -1
        if known is not None and re.fullmatch(r"[a-z]\w*: ", piece) and kept and kept[-1] in ("{", ", ") and piece[:-2] not in known:
            skipped = depth
            if kept[-1] == ", ":
                kept.pop()
        elif piece[0] == '"':
            kept.append(piece if len(piece) <= _LONGEST_STRING else piece[:_LONGEST_STRING - 4].rstrip("\\") + '..."')
        elif piece != ", " or kept[-1:] != ["{"]:
            kept.append("{" if piece[-1] == "{" else piece)
    return "".join(kept[1:-1] if kept[:1] == ["{"] and kept[-1] == "}" else kept)


class Censor:
    def __init__(self, lab: Lab) -> None:
        labs = [other for other in load_labs(lab.root) if other == lab or other.folder in lab.builds_on]
        given = [text for other in labs for text in (other.skeleton() | other.given_files()).values()]
        judged = [path.read_text(errors="replace") for other in labs
                  for path in matching(lab.root, f"tests/{other.folder}/**/*.cc") if "variants" not in path.parts]
        judged += [path.read_text(errors="replace") for path in matching(lab.root, "handout/pages/*.md")]
        self._given = {word for text in given for word in words_of(text)}
        self._secret = {word for other in labs for text in other.reference().values() for word in words_of(text)}
        self._secret -= set(re.findall(r"\w+", "\n".join(given + judged)))
        self._is_built_on_others = bool(lab.builds_on)
        self._only_calls = notes_of(lab).only_calls

    def allows(self, text: str) -> bool:
        return self._secret.isdisjoint(_NAME.findall(text))

    def shows_only_clients(self, run: Recording) -> bool:
        """The messages of a service are the solution's own design."""
        return self._is_built_on_others and bool(run.clients)

    def events(self, run: Recording, with_saves: bool) -> list[Event]:
        events = [event for line in run.lines if (with_saves or not line.values("saved")) and (event := self._event(run, line))]
        return _first_round(run, events) if self._only_calls and events else events

    def _event(self, run: Recording, line: Line) -> Event | None:
        if self._only_calls:
            return Event(line, words) if line.machine >= 0 and (words := _call_in(line)) else None
        for _, operation, _ in line.values("operation"):
            return Event(line, f"begins {operation}")
        if line.values("returned"):
            return Event(line, "is done: " + line.text.removeprefix(f"{run.name_of(line.machine)}: "))
        if self.shows_only_clients(run) or line.machine < 0:
            return None
        if message := line.message:
            if line.part == "lost" and not run.clients:
                return None
            other = message.callee if line.part in ("sent", "replied", "lost") else message.caller
            value = {"sent": message.args, "arrived": message.args, "lost": ""}.get(line.part, message.reply)
            name = f"#{message.id} {message.method.rpartition('.')[2]}"
            copy = f" (a late copy of #{message.original})" if message.original and line.part == "arrived" else ""
            return Event(line, _VERBS[line.part].format(name, run.name_of(other)) + copy, plain_fields(value, self._given))
        return Event(line, words) if (words := self._words(line)) else None

    def _words(self, line: Line) -> str:
        if line.topic == "DISK":
            return "saves its state" if line.values("saved") else line.text
        if line.topic == "APLY":
            text = plain_fields(line.text, self._given).removesuffix(" []")
            return f"applies {text}" if re.match(r"(snapshot )?\d+/\d+", text) else f"tells its service: {text}"
        if line.topic == "CMND":
            return f"a call of the test: {plain_fields(line.text, self._given)}"
        return _fault_in(line)

    def picture(self, run: Recording, events: list[Event]) -> tuple[str, dict[int, int]]:
        """Returns the data of a picture that ends with the last event, and the number there of each line of the run."""
        only_clients, shown = self.shows_only_clients(run), {event.line.number: event for event in events}
        texts = {"": 0}
        numbers: dict[int, int] = {}
        rows = [row for row in run.first_rows if row[0] in (_OF_CLIENTS if only_clients else _DRAWN)]
        count = 0
        for line in run.lines[:events[-1].line.number + 1]:
            event = shown.get(line.number) or (self._event(run, line) if line.message else None)
            if event or count == 0 or (line.topic in ("NETW", "BOOT", "TEST") and not only_clients):
                rows.append(["line", line.nanos, line.machine, line.topic, texts.setdefault(event.text if event else "", len(texts))])
                count += 1
            numbers[line.number] = count - 1
            for row in line.rows:
                if only_clients and not (row[0] in _OF_CLIENTS or (row[0] == "change" and row[1] in run.clients)):
                    continue
                rows += self._drawn(run, row, event, texts)
        if not only_clients:
            rows += [["fact", table, machine, numbers[at], *rest] for _, (table, machine, at, *rest) in run.find("fact") if at in numbers]
        rows.append(["hot", [numbers[number] for number in shown]])
        return pack({"curve": [], "likely": -1, "test": "exercise"}, rows, list(texts)), numbers

    def _drawn(self, run: Recording, row: Row, event: Event | None, texts: dict[str, int]) -> list[Row]:
        if row[0] in ("sent", "answered"):  # without the place in the source
            return [[*row[:5], 0, len(event.fields)] if row[0] == "sent" else [*row[:2], len(event.fields)]] if event else []
        if row[0] == "log":  # without the judge's mark for a lost entry
            return [[*row[:4], [[term, texts.setdefault(plain_fields(run.texts[text], self._given), len(texts)), 0]
                                for term, text, _ in row[4]]]]
        if row[0] in _OF_MESSAGES:
            return [row] if not self._only_calls and (event or row[0] not in PARTS) else []
        return [row] if row[0] in _DRAWN else []


def _first_round(run: Recording, events: list[Event]) -> list[Event]:
    """A test may empty the disks for a new job. With a single machine, it logs a line when it goes back in time."""
    is_alone = len({event.line.machine for event in events}) == 1 and not any(line.message for line in run.lines)
    ends = (line.number for line in run.lines[events[0].line.number:] if line.values("empty") or (is_alone and line.topic == "TEST"))
    end = next(ends, len(run.lines))
    return [event for event in events if event.line.number < end]


def _fault_in(line: Line) -> str:
    """Some tests crash and boot their servers before the run begins."""
    faults = [_FAULTS.get((kind, number), "") for _, kind, number, _ in line.values("change")]
    return max(faults, default="") if line.nanos > _FIRST_BOOT else ""


def _call_in(line: Line) -> str:
    """An indented line is a step within a call, and so is the solution's own design."""
    if line.topic in ("DISK", "CMND"):
        return "" if line.text.startswith(" ") else line.text
    return "starts" if line.topic == "BOOT" and line.nanos > _FIRST_BOOT else _fault_in(line)


def without_repeats(events: list[Event]) -> list[Event]:
    """Leaves out what only repeats the last call between the same servers, or the last refusal of a command."""
    calls: dict[int, Message] = {}
    changing = set()
    for event in events:
        if message := event.line.message:
            calls[message.id] = message
            if event.line.values("change") or any(row[0] == "situation" and not row[1].startswith("fault.") for row in event.line.rows):
                changing.add(message.id)
    last: dict[tuple[int, int], Message] = {}
    repeats = set()
    for message in calls.values():
        before = last.get((message.caller, message.callee))
        if before and (before.method, before.args) == (message.method, message.args) and message.reply in ("", before.reply):
            repeats.add(message.id)
        else:
            last[message.caller, message.callee] = message
    if not calls or any(event.line.values("operation") for event in events):  # a client's retry matters
        return events
    repeats -= changing
    said = {(event.line.machine, event.text): event for event in reversed(events)}
    return [event for event in events if not (event.line.message and event.line.message.id in repeats)
            and (event.line.topic != "CMND" or event.line.rows or said[event.line.machine, event.text] is event)]
