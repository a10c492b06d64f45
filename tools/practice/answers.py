# Part of Raftlab, under the MIT License (see LICENSE).
"""Finds the events that are right answers of an exercise. Numbers are lines of the run."""

from tools.practice.events import Event
from tools.practice.recording import Line, Recording

_ONE_STEP, _ONE_HEARTBEAT = 50_000, 250_000_000  # nanoseconds


def first_difference(ours: list[Event], theirs: list[Event]) -> int:
    """Returns the line of our first event that the other run does not have, or -1."""
    return next((one.line.number for one, other in zip(ours, theirs) if (one.line.machine, one.text) != (other.line.machine, other.text)), -1)


def _kind(line: Line) -> tuple[str, str]:
    return line.topic, line.message.method if line.message else ""


def offence_in(failed: Recording) -> tuple[int, list[int]]:
    """Returns the line that the judge objects to, and the lines that it contradicts."""
    for _, (marks,) in failed.find("marks"):
        if marks:
            return marks[-1], marks[:-1]
    returns, open_ = {}, {}
    for line in failed.lines:
        open_.update({machine: number for machine, _, number in line.values("operation")})
        returns.update({open_.get(machine): line.number for machine, _ in line.values("returned")})
    for _, (culprit, witness) in failed.find("break"):
        if culprit >= 0:
            return returns.get(culprit, -1), [returns[number] for number in witness if number in returns]
    return len(failed.lines) - 2, []


def same_action(events: list[Event], first: int, offence: int) -> list[int]:
    """Returns the right answers: the machine's actions in this step from line `first` on, and the arrivals of their messages."""
    wrong = next((event for event in events if event.line.number == offence and event.is_action), None)
    if wrong is None:
        return []
    step = [event for event in events if event.line.machine == wrong.line.machine and abs(event.line.nanos - wrong.line.nanos) < _ONE_STEP]
    lines = {offence}
    for event in step:
        line = event.line
        if wrong.line.values("returned"):  # the answer that the operation returns
            if line.message and line.part == "replied" and line.number < offence:
                lines |= {line.number, line.message.lines["answered"]}
        elif event.is_action and line.number >= first and (line.number <= offence or _kind(line) == _kind(wrong.line)):
            lines.add(line.number)
            if line.message:
                lines.add(line.message.lines.get("arrived" if line.part == "sent" else "replied", offence))
    return sorted(lines & {event.line.number for event in events})


def other_signs(events: list[Event], accepted: list[int]) -> list[int]:
    """A wrong commit shows in two ways: the server applies the entry, and it sends the commit index. Returns the first of each."""
    wrong = [event.line for event in events if event.line.number in accepted and event.is_action]
    index = min((number for line in wrong for kind in ("applied", "commit") for number in _indices_in(line, kind)), default=0)
    own = [event for event in events if index and event.line.machine == wrong[0].machine and event.line.number >= wrong[0].number]
    signs = []
    for kind in ("applied", "commit"):
        if sign := next((event.line for event in own if max(_indices_in(event.line, kind), default=0) >= index), None):
            signs += same_action(events, sign.number, sign.number) if sign.nanos - wrong[0].nanos < _ONE_HEARTBEAT else []
    return signs


def _indices_in(line: Line, change: str) -> list[int]:
    return [number for _, kind, number, _ in line.values("change") if kind == change]
