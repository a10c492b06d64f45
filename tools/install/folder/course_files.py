# Part of Raftlab, under the MIT License (see LICENSE).
"""Brings the files that a course puts at the top of a student's folder up to date (handout/course/top_files.py).

The folder records what it has received, because only that tells a student's edit from an older version.
"""

import json
import re
from pathlib import Path

from handout.course.top_files import TOP, top_files_in
from handout.editable import remove_unedited, replace_unedited
from handout.files import sha256_of, write_files
from handout.records import RELATIVE_PATH, has_shape, read_json
from handout.usage_error import UsageError, say
from tools.install.folder.git import add_new_files
from tools.install.folder.labs import course_in

_RECEIVED = ".course-files.json"
_SCHEMA = "raftlab-course-files-1"


def deliver_course_files(folder: Path) -> None:
    """The record is written last, so a rerun finishes an interrupted call."""
    course = course_in(folder)
    files, received = top_files_in(course.files if course else {}), _received_in(folder)
    sums = {name: sha256_of(text) for name, text in files.items()}
    if sums == received:
        return
    remove_unedited(folder, {name: old for name, old in received.items() if name not in files})
    kept = replace_unedited(folder, files, [], received)
    if kept:
        say(f"keeping your {', '.join(kept)}; your course's new versions are in given/course/{TOP}.")
    write_files(folder, {_RECEIVED: json.dumps({"schema": _SCHEMA, "sums": sums}, indent=1) + "\n"})
    add_new_files(folder, [_RECEIVED, *(name for name in files if name not in received and name not in kept)])


def _received_in(folder: Path) -> dict[str, str]:
    path = folder / _RECEIVED
    if not path.exists():
        return {}
    fields = read_json(path, {"schema": str}) or {"schema": ""}
    if fields["schema"] == _SCHEMA and has_shape(fields, {"sums": {RELATIVE_PATH: str}}):
        return dict(fields["sums"])
    if fields["schema"] != _SCHEMA and re.fullmatch(r"raftlab-course-files-\d+", fields["schema"]):
        raise UsageError(f"{path} is from a later version of Raftlab; install that version.")
    raise UsageError(f"{path} is damaged; restore it with git or delete it, and rerun the command.")
