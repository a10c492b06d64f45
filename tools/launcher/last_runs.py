# Part of Raftlab, under the MIT License (see LICENSE).
"""`./lab status`: the points of the last tests, from the file that `./lab test` leaves. It compiles nothing."""

from typing import Any

from handout.assignments import printable
from tools.launcher.assignments import schedule_of, schedule_text
from tools.launcher.call import Call
from tools.launcher.needed_labs import read_reached_steps, read_last_runs
from tools.launcher.own_code import digest_of_code


def show_status(call: Call) -> None:
    workspace = call.workspace
    schedule = schedule_of(workspace)
    labs = {stage: lab for lab in workspace.labs for stage in lab.stages}
    titles = {stage: printable(labs[stage].title(stage)) for stage in schedule.stages}
    tested = {stage["name"]: stage for stage in read_last_runs(workspace.root).get("stages", [])}
    reached = read_reached_steps(workspace.root)
    width = max(map(len, titles.values()), default=0)
    for stage, title in titles.items():
        states = []
        for records, describe in ((tested, _score_of), (reached, _step_of)):
            if stage in records:
                is_current = records[stage]["code"] == digest_of_code(workspace, labs[stage].folder)
                states.append(describe(records[stage]) + ("" if is_current else "; the code has changed"))
        label = f"{stage}  {title:{width}}  "
        print(label + ("\n" + " " * len(label)).join(states or ["not tested"]))
    print(schedule_text(schedule), end="")


def _step_of(reached: dict[str, Any]) -> str:
    position = reached["rung"]
    if position["number"] > position["steps"]:
        return "past the last step, but a test fails"
    return f"at step {position['number']} of {position['steps']}, {printable(position['title'])}"


def _score_of(tested: dict[str, Any]) -> str:
    seeds = f" with {tested['seeds']:,} seed{'' if tested['seeds'] == 1 else 's'}" if tested["seeds"] else ""
    return f"{tested['points']:.1f} of {tested['possible']:.1f}{seeds}"
