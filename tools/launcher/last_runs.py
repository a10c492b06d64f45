# Part of Raftlab, under the MIT License (see LICENSE).
"""`./lab status`: the points of the last tests, from the file that `./lab test` leaves. It compiles nothing."""

import os
import zlib
from typing import Any

from handout.manifest import Manifest
from tools.launcher.call import Call
from tools.launcher.needed_labs import read_last_runs
from tools.launcher.workspace import Workspace


def digest_of_code(workspace: Workspace, lab: Manifest) -> str:
    """Changes with the student's files in this lab, and in the labs below it. So it does with a course's tests."""
    digest = 0
    for each in workspace.labs:
        if each.folder not in (lab.folder, *lab.builds_on):
            continue
        for path in workspace.own_files(each):
            text = ((workspace.work or workspace.root) / path).read_bytes()
            digest = zlib.crc32(os.fsencode(f"{path}\n") + text, digest)
    for test in sorted((workspace.root / "course/tests" / lab.folder).glob("*.*")):  # in a student's folder
        digest = zlib.crc32(test.read_bytes(), digest)
    return str(digest)


def show_status(call: Call) -> None:
    from handout.assignments import printable  # `test` imports this file too, and needs no dates
    from tools.launcher.assignments import schedule_of, schedule_text

    workspace = call.workspace
    schedule = schedule_of(workspace)
    labs = {stage: lab for lab in workspace.labs for stage in lab.stages}
    titles = {stage: printable(labs[stage].title(stage)) for stage in schedule.stages}
    tested = {stage["name"]: stage for stage in read_last_runs(workspace.root).get("stages", [])}
    width = max(map(len, titles.values()), default=0)
    for stage, title in titles.items():
        state = _state_of(tested[stage], digest_of_code(workspace, labs[stage])) if stage in tested else "not tested"
        print(f"{stage}  {title:{width}}  {state}")
    print(schedule_text(schedule), end="")


def _state_of(tested: dict[str, Any], code: str) -> str:
    seeds = f"{tested['seeds']:,} seed{'' if tested['seeds'] == 1 else 's'}"
    change = "" if tested["code"] == code else "; the code has changed"
    return f"{tested['points']:.1f} of {tested['possible']:.1f} with {seeds}{change}"
