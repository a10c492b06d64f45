# Part of Raftlab, under the MIT License (see LICENSE).
"""The stages and the assignments of a workspace's course (tools/runner/course.h), and the course's limits."""

from __future__ import annotations

import json
import os
import re
from typing import NamedTuple

from handout.assignments import Assignment, assignments_in, key_of, late_policy_in, note_on_raft
from handout.files import plain_text
from handout.machine import LIMITS
from handout.usage_error import UsageError, say
from tools.launcher.command_line import CommandLine, hint_of_nearest, parse
from tools.launcher.workspace import Workspace


class Schedule(NamedTuple):
    stages: list[str]  # those that the workspace has, in the order of the course
    assignments: list[Assignment]
    late_policy: str
    note_on_raft: str = ""


def schedule_of(workspace: Workspace) -> Schedule:
    received = [stage for lab in workspace.labs for stage in lab.stages]
    path = workspace.root / "course.json"
    if not path.exists():
        return Schedule(received, [], "")
    try:
        course = json.loads(plain_text(path.read_bytes()))
        stages = [stage["name"] for stage in course["stages"] if stage["name"] in received]
        return Schedule(stages, assignments_in(course), late_policy_in(course), note_on_raft(course))
    except (ValueError, KeyError, TypeError, AttributeError, OverflowError, RecursionError) as error:
        raise UsageError("course.json is damaged; restore it, or get it again from your course.") from error


def pass_limits_to_tests(workspace: Workspace) -> None:
    """For a command that starts a test program without the tool, which does the same (tools/runner/course_limits.h)."""
    schedule_of(workspace)  # reports a damaged file
    path = workspace.root / "course.json"
    course = json.loads(plain_text(path.read_bytes())) if path.exists() else {}
    os.environ[LIMITS] = json.dumps(course.get("limits", {}))


def schedule_text(schedule: Schedule) -> str:
    """Returns a line for each assignment, and one each for the late policy and the grader's Raft."""
    rows = [(assignment.name, "+".join(assignment.stages), assignment.terms) for assignment in schedule.assignments]
    widths = [max(len(cell) for cell in column) for column in zip(*rows)]
    lines = ["  " + "  ".join(map(str.ljust, row, widths)).rstrip() + "\n" for row in rows]
    late = f"Late work: {schedule.late_policy}.\n" if schedule.late_policy else ""
    raft = f"{schedule.note_on_raft}\n" if schedule.note_on_raft else ""
    return ("\nAssignments:\n" if lines else "") + "".join(lines) + late + raft


def tell_of_graders_raft(workspace: Workspace, stages: list[str]) -> None:
    runs_on_raft = any(lab.runs_on_raft(stage) for lab in workspace.labs for stage in lab.stages if stage in stages)
    if runs_on_raft and (note := schedule_of(workspace).note_on_raft):
        print(note, flush=True)


def with_stages_of_assignment(workspace: Workspace, line: CommandLine) -> CommandLine:
    """Replaces the name of an assignment by its stages, as in 2A+2B, and prints the dates of what is handed in."""
    schedule, word = schedule_of(workspace), line.value("STAGE")
    named = [assignment for assignment in schedule.assignments if key_of(assignment.name) == key_of(word)]
    around = [assignment for assignment in schedule.assignments if word.upper() in assignment.stages]
    for assignment in named or around:
        print(assignment.summary, flush=True)
    if around:
        if len(around[0].stages) > 1:
            say(f"this is only {word.upper()}. To submit {'+'.join(around[0].stages)}, type "
                f"`{workspace.launcher} submit {_file_name_of(around[0])}`.")
        return line
    if named:
        return _with_stages(workspace, line, named[0], schedule)
    if schedule.assignments and not re.fullmatch(r"\w\w(\+\w\w)*", word):
        names = [assignment.name for assignment in schedule.assignments]
        raise UsageError(f"there is no stage or assignment {word}{hint_of_nearest(word, names)}. "
                         f"The assignments are: {', '.join(names)}.")
    return line


def _with_stages(workspace: Workspace, line: CommandLine, assignment: Assignment, schedule: Schedule) -> CommandLine:
    stages = [stage for stage in assignment.stages if stage in schedule.stages]
    if not stages:
        raise UsageError(f"you have no stage of {assignment.name} yet, so there is nothing to pack.")
    if lacking := [stage for stage in assignment.stages if stage not in stages]:
        say(f"WARNING: {assignment.name} also has {' and '.join(lacking)}, which you have not begun.")
    out = line.value("--out") or f"handin-{_file_name_of(assignment)}.zip"
    flags = [name for name in line.values if name.startswith("--") and not line.values[name]]
    return parse(line.row, ["+".join(stages), f"--out={out}", *flags])


def _file_name_of(assignment: Assignment) -> str:
    """The result has the same key as the name, and needs no quotes in a shell."""
    return re.sub(r"[^\w+]+", "-", assignment.name).strip("-")
