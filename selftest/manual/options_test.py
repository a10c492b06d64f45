#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""The table of commands names for each command exactly the options that its program takes."""

import os
import re
import subprocess
import unittest
from pathlib import Path

from handout.labs import ROOT
from tools.launcher.table import read_table

BUILD = Path(os.environ["RAFTLAB_BUILD"])


def options_of(command):
    """Returns the options that the command's own parser takes."""
    if command.script:
        options = set(re.findall(r"^    (--[\w-]+)[ )]", (ROOT / command.script.split()[0]).read_text(), re.MULTILINE))
        return options - {"--long", "--quick", "--others"} if command.name == "soak" else options
    # With an option of the staff, the staff's program takes over.
    path, *words = command.with_cases(["--course"]).program.format(command=command.name).split() or [""]
    parser = [BUILD / path, *words] if path else ["python3", "-BPm", *command.module.split()]
    # The parsers list their options, without a meaning.
    listed = subprocess.run([*parser, "--help"], stdout=subprocess.PIPE, text=True, check=True).stdout
    return set(re.findall(r"^  (--[\w-]+)", listed, re.MULTILINE)) - {"--reference"}


class OptionsTest(unittest.TestCase):
    def test_each_option_is_explained(self):
        commands = read_table(ROOT).commands
        commands["practice"] = commands["practice"]._replace(module="tools.practice practice")  # as in a checkout
        # The other commands have no parser but the launcher's.
        parsed_twice = [command for command in commands.values() if command.program or command.module or command.script]
        self.assertGreater(len(parsed_twice), 20)
        for command in parsed_twice:
            with self.subTest(command.name):
                explained = {argument.name for argument in command.arguments if argument.is_option and argument.meaning}
                self.assertEqual(explained, options_of(command), "see tools/launcher/commands.toml")


if __name__ == "__main__":
    unittest.main()
