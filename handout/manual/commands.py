# Part of Raftlab, under the MIT License (see LICENSE).
"""The tables of docs/commands.md, from the output of `./lab COMMAND --help`."""

import re
import subprocess
import tomllib
from pathlib import Path

from handout.problem import Problem

_LIST = re.compile(r"^Options:\n((?: .*\n)*)", re.MULTILINE)


def help_texts(root: Path) -> dict[str, str]:
    """Returns the text of each command that ./lab lists."""
    commands = tomllib.loads((root / "tools/launcher/commands.toml").read_text(encoding="utf-8"))["commands"]
    return {name: _help_of(root, name) for name, row in commands.items() if "examples" in row}


def arguments_in(text: str) -> list[tuple[str, str]]:
    """Returns each argument of a help text, such as "--seeds N", with its meaning."""
    return re.findall(r"^  (\S.*?)  +(.*(?:\n   .*)*)", "".join(_LIST.findall(text)), re.MULTILINE)


def commands_text(root: Path) -> str:
    return "".join(f"\n## {name}\n\n{_section(text)}" for name, text in help_texts(root).items())


def _help_of(root: Path, name: str) -> str:
    done = subprocess.run([root / "lab", *name.split(), "--help"], stdout=subprocess.PIPE, text=True, check=False)
    if done.returncode != 0:
        raise Problem(f"./lab {name} --help has ended with exit code {done.returncode}.")
    return done.stdout


def _section(text: str) -> str:
    about = _plain(text.split("\n\n")[1]) + "\n"  # it follows the usage
    rows = "".join(f"| `{name}` | {_plain(meaning)} |\n" for name, meaning in arguments_in(text))
    return f"{about}\n| argument | meaning |\n|---|---|\n{rows}" if rows else about


def _plain(text: str) -> str:
    """Outside of backticks, no character may count as Markdown."""
    return re.sub(r"(`[^`]*`)|([*<|])", lambda found: found[1] or {"<": "&lt;"}.get(found[2], "\\" + found[2]),
                  " ".join(text.split()))
