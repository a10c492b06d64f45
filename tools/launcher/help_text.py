# Part of Raftlab, under the MIT License (see LICENSE).
"""The texts of --help, from the table. They need no package and no build."""

import textwrap
from collections.abc import Iterable

from tools.launcher.table import DEVELOPER, LEARNER, STAFF, STUDENT, Command, Table

_WIDTH = 110
_HEADINGS = {LEARNER: "A folder for your own work:", STUDENT: "For students:", STAFF: "For instructors and graders:",
             DEVELOPER: "For the developers of Raftlab:"}
_GENERAL = {"--version": "the version of Raftlab", "COMMAND --help": "all options of a command"}


def overview_of(table: Table, launcher: str) -> str:
    """`launcher` is the name that the user types: "./lab" or "raftlab"."""
    parts = [table.overview["tree" if launcher == "./lab" else "package"] + "\n"]
    for audience, heading in _HEADINGS.items():
        examples = [(f"{command.name} {words}", effect) for command in table.documented()
                    if command.audience == audience for words, effect in command.examples.items()]
        if examples:
            parts.append(f"{heading}\n{_examples(examples, launcher)}")
    return "\n".join([*parts, _examples(_GENERAL.items(), launcher), table.overview["end"]])


def help_of(command: Command, launcher: str) -> str:
    arguments = [argument for argument in command.arguments if argument.meaning]
    usage = [argument.spelling for argument in arguments if not argument.is_option]
    usage += [argument.shown for argument in arguments if argument.name in command.required_options]
    usage += ["[OPTION...]"] if any(argument.is_option for argument in arguments) else []
    parts = [" ".join(["Usage: ./lab", command.name, *usage]) + "\n", command.about.rstrip() + "\n"]
    if arguments:
        rows = [(it.shown, it.help) for it in arguments]
        parts.append("Options:\n" + _two_columns(rows, indent=25))
    if command.notes:
        parts.append(command.notes.rstrip() + "\n")
    return "\n".join(parts).replace("./lab", launcher)


def _examples(examples: Iterable[tuple[str, str]], launcher: str) -> str:
    rows = [(f"{launcher} {words}".strip(), effect.replace("./lab", launcher)) for words, effect in examples]
    return _two_columns(rows, indent=28 + len(launcher))


def _two_columns(rows: Iterable[tuple[str, str]], indent: int) -> str:
    """A left text that does not fit has a line of its own."""
    lines = []
    for left, right in rows:
        start = f"  {left}  "
        if len(start) > indent:
            lines.append(start.rstrip())
            start = ""
        lines += textwrap.wrap(right, _WIDTH, initial_indent=start.ljust(indent), subsequent_indent=" " * indent,
                               break_on_hyphens=False)
    return "".join(f"{line}\n" for line in lines)
