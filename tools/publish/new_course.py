# Part of Raftlab, under the MIT License (see LICENSE).
"""`./lab course --new`: writes a course's folder from one of the plans of docs/planning.md."""

import os
import secrets
import shlex
from datetime import date, timedelta
from pathlib import Path
from string import Template
from typing import NamedTuple
from zoneinfo import available_timezones

from handout.course.entries import nearest
from handout.course.model import KEY
from handout.files import Files, read_text, write_files, write_whole
from handout.private import make_private_folder
from handout.problem import COMMAND, Problem
from tools.launcher.call import Call

_TEMPLATES = Path(__file__).with_name("templates")
_EXAMPLE = "tests/kvserver/kv_1a_example_hidden_test.cc"


class Part(NamedTuple):
    stage: str
    last_week: int
    lecture: str
    shares: dict[str, int]  # percent of the course, in each plan that has the stage


_PARTS = [
    Part("1A", 1, "Remote calls", {"10": 4, "14": 3}),
    Part("1B", 2, "Lost messages, and retries", {"10": 6, "14": 4}),
    Part("2A", 3, "Leaders and terms", {"10": 15, "14": 10}),
    Part("2B", 5, "A replicated log", {"10": 20, "14": 15}),
    Part("2C", 6, "Crashes and disks", {"10": 15, "14": 10}),
    Part("3A", 8, "Linearizability", {"10": 20, "14": 15}),
    Part("2D", 9, "Snapshots", {"10": 10, "14": 8}),
    Part("3B", 10, "Services with snapshots", {"10": 10, "14": 7}),
    Part("4A", 11, "Shards", {"14": 8}),
    Part("4B", 14, "Moving data between groups", {"14": 20}),
]


def write_course(call: Call) -> None:
    line = call.line
    folder, plan = Path(line.value("FOLDER")), line.value("--weeks") if "--weeks" in line.values else "10"
    if plan not in _PARTS[0].shares:
        raise Problem(f"--weeks {plan}: our plans have {' or '.join(_PARTS[0].shares)} weeks.")
    first_day = _date_of(line.value("--first-day")) if "--first-day" in line.values else None
    zone = _zone_of(line.value("--time-zone")) if "--time-zone" in line.values else _zone_of_machine()
    if os.path.lexists(folder) and (not folder.is_dir() or any(folder.glob("[!.]*"))):
        raise Problem(f"{folder} exists already and is not an empty folder; name a new one.")
    make_private_folder(folder)
    write_files(folder, files_of_plan(plan, first_day, zone))
    write_whole(folder / KEY, f"{secrets.token_hex(32)}\n".encode(), private=True)
    launcher = os.environ.get(COMMAND, "./lab")
    quoted = shlex.quote(str(folder))
    dates = f"Its dates are in the zone {zone}." if first_day else "It has no dates, because --first-day was not given."
    print(f"{folder} has a course of {plan} weeks, in which stage 1A is released. {dates}\n"
          f"Write its name into {folder / 'course.toml'}. {_EXAMPLE} is a hidden test that counts.\n"
          "Then build the students' archive in a clone, give them the website, and grade their work:\n\n"
          "  LAB_CONDA=1 ./lab install\n"
          f"  ./lab package --portable && cp build/packages/raftlab-linux-*.tar.gz {quoted}/\n"
          f"  {launcher} site --course {quoted} --out site/\n"
          f"  {launcher} grade submissions/ --stages 1A --course {quoted} --out grades/")


def files_of_plan(plan: str, first_day: date | None, zone: str) -> Files:
    parts = [part for part in _PARTS if plan in part.shares]
    weeks = [_weeks(before + 1, part.last_week) for before, part in zip([0, *(it.last_week for it in parts)], parts)]
    values = {
        "zone": zone,
        "stages": "\n".join(f"{part.stage} = {part.shares[plan]:<3}  # {part.lecture.lower()}" for part in parts),
        "assignments": "\n\n".join(_assignment(part, first_day) for part in parts),
        "weeks": "\n".join(f"| {text} | {part.lecture} | [{part.stage}]({part.stage}.md) |"
                           for text, part in zip(weeks, parts))}
    return {path: Template(read_text(_TEMPLATES / f"{Path(path).name}.in")).substitute(values)
            for path in ("course.toml", "handout/pages/weeks.md", _EXAMPLE)}


def _assignment(part: Part, first_day: date | None) -> str:
    if first_day is None:
        due = f'# due = "YYYY-MM-DD 23:59"   # the end of week {part.last_week}'
    else:
        due = f'due = "{first_day + timedelta(weeks=part.last_week, days=-1)} 23:59"   # week {part.last_week}'
    return f'[[assignments]]\nstages = ["{part.stage}"]\n{due}'


def _weeks(first: int, last: int) -> str:
    return str(first) if first == last else f"{first} {'and' if first + 1 == last else 'to'} {last}"


def _date_of(word: str) -> date:
    mistake = Problem(f"--first-day {word}: write the year, the month and the day, as in 2027-09-06.")
    try:
        day = date.fromisoformat(word)
    except ValueError as error:
        raise mistake from error
    if not 2000 <= day.year < 2999:  # course.toml takes no other dates
        raise mistake
    return day


def _zone_of(word: str) -> str:
    known = available_timezones() or {"UTC"}
    if word not in known:
        raise Problem(f"--time-zone {word}: there is no such zone; the nearest is {nearest(word, known)}.")
    return word


def _zone_of_machine() -> str:
    """Python has no name for the local zone. The C library takes TZ, and otherwise the link /etc/localtime."""
    link = os.readlink("/etc/localtime") if os.path.islink("/etc/localtime") else ""
    name = (os.environ.get("TZ") or link).removeprefix(":").rpartition("zoneinfo/")[2]
    return name if name in available_timezones() else "UTC"
