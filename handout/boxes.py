# Part of Raftlab, under the MIT License (see LICENSE).
"""Boxes the tasks of a page and folds its hints, for `./lab read` and for the website. boxes.css has the style.

Students' pages have no markers, so this module goes by the text that manual/steps.py generates.
"""

from __future__ import annotations

import re
import textwrap
from pathlib import Path

STYLE = Path(__file__).with_name("boxes.css")
TASK = '<section class="task">'
HINTS = '<details class="hints">'

FENCED_CODE = r"^[ \t]*(?P<fence>```|~~~)(?s:.*?)^[ \t]*(?P=fence).*"
_LINE = rf"(?:{FENCED_CODE}|.*)\n"  # a block of code counts as one line, because # begins a comment there
_HEADING = re.compile(r"(#{1,6}) ")
_CHECKS = "**Checked by:**"
_LISTED_STEP = re.compile(r"(\d+)\. \*\*([^*]+)\.\*\*\s*")
_HINTS_HEADING = re.compile(r"#{2,6} +\**Hints?[:*# \t]*\n", re.IGNORECASE)
_HINTS_LABEL = re.compile(r"( *)[*_]*Hints?[*_]*:[*_]*[ \t]*\n", re.IGNORECASE)
_ITEM = re.compile(r" *(?:([-*+])|\d+([.)]))[ \t]")


def with_boxes(markdown: str) -> str:
    """Returns Markdown with the tags TASK and HINTS, each on a line of its own."""
    lines = [found[0] for found in re.finditer(_LINE, markdown.replace("\r\n", "\n") + "\n", re.MULTILINE)]
    parts = []
    while lines:
        text, length = _task(lines) or _listed_step(lines) or _hints(lines) or (lines[0], 1)
        parts.append(text)
        del lines[:length]
    return "".join(parts)


# Each of the next three functions returns the box that begins at the first line, and the number of lines in it.

def _task(lines: list[str]) -> tuple[str, int] | None:
    if not re.fullmatch(r"### Task \d+\s*", lines[0]):
        return None
    end = _end_of_section(lines)
    checks = next((at for at in range(end) if lines[at].startswith(_CHECKS)), end)
    end = next((at for at in range(checks, end) if lines[at].isspace()), end)
    return _boxed(lines[0], "".join(lines[1:end])), end


def _listed_step(lines: list[str]) -> tuple[str, int] | None:
    """An item in a list of steps gets a heading, so that a link can reach it."""
    step = _LISTED_STEP.fullmatch(lines[0])
    if not step:
        return None
    end = _end_of_indent(lines)
    task = textwrap.dedent("".join(lines[1:end]))
    if _CHECKS not in task:
        return None
    return _boxed(f"### Step {step[1]}: {step[2]}\n", task), end


def _hints(lines: list[str]) -> tuple[str, int] | None:
    if _HINTS_HEADING.fullmatch(lines[0]):
        end = _end_of_section(lines)
        end = next((at for at in range(end) if lines[at].startswith(_CHECKS)), end) if lines[0][2] == "#" else end
        return lines[0] + _folded("Show the hints", lines[1:end]), end
    label = _HINTS_LABEL.fullmatch(lines[0])
    if label and (end := _end_of_list(lines, label[1])):
        return _folded("Hints", lines[1:end], label[1]), end
    return None


def _end_of_section(lines: list[str]) -> int:
    """A fold ends a section too, because the one with a page's tolerances has no heading."""
    level = lines[0].index(" ")
    for at, line in enumerate(lines[1:], 1):
        heading = _HEADING.match(line)
        if heading and len(heading[1]) <= level:
            return at
        if line.startswith(("<details", "</details>")):
            return at
    return len(lines)


def _end_of_indent(lines: list[str]) -> int:
    return next((at for at in range(1, len(lines)) if not lines[at].startswith((" ", "\n"))), len(lines))


def _end_of_list(lines: list[str], indent: str) -> int:
    """The list follows the first line, which has this indent. Returns 0 if there is none."""
    filled = [at for at in range(1, len(lines)) if not lines[at].isspace()]
    first = _ITEM.match(lines[filled[0]]) if filled and lines[filled[0]].startswith(indent) else None
    if not first:
        return 0
    for at in filled:
        line, item = lines[at], _ITEM.match(lines[at])
        if line.startswith((f"{indent} ", f"{indent}\t")):
            continue
        if item:
            is_inside = line.startswith(indent) and item.groups() == first.groups()
        else:  # a paragraph may go on without its indent
            is_inside = not lines[at - 1].isspace() and not line.lstrip().startswith(("#", "<", _CHECKS))
        if not is_inside:
            return at
    return len(lines)


def _boxed(heading: str, text: str) -> str:
    return f"\n{TASK}\n\n{heading}{with_boxes(text)}</section>\n\n"


def _folded(summary: str, lines: list[str], indent: str = "") -> str:
    text = "".join(lines)
    if not text.strip():
        return "\n"
    return f"\n{indent}{HINTS}<summary>{summary}</summary>\n\n{text}\n{indent}</details>\n\n"
