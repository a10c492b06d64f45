# Part of Raftlab, under the MIT License (see LICENSE).
"""What the function of a command receives (the field "function" of the table)."""

from typing import NamedTuple

from tools.launcher.command_line import CommandLine
from tools.launcher.pinned_build import PinnedBuild
from tools.launcher.processes import become, run_in_foreground
from tools.launcher.workspace import Workspace


class Call(NamedTuple):
    """The packages and the targets of the command are there, and the environment has the variables for programs."""

    workspace: Workspace
    line: CommandLine
    labs: list[str]  # the folders of the labs that the command is about
    program: list[str]  # the row's program, module or script, with the user's arguments; empty if the row has none
    pinned: PinnedBuild  # empty unless the row pins its build

    def finish_with_program(self) -> int:
        """Replaces this process, unless the launcher must keep a pinned build until the program has ended."""
        if not self.line.command.pins_build:
            become(self.program)
        return run_in_foreground(self.program)
