# Part of Raftlab, under the MIT License (see LICENSE).
"""`./lab status`: the points of the last tests, from the file that `./lab test` leaves. It compiles nothing."""

from typing import Any

from handout.assignments import printable
from tools.launcher.assignments import schedule_of, schedule_text
from tools.launcher.call import Call
from tools.launcher.needed_labs import read_last_runs
from tools.launcher.own_code import digest_of_code


def show_status(call: Call) -> None:
    workspace = call.workspace
    schedule = schedule_of(workspace)
    labs = {stage: lab for lab in workspace.labs for stage in lab.stages}
    titles = {stage: printable(labs[stage].title(stage)) for stage in schedule.stages}
    tested = {stage["name"]: stage for stage in read_last_runs(workspace.root).get("stages", [])}
    width = max(map(len, titles.values()), default=0)
    for stage, title in titles.items():
        state = "not tested"
        if stage in tested:
            state = _state_of(tested[stage], digest_of_code(workspace, labs[stage].folder))
        print(f"{stage}  {title:{width}}  {state}")
    print(schedule_text(schedule), end="")


def _state_of(tested: dict[str, Any], code: str) -> str:
    seeds = f"{tested['seeds']:,} seed{'' if tested['seeds'] == 1 else 's'}"
    change = "" if tested["code"] == code else "; the code has changed"
    return f"{tested['points']:.1f} of {tested['possible']:.1f} with {seeds}{change}"
