# Part of Raftlab, under the MIT License (see LICENSE).
"""`./lab release`: checks the command line, and lets handout/release.py make the archive."""

import os
import sys
from pathlib import Path

from handout.course.changes import report_changes
from handout.course.entries import nearest
from handout.course.load import check_stage, load_course
from handout.course.model import Course
from handout.course.page_warnings import warn_of_pages
from handout.labs import ROOT, load_labs, stages_of
from handout.output_folder import OutputFolder
from handout.release import Order, release
from handout.usage_error import FAILED, USAGE, UsageError, exit_on_problem
from tools.launcher.command_line import read_own
from tools.practice.pages import pages_of


def parse_arguments() -> tuple[Order, Course | None]:
    line = read_own("release", sys.argv[1:])
    stage, course = line.value("STAGE"), line.path("--course")
    if not stage:
        raise UsageError("name a stage: `./lab release 2A` makes the handout of 2A; `./lab list` shows all stages.")
    is_update, is_solution = "--update" in line.values, "--solution" in line.values
    kind = "solution" if is_solution else "update" if is_update else "handout"
    order = Order(stage=stage, out=line.path("--out") or Path(f"{kind}-{stage}.tar.gz"), update=is_update,
                  previous=line.path("--previous"), solution=is_solution,
                  skeleton=line.value("--skeleton") if "--skeleton" in line.values else None,
                  no_verify="--no-verify" in line.values, without_explain="--without-explain" in line.values,
                  has_default_name=not line.path("--out"))
    return order, load_course(course) if course else None


def check_options(order: Order) -> None:
    if order.solution and (order.update or order.previous or order.skeleton or order.without_explain):
        raise UsageError("--solution packs only the solution, so it cannot be combined with handout options.")
    if order.skeleton not in (None, "guided", "bare"):
        raise UsageError(f"--skeleton {order.skeleton}: choose guided or bare.")
    if order.previous and not order.update:
        raise UsageError("--previous only applies to an update; add --update.")
    if order.previous and not os.access(order.previous, os.R_OK):
        raise UsageError(f"cannot read --previous {order.previous}; name the handout that students have.")
    # A bad path must show before the build.
    if order.out.is_dir() or not order.out.parent.is_dir() or not os.access(order.out.parent, os.W_OK):
        why = "it is a folder" if order.out.is_dir() else "its folder is missing, or is not yours"
        raise UsageError(f"cannot write --out {order.out}: {why}; name a file in a folder that you can write.")
    if order.has_default_name:
        OutputFolder(order.out.parent).check([order.out.name])


def check_without_course(order: Order) -> None:
    stages = stages_of(load_labs())
    if order.stage not in stages:
        raise UsageError(f"no stage is called {order.stage}; the nearest is {nearest(order.stage, stages)}. `./lab list` shows all.")
    if order.update and order.stage == stages[0]:
        raise UsageError(f"{order.stage} is the first stage, so no student has one before it; "
                         f"`./lab release {order.stage}` makes its handout.")


def check_with_course(order: Order, course: Course) -> None:
    """An update of a course's first stage is allowed, because it may bring new points."""
    check_stage(course, order.stage)
    if order.skeleton not in (None, course.skeleton):
        raise UsageError(f"the course has the {course.skeleton} skeleton: change course.toml, or leave out --skeleton.")
    report_changes(course)
    warn_of_pages(course)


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
