# Part of Raftlab, under the MIT License (see LICENSE).
"""Writes the table's arguments as a C++ source, for tools/command_line/table.h. The build starts this module:

    python3 -m tools.launcher.table_source FILE
"""

import json
import sys
from pathlib import Path

from handout.files import write_changed
from handout.usage_error import FAILED, exit_on_problem
from tools.launcher.table import FRAMEWORK, STAFF, Argument, Command, read_table

_SOURCE = """#include "command_line/table.h"

std::span<const command_line::Declaration> command_line::Declarations() {
  static constexpr Declaration kAll[] = {
%s  };
  return kAll;
}
"""


def _kind_of(argument: Argument) -> str:
    if argument.is_list:
        return "kList"
    if argument.repeats:
        return "kRepeated"
    if argument.has_optional_number:
        return "kOptionalValue"
    return "kFlag" if argument.is_option and not argument.takes_value else "kValue"


def _declaration_of(command: Command, argument: Argument) -> str:
    """JSON's strings and truth values are also those of C++."""
    name = ", ".join(map(json.dumps, [command.name, argument.name]))
    rest = [argument.shown.partition(" ")[2], argument.help, command.requires(argument),
            argument.audience == STAFF]
    return f"    {{{name}, Kind::{_kind_of(argument)}, {json.dumps(rest, ensure_ascii=False)[1:-1]}}},\n"


def write_source(path: Path) -> None:
    """An unchanged file keeps its date, so that a change of another field links no program again."""
    commands = [command for command in read_table(FRAMEWORK).commands.values() if command.program]
    text = _SOURCE % "".join(_declaration_of(command, it) for command in commands for it in command.arguments)
    write_changed(path.parent, {path.name: text})


if __name__ == "__main__":
    with exit_on_problem(FAILED):
        write_source(Path(sys.argv[1]))
