# Part of Raftlab, under the MIT License (see LICENSE).
"""A random plan for lab 1, written as course.toml or as rows of deadlines.csv."""

import json
from collections.abc import Mapping
from dataclasses import dataclass
from datetime import datetime, timedelta
from random import Random
from zoneinfo import ZoneInfo

from submissions import STAGES

_GROUPINGS = ["1A 1B 1C", "1A 1B 1C", "1A+1B 1C", "1A 1B+1C", "1A+1B+1C"]
_NAMES = ["Server", "Warm-up", "Lost messages", "Key/Value Store", "Locks", "Übung", "Milestone 2", "C++ RPC"]
_ZONES = ["UTC", "Europe/Berlin", "America/Los_Angeles", "Asia/Kolkata"]


def _stated(settings: Mapping[str, object]) -> dict[str, object]:
    """Leaves out each setting that is None, so that the releases' defaults are compared too."""
    return {key: value for key, value in settings.items() if value is not None}


@dataclass(frozen=True)
class Assignment:
    name: str
    stages: list[str]
    due: datetime
    last_day: datetime | None
    manual_points: int

    @property
    def key(self) -> str:
        return "+".join(self.stages)

    def as_toml(self) -> list[str]:
        lines = ["[[assignments]]", f'name = "{self.name}"', f"stages = {json.dumps(self.stages)}",
                 f'due = "{self.due:%Y-%m-%d %H:%M}"']
        if self.last_day:
            lines += [f'last_day = "{self.last_day:%Y-%m-%d}"']
        if self.manual_points:
            lines += ["[[assignments.parts]]", 'name = "design"', f"points = {self.manual_points}",
                      'rubric.no-figure = { points = 2, text = "No figure shows the messages." }']
        return lines


class Syllabus:
    def __init__(self, random: Random, with_marks: bool) -> None:
        self.zone = random.choice(_ZONES)
        first, second = sorted(random.sample(range(5, 100, 5), 2))
        self.weights = dict(zip(STAGES, [first, second - first, 100 - second]))
        late = {"percent_a_day": random.choice([None, 0, 5, 10, 10, 12.5, 25, 50]),
                "free_days": random.choice([0, 1, 2, 4, 6]), "grace_minutes": random.choice([0, 0, 15, 120]),
                "free_days_order": random.choice([None, "deadline", "protect-total"])}
        self.late = _stated(late)
        self.dropped = random.sample(["Kv1A.Speed", "Kv1B.LateCopy"], random.randrange(3))
        self.points = {test: random.randrange(30)
                       for test in random.sample(["Kv1A.Versions", "Kv1B.LostReply"], random.randrange(3))}
        self.assignments = []
        due = datetime(2025, 10, 15, 23, 59, tzinfo=ZoneInfo(self.zone))  # daylight saving time ends in these weeks
        for group, name in zip(random.choice(_GROUPINGS).split(), random.sample(_NAMES, len(STAGES))):
            due += timedelta(days=random.randint(3, 10))
            last_day = random.choice([None, None, due + timedelta(days=random.randint(1, 6))])
            manual_points = random.choice([10, 20, 40]) if with_marks else 0
            self.assignments.append(Assignment(name, group.split("+"), due, last_day, manual_points))
        self.has_zone_row = random.random() < 0.5  # in deadlines.csv, whose times then need no offsets

    def time_text(self, time: datetime) -> str:
        """Returns the time as a cell of deadlines.csv."""
        return (time.replace(tzinfo=None) if self.has_zone_row else time).isoformat(" ", "minutes")

    def as_toml(self, limits: Mapping[str, object] | None = None, **settings: object) -> str:
        head = _stated({"name": "Systems", "time_zone": self.zone, "dropped": self.dropped, **settings})
        lines = [f"{key} = {json.dumps(value)}" for key, value in head.items()]
        tables: dict[str, Mapping[str, object]] = {"stages": self.weights, "points": self.points, "late": self.late}
        if limits:
            tables["limits"] = {json.dumps(rule): value for rule, value in limits.items()}
        for title, table in tables.items():
            lines += [f"[{title}]", *(f"{key} = {json.dumps(value)}" for key, value in table.items())]
        return "\n".join(lines + [line for assignment in self.assignments for line in assignment.as_toml()]) + "\n"

    def as_deadlines(self) -> list[list[str]]:
        rows = [[key.replace("_", " "), "", str(value)] for key, value in self.late.items()]
        for assignment in self.assignments:
            rows.append([assignment.key, "", self.time_text(assignment.due)])
            if assignment.last_day:
                rows.append([f"last day {assignment.key}", "", self.time_text(assignment.last_day)])
        return rows
