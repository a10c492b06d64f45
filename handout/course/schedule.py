# Part of Raftlab, under the MIT License (see LICENSE).
"""The assignments of a course, their dates and the late policy, as course.toml states them."""

import re
from collections.abc import Collection
from dataclasses import dataclass
from datetime import date, datetime, time, tzinfo
from zoneinfo import ZoneInfo, available_timezones

from handout.assignments import key_of
from handout.course import marking
from handout.course.entries import Mistake, Table, nearest, text_in

_ASSIGNMENT_KEYS = ("name", "stages", "due", "last_day", *marking.KEYS)
# Each key of [late], with its largest value. The grader knows it as the row of deadlines.csv with the same words.
_LATE_KEYS = {"percent_a_day": 100, "free_days": 1000, "grace_minutes": 24 * 60}
_ORDER_KEY = "free_days_order"
# The orders of grading/gradebook/policy/free_days_order.h, as the course's website explains them.
FREE_DAYS_ORDERS = {
    "deadline": "Free days are applied automatically to late assignments, in the order of their deadlines. "
                "A late resubmission uses them only if they would not save more test points on a later assignment.",
    "protect-total": "Free days are applied automatically, and move between assignments where that keeps a late "
                     "submission from lowering your total. The score of an earlier assignment can then drop."}
_DATE = re.compile(r"\d{4}-\d\d-\d\d([ T]\d\d:\d\d(:\d\d)? ?(Z|[-+]\d\d:\d\d)?)?")


@dataclass(frozen=True)
class Assignment:
    """The same type as in tools/runner/results/assignment.h."""

    name: str
    stages: list[str]  # in the order of the semester
    weight: float  # percent of the course
    due: datetime | None  # its last second, with a zone
    last_day: datetime | None
    by_hand: marking.Marking

    def as_json(self) -> dict[str, object]:
        first = self.due or self.last_day
        return {"name": self.name, "stages": self.stages, "weight": self.weight, "is_of_course": True,
                "due": int(self.due.timestamp()) if self.due else 0,
                "last_day": int(self.last_day.timestamp()) if self.last_day else 0,
                "time_zone": _name_of_zone(first) if first else ""}


@dataclass(frozen=True)
class Schedule:
    assignments: list[Assignment]  # only the stated ones; each other stage is an assignment alone
    late: dict[str, float]  # only the stated numbers of [late]
    time_zone: str  # empty if the course does not say
    free_days_order: str = ""  # likewise

    def explained(self, late_policy: str) -> str:
        """Adds the order of free days to the words of late_policy_in(), again without a final period."""
        if not self.free_days_order or not self.late.get("free_days"):
            return late_policy
        return f"{late_policy}. {FREE_DAYS_ORDERS[self.free_days_order]}".removesuffix(".")


def read_schedule(table: Table, shares: dict[str, float], top_keys: Collection[str]) -> Schedule:
    """`top_keys` belong to the top of the file, so one of them in a table is probably misplaced."""
    zone_name = text_in(table, "time_zone", "")
    zone = _zone(zone_name) if "time_zone" in table else None
    entries = table.get("assignments", [])
    if not isinstance(entries, list) or not all(isinstance(entry, dict) for entry in entries):
        raise Mistake("begin each assignment with the line [[assignments]], in double brackets.")
    assignments = []
    for entry in entries:
        _check_keys(entry, "[[assignments]]", _ASSIGNMENT_KEYS, top_keys)
        assignments.append(_assignment(entry, shares, zone))
    _check_they_differ(assignments, shares)
    return Schedule(assignments, _late(table, top_keys), zone_name, _free_days_order(table))


def _check_keys(table: Table, title: str, valid: Collection[str], top_keys: Collection[str]) -> None:
    for key in table:
        if key in valid:
            continue
        if key in top_keys:
            raise Mistake(f"{key} appears below {title}, so it belongs to that table; move it to the top of the file.")
        if key in ("weight", "share"):
            raise Mistake(f"{title} has no key {key}: an assignment weighs as much as its stages in [stages].")
        raise Mistake(f"{title} has no key {key}; the nearest is {nearest(key, valid)}.")


def _zone(name: str) -> tzinfo:
    try:
        return ZoneInfo(name)
    except (KeyError, ValueError, OSError) as error:
        if len(name) <= 4 and name.isalpha():  # the zone with the most similar name is somewhere else
            raise Mistake(f'there is no time zone {name!r}; write a name such as "America/Los_Angeles" or "UTC", '
                          'or "Etc/GMT+12" for Anywhere on Earth.') from error
        known = available_timezones() or {"UTC"}
        raise Mistake(f"there is no time zone {name!r}; the nearest is {nearest(name[:100], known)}.") from error


def _name_of_zone(moment: datetime) -> str:
    """Abseil, which the grader uses, has this name for a fixed offset."""
    offset = moment.strftime("%z")
    return moment.tzinfo.key if isinstance(moment.tzinfo, ZoneInfo) else f"Fixed/UTC{offset[:3]}:{offset[3:5]}:00"


def _assignment(entry: Table, shares: dict[str, float], zone: tzinfo | None) -> Assignment:
    named = entry.get("stages")
    if not isinstance(named, list) or not named or not all(isinstance(stage, str) for stage in named):
        raise Mistake('each assignment needs its stages, as in stages = ["2A", "2B"].')
    for stage in named:
        if stage not in shares:
            raise Mistake(f"an assignment has {stage}, which is not in [stages]; "
                          f"the nearest is {nearest(stage, shares)}.")
    stages = [stage for stage in shares if stage in named]
    name = text_in(entry, "name", "+".join(stages)).strip()
    if not key_of(name) or re.search("[\0-\x1f\x7f=]", name):
        raise Mistake(f"the name of the assignment {'+'.join(stages)} needs a letter or a digit, "
                      'and one line without "=".')
    due, last_day = (_last_second(entry[key], f"{key} of {name}", zone) if key in entry else None
                     for key in ("due", "last_day"))
    if due and last_day and last_day < due:
        raise Mistake(f"the last_day of {name} is before its due date.")
    return Assignment(name, stages, sum(shares[stage] for stage in stages), due, last_day,
                      marking.read_marking(entry, name, stages))


def _last_second(value: object, what: str, zone: tzinfo | None) -> datetime:
    """As in deadlines.csv, 23:59 includes that whole minute, and a date alone includes that whole day."""
    if isinstance(value, str) and (form := _DATE.fullmatch(value.strip())):
        try:
            value = datetime.fromisoformat(form[0][:11] + form[0][11:].replace(" ", "")) if form[1] else \
                date.fromisoformat(form[0])
        except ValueError as error:
            raise Mistake(f"{what} is {value}, and there is no such date or time.") from error
    if not isinstance(value, date) or not 2000 <= value.year < 3000:
        raise Mistake(f'{what} is {value}; write it as in "2026-10-01 23:59".')
    moment = value if isinstance(value, datetime) else datetime.combine(value, time(23, 59))
    moment = moment.replace(second=moment.second or 59, microsecond=0)
    if moment.tzinfo:
        return moment.astimezone(zone) if zone else moment
    if not zone:
        raise Mistake(f'{what} has no time zone; write a line such as time_zone = "Europe/Berlin" '
                      "at the top of the file.")
    return moment.replace(tzinfo=zone)


def _check_they_differ(assignments: list[Assignment], shares: dict[str, float]) -> None:
    # The tables read "Lab 2A" as the stage 2A, so no other assignment may have such a name.
    meanings = {key_of(word + stage): [stage] for stage in shares for word in ("", "lab", "stage", "deadline")}
    homes: dict[str, str] = {}
    for assignment in assignments:
        for stage in assignment.stages:
            if stage in homes:
                raise Mistake(f"{stage} is in the assignments {homes[stage]} and {assignment.name}, "
                              "but a stage can be in only one.")
            homes[stage] = assignment.name
        meant = meanings.setdefault(key_of(assignment.name), assignment.stages)
        if meant != assignment.stages:
            raise Mistake(f"the name {assignment.name} stands for {'+'.join(meant)} already; "
                          f"give {'+'.join(assignment.stages)} another one.")


def _free_days_order(table: Table) -> str:
    entries = table.get("late")
    if not isinstance(entries, dict) or _ORDER_KEY not in entries:
        return ""
    order = entries[_ORDER_KEY]
    if not isinstance(order, str) or order not in FREE_DAYS_ORDERS:
        names = " or ".join(f'"{name}"' for name in FREE_DAYS_ORDERS)
        raise Mistake(f"{_ORDER_KEY} in [late] must be {names}, not {order!r}.")
    return order


def _late(table: Table, top_keys: Collection[str]) -> dict[str, float]:
    entries = table.get("late", {})
    if not isinstance(entries, dict):
        raise Mistake("late must be a table: write [late], followed by lines such as percent_a_day = 10.")
    _check_keys(entries, "[late]", [*_LATE_KEYS, _ORDER_KEY], top_keys)
    entries = {key: value for key, value in entries.items() if key != _ORDER_KEY}
    for key, value in entries.items():
        is_number = isinstance(value, int | float) and not isinstance(value, bool)
        if not is_number or not 0 <= value <= _LATE_KEYS[key]:
            raise Mistake(f"{key} in [late] needs a number from 0 to {_LATE_KEYS[key]}, not {value!r}.")
    if 0 < entries.get("percent_a_day", 0) < 1:
        raise Mistake("percent_a_day in [late] is less than 1%; write 10 for a tenth of the points.")
    return {key: float(value) for key, value in entries.items()}
