# Part of Raftlab, under the MIT License (see LICENSE).
"""`./lab practice`, `./lab repair` and `./lab interview`, as the staff have them. Exit codes are those of ./lab."""

import argparse
import signal
import sys
from pathlib import Path
from typing import NoReturn

from handout.files import write_files
from handout.labs import ROOT, Lab, lab_of, load_labs, stages_of
from handout.machine import COMPILER_BYTES, jobs_that_fit
from handout.problem import Problem, say
from tools.launcher.practice import open_page_of
from tools.practice.interview import interview
from tools.practice.pages import pages_of
from tools.practice.programs import build_of
from tools.practice.repair import repair
from tools.practice.students import Grades, Misuse


class Parser(argparse.ArgumentParser):
    def error(self, message: str) -> NoReturn:
        raise Misuse(f"{message}; `{self.prog} --help` explains the command.")


def positive(text: str) -> int:
    if not text.isdecimal() or int(text) < 1:
        raise argparse.ArgumentTypeError(f"{text} is no whole number from 1 on")
    return int(text)


def make_parser() -> Parser:
    parser = Parser(prog="./lab")
    commands = parser.add_subparsers(dest="command", required=True)
    command = commands.add_parser("practice")
    command.add_argument("stages", nargs="+", metavar="STAGE")
    command.add_argument("--out", type=Path)
    repairing, interviewing = commands.add_parser("repair"), commands.add_parser("interview")
    for command in (repairing, interviewing):
        command.add_argument("grades", type=Path, metavar="GRADES")
        command.add_argument("--stage", required=True)
        command.add_argument("--out", type=Path)
        command.add_argument("--no-sandbox", action="store_true")
    repairing.add_argument("--key", type=Path)
    repairing.add_argument("--bugs", type=positive, default=8)
    repairing.add_argument("--hard", type=int, choices=[1, 2, 3], default=1)
    interviewing.add_argument("--jobs", type=positive, default=jobs_that_fit(COMPILER_BYTES))
    return parser


def lab_named(stage: str) -> Lab:
    try:
        return lab_of(stage, load_labs())
    except Problem as problem:
        raise Misuse(*problem.args) from problem


def practice(names: list[str], out: Path | None) -> int:
    if out is None and (len(names) > 1 or names == ["ALL"]):
        raise Misuse("name one stage, or write the pages of several stages with --out FOLDER.")
    stages = stages_of(load_labs()) if names == ["ALL"] else [name for name in names if lab_named(name)]
    folder = out or build_of(ROOT).parent / "practice"
    folder.mkdir(parents=True, exist_ok=True)
    pages = pages_of(ROOT, stages)
    write_files(folder, {f"{stage}.html": page for stage, page in pages.items()})
    if missing := [stage for stage in stages if stage not in pages]:
        say(f"there are no exercises for {' '.join(missing)}: no known bug gives a run with a clear answer.")
    if out is None:
        if pages:
            open_page_of(folder, stages)
        return 0 if pages else 2
    say(f"wrote the pages of these stages into {out}: {' '.join(pages) or 'none'}.")
    return 0


def execute(order: argparse.Namespace) -> int:
    if order.command == "practice":
        return practice([name.upper() for name in order.stages], order.out)
    stage = order.stage.upper()
    lab, grades = lab_named(stage), Grades(order.grades)
    out, options = order.out or order.grades / order.command / stage, ["--no-sandbox"] * order.no_sandbox
    if order.out:
        out.mkdir(parents=True, exist_ok=True)  # a bad path must not wait for the work
    if order.command == "repair":
        repair(lab, stage, grades, order.key or order.grades / "course.key", out, order.bugs, order.hard, options)
    else:
        interview(lab, stage, grades, out, order.jobs, options)
    return 0


def main() -> int:
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    try:
        return execute(make_parser().parse_args())
    except Problem as problem:
        print(problem, file=sys.stderr)
        return 2 if isinstance(problem, Misuse) else 3
    except OSError as error:
        say(f"{error.filename}: {error.strerror}." if error.filename else f"{error}.")
        return 3
    except KeyboardInterrupt:
        return 130


if __name__ == "__main__":
    sys.exit(main())
