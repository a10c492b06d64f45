# Part of Raftlab, under the MIT License (see LICENSE).
"""The texts of --help, from the table. They need no package and no build."""

import re
import shutil
import textwrap
from collections.abc import Iterable

from tools.launcher.table import DEVELOPER, LEARNER, STAFF, STUDENT, Command, Table

_NARROWEST, _WIDEST = 60, 110
_EVERYDAY = "Everyday commands for students:"
_HEADINGS = {"Other commands for students:": (LEARNER, STUDENT), "For instructors and graders:": (STAFF,),
             "For Raftlab's developers:": (DEVELOPER,)}


def overview_of(table: Table, launcher: str) -> str:
    """`launcher` is the name that the user types: "./lab" or "raftlab"."""
    listing = ""
    for heading, commands in _sections_of(table).items():
        rows = [(f"{launcher} {command.name}", command.summary) for command in commands]
        if rows:
            listing += f"{heading}\n{_two_columns(rows, indent=15 + len(launcher))}"
    usage = _prose(table.overview["tree" if launcher == "./lab" else "package"])
    return "\n".join([usage + listing, _prose(table.overview["end"], launcher)])


def _sections_of(table: Table) -> dict[str, list[Command]]:
    """A workspace may lack an everyday command: a handout has no `start`."""
    listed = {command.name: command for command in table.documented() if command.summary}
    everyday = table.overview["everyday"].split()
    others = [command for name, command in listed.items() if name not in everyday]
    sections = {_EVERYDAY: [listed[name] for name in everyday if name in listed]}
    for heading, audiences in _HEADINGS.items():
        sections[heading] = [command for audience in audiences for command in others if command.audience == audience]
    return sections


def help_of(command: Command, launcher: str) -> str:
    arguments = command.arguments
    usage = [argument.spelling for argument in arguments if not argument.is_option]
    usage += [argument.shown for argument in arguments if argument.name in command.required_options]
    usage += ["[OPTION...]"] if any(argument.is_option for argument in arguments) else []
    parts = [_prose(" ".join(["Usage:", launcher, command.name, *usage])), _prose(command.about, launcher)]
    if arguments:
        rows = [(it.shown, it.help.replace("./lab", launcher)) for it in arguments]
        parts.append("Options:\n" + _two_columns(rows, indent=25))
    if command.examples:
        rows = [(f"{launcher} {command.name} {words}".strip(), effect) for words, effect in command.examples.items()]
        parts.append("Examples:\n" + _two_columns(rows, indent=25))
    if command.notes:
        parts.append(_prose(command.notes, launcher))
    return "\n".join(parts)


def _wrapped(text: str, indent: int) -> str:
    """Fits the terminal, or 80 columns in a pipe. `indent` applies from the second line on."""
    width = min(max(shutil.get_terminal_size().columns, _NARROWEST), _WIDEST)
    return textwrap.fill(text, width, subsequent_indent=" " * indent, break_on_hyphens=False,
                         break_long_words=False) + "\n"


def _prose(text: str, launcher: str = "./lab") -> str:
    """Fills each paragraph. An indented line is an example or a row of a table, and keeps its indentation."""
    blocks = re.findall(r"^\S.*(?:\n\S.*)*|^.*", text.rstrip().replace("./lab", launcher), re.MULTILINE)
    return "".join(_wrapped(block, block.rfind("  ", 0, _NARROWEST // 2) + 2 if block.startswith(" ") else 0)
                   for block in blocks)


def _two_columns(rows: Iterable[tuple[str, str]], indent: int) -> str:
    """A left text that does not fit has a line of its own."""
    text = ""
    for left, right in rows:
        start = f"  {left}  "
        if len(start) > indent:
            text += _wrapped(start, indent=4)
            start = ""
        text += _wrapped(start.ljust(indent) + right, indent)
    return text
