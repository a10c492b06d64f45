# Part of Raftlab, under the MIT License (see LICENSE).
"""Moments for an interview: a request arrives at a student's server in a named situation, and the server answers."""

from dataclasses import dataclass

from handout.labs import Lab
from tools.practice.facts import Exchange, State, false_facts
from tools.practice.material import draw, notes_of, shuffled, stages_through
from tools.practice.programs import Tester
from tools.practice.recording import Line, Recording

WANTED = 4
_TRIES, _MOST_RUNS, _MOST_HANGS = 3, 30, 2  # for one situation; for one student


@dataclass(frozen=True)
class Moment(Exchange):
    situation: str
    test: str
    seed: int
    seconds: float
    saves: int  # between the request and the reply
    logged: list[str]  # the student's own lines in that time
    broken_rule: str  # by this run, at any time; empty if it passes
    failure: str
    fails_here: bool


def moments_of(lab: Lab, stage: str, tester: Tester, chance: str) -> list[Moment]:
    """Takes the situations of this stage first, and then those of earlier stages."""
    notes, stages = notes_of(lab).moments, stages_through(lab, stage)
    tests = {test["name"] for test in tester.ask("--list") if test["stage"] in stages and not test["hidden"]}
    situations = [it for it in tester.ask("--list-situations") if it["id"] in notes and it["stage"] in stages]
    situations = sorted(shuffled(situations, chance), key=lambda it: -stages.index(it["stage"]))
    found: list[Moment] = []
    runs = hangs = 0
    for situation in situations:
        id_, directed = situation["id"], shuffled([test for test in situation["tests"] if test in tests], chance)
        for attempt, test in enumerate((directed * _TRIES)[:_TRIES]):
            if len(found) == WANTED or runs == _MOST_RUNS or hangs == _MOST_HANGS:
                return found
            run = tester.record(test, 1 + draw(9999, chance, id_, attempt))
            runs += 1
            hangs += run is None or run.about["verdict"] == "hang"
            moment = moment_in(run, id_) if run else None
            if moment and is_explained(moment, notes[id_]):
                found.append(moment)
                break
    return found


def is_explained(moment: Moment, note: dict[str, str]) -> bool:
    """True if the note's answer is about this moment. A design may do something unusual, and a wrong one breaks the rule."""
    if false_facts(moment, note.get("given", "")):
        return False
    return moment.fails_here or not false_facts(moment, note.get("answer", ""))


def moment_in(run: Recording, situation: str) -> Moment | None:
    """Returns None unless the recording shows the server's state and its answer beyond doubt."""
    lines = [run.lines[at] for at, (id_,) in run.find("situation") if id_ == situation]
    message = lines[0].message if lines and lines[0].part in ("arrived", "answered") else None
    if message is None or not {"arrived", "answered"} <= message.lines.keys():
        return None
    first, last = message.lines["arrived"], message.lines["answered"]
    own = [line for line in run.lines[:last] if line.machine == message.callee]
    if any(_disturbs(line, first, run.lines[last].nanos) for line in own) or _has_silent_save(own, first):
        return None
    before, after = state_at(run, message.callee, first), state_at(run, message.callee, last)
    replies = run.lines[last].values("reply")
    marks = [marks[-1] for _, (marks,) in run.find("marks") if marks]
    if not replies or (replies[0][1] < before.term and marks != [last]):
        return None
    term, entries = next((row[2:4] for _, row in run.find("request") if row[0] == (message.original or message.id)), (0, 0))
    if after.term > max(before.term, term):  # no message had shown the server's term
        return None
    between = [line for line in own if line.number > first]
    is_failed = run.about["verdict"] not in ("pass", "skip")
    return Moment(message, entries, before, after, is_yes=replies[0][2], situation=situation, test=run.about["test"],
                  seed=run.about["seed"], seconds=run.lines[first].nanos / 1e9,
                  saves=sum(bool(line.values("saved")) for line in between),
                  logged=[line.text for line in between if not line.rows and line.topic not in ("DISK", "APLY", "NETW", "CMND")],
                  broken_rule=run.about["headline"]["rule_id"] if is_failed else "",
                  failure=run.about["headline"]["event"] if is_failed else "", fails_here=is_failed and marks == [last])


def _disturbs(line: Line, arrival: int, now: int) -> bool:
    """True if the server works on something else at the same time."""
    if line.number > arrival:
        return line.part in ("arrived", "replied") or bool(line.values("state"))
    if line.number == arrival or line.part != "arrived" or line.message is None:
        return False
    return line.message.lines.get("answered", arrival + 1) > arrival and now - line.nanos < 1e9


def _has_silent_save(own: list[Line], arrival: int) -> bool:
    """True if the server has saved since its last message. Then its messages may show an old state."""
    signs = [line for line in own if line.number < arrival and (line.part in ("sent", "answered") or line.values("saved"))]
    return bool(signs and signs[-1].values("saved"))


def state_at(run: Recording, machine: int, last: int) -> State:
    state = State()
    for line in run.lines[:last + 1]:
        for kind, *values in line.rows:
            if values[:1] != [machine]:
                continue
            if kind == "empty":
                state = State()
            elif kind == "state":
                state.role, state.term, state.vote, commit = values[1:]
                state.commit = max(state.commit, commit)
            elif kind == "log":
                state.log[values[1]:] = [0] * values[2] + [term for term, _, _ in values[3]]
            elif kind == "saved":
                state.disk = run.texts[values[1]]
            elif kind == "change" and values[1] == "snapshot":
                state.snapshot = values[2]
            elif kind == "change" and values[1] == "applied":
                state.commit = max(state.commit, values[2])
            elif kind == "change" and values[1:3] == ["power", 1]:
                state.role, state.commit, state.restarts = "follower", 0, state.restarts + 1
    return state
