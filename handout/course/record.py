# Part of Raftlab, under the MIT License (see LICENSE).
"""known-tests.txt: Raftlab's tests and points, as the course has last seen them."""

import re
from pathlib import Path

from handout.course.disk import is_there
from handout.course.tests import stage_of
from handout.files import bytes_of, plain_text, write_whole
from handout.usage_error import UsageError

RECORD = "known-tests.txt"
_MARK = "# raftlab-known-tests-1"
_ABOUT = "# Raftlab's tests and their points, as this course knows them. `./lab course --accept` writes this file."

Points = dict[str, float]  # by test


def read_record(folder: Path) -> Points | None:
    """Returns None before the course's first command."""
    path = folder / RECORD
    if not is_there(path):
        return None
    mark, *lines = [line.strip() for line in plain_text(path.read_bytes()).strip().split("\n")]
    if mark != _MARK:
        raise UsageError(f"{path} does not begin with `{_MARK}`: use the version of Raftlab that wrote it, or delete it.")
    record = {}
    for line in (line for line in lines if line and not line.startswith("#")):
        row = re.fullmatch(r"(\w+\.\w+)\s+(\d+\.?\d*)", line)
        if not row:
            raise UsageError(f"{path} has the damaged line `{line}`: restore the file, or delete it.")
        record[row[1]] = float(row[2])
    return record


def write_record(folder: Path, record: Points) -> None:
    rows = "".join(f"{test} {points:g}\n" for test, points in sorted(record.items()))
    path = folder / RECORD
    # The instructor may have added comments.
    comments = re.findall(r"(?m)^[ \t]*(#.*)", plain_text(path.read_bytes())) if is_there(path) else [_MARK, _ABOUT]
    write_whole(path, bytes_of("".join(f"{line}\n" for line in comments) + rows))


def differences(record: Points, today: Points, stages: list[str], named: set[str]) -> list[str]:
    """Returns a sentence for each test of these stages that has changed. `named` are the tests in course.toml."""
    sentences = []
    for test in sorted(test for test in record.keys() | today.keys() if stage_of(test) in stages):
        if test not in today:
            sentences.append(f"{test} is gone" + ("; delete its entry in course.toml." if test in named else "."))
        elif test in named:
            continue
        elif test not in record:
            sentences.append(f"{test} is new, and is worth {today[test]:g} points unless you drop it.")
        elif record[test] != today[test]:
            sentences.append(f"{test} has {today[test]:g} points, and had {record[test]:g}.")
    return sentences
