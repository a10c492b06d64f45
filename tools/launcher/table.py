# Part of Raftlab, under the MIT License (see LICENSE).
"""Reads commands.ini, the table of all commands."""

from __future__ import annotations

import configparser
import re
from collections.abc import Collection, Mapping, Sequence
from pathlib import Path
from typing import Any, NamedTuple

from handout.usage_error import UsageError

FRAMEWORK = Path(__file__).resolve().parents[2]
TABLE = "tools/launcher/commands.ini"

# The audiences. A workspace runs the commands of some audiences itself, and hands others on (workspace.py).
STUDENT, LEARNER, STAFF, DEVELOPER = AUDIENCES = ("student", "learner", "staff", "developer")

Row = Mapping[str, Any]


class Argument(NamedTuple):
    """The spelling in the table gives the name and the kind:

        --rows               a flag                         STAGE         a required positional argument
        --seed N             an option with a value         [STAGE]       an optional one
        --state [SECONDS]    its value is optional          FILES...      one or more
        --title COLUMN...    it may be repeated             [NAMES...]    any number
        --tests NAME,...     so may this list, which is divided at its commas
    """

    spelling: str
    meaning: str
    audience: str

    @property
    def name(self) -> str:
        return self.spelling.split()[0].strip("[.]")

    @property
    def is_option(self) -> bool:
        return self.spelling.startswith("--")

    @property
    def takes_value(self) -> bool:
        return " " in self.spelling

    @property
    def has_optional_number(self) -> bool:
        """As in "--state [SECONDS]"."""
        return " [" in self.spelling

    @property
    def repeats(self) -> bool:
        return "..." in self.spelling

    @property
    def is_list(self) -> bool:
        return self.spelling.endswith(",...")

    @property
    def shown(self) -> str:
        """In a help, "--title COLUMN..." would promise that one --title takes several words."""
        if not self.is_option:
            return self.name
        return self.spelling if self.is_list else self.spelling.removesuffix("...")

    @property
    def help(self) -> str:
        is_repeated_option = self.is_option and self.shown != self.spelling
        return self.meaning + ("; may be repeated" if is_repeated_option else "")


class Command(NamedTuple):
    """A row of the table. Its name may end in a flag, as "grade --reference" does; then that flag selects the row."""

    name: str

    # ---- The help. ----
    about: str
    summary: str = ""  # its line in `./lab --help`; a row that a flag selects has none
    notes: str = ""  # they follow the arguments
    examples: Mapping[str, str] = {}  # arguments and their effect; without an example, the command is internal
    arguments: Sequence[Argument] = ()  # the row has them as a table, and gets more from its "groups"
    arguments_of: str = ""  # or it gets all from this command
    required_options: Sequence[str] = ()
    completes: Sequence[str] = ()  # the Tab key offers "stages" or "tests"

    # ---- Where it runs. ----
    audience: str = STUDENT
    # With the package, most commands need a student's folder. Without one, a command "runs" all the same, or goes to
    # the package of the "staff".
    outside_folder: str = ""
    # The values of missing arguments in a student's folder, with {stage}, {lab_name}, {folder} and {own_tests}.
    folder_defaults: Mapping[str, str] = {}
    needs_path: str = ""  # a handout without this path lacks the command
    needs_lab: str = ""  # so does a handout or a folder without this lab
    absent: str = ""  # the sentence for both cases

    # ---- What it needs. ----
    needs_compiler: bool = True
    packages: Sequence[str] = ()  # lists of Debian's packages
    optional_packages: Sequence[str] = ()  # the command goes on without these
    targets: Sequence[str] = ()  # of CMake; {lab} stands for each lab that the command is about
    only_lists_tests: bool = False  # so it works on a machine that cannot run them
    inspection_targets: Sequence[str] = ()  # for the evidence in reports, if the command is about a lab
    unsanitized_targets: Sequence[str] = ()  # it goes on without these if the preset has a sanitizer
    # The argument whose values name these labs, or "module:function" for a function of the workspace and the command
    # line. The default is all labs.
    labs: str = ""
    plays_scenarios: bool = False  # .play files are among its tests (scenarios.py)
    preset: str = ""  # of the targets, unless the user has chosen one
    jobs_compile: bool = False  # each of its --jobs needs the memory of a compiler, and not only that of a run
    pins_build: bool = False  # it reports on one version of the student's files (pinned_build.py)
    records_progress: bool = False  # in .raftlab/ (progress.py)
    default_picture: str = ""  # the file that it may write without --html (pictures.py)
    prints_replays: bool = False  # its replay commands name the user's preset

    # ---- What runs. The user's arguments follow the words of a program, a module or a script. ----
    program: str = ""  # a path in the build folder, whose name is a target
    module: str = ""  # of Python
    script: str = ""  # of bash
    function: str = ""  # "module:function" takes a Call (call.py), in the launcher's process; it may start the program

    # A case applies "with" one of some arguments, or "without" all of them. Its lists add to those of the row, and its
    # other fields replace those of the row.
    cases: Sequence[Row] = ()

    def requires(self, argument: Argument) -> bool:
        return argument.name in self.required_options or not argument.spelling.startswith(("--", "["))

    def with_cases(self, given: Collection[str]) -> "Command":
        """Returns the row as it applies to a command line with these arguments."""
        command = self
        for case in self.cases:
            if _applies(case, given):
                command = command._with(case)
        return command

    def _with(self, case: Row) -> "Command":
        fields: dict[str, Any] = {name: [*getattr(self, name), *value] if isinstance(value, list) else value
                                  for name, value in case.items() if name not in ("with", "without")}
        return self._replace(**fields)


class Table(NamedTuple):
    commands: dict[str, Command]
    overview: Mapping[str, str]  # the texts around the list of commands, and the names that lead it

    def find(self, words: Sequence[str]) -> Command | None:
        """Returns the row for the words of a command line."""
        names = [f"{words[0]} {word.partition('=')[0]}" for word in words[1:]] + [words[0]]  # as in --reference=true
        return next((self.commands[name] for name in names if name in self.commands), None)

    def only_for(self, audiences: Collection[str]) -> "Table":
        """Leaves out the commands and the arguments of all other audiences."""
        commands = {name: command._replace(arguments=[it for it in command.arguments if it.audience in audiences])
                    for name, command in self.commands.items() if command.audience in audiences}
        return Table(commands, self.overview)

    def documented(self) -> list[Command]:
        return [command for command in self.commands.values() if command.examples]


def read_table(framework: Path) -> Table:
    parser = _Parser(delimiters=["="], interpolation=None)
    try:
        parser.read_string((framework / TABLE).read_text(encoding="utf-8-sig"), TABLE)
        sections = {title: dict(parser.items(title)) for title in parser.sections()}
        names = [title.split(".")[1] for title in sections if re.fullmatch(r"commands\.[^.]+", title)]
        return Table({name: _command_of(name, sections) for name in names}, sections["overview"])
    except (configparser.Error, ValueError, KeyError, TypeError) as error:
        raise UsageError(f"{TABLE} is not a valid table of commands: {' '.join(str(error).split())}.") from error


class _Parser(configparser.ConfigParser):
    SECTCRE = re.compile(r"\[(?P<header>[^]]+)\]$")  # "[STAGE] = ..." is an argument, not a section

    def optionxform(self, optionstr: str) -> str:
        return optionstr  # keys are case-sensitive


def _command_of(name: str, sections: Mapping[str, Row]) -> Command:
    row = _fields_of(sections[f"commands.{name}"])
    examples = _fields_of(sections.get(f"commands.{name}.examples", {}))
    row["examples"] = {line.removeprefix(name).strip(): effect for line, effect in examples.items()}
    if "arguments_of" in row:
        other = _command_of(row["arguments_of"], sections)
        return Command(name, **row)._replace(arguments=other.arguments, completes=other.completes)
    arguments, cases = [], []
    for part in [f"commands.{name}", *(f"groups.{group}" for group in row.pop("groups", []))]:
        audience = sections[part].get("audience", row.get("audience", STUDENT))
        meanings = _fields_of(sections.get(f"{part}.arguments", {}))
        arguments += [Argument(spelling, meaning, audience) for spelling, meaning in meanings.items()]
        cases += [_fields_of(case) for title, case in sections.items() if title.startswith(f"{part}.case ")]
    return Command(name, **row)._replace(arguments=arguments, cases=cases)


def _fields_of(section: Row) -> dict[str, Any]:
    return {key: _value_of(key, text) for key, text in section.items()}


def _value_of(key: str, text: str) -> object:
    """A field has the type of its default in Command."""
    if key in ("about", "notes"):
        return text.replace("\n|", "\n ")
    text = text.replace("\n", " ")
    items = [item.strip() for item in text.split(",") if item]
    default = Command._field_defaults.get(key)
    if isinstance(default, bool):
        return _Parser.BOOLEAN_STATES[text]
    if isinstance(default, dict):
        return dict(item.split("=") for item in items)
    return items if default == () or key in ("groups", "with", "without") else text


def _applies(case: Row, given: Collection[str]) -> bool:
    if any(name in given for name in case.get("without", [])):
        return False
    return "with" not in case or any(name in given for name in case["with"])
