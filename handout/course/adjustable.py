# Part of Raftlab, under the MIT License (see LICENSE).
"""What a course may change about each rule, from the lists kAdjustable that sim/world/adjustable.h explains."""

import re
from dataclasses import dataclass
from datetime import timedelta
from pathlib import Path

from handout.files import read_text
from handout.labs import Lab, lab_of
from handout.layout import matching
from handout.rules import Rule, load_tables
from handout.usage_error import UsageError

Value = int | timedelta  # of one limit

_ENTRY = re.compile(r"""\s* \{ (?P<name>k\w+), \s* \{ (?P<ranges>(?: \{[^{}]*\} ,? \s* )*) \}
                        (?: , \s* Off\{ (?P<tests>[^{}]*) \} )? \},""", re.VERBOSE)


@dataclass(frozen=True)
class Adjustable:
    rule: Rule
    ranges: dict[int, tuple[Value, Value]]  # by the number of the limit; the other limits are fixed
    may_be_off: bool
    tests: list[str]  # those that check nothing but budgets, among them this one
    shared_since: list[str]  # the stages of other labs whose pages list the rule

    @property
    def defaults(self) -> list[Value]:
        return [time_in(shown) or int(shown.replace(",", "")) for shown in self.rule.limits]

    def is_listed_for(self, stage: str, labs: list[Lab]) -> bool:
        """True if the page of the stage, or of an earlier stage of its lab, lists the rule."""
        stages = lab_of(stage, labs).stages
        return not {self.rule.stage, *self.shared_since}.isdisjoint(stages[:stages.index(stage) + 1])

    def holds_in(self, stage: str, labs: list[Lab]) -> bool:
        """When a test runs the code of a lab below, that lab's rules also apply."""
        below = [lab for lab in labs if lab.folder in lab_of(stage, labs).builds_on]
        return self.is_listed_for(stage, labs) or any(self.rule.stage in lab.stages for lab in below)


def time_in(text: str) -> timedelta | None:
    """Reads a time as the pages show it, such as "3 s" or "33.333 ms"."""
    found = re.fullmatch(r"(\d{1,9}(?:\.\d{1,6})?) ?(m?s)", text.strip(), re.ASCII)
    return timedelta(milliseconds=float(found[1]) * (1 if found[2] == "ms" else 1000)) if found else None


def load_adjustable(root: Path) -> dict[str, Adjustable]:
    """Returns an entry for each of Raftlab's rules, by its id. Most entries allow nothing."""
    tables = load_tables(root)
    listed = {name: entry for path in matching(root, "tests/*/rules.h") for name, entry in _entries_in(path).items()}
    found = {}
    for name, rule in tables.rules.items():
        entry = listed.get(name)
        ranges = re.findall(r"\{([^{}]*)\}", entry["ranges"]) if entry else []
        tests = entry["tests"] if entry else None
        found[rule.id] = Adjustable(rule, {at: _range_in(text) for at, text in enumerate(ranges) if text},
                                    tests is not None, re.findall(r"\w+\.\w+", tests or ""),
                                    [stage for stage, shared in tables.shared if shared == name])
    return found


def _entries_in(path: Path) -> dict[str, re.Match[str]]:
    """Returns them by the names of their rules, as in "raft_rules::kElection"."""
    text = re.sub(r"//.*", "", read_text(path))
    table = re.search(r"namespace (?:\w+::)*(\w+) \{.*?kAdjustable\[\] = \{(.*?)\};", text, re.DOTALL)
    if table is None:
        return {}
    if _ENTRY.sub("", table[2]).strip():
        raise UsageError(f"{path}: an entry of kAdjustable is malformed; see sim/world/adjustable.h.")
    return {f"{table[1]}::{entry['name']}": entry for entry in _ENTRY.finditer(table[2])}


def _range_in(text: str) -> tuple[Value, Value]:
    def value_of(literal: str) -> Value:
        time = re.search(r"absl::(\w+)\((\d+)\)", literal)
        return timedelta(**{time[1].lower(): int(time[2])}) if time else int(literal)

    least, most = text.replace("'", "").split(",")
    return value_of(least), value_of(most)
