# Part of Raftlab, under the MIT License (see LICENSE).
"""Each program reads exactly the arguments that the table of commands declares for it."""

import ast
import os
import re
import subprocess
import sys
import unittest
from collections.abc import Iterator
from pathlib import Path
from unittest import mock

from handout.labs import ROOT
from tools.launcher.help_text import help_of, overview_of
from tools.launcher.table import AUDIENCES, LEARNER, STAFF, STUDENT, Command, read_table

BUILD = Path(os.environ["RAFTLAB_BUILD"])
COMMANDS = read_table(ROOT).commands
# These are a shell script, whose option names this test compares with the table.
OWN_PARSERS = ("selftest", "soak")
# Functions that read arguments for a command, but are not in the module that its row names.
HELPERS = {"practice": ["tools/practice/__main__.py"]}
WITHOUT_EFFECT = {("completion", "SHELL")}


def run(*words: str | Path) -> subprocess.CompletedProcess[str]:
    return subprocess.run(words, capture_output=True, text=True, check=False, cwd=ROOT)


def programs_of(command: Command) -> Iterator[list[str | Path]]:
    """With an option of the staff, the staff's program may take over."""
    for program in {command.program, command.with_cases(["--course", "--staff"]).program}:
        path, *words = program.format(command=command.name).split()
        yield [BUILD / path, *words]


def names_read_in(source: str) -> set[str]:
    """Finds each name in `line.value(NAME)`, `NAME in line.values`, `function(line, NAME)` and the like."""
    names = set()
    for node in ast.walk(ast.parse(source)):
        if isinstance(node, (ast.Call, ast.Compare, ast.Subscript)):
            parts = list(ast.iter_child_nodes(node))
            reader = r"(\w+\.)?line(\.(value|path|number|values|values\.get))?"
            if any(re.fullmatch(reader, ast.unparse(it)) for it in parts):
                names |= {it.value for it in parts if isinstance(it, ast.Constant) and isinstance(it.value, str)}
    return {name for name in names if re.fullmatch(r"--[\w-]+|[A-Z_]{2,}", name)}


def sources_of(command: Command) -> list[Path]:
    path = ROOT / re.split("[: ]", command.module or command.function)[0].replace(".", "/")
    main = path / "__main__.py" if path.is_dir() else path.with_suffix(".py")
    return [main, *(ROOT / helper for helper in HELPERS.get(command.name, []))]


def declared_by(*commands: Command) -> set[str]:
    return {argument.name for command in commands for argument in command.arguments}


class OptionsTest(unittest.TestCase):
    def test_each_compiled_program_reads_its_row(self) -> None:
        """Otherwise it refuses even --help, and names the argument (tools/command_line/arguments.h)."""
        compiled = [command for command in COMMANDS.values() if command.program]
        self.assertGreater(len(compiled), 15)
        for command in compiled:
            for program in programs_of(command):
                with self.subTest(command.name, program=program[0]):
                    done = run(*program, "--help")
                    self.assertEqual(done.returncode, 0, done.stderr)
                    for argument in command.arguments:
                        if argument.audience == command.audience:
                            self.assertIn(argument.meaning, " ".join(done.stdout.split()))

    def test_each_help_fits_the_terminal(self) -> None:
        for columns in (80, 100):
            with mock.patch.dict(os.environ, COLUMNS=str(columns)):
                text = overview_of(read_table(ROOT), "raftlab")
                text += "".join(help_of(command, "raftlab") for command in COMMANDS.values())
            self.assertEqual([line for line in text.splitlines() if len(line) > columns], [])

    @mock.patch.dict(os.environ, COLUMNS="80")
    def test_the_overview_has_one_line_per_command_and_the_examples_are_in_its_help(self) -> None:
        table = read_table(ROOT)
        for launcher in ("./lab", "raftlab"):
            lines = overview_of(table, launcher).splitlines()
            self.assertLessEqual(len(lines), 48)
            self.assertCountEqual([line.split()[1] for line in lines if line.startswith(" ")],
                                  {command.name.split()[0] for command in table.documented()})
            for command in table.documented():
                text = " ".join(help_of(command, launcher).split())
                for words, effect in command.examples.items():
                    self.assertIn(" ".join([launcher, command.name, *words.split(), effect]), text)

    @mock.patch.dict(os.environ, COLUMNS="80")
    def test_the_overview_begins_with_the_everyday_commands_that_the_reader_has(self) -> None:
        in_folder = ["start", "read", "test", "watch", "hint", "replay", "submit", "next"]
        self.assertEqual(read_table(ROOT).overview["everyday"].split(), in_folder)
        readers = {"a handout": ([STUDENT], in_folder[1:-1], 2), "a folder": ([LEARNER, STUDENT], in_folder, 2),
                   "the staff": ([LEARNER, STUDENT, STAFF], in_folder, 3), "a clone": (list(AUDIENCES), in_folder, 4)}
        for reader, (audiences, everyday, count) in readers.items():
            with self.subTest(reader):
                text = overview_of(read_table(ROOT).only_for(audiences), "./lab")
                sections = re.findall(r"^(\S.*):\n((?:  .*\n)+)", text, re.MULTILINE)
                self.assertEqual(len(sections), count)
                (heading, first), (_, second) = sections[:2]
                self.assertEqual(heading, "Everyday commands for students")
                self.assertEqual([line.split()[1] for line in first.splitlines()], everyday)
                self.assertIn("./lab doctor", second)

    def test_replay_passes_on_only_options_that_the_test_programs_read(self) -> None:
        sources = [ROOT / "tools/runner/commands/subcommands.cc", ROOT / "grading/commands/course_option.h",
                   *ROOT.glob("tests/harness/*.cc")]
        text = "".join(path.read_text() for path in sources)
        self.assertEqual([name for name in declared_by(COMMANDS["replay"]) if f'"{name}"' not in text], [])

    def test_each_python_command_reads_its_row(self) -> None:
        readers: dict[Path, list[Command]] = {}
        for command in COMMANDS.values():
            if command.program or command.arguments_of or command.name in OWN_PARSERS:
                continue
            read = {name for path in sources_of(command) for name in names_read_in(path.read_text())}
            unread = {name for name in declared_by(command) - read if (command.name, name) not in WITHOUT_EFFECT}
            self.assertEqual(unread, set(), f"the code of {command.name} does not read these arguments of its row")
            for path in sources_of(command):
                readers.setdefault(path, []).append(command)
        self.assertGreater(len(readers), 10)
        for path in ROOT.glob("tools/**/*.py"):
            unknown = names_read_in(path.read_text()) - declared_by(*readers.get(path, COMMANDS.values()))
            self.assertEqual(unknown, set(), f"{path} reads arguments that the table lacks")

    def test_each_way_to_read_an_argument_is_found(self) -> None:
        source = ('line.value("--a"); call.line.path("--b"); "--c" in line.values; line.values["DD"]\n'
                  'line.values.get("EE", []); number(line, "--f"); run(["--g"]); other.value("--h")')
        self.assertEqual(names_read_in(source), {"--a", "--b", "--c", "DD", "EE", "--f"})

    def test_own_parsers_take_the_options_of_their_rows(self) -> None:
        for command in map(COMMANDS.__getitem__, OWN_PARSERS):
            script = (ROOT / command.script.split()[0]).read_text()
            taken = set(re.findall(r"^    (--[\w-]+)[ )]", script, re.MULTILINE))
            # One script serves selftest and soak, and the row of selftest has all its options.
            self.assertLessEqual({it.name for it in command.arguments if it.is_option}, taken, command.name)
            if command.name != "soak":
                self.assertLessEqual(taken, declared_by(command), command.name)

    def test_a_program_that_is_started_directly_refuses_a_wrong_line(self) -> None:
        tool, staff, python = BUILD / "runner/raftlab", BUILD / "grading/raftlab_staff", [sys.executable, "-Bm"]
        cases: list[tuple[list[str | Path], str]] = [
            ([tool, "test", "--course", "x"], "test has no option --course"),
            ([tool, "test", "--coverage", "--isolated"], "--coverage excludes --isolated"),
            ([tool, "submit"], "STAGE is required"),
            ([staff, "test", "--course", ""], "--course: it is empty"),
            ([staff, "grade", "--part", "0"], "--part 0: give a whole number from 1 on"),
            ([staff, "export", "csv", "grades", "--title", "2A=x", "y"], "y is an unexpected argument"),
            ([BUILD / "serve/raftlab_serve", "--without", "0,1", "x"], "--without x: give a whole number;"),
            ([BUILD / "serve/raftlab_serve", "--servers", "10"], "--servers 10: give a whole number from 1 to 9"),
            ([*python, "tools.publish.release", "2A", "2B"], "2B is an unexpected argument"),
            ([*python, "tools.publish.release", "2A", "--update=no"], "--update takes no value"),
            ([*python, "tools.publish.website", "--out", "--no-runs"], "--out needs a value"),
            ([*python, "tools.practice", "repair", "grades"], "--stage is required"),
            ([*python, "tools.practice", "repair", "grades", "--stage", "2A", "--hard", "4"], "from 1 to 3")]
        for words, sentence in cases:
            with self.subTest(sentence):
                done = run(*words)
                self.assertEqual(done.returncode, 2, done.stderr)
                self.assertIn(sentence, done.stderr)


if __name__ == "__main__":
    unittest.main()
