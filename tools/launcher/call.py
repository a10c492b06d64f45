# Part of Raftlab, under the MIT License (see LICENSE).
"""What the function of a command receives (the field "function" of the table)."""

from typing import NamedTuple, NoReturn

from tools.launcher.command_line import CommandLine
from tools.launcher.processes import become
from tools.launcher.workspace import Workspace


class Call(NamedTuple):
    """The packages and the targets of the command are there, and the environment has the variables for programs."""

    workspace: Workspace
    line: CommandLine
    labs: list[str]  # the folders of the labs that the command is about
    program: list[str]  # the row's program, module or script, with the user's arguments; empty if the row has none

    def become_program(self) -> NoReturn:
        become(self.program)
