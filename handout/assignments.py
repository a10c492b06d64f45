# Part of Raftlab, under the MIT License (see LICENSE).
"""The assignments in a course.json, as students see them. `status`, `submit`, `next` and the website all ask here."""

from __future__ import annotations

import re
import unicodedata
from collections.abc import Mapping
from datetime import datetime, timedelta, timezone, tzinfo
from typing import Any, NamedTuple


class Assignment(NamedTuple):
    name: str
    stages: list[str]
    due: str  # as in "Thu 2026-10-08 23:59 CEST"; empty if there is no such date
    last_day: str
    marking: str  # see marking_text()

    @property
    def terms(self) -> str:
        """The dates never appear without the documents and the manually graded parts."""
        parts = [f"due {self.due}" if self.due else "", f"last day {self.last_day}" if self.last_day else ""]
        dates = ", ".join(filter(None, parts)) or "no date"
        return f"{dates}; {self.marking}" if self.marking else dates

    @property
    def summary(self) -> str:
        return f"Assignment {self.name}: {self.terms}."


def assignments_in(course: Mapping[str, Any]) -> list[Assignment]:
    """Returns those that the course states. Each other stage is an assignment alone, without a date."""
    markings = {marking["assignment"]: marking_text(marking) for marking in course.get("markings", [])}
    return [Assignment(printable(entry["name"]), list(entry["stages"]), _time_of(entry["due"], entry["time_zone"]),
                       _time_of(entry["last_day"], entry["time_zone"]), markings.get(entry["name"], ""))
            for entry in course.get("grading", {}).get("assignments", [])]


def marking_text(marking: Mapping[str, Any]) -> str:
    """Returns words such as "tests 80, design 20 points; students hand in DESIGN.md"."""
    points = [f"tests {100 - sum(part['points'] for part in marking['parts']):g}",
              *(f"{part['name']} {part['points']:g}" for part in marking["parts"])]
    documents = f"; students submit {', '.join(marking['documents'])}" if marking["documents"] else ""
    return printable(f"{', '.join(points)} points{documents}")


def key_of(name: str) -> str:
    """Names are compared without letter case, spaces and punctuation, as by KeyOf() in grading/tables/text.h."""
    return "".join(letter for letter in unicodedata.normalize("NFKC", name).casefold() if letter.isalnum())


def late_policy_in(course: Mapping[str, Any]) -> str:
    """Returns words such as "10 percent a day, 3 free days", or ""."""
    late = course.get("grading", {}).get("late", [])
    rules = [f"{entry['value']:g} {printable(entry['what'])}" for entry in late]
    return ", ".join(rule.removesuffix("s") if rule.startswith("1 ") else rule for rule in rules)


def note_on_raft(course: Mapping[str, Any], page: str = "the page of 2D") -> str:
    """Returns a sentence for students if the course grades their services on our Raft; otherwise ""."""
    if course.get("raft") != "reference":
        return ""
    return ("Your course grades the labs that build on Raft with our Raft, while your tests run on yours. "
            f"So rely only on what {page} lets a service assume.")


def printable(text: str) -> str:
    return "".join(character if character.isprintable() else "\ufffd" for character in text)


def _time_of(seconds: int, zone: str) -> str:
    return f"{datetime.fromtimestamp(seconds, _zone_named(zone)):%a %Y-%m-%d %H:%M %Z}" if seconds else ""


def _zone_named(name: str) -> tzinfo:
    """A machine without the package tzdata shows the same moment in UTC."""
    from zoneinfo import ZoneInfo  # only a course with dates needs it

    try:
        if fixed := re.fullmatch(r"Fixed/UTC([-+])(\d\d):(\d\d):00", name):
            offset = timedelta(hours=int(fixed[2]), minutes=int(fixed[3]))
            return timezone(-offset if fixed[1] == "-" else offset)
        return ZoneInfo(name)
    except (KeyError, ValueError, OSError):
        return timezone.utc
