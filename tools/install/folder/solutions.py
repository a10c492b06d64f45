# Part of Raftlab, under the MIT License (see LICENSE).
"""`./lab solution`, and the way to our solutions. Only a clone and the staff's package have them."""

from __future__ import annotations

import itertools
import re
import textwrap
from pathlib import Path

from handout.labs import ROOT, Lab, lab_of, load_labs
from handout.step_solution import Step, given_away, listing_of, pieces_by_step, pieces_of_stage, steps_of
from handout.usage_error import UsageError
from tools.install.folder.labs import course_in
from tools.install.folder.record import CLONE, RAFTLAB, STAFF_PACKAGE, read_record
from tools.launcher.call import Call
from tools.launcher.needed_labs import read_reached_steps, read_last_runs

IN_A_COURSE = "our solutions are not available in a folder that follows a course, because the course grades this work."
_HOW_TO_READ = 'Follow the lines with ">>>". "Replace" replaces each function, type or field of the same name.'


def our_labs() -> list[Lab]:
    """Returns the labs with their solutions."""
    if CLONE:
        return load_labs(CLONE)
    if not STAFF_PACKAGE.is_dir():
        raise UsageError("this installation has no solutions: they come only with a clone of Raftlab, or with the "
                         "package raftlab-staff.")
    from tools.install.folder.staff import source_of

    return load_labs(source_of(STAFF_PACKAGE))


def show(call: Call) -> None:
    workspace = call.workspace
    folder = workspace.work if workspace.is_folder else None
    if folder and course_in(folder):
        raise UsageError(IN_A_COURSE)
    labs = our_labs() if workspace.is_folder else load_labs(ROOT)
    stage, number = _choice(f"{call.line.value('STAGE')} {call.line.value('STEP')}".strip().upper(), folder, labs)
    lab = lab_of(stage, labs)
    steps = steps_of(lab, stage)
    if number is None:
        base = "" if stage == lab.stages[0] else " and our stages before it"
        _print_comment(f"Our solution of {stage}, as edits to the guided skeleton{base}.", _HOW_TO_READ)
        print(listing_of(pieces_of_stage(lab, stage)), end="")
        return
    if not 1 <= number <= len(steps):
        known = f"it has steps 1 to {len(steps)}" if steps else "it is not divided into steps"
        raise UsageError(f"{stage} has no step {number}; {known}.")
    by_step = pieces_by_step(lab, stage)
    _print_comment(f"Our solution of {stage}, step {number} of {len(steps)}: {steps[number - 1].title}.",
                   _spoiler_warning(given_away(by_step, number), steps), _HOW_TO_READ)
    print(listing_of(by_step[number - 1], list(itertools.chain(*by_step[:number - 1]))), end="")


def _spoiler_warning(later: dict[int, bool], steps: list[Step]) -> str:
    if not later:
        return "It gives away no later step."
    parts = [f"{'all' if is_whole else 'part'} of step {number} ({steps[number - 1].title})"
             for number, is_whole in later.items()]
    return f"Functions are shown as they are at the end of the stage, so this gives away {', '.join(parts)}."


def _print_comment(*paragraphs: str) -> None:
    for paragraph in paragraphs:
        print(textwrap.fill(paragraph, 100, initial_indent="// ", subsequent_indent="// "))
    print()


def _choice(typed: str, folder: Path | None, labs: list[Lab]) -> tuple[str, int | None]:
    """Returns the stage, and the number of the step or None for the whole stage."""
    named = re.fullmatch(r"(\w[A-Z])?[ .]?(\d{1,3})?", typed)
    if named is None or not (named[1] or folder):
        raise UsageError(f"name a stage, or a stage and a step, as in `{RAFTLAB} solution 2A 3`.")
    number = int(named[2]) if named[2] else None
    if named[1]:
        return named[1], number
    assert folder is not None
    record = read_record(folder)
    has_steps = record.skeleton == "guided" and steps_of(lab_of(record.stage, labs), record.stage)
    return record.stage, _current_step(folder, record.stage) if number is None and has_steps else number


def _current_step(folder: Path, stage: str) -> int | None:
    """Returns where the last test stopped, or None if it got past the last step."""
    if reached := read_reached_steps(folder).get(stage):
        number: int = reached["rung"]["number"]
        return number if number <= reached["rung"]["steps"] else None
    scores = [it for it in read_last_runs(folder).get("stages", []) if it["name"] == stage]
    return None if any(it["points"] == it["possible"] for it in scores) else 1
