# Part of Raftlab, under the MIT License (see LICENSE).
"""The steps on a lab page. They come from handout/pages/steps/STAGE.json, the table that `./lab test` follows.

A page either lists all steps in one place, or has a section for each step, with a generated heading and task.
"""

import json
import textwrap
from dataclasses import dataclass

from handout.files import Files, read_text
from handout.labs import ROOT
from handout.layout import place_of
from handout.usage_error import UsageError


@dataclass(frozen=True)
class Step:
    number: int
    title: str
    task: str  # Markdown; its last line names the checks, in the form that course/dropped.py expects


def steps_of(stage: str, own_files: Files = {}) -> list[Step]:
    """A table among a course's `own_files` replaces Raftlab's."""
    path, steps = f"handout/pages/steps/{stage}.json", []
    try:
        for number, row in enumerate(json.loads(own_files.get(path) or read_text(place_of(ROOT, path))), 1):
            lines = _with_hanging_indents(row["text"])
            if row.get("passes"):
                lines += ["", "**Checked by:** " + ", ".join(f"`{name}`" for name in row["passes"])]
            steps.append(Step(number, str(row["title"]), "\n".join(lines) + "\n"))
    except (FileNotFoundError, ValueError, LookupError, TypeError, AttributeError) as error:
        raise UsageError(f"{path} must be a JSON list of steps, each with a title and a text.") from error
    return steps


def list_of_steps(stage: str, own_files: Files = {}) -> str:
    text = _introduction(stage)
    for step in steps_of(stage, own_files):
        marker = f"{step.number}. "
        text += f"\n{marker}**{step.title.capitalize()}.**\n\n{textwrap.indent(step.task, ' ' * len(marker))}"
    return text


def heading_of_step(name: str, own_files: Files = {}) -> str:
    step = _step_called(name, own_files)
    introduction = _introduction(name.split()[0]) if step.number == 1 else ""
    return f"{introduction}\n## Step {step.number}: {step.title}\n"


def task_of_step(name: str, own_files: Files = {}) -> str:
    step = _step_called(name, own_files)
    return f"\n### Task {step.number}\n\n{step.task}"


def _introduction(stage: str) -> str:
    return ("\nFollow the steps in order. In a terminal, `./lab test` stops at the first step that fails, and\n"
            "`./lab hint` prints that step's task and hints. Once all steps pass, `./lab test` tests the\n"
            f"whole stage, as `./lab test {stage} --all` does at any time.\n")


def _step_called(name: str, own_files: Files) -> Step:
    """A marker names a step by its stage and number, as in "2A 1"."""
    stage, _, number = name.partition(" ")
    for step in steps_of(stage, own_files):
        if str(step.number) == number:
            return step
    raise UsageError(f'a page has a marker for the step "{name}", which is not in handout/pages/steps/{stage}.json.')


def _with_hanging_indents(lines: list[str]) -> list[str]:
    """Indents the lines that continue a list item."""
    indented, is_in_item = [], False
    for line in lines:
        begins_item = line.startswith("- ")
        if begins_item or not line:
            is_in_item = begins_item
        indented.append(f"  {line.lstrip()}" if is_in_item and not begins_item else line)
    return indented
