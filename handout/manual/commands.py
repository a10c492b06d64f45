# Part of Raftlab, under the MIT License (see LICENSE).
"""The sections of docs/commands.md. A program prints them, because the table of commands is in a higher layer."""

import subprocess
import sys
from pathlib import Path

from handout.usage_error import UsageError


def commands_text(root: Path) -> str:
    command = [sys.executable, "-X", "utf8", "-BEm", "tools.publish.commands_page"]
    done = subprocess.run(command, cwd=root, stdout=subprocess.PIPE, encoding="utf-8", check=False)
    if done.returncode != 0:
        raise UsageError("cannot write docs/commands.md; see the message above.")
    return done.stdout
