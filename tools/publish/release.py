# Part of Raftlab, under the MIT License (see LICENSE).
"""`./lab release`: checks the command line, and lets handout/release.py make the archive."""

import argparse
import os
from pathlib import Path
from typing import NoReturn

from handout.course.changes import report_changes
from handout.course.entries import nearest
from handout.course.load import check_stage, load_course
from handout.course.model import Course
from handout.labs import ROOT, load_labs, stages_of
from handout.problem import FAILED, USAGE, Problem, exit_on_problem
from handout.release import Order, release
from tools.practice.pages import pages_of


class Parser(argparse.ArgumentParser):
    def error(self, message: str) -> NoReturn:
        raise Problem(f"{message}; `./lab release --help` shows all options.")


def parse_arguments() -> tuple[Order, Course | None]:
    parser = Parser(prog="./lab release", allow_abbrev=False)
    parser.add_argument("stage", nargs="?")
    parser.add_argument("--skeleton")
    for option in ("--out", "--previous", "--course"):
        parser.add_argument(option, type=Path)
    for flag in ("--update", "--solution", "--no-verify", "--without-explain"):
        parser.add_argument(flag, action="store_true")
    words, unknown = parser.parse_known_args()
    if unknown:
        parser.error(f"release has no option {unknown[0]}" if unknown[0].startswith("-") else "name only one stage")
    if not words.stage:
        raise Problem("name a stage: `./lab release 2A` makes the handout of 2A; `./lab list` shows all stages.")
    kind = "solution" if words.solution else "update" if words.update else "handout"
    words.out = words.out or Path(f"{kind}-{words.stage}.tar.gz")
    course = vars(words).pop("course")
    return Order(**vars(words)), load_course(course) if course else None


def check_options(order: Order) -> None:
    if order.solution and (order.update or order.previous or order.skeleton or order.without_explain):
        raise Problem("--solution packs only the solution, so no option for handouts goes with it.")
    if order.skeleton not in (None, "guided", "bare"):
        raise Problem(f"--skeleton {order.skeleton}: it is guided or bare.")
    if order.previous and not order.update:
        raise Problem("--previous only means something for an update; add --update.")
    if order.previous and not os.access(order.previous, os.R_OK):
        raise Problem(f"cannot read --previous {order.previous}; name the handout that students have.")
    # A bad path must show before the build.
    if order.out.is_dir() or not order.out.parent.is_dir() or not os.access(order.out.parent, os.W_OK):
        why = "it is a folder" if order.out.is_dir() else "its folder is missing, or is not yours"
        raise Problem(f"cannot write --out {order.out}: {why}; name a file in a folder that you can write.")


def check_without_course(order: Order) -> None:
    stages = stages_of(load_labs())
    if order.stage not in stages:
        raise Problem(f"no stage is called {order.stage}; the nearest is {nearest(order.stage, stages)}. `./lab list` shows all.")
    if order.update and order.stage == stages[0]:
        raise Problem(f"{order.stage} is the first stage, so no student has one before it; "
                      f"`./lab release {order.stage}` makes its handout.")


def check_with_course(order: Order, course: Course) -> None:
    """An update of a course's first stage is allowed, because it may bring new points."""
    check_stage(course, order.stage)
    if order.skeleton not in (None, course.skeleton):
        raise Problem(f"the course has the {course.skeleton} skeleton: change course.toml, or leave out --skeleton.")
    report_changes(course)


def main() -> None:
    with exit_on_problem(USAGE):
        order, course = parse_arguments()
        check_options(order)
        if course:
            check_with_course(order, course)
        else:
            check_without_course(order)
    with exit_on_problem(FAILED):
        release(ROOT, order, course, pages_of)


if __name__ == "__main__":
    main()
