# Part of Raftlab, under the MIT License (see LICENSE).
"""`./lab status`: the points of the last tests, from the file that `./lab test` leaves. It compiles nothing."""

import json
import os
import zlib
from typing import Any

from handout.files import plain_text
from handout.manifest import Manifest
from handout.problem import Problem
from tools.launcher.call import Call
from tools.launcher.needed_labs import read_last_runs
from tools.launcher.workspace import Workspace


def digest_of_code(workspace: Workspace, lab: Manifest) -> str:
    """Changes with the student's files in this lab, and in the labs below it."""
    digest = 0
    for each in workspace.labs:
        if each.folder not in (lab.folder, *lab.builds_on):
            continue
        for path in workspace.own_files(each):
            text = ((workspace.work or workspace.root) / path).read_bytes()
            digest = zlib.crc32(os.fsencode(f"{path}\n") + text, digest)
    return str(digest)


def show_status(call: Call) -> None:
    workspace = call.workspace
    labs = {stage: lab for lab in workspace.labs for stage in lab.stages}
    titles = {stage: _printable(labs[stage].title(stage)) for stage in _stages_of_course(workspace, labs)}
    tested = {stage["name"]: stage for stage in read_last_runs(workspace.root).get("stages", [])}
    width = max(map(len, titles.values()), default=0)
    for stage, title in titles.items():
        state = _state_of(tested[stage], digest_of_code(workspace, labs[stage])) if stage in tested else "not tested"
        print(f"{stage}  {title:{width}}  {state}")


def _state_of(tested: dict[str, Any], code: str) -> str:
    seeds = f"{tested['seeds']:,} seed{'' if tested['seeds'] == 1 else 's'}"
    change = "" if tested["code"] == code else "; the code has changed"
    return f"{tested['points']:.1f} of {tested['possible']:.1f} with {seeds}{change}"


def _stages_of_course(workspace: Workspace, labs: dict[str, Manifest]) -> list[str]:
    """A course chooses among the stages, and gives their order (tools/runner/course.h)."""
    course = workspace.root / "course.json"
    if not course.exists():
        return list(labs)
    try:
        stages = [stage["name"] for stage in json.loads(plain_text(course.read_bytes()))["stages"]]
    except (ValueError, KeyError, TypeError) as error:
        raise Problem("course.json is damaged; restore it, or get it again from your course.") from error
    return [stage for stage in stages if stage in labs]


def _printable(text: str) -> str:
    return "".join(character if character.isprintable() else "\ufffd" for character in text)
