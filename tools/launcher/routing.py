# Part of Raftlab, under the MIT License (see LICENSE).
"""From the words of a command line to the program that does the work. The table of commands chooses the steps."""

from __future__ import annotations

import importlib
import os
import shlex
import signal
import sys
from collections.abc import Sequence
from typing import Any

from handout.usage_error import (COMMAND, FAILED, FAULT, SEE_DOCTOR, USAGE, Fault, UsageError, say, shortage_behind,
                             with_typed_name)
from tools.launcher import environment, scenarios
from tools.launcher.build import BuildFailed
from tools.launcher.call import Call
from tools.launcher.command_line import CommandLine, asks_for_help, hint_of_nearest, parse
from tools.launcher.locks import TYPED, private_folder
from tools.launcher.needed_labs import labs_named, tests_named
from tools.launcher.packages import provide_packages
from tools.launcher.phases import phase
from tools.launcher.pinned_build import PinnedBuild
from tools.launcher.processes import python_module
from tools.launcher.progress import keep_progress
from tools.launcher.request import add_fields
from tools.launcher.table import DEVELOPER, Command, Table, read_table
from tools.launcher.updates import complete_update
from tools.launcher.workspace import RELEASE, Kind, Workspace

_HELP_WORDS = ("-h", "--help", "help")


def launch(workspace: Workspace, words: list[str]) -> int:
    """Returns the exit code, unless this process becomes the command's program. Call it within exit_on_fault()."""
    os.environ[TYPED] = os.environ.pop(f"{TYPED}_BY_USER", "") or shlex.join([workspace.launcher, *words])
    try:
        return _route(*_take_preset(workspace, words))
    except UsageError as problem:
        if shortage_behind(problem):
            raise
        is_of_machine = isinstance(problem, Fault) and not isinstance(problem, BuildFailed)
        _report(problem.args, is_of_machine)
        return FAULT if isinstance(problem, Fault) else USAGE
    except BrokenPipeError:  # as in `./lab | head -1`
        os._exit(128 + signal.SIGPIPE)


def _report(sentences: Sequence[str], is_of_machine: bool) -> None:
    """A fault without a sentence has been reported by another program."""
    if is_of_machine and sentences:
        sentences = [*sentences[:-1], f"{sentences[-1]} {SEE_DOCTOR}"]
    for sentence in sentences:
        say(sentence)


def _take_preset(workspace: Workspace, words: list[str]) -> tuple[Workspace, list[str]]:
    if words[:1] != ["--preset"]:
        return workspace._replace(chosen_preset=os.environ.get("LAB_PRESET", "")), words
    if not "".join(words[1:2]):
        raise UsageError("--preset needs the name of a preset in CMakePresets.json.")
    return workspace._replace(chosen_preset=words[1]), words[2:]


def _route(workspace: Workspace, words: list[str]) -> int:
    table = read_table(workspace.framework).only_for([*workspace.audiences, *workspace.delegates])
    if words[:1] == ["help"] and words[1:] and words[1] not in _HELP_WORDS:
        words = [*words[1:], "--help"]
    if not "".join(words[:1]) or words[0] in _HELP_WORDS:
        return _print_overview(workspace, table)
    row = table.find(words)
    if row is None:
        raise _unknown_command(words[0], table)
    if row.audience not in workspace.audiences:  # the delegate says where the command is
        workspace.delegates[row.audience](workspace, CommandLine(row, words[1:], {}))
    _check_presence(workspace, row)
    if asks_for_help(words):
        return _print_help(workspace, table, row)
    line = parse(row, words[1:])
    if line.audience in workspace.delegates:
        workspace.delegates[line.audience](workspace, line)
    if workspace.enter is not None:
        workspace, line = workspace.enter(workspace, line)
        _check_presence(workspace, row)
    line.check_required()
    return _run(workspace, line)


def _check_presence(workspace: Workspace, row: Command) -> None:
    if not workspace.has(row):
        raise UsageError(row.absent)


def _unknown_command(word: str, table: Table) -> UsageError:
    if word.startswith("-"):
        return UsageError("begin with a command, as in `./lab test 2A`; `./lab --help` shows all.")
    hint = hint_of_nearest(word, [command.name for command in table.documented()])
    return UsageError(f"there is no command {word}{hint}. `./lab --help` shows all.")


def _print_overview(workspace: Workspace, table: Table) -> int:
    from tools.launcher.help_text import overview_of

    commands = {name: row for name, row in table.only_for(workspace.audiences).commands.items() if workspace.has(row)}
    text = overview_of(table._replace(commands=commands), workspace.launcher)
    # The package's overview has ./lab only as the name in a student's folder.
    print(with_typed_name(text) if workspace.launcher == "./lab" else text, end="", flush=True)
    return 0


def _print_help(workspace: Workspace, table: Table, row: Command) -> int:
    from tools.launcher.help_text import help_of

    text = help_of(table.only_for(workspace.audiences).commands[row.name], workspace.launcher)
    print(with_typed_name(text), end="", flush=True)
    return 0


def _run(workspace: Workspace, line: CommandLine) -> int:
    command = line.command
    if command.audience == DEVELOPER:  # checks and generated pages must not depend on how they were started
        os.environ.pop(COMMAND, None)
    if command.audience == "staff":
        line = _function_named("tools.launcher.staff_labs:with_stages_of_assignments")(workspace, line)
    if command.plays_scenarios:
        line = scenarios.with_test_names(workspace, line)
    labs = _labs_of(workspace, line)
    if command.plays_scenarios:
        scenarios.offer(workspace, labs, tests_named(workspace, line))
    if command.records_progress and workspace.awaits_first_build():
        _function_named("tools.launcher.hint:show_task_before_build")(workspace, line)
    with phase("installing"):
        provide_packages(workspace, command)
    environment.export(workspace, environment.decide(workspace, command))
    if command.name == "test" and sys.stdout.isatty():
        add_fields(shows_warnings_later=True)
    if command.targets and not command.only_lists_tests:
        environment.check_needs_of_a_run()
        environment.note_random_addresses()
    if workspace.kind is Kind.HANDOUT and sys.version_info >= (3, 11):  # an older one only reads pages
        complete_update(workspace.root)
    if command.records_progress and workspace.work is not None:
        keep_progress(workspace.work, workspace.root)
    with PinnedBuild(workspace, line, labs) as pinned:
        with phase("building"):
            program = _provide_program(workspace, line, labs, pinned)
        call = Call(workspace, line, labs, program, pinned)
        function = _function_named(command.function) if command.function else Call.finish_with_program
        code: int = function(call) or 0
        if code <= FAILED:
            pinned.report_changes()
    return code


def _labs_of(workspace: Workspace, line: CommandLine) -> list[str]:
    """In doubt, a command is about all labs."""
    source = line.command.labs
    if ":" not in source and source in line.values and "--course" in line.values:
        source = "tools.launcher.staff_labs:of_names_in_course"
    if ":" in source:
        labs: list[str] = _function_named(source)(workspace, line)
        return labs
    return labs_named(workspace, line.values.get(source, []))


def _provide_program(workspace: Workspace, line: CommandLine, labs: list[str], pinned: PinnedBuild) -> list[str]:
    """Builds the targets, sets the variables that programs read (tools/runner/catalog.h), and returns the command."""
    command = line.command
    patterns = dict.fromkeys([*command.targets, *([] if workspace.has_sanitizer else command.unsanitized_targets),
                              *(command.inspection_targets if labs else [])])
    built = [lab.folder for lab in workspace.labs if lab.folder in labs] if labs else []  # the tool builds a course's
    targets = [pattern.format(lab=lab) for pattern in patterns for lab in (built if "{lab}" in pattern else [""])]
    targets = [scenarios.twin_of(target) for target in targets]
    path, *words = command.program.format(command=command.name).split() or [""]
    if command.preset and not workspace.chosen_preset:  # the program itself is built already with the usual one
        program = workspace.provide([], path).program
        build = workspace._replace(chosen_preset=command.preset).provide(targets).build
    elif command.pins_build:
        build, program = pinned.provide(targets, path)
        scenarios.offer_copies(labs, lambda: pinned.enter_context(private_folder(workspace.root)))
    else:
        build, program = workspace.provide(targets, path)
    os.environ.update(RAFTLAB_ROOT=str(workspace.root), RAFTLAB_BUILD=str(build))
    add_fields(labs=labs)
    if command.prints_replays and workspace.preset != RELEASE:
        os.environ["RAFTLAB_REPLAY_PRESET"] = workspace.preset
    if program is not None:
        return [str(program), *words, *line.words]
    if command.module:
        return python_module(workspace.framework, [*command.module.split(), *line.words])
    if command.script:
        script, *words = command.script.split()
        return ["bash", str(workspace.framework / script), *words, *line.words]
    return []


def _function_named(name: str) -> Any:
    """Imports the module only now, because each import costs every command some milliseconds."""
    module, function = name.split(":")
    return getattr(importlib.import_module(module), function)
