# Part of Raftlab, under the MIT License (see LICENSE).
"""The commands for a student's folder. launcher.sh starts them. Exit codes are those of ./lab."""

import argparse
import os
import signal
import sys
from pathlib import Path

from tools.install.folder.record import RAFTLAB, check_version, read_record
from tools.install.folder.view import own_tests, refresh, view_of, warn_of_unused_files
from handout.labs import lab_of, load_labs
from handout.problem import Problem, say


def enter(folder: Path) -> None:
    """Prints lines for the launcher: the view, the stage, its lab, whether it has own tests, and all labs."""
    with view_of(folder) as view:
        record = read_record(folder)
        check_version(record)
        refresh(view, folder, record)
    warn_of_unused_files(folder, record)
    lab = lab_of(record.stage, load_labs())
    print(view, record.stage, lab.folder, "own" if own_tests(folder, lab) else "", *record.labs, sep="\n")


def make_parser() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(prog=RAFTLAB)
    commands = parser.add_subparsers(required=True, dest="command")
    start = commands.add_parser("start", description="Makes a folder with the skeleton of a stage.")
    start.add_argument("stage", nargs="?", type=str.upper, metavar="STAGE", help="as in 2A; without it, all are listed")
    start.add_argument("new", nargs="?", type=Path, metavar="FOLDER", help="a new folder (default: my-STAGE)")
    start.add_argument("--skeleton", choices=["guided", "bare"], help="bare has only the interface (default: guided)")
    add_next = commands.add_parser("next", description="Adds a stage to this folder, and keeps all your edits.")
    add_next.add_argument("stage", nargs="?", type=str.upper, metavar="STAGE", help="default: the next one")
    for command in (start, add_next):
        command.add_argument("--course", type=Path, metavar="FILE", help="follow the course.json of your course")
        command.add_argument("--from", type=Path, dest="earlier", metavar="FOLDER",
                             help="copy the needed code from an earlier folder, a handout or a published solution")
    commands.add_parser("upgrade", description="Moves this folder to the installed version, and keeps all your edits.")
    commands.add_parser("enter")
    return parser


def execute(arguments: argparse.Namespace, folder: Path) -> None:
    if arguments.command == "enter":
        enter(folder)
        return
    # These modules take long to load, and `enter` comes before every test.
    from tools.install.folder import growth
    from handout.course.published import read_published
    if arguments.command == "upgrade":
        growth.upgrade(folder)
        return
    course = read_published(arguments.course) if arguments.course else None
    if arguments.command == "next":
        growth.add_next(folder, arguments.stage, course, arguments.earlier)
    elif arguments.stage is None:
        growth.list_stages(course)
    else:
        growth.start(arguments.stage, arguments.new or Path(f"my-{arguments.stage}"), arguments.skeleton, course,
                     arguments.earlier)


def main() -> int:
    arguments = make_parser().parse_args()
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    try:
        execute(arguments, Path(os.environ["RAFTLAB_FOLDER"]))
    except Problem as problem:
        print(problem, file=sys.stderr)
        return 2
    except OSError as error:
        say(f"{error.filename}: {error.strerror}." if error.filename else f"{error}.")
        return 3
    except KeyboardInterrupt:
        say("interrupted; the same command resumes.")
        return 130
    return 0


if __name__ == "__main__":
    sys.exit(main())
