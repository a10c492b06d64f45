# Part of Raftlab, under the MIT License (see LICENSE).
"""`./lab practice`, `./lab repair` and `./lab interview`, as the staff have them. Exit codes are those of ./lab."""

import sys
from pathlib import Path

from handout.files import bytes_of, write_files
from handout.labs import ROOT, Lab, lab_of, load_labs, stages_of
from handout.machine import COMPILER_BYTES, jobs_that_fit
from handout.output_folder import OutputFolder
from handout.private import make_private_folder
from handout.usage_error import FAULT, Misuse, UsageError, exit_on_problem, say
from tools.launcher.command_line import CommandLine, read_own
from tools.launcher.practice import open_page_of
from tools.practice.interview import interview
from tools.practice.pages import pages_of
from tools.practice.programs import build_of
from tools.practice.repair import repair
from tools.practice.students import Grades

_COMMANDS = ("practice", "repair", "interview")


def read_line(words: list[str]) -> CommandLine:
    if not words or words[0] not in _COMMANDS:
        raise Misuse(f"begin with a command: {', '.join(_COMMANDS)}.")
    return read_own(words[0], words[1:])


def lab_named(stage: str) -> Lab:
    try:
        return lab_of(stage, load_labs())
    except UsageError as problem:
        raise Misuse(*problem.args) from problem


def practice(names: list[str], out: Path | None) -> int:
    if not names:
        raise Misuse("name a stage, as in `./lab practice 2B`.")
    if out is None and (len(names) > 1 or names == ["ALL"]):
        raise Misuse("name one stage, or write the pages of several stages with --out FOLDER.")
    stages = stages_of(load_labs()) if names == ["ALL"] else [name for name in names if lab_named(name)]
    folder = out or build_of(ROOT).parent / "practice"
    folder.mkdir(parents=True, exist_ok=True)
    pages = pages_of(ROOT, stages)
    files = {f"{stage}.html": page for stage, page in pages.items()}
    if out:
        OutputFolder(out).write({name: bytes_of(page) for name, page in files.items()})
    else:
        write_files(folder, files)
    if missing := [stage for stage in stages if stage not in pages]:
        say(f"there are no exercises for {' '.join(missing)}: no known bug gives a run with a clear answer.")
    if out is None:
        if pages:
            open_page_of(folder, stages)
        return 0 if pages else 2
    say(f"wrote the pages of these stages into {out}: {' '.join(pages) or 'none'}.")
    return 0


def execute(line: CommandLine) -> int:
    command, named_out = line.row.name, line.path("--out")
    if command == "practice":
        return practice([name.upper() for name in line.values.get("STAGE", [])], named_out)
    bugs, hard = line.number("--bugs", 8), line.number("--hard", 1, most=3)
    jobs = line.number("--jobs", jobs_that_fit(COMPILER_BYTES))
    stage, folder = line.value("--stage").upper(), Path(line.value("GRADES"))
    lab, grades = lab_named(stage), Grades(folder)
    out, options = named_out or folder / command / stage, ["--no-sandbox"] * ("--no-sandbox" in line.values)
    if named_out:
        make_private_folder(out)  # a bad path must not wait for the work
    if command == "repair":
        repair(lab, stage, grades, line.path("--key") or folder / "course.key", out, bugs, hard, options)
    else:
        interview(lab, stage, grades, out, jobs, options)
    return 0


if __name__ == "__main__":
    with exit_on_problem(FAULT):
        sys.exit(execute(read_line(sys.argv[1:])))
