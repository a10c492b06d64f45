# Part of Raftlab, under the MIT License (see LICENSE).
"""Reads the tasks of the class page, and does what they say, word for word."""

import csv
import re
import shlex
from collections.abc import Callable
from datetime import timedelta
from functools import partial
from pathlib import Path
from random import Random

from grader import Grader
from semester import DEADLINES
from views import section_of, text_of

_ROW = re.compile(r'row "([^"]+)" to (\w+\.csv)')
_COMMAND = re.compile(r"`\./lab ([^`]+)`")
_REMOVAL = re.compile(r"(\w+\.csv),? (?:line|row) (\d+)(?:(?!\.csv).)*?[Rr]emove the row")
_UNKNOWN_TIME = "YYYY-MM-DD HH:MM"


def tasks_in(grades: Path) -> list[str]:
    return [text_of(item) for item in re.findall(r"<li>(.*?)</li>", section_of(grades, "tasks"), re.DOTALL)]


def _add_row(grader: Grader, table: str, row: str, random: Random) -> None:
    if _UNKNOWN_TIME in row:
        deadline = next(time for stage, time in DEADLINES.items() if stage in row.partition(",")[0])
        row = row.replace(_UNKNOWN_TIME, f"{deadline + timedelta(days=random.choice([1, 2, 7])):%Y-%m-%d %H:%M}")
    grader.add_row(table, row)


def _remove_row(grader: Grader, table: str, line: int) -> None:
    """Leaves an empty line, so that the other tasks still name the right ones."""
    grader.history.append(f"sed -i '{line}s/.*//' grades/{table}")
    lines = (grader.grades / table).read_text().splitlines()
    lines[line - 1] = ""
    (grader.grades / table).write_text("\n".join(lines) + "\n")


def commands_in(text: str) -> list[list[str]]:
    return [shlex.split(command) for command in _COMMAND.findall(text)]


def edits_in(task: str, grader: Grader, random: Random) -> list[Callable[[], None]]:
    """The changes of tables that the task offers. Only a time that Raftlab cannot know is filled in."""
    return [*(partial(_add_row, grader, table, row, random) for row, table in _ROW.findall(task)),
            *(partial(_remove_row, grader, table, int(line)) for table, line in _REMOVAL.findall(task))]


def fill_in_sheets(grades: Path) -> None:
    for sheet in grades.glob("marks/*.csv"):
        rows = list(csv.DictReader(sheet.read_text(encoding="utf-8-sig").splitlines()))
        with open(sheet, "w", encoding="utf-8", newline="") as file:
            writer = csv.DictWriter(file, list(rows[0]))
            writer.writeheader()
            writer.writerows(row | {"points": row["points"] or "8"} for row in rows)
