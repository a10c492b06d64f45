# Part of Raftlab, under the MIT License (see LICENSE).
"""Prints the sections of docs/commands.md, from the table. An option that commands share is explained once."""

import re
from collections import Counter
from collections.abc import Collection, Iterable
from pathlib import Path

from tools.launcher.table import DEVELOPER, FRAMEWORK, Argument, Command, read_table

_SHORT = 4  # words; such a meaning is not worth a link
# These pages explain each option of their command, so its section only names them.
_OWN_PAGES = {"serve": "[Real servers](../handout/pages/serve.md)"}
_Text = tuple[str, str]  # an argument as the help shows it, and its meaning


def commands_text(root: Path) -> str:
    commands = [command for command in read_table(root).documented() if command.audience != DEVELOPER]
    shared = _shared_options([command for command in commands if not command.arguments_of])
    sections = {command.name: _section(command, shared) for command in commands}
    sections["Shared options"] = _list_of(shared)
    return "".join(f"\n## {name}\n\n{text}" for name, text in sections.items())


def _shared_options(commands: list[Command]) -> list[_Text]:
    """A section gives only the name of a shared option. So only the commonest meaning of each name is shared."""
    uses = Counter(_text_of(it) for command in commands for it in command.arguments if it.is_option and it.meaning)
    by_name: dict[str, _Text] = {}
    for text, count in uses.most_common():
        if count > 1 and len(text[1].split()) > _SHORT:
            by_name.setdefault(text[0].split()[0], text)
    return sorted(by_name.values())


def _section(command: Command, shared: Collection[_Text]) -> str:
    """Has only the first paragraph of the help, because the others repeat the manual's pages or point to them."""
    parts = [_plain(command.about.strip().split("\n\n")[0]) + "\n"]
    arguments = [it for it in command.arguments if it.meaning]
    if command.arguments_of:
        parts.append(f"Takes the arguments of [{command.arguments_of}](#{command.arguments_of}).\n")
    elif command.name in _OWN_PAGES:
        names = ", ".join(f"`{it.name}`" for it in arguments)
        parts.append(f"{_OWN_PAGES[command.name]} explains {names}.\n")
    else:
        parts.append(_list_of(_text_of(it) for it in arguments if _text_of(it) not in shared))
        if names := ", ".join(f"`{it.name}`" for it in arguments if _text_of(it) in shared):
            parts.append(f"[Shared](#shared-options): {names}.\n")
    return "\n".join(filter(None, parts))


def _text_of(argument: Argument) -> _Text:
    return argument.shown, argument.help


def _list_of(texts: Iterable[_Text]) -> str:
    return "".join(f"- `{shown}`: {_plain(meaning)}\n" for shown, meaning in texts)


def _plain(text: str) -> str:
    """Outside of backticks, no character may count as Markdown."""
    return re.sub(r"(`[^`]*`)|([*<|])", lambda found: found[1] or {"<": "&lt;"}.get(found[2], "\\" + found[2]),
                  " ".join(text.split()))


if __name__ == "__main__":
    print(commands_text(FRAMEWORK), end="")
