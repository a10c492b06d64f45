# Part of Raftlab, under the MIT License (see LICENSE).
"""`./lab hint`: the task of the current step, and its hints from the stage's page. It compiles nothing.

It reads only the workspace's own pages and tables, so it lacks whatever a course has left out of them.
"""

from __future__ import annotations

import re
import shutil
import sys
import textwrap

from handout.assignments import printable
from handout.files import plain_text
from handout.layout import place_of
from handout.usage_error import UsageError, fitted, with_typed_name
from tools.launcher.assignments import schedule_of
from tools.launcher.call import Call
from tools.launcher.command_line import CommandLine
from tools.launcher.needed_labs import read_reached_steps, read_last_runs, read_steps, stage_named
from tools.launcher.table import STAFF
from tools.launcher.workspace import Kind, Workspace

_MOST_COLUMNS = 100
_HINTS = re.compile(r"^## Hints *\n(?P<body>(?:^ *```.*?^ *```|.)*?)(?=^## |\Z)", re.MULTILINE | re.DOTALL)
_MARKUP = re.compile(r"<!--.*?-->|</?details( open)?>|<summary>.*?</summary>|!\[[^]]*\]\([^)]*\)", re.DOTALL)
# A line such as "For step 2:" or "For the harder tests:" begins a group of hints (docs/formats.md).
_GROUP = re.compile(r"^(For [^\n:]+:) *$", re.MULTILINE)
_STEP_NUMBERS = re.compile(r"(\d+)(?: to (\d+))?")
_LINK = re.compile(r"\[([^]]*)\]\([\w#./:-]+\)")
_BEGINS_PARAGRAPH = re.compile(r" *(- |\d+\. |#+ |\|)")


def show_hints(call: Call) -> None:
    workspace = call.workspace
    stage = _chosen_stage(workspace, call.line.value("STAGE").upper())
    number = _current_step(workspace, stage)
    parts = [_task_text(workspace, stage, number)] if number else []
    parts.append(_hints_text(_hints_of(workspace, stage), stage, number))
    commands = f"`./lab read {stage}` opens the whole page."
    if number:
        commands += f" `./lab test {stage} --all` runs all tests, and shows your points."
    if _has_solutions(workspace):
        commands += f"\nStill stuck? `./lab solution {stage}{f' {number}' if number else ''}` prints our code."
    print("\n".join([*parts, fitted(with_typed_name(commands), sys.stdout)]))


def show_task_before_build(workspace: Workspace, line: CommandLine) -> None:
    """Gives a student in a terminal something to read while the framework is built."""
    if not sys.stdout.isatty():
        return
    stage = stage_named(workspace, line) or _latest_stage(workspace)
    if number := _current_step(workspace, stage):
        print(f"While the first build runs, read your task.\n\n{_task_text(workspace, stage, number)}", flush=True)


def _chosen_stage(workspace: Workspace, typed: str) -> str:
    stages = schedule_of(workspace).stages
    if not typed and workspace.kind is not Kind.HANDOUT:  # a folder has filled in its current stage
        raise UsageError("name a stage, as in `./lab hint 2A`.")
    stage = typed or _latest_stage(workspace)
    if stage not in stages:
        raise UsageError(f"you have no stage {stage}; name one of these: {' '.join(stages)}.")
    return stage


def _latest_stage(workspace: Workspace) -> str:
    """A handout has no current stage, so this is the one in which a test has stopped last, or else the newest.

    A stage with an unwritten step comes first, because an earlier stage may only have failed again.
    """
    stages = schedule_of(workspace).stages
    positions = {stage: it["rung"] for stage, it in read_reached_steps(workspace.root).items() if stage in stages}
    at_a_step = [stage for stage, position in positions.items() if position["number"] <= position["steps"]]
    return (at_a_step or list(positions) or stages or [""])[-1]


def _current_step(workspace: Workspace, stage: str) -> int | None:
    """Returns None if the stage has no steps, or if the last test earned points without stopping at a step."""
    steps = len(read_steps(workspace.root, stage))
    if reached := read_reached_steps(workspace.root).get(stage):
        number: int = reached["rung"]["number"]
        return number if number <= steps else None
    scores = [it for it in read_last_runs(workspace.root).get("stages", []) if it["name"] == stage]
    has_begun = any(it["points"] > 0 for it in scores)
    return 1 if steps and not has_begun else None


def _task_text(workspace: Workspace, stage: str, number: int) -> str:
    steps = read_steps(workspace.root, stage)
    step = steps[number - 1]
    task = _for_terminal("\n".join(step["text"]))
    if section := step.get("section"):
        task += with_typed_name(f'  Explained in "{printable(str(section))}": ./lab read {stage}\n')
    return f"{stage}, step {number} of {len(steps)} ({printable(step['title'])}): your task is this.\n{task}"


def _hints_of(workspace: Workspace, stage: str) -> str:
    page = place_of(workspace.root, f"handout/pages/{stage}.md")
    text = plain_text(page.read_bytes()) if page.exists() else ""
    found = _HINTS.search(_MARKUP.sub("", text))
    return found["body"].strip() if found else ""


def _hints_text(hints: str, stage: str, number: int | None) -> str:
    """Without a current step, no later step can be given away."""
    if not hints:
        return f"The page of {stage} has no hints.\n"
    common, *groups = _GROUP.split(hints)
    steps = [_steps_named_by(label) for label in groups[::2]]
    if number is None or not any(steps):
        return f"Hints for {stage}:\n{_for_terminal(hints)}"
    chosen = [common, *(text for named, text in zip(steps, groups[1::2]) if number in named)]
    if hints := "\n".join(text.strip("\n") for text in chosen if text.strip()):
        return f"Hints for {stage}, step {number}:\n{_for_terminal(hints)}"
    return f"The page of {stage} has no hints for step {number}.\n"


def _steps_named_by(label: str) -> set[int]:
    """Understands "For step 1:", "For steps 1 and 3:" and "For steps 2 to 4:"."""
    ranges = _STEP_NUMBERS.findall(label) if label.startswith("For step") else []
    return {number for first, last in ranges for number in range(int(first), int(last or first) + 1)}


def _has_solutions(workspace: Workspace) -> bool:
    """As tools/install/folder/solutions.py decides it."""
    if (workspace.root / "course.json").exists():
        return False
    return workspace.kind is Kind.CLONE or STAFF in workspace.audiences


def _for_terminal(markdown: str) -> str:
    """Indents the text, and wraps its paragraphs and list items again. Code keeps its lines."""
    rows = []
    for at, part in enumerate(re.split(r"(?m)^ *```.*\n?", markdown)):
        is_code = at % 2 == 1
        if is_code:
            rows += [f"    {printable(line.expandtabs())}" for line in part.splitlines()]
        else:
            rows += [_wrapped(paragraph) for paragraph in _paragraphs_of(_LINK.sub(r"\1", part))]
    return "".join(f"{row}\n" for row in rows)


def _paragraphs_of(markdown: str) -> list[str]:
    """An empty line becomes an empty paragraph."""
    paragraphs: list[str] = []
    for line in re.sub(r"\n{3,}", "\n\n", markdown).splitlines():
        continues = line.strip() and paragraphs and paragraphs[-1] and not _BEGINS_PARAGRAPH.match(line)
        if continues:
            paragraphs[-1] += f" {line.strip()}"
        else:
            paragraphs.append(line.rstrip())
    return paragraphs


def _wrapped(paragraph: str) -> str:
    text = re.sub(r"^#+ (.*)", r"\1:", printable(paragraph.strip()))
    indent = " " * (2 + len(paragraph) - len(paragraph.lstrip()))
    columns = min(shutil.get_terminal_size((_MOST_COLUMNS, 0)).columns, _MOST_COLUMNS)
    return textwrap.fill(text, columns, initial_indent=indent, subsequent_indent=indent + "  " * text.startswith("- "),
                         break_long_words=False, break_on_hyphens=False)
