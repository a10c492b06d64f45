# Part of Raftlab, under the MIT License (see LICENSE).
"""`./lab course --new`: writes a course's folder from a list of assignments."""

import json
import os
import secrets
import shlex
from datetime import date, timedelta
from pathlib import Path
from string import Template
from zoneinfo import available_timezones

from handout.course.entries import nearest
from handout.course.model import KEY
from handout.files import Files, read_text, write_files, write_whole
from handout.labs import lab_of, load_labs
from handout.private import make_private_folder
from handout.usage_error import COMMAND, UsageError
from tools.launcher.call import Call
from tools.publish.syllabus import Planned, plan_of

_TEMPLATES = Path(__file__).with_name("templates")
_EXAMPLE = "tests/kvserver/kv_1a_example_hidden_test.cc"
_MOST_WEEKS = 52


def write_course(call: Call) -> None:
    line = call.line
    folder = Path(line.value("FOLDER"))
    plan = plan_of(line.value("--assignments") if "--assignments" in line.values else None,
                   line.number("--weeks", 0, most=_MOST_WEEKS) if "--weeks" in line.values else None)
    first_day = _date_of(line.value("--first-day")) if "--first-day" in line.values else None
    zone = _zone_of(line.value("--time-zone")) if "--time-zone" in line.values else _zone_of_machine()
    if os.path.lexists(folder) and (not folder.is_dir() or any(folder.glob("[!.]*"))):
        raise UsageError(f"{folder} exists already and is not an empty folder; name a new one.")
    files = files_of_plan(plan, first_day, zone)
    make_private_folder(folder)
    write_files(folder, files)
    write_whole(folder / KEY, f"{secrets.token_hex(32)}\n".encode(), private=True)
    launcher = os.environ.get(COMMAND, "./lab")
    quoted, first = shlex.quote(str(folder)), _name_of(plan[0])
    weeks = f"{plan[-1].last_week} week{'s' if plan[-1].last_week > 1 else ''}"
    dates = f"Its dates are in the zone {zone}." if first_day else "It has no dates, because --first-day was not given."
    example = f"{_EXAMPLE} is a hidden test that counts.\n" if _EXAMPLE in files else ""
    print(f"{folder} has a course of {weeks}, in which {first} is released. {dates}\n{example}"
          f"Write its name into {folder / 'course.toml'}, and check the dates and weights there.\n"
          "Then give students the website, and grade their work:\n\n"
          f"  {launcher} site --course {quoted} --out site/\n"
          f"  {launcher} grade submissions/ --stages {first} --course {quoted} --out grades/")


def files_of_plan(plan: list[Planned], first_day: date | None, zone: str) -> Files:
    labs = load_labs()
    shares = {stage: share for assignment in plan for stage, share in assignment.shares.items()}
    values = {
        "zone": zone,
        "released": _name_of(plan[0]),
        "stages": "\n".join(f"{stage} = {share:<3}  # {lab_of(stage, labs).title(stage)}"
                            for stage, share in shares.items()),
        "assignments": "\n\n".join(_entry_of(assignment, first_day) for assignment in plan)}
    return {path: Template(read_text(_TEMPLATES / f"{Path(path).name}.in")).substitute(values)
            for path in ["course.toml", *([_EXAMPLE] if "1A" in shares else [])]}


def _name_of(assignment: Planned) -> str:
    return "+".join(assignment.shares)


def _entry_of(assignment: Planned, first_day: date | None) -> str:
    week = assignment.last_week
    if first_day is None:
        due = f'# due = "YYYY-MM-DD 23:59"   # the end of week {week}'
    else:
        due = f'due = "{first_day + timedelta(weeks=week, days=-1)} 23:59"   # week {week}'
    return f"[[assignments]]\nstages = {json.dumps(list(assignment.shares))}\n{due}"


def _date_of(word: str) -> date:
    mistake = UsageError(f"--first-day {word}: write the year, the month and the day, as in 2027-09-06.")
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
        raise UsageError(f"--time-zone {word}: there is no such zone; the nearest is {nearest(word, known)}.")
    return word


def _zone_of_machine() -> str:
    """Python has no name for the local zone. The C library takes TZ, and otherwise the link /etc/localtime."""
    link = os.readlink("/etc/localtime") if os.path.islink("/etc/localtime") else ""
    name = (os.environ.get("TZ") or link).removeprefix(":").rpartition("zoneinfo/")[2]
    return name if name in available_timezones() else "UTC"
