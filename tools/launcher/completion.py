# Part of Raftlab, under the MIT License (see LICENSE).
"""`./lab completion` prints a script for bash and zsh. For each Tab, it calls `./lab completion -- WORD...`."""

import re
from collections.abc import Iterator

from handout.layout import graded_sources
from handout.usage_error import UsageError
from tools.launcher.call import Call
from tools.launcher.table import read_table
from tools.launcher.workspace import Workspace

_SCRIPT = """\
if [ -n "${ZSH_VERSION-}" ]; then
  type compdef >/dev/null || { autoload -Uz compinit && compinit -i; }
  autoload -Uz bashcompinit && bashcompinit
fi
_raftlab() {
  COMPREPLY=($("${COMP_WORDS[@]:0:1}" completion -- "${COMP_WORDS[@]:1:$COMP_CWORD-1}" \\
    "${COMP_WORDS[@]:$COMP_CWORD:1}" 2>/dev/null))
}
complete -o default -F _raftlab ./lab lab raftlab
"""


def complete(call: Call) -> None:
    words = call.line.words
    if words[:1] != ["--"]:
        if words not in ([], ["bash"], ["zsh"]):
            raise UsageError("completion is for bash and zsh.")
        print(_SCRIPT, end="")
        return
    *before, prefix = words[1:] or [""]
    if before[:1] == ["--preset"]:
        before = before[2:]
    for word in sorted(set(_offers(call.workspace, before, prefix))):
        if word.startswith(prefix):
            print(word)


def _offers(workspace: Workspace, before: list[str], prefix: str) -> Iterator[str]:
    table = read_table(workspace.framework).only_for(workspace.audiences)
    if not before:
        yield from (command.name.split()[0] for command in table.documented() if workspace.has(command))
        return
    command = table.find(before)
    if command is None:
        return
    if prefix.startswith("-"):
        yield from (argument.name for argument in command.arguments)
        yield from (name.split()[1] for name in table.commands if name.startswith(f"{command.name} "))
        return
    if "stages" in command.completes:
        yield from (stage for lab in workspace.labs for stage in lab.stages)
    if "tests" in command.completes:
        for source in graded_sources(workspace.root).values():
            text = source.read_text("utf-8", "replace")
            yield from map(".".join, re.findall(r"^LAB_TEST\(\s*(\w+),\s*(\w+)", text, re.MULTILINE))
