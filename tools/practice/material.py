# Part of Raftlab, under the MIT License (see LICENSE).
"""The things that a lab offers: its known bugs, its rules, and the notes in known_bugs/practice.json."""

import hashlib
import json
from collections.abc import Iterable
from dataclasses import dataclass, field
from pathlib import Path
from typing import TypeVar

from grading.known_bugs.edits import FIRST_LINE
from handout.labs import Lab
from handout.rules import Rule, load_tables
from handout.usage_error import UsageError

T = TypeVar("T")
_ABOUT_AN_EVENT = ("safety", "linearizability", "contract")  # verdicts; a late answer has no single event


@dataclass(frozen=True)
class Bug:
    name: str
    header: dict[str, str]  # docs/known-bugs.md has the keys
    edits: str

    @property
    def hard(self) -> int:
        return {"2": 2, "3": 3}.get(self.header.get("Hard", ""), 1)

    @property
    def rules(self) -> list[str]:
        return self.header.get("Reported as", "").replace(",", " ").split()

    @property
    def witness(self) -> list[str]:
        """The name of its test, if it has a witness."""
        return self.header.get("Witness", "").split()[:1]


@dataclass(frozen=True)
class Notes:
    """README.md explains the fields."""

    bugs: dict[str, list[str]] | None = None
    legend: dict[str, str] = field(default_factory=dict)
    only_calls: bool = False
    unclear: list[str] = field(default_factory=list)
    overlaps: list[list[str]] = field(default_factory=list)
    commits: list[str] = field(default_factory=list)
    remarks: dict[str, str] = field(default_factory=dict)
    alarms: dict[str, dict[str, str]] = field(default_factory=dict)
    moments: dict[str, dict[str, str]] = field(default_factory=dict)

    def overlap(self, one: str, other: str) -> bool:
        """Can one event violate both rules? A case of a rule counts as that rule."""
        both = {without_case(one), without_case(other)}
        return len(both) == 1 or any(both <= set(map(without_case, group)) for group in self.overlaps)


def without_case(rule_id: str) -> str:
    """raft.one-vote.late is a case of raft.one-vote (sim/rule.h)."""
    return ".".join(rule_id.split(".")[:2])


def folder_of(lab: Lab) -> Path:
    return lab.home / "tests" / lab.folder / "known_bugs"


def notes_of(lab: Lab) -> Notes:
    path = folder_of(lab) / "practice.json"
    try:
        return Notes(**json.loads(path.read_bytes())) if path.exists() else Notes()
    except (ValueError, TypeError) as error:
        raise UsageError(f"{path} cannot be read: {error}.") from error


def bugs_of(lab: Lab, stage: str) -> list[Bug]:
    """Returns the stage's known bugs that are edits of the reference."""
    bugs = []
    for path in sorted(folder_of(lab).glob("*.bug")):
        text = path.read_text(encoding="utf-8-sig", errors="replace")
        end = first.start() if (first := FIRST_LINE.search(text)) else len(text)
        fields = (line.partition(":") for line in text[:end].splitlines())
        bugs.append(Bug(path.stem, {key.strip(): value.strip() for key, _, value in fields}, text[end:]))
    return [bug for bug in bugs if bug.header.get("Stage") == stage and "Builds on" not in bug.header]


def stages_through(lab: Lab, stage: str) -> list[str]:
    return lab.stages[:lab.stages.index(stage) + 1]


def clear_rules(lab: Lab, stage: str) -> list[Rule]:
    """Returns the rules up to this stage that a single event of an exercise can break."""
    tables, notes = load_tables(lab.root), notes_of(lab)
    verdicts = (*_ABOUT_AN_EVENT, "liveness") if notes.only_calls else _ABOUT_AN_EVENT  # a call may fail
    rules = {rule.id: rule for name in stages_through(lab, stage) for rule in tables.of_stage(name)}
    return [rule for rule in rules.values()
            if rule.verdict in verdicts and {rule.id, without_case(rule.id)}.isdisjoint(notes.unclear)]


def wrong_choices(rule_id: str, rules: Iterable[Rule], notes: Notes) -> list[Rule]:
    """Returns the rules that an event cannot violate together with this one.

    A main task is about a whole run, which may well lack it. So it is never a wrong answer.
    """
    return [it for it in rules if it.kind != "main task" and not notes.overlap(it.id, rule_id)]


def sentence_of(rule: Rule) -> str:
    return rule.sentence.format(*rule.limits)


def draw(count: int, *words: object) -> int:
    """Returns a number below `count`. The same words give the same number in each version of Python."""
    return int.from_bytes(hashlib.sha256("\0".join(map(str, words)).encode(errors="replace")).digest(), "big") % count


def shuffled(items: Iterable[T], *words: object) -> list[T]:
    return [item for _, item in sorted(enumerate(items), key=lambda pair: draw(2**64, pair[0], *words))]
