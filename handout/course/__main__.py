# Part of Raftlab, under the MIT License (see LICENSE).
"""The part of the staff's tool that reads a course. grading/course_site.cc starts it. Exit codes are those of ./lab."""

import argparse
import sys
from datetime import datetime
from pathlib import Path

from handout.course.changes import accept, report_changes
from handout.course.link import course_of, remember
from handout.course.load import load_course
from handout.course.model import Course
from handout.course.record import RECORD
from handout.course.site import make_site
from handout.files import bytes_of, write_whole
from handout.problem import USAGE, Problem, exit_on_problem, say


def show(arguments: argparse.Namespace) -> None:
    """The end of `./lab course`, after prepare()."""
    course = load_course(arguments.course)
    sys.stdout.buffer.write(bytes_of(_summary(course) + "\n" + _assignments(course)))
    sys.stdout.flush()
    for name in course.unused:
        say(f"{name} is not used, because its stage is not in [stages].")
    if arguments.accept:
        accept(course)
        say(f"{RECORD} has the tests of this version.")
    if arguments.publish:
        if not course.released:
            raise Problem("the course has released no stage, so there is nothing to publish.")
        write_whole(arguments.publish, bytes_of(course.for_students(course.released)))
        say(f"wrote {arguments.publish}, with the stages {' '.join(course.released)}.")


def prepare(arguments: argparse.Namespace) -> None:
    course = course_of(arguments.grades, arguments.course) if arguments.grades else load_course(arguments.course)
    report_changes(course)
    site = make_site(course, arguments.build, arguments.lab, not arguments.no_build)
    arguments.answer.write_bytes(bytes_of("".join(f"{line}\n" for line in [site.root, site.build, *site.labs])))


def link(arguments: argparse.Namespace) -> None:
    remember(load_course(arguments.course), arguments.grades)


def _summary(course: Course) -> str:
    lines = [f"{course.name} ({course.skeleton} skeleton)", "", "stage  share  tests  hidden  changed  dropped  released"]
    tests = course.tests
    for stage, share in course.shares.items():
        own = [test for test in tests if test.stage == stage]
        counts = [len(own), sum(test.hidden for test in own), sum(test.name in course.points for test in own),
                  sum(test.stage == stage and test.name in course.dropped for test in course.declared)]
        lines.append("{:5}  {:4g}%  {:5}  {:6}  {:7}  {:7}  {}".format(
            stage, share, *counts, "yes" if stage in course.released else "no"))
    return "\n".join(lines)


def _assignments(course: Course) -> str:
    def text_of(moment: datetime | None) -> str:
        return f"{moment:%Y-%m-%d %H:%M %Z}" if moment else "-"

    rows = [[assignment.name, "+".join(assignment.stages), f"{assignment.weight:g}%", text_of(assignment.due),
             text_of(assignment.last_day)] for assignment in course.schedule.assignments]
    if not rows:
        return ""
    rows.insert(0, ["assignment", "stages", "share", "due", "last day"])
    widths = [max(len(cell) for cell in column) for column in zip(*rows)]
    return "\n" + "".join("  ".join(map(str.ljust, row, widths)).rstrip() + "\n" for row in rows)


def main() -> None:
    actions = {"show": show, "prepare": prepare, "remember": link}
    parser = argparse.ArgumentParser(prog="python3 -m handout.course", description=__doc__)
    parser.add_argument("action", choices=actions)
    for option in ("--course", "--grades", "--build", "--answer", "--publish"):
        parser.add_argument(option, type=Path)
    parser.add_argument("--lab", action="append", default=[])
    parser.add_argument("--accept", action="store_true")
    parser.add_argument("--no-build", action="store_true")
    arguments = parser.parse_args()
    with exit_on_problem(USAGE):
        actions[arguments.action](arguments)


if __name__ == "__main__":
    main()
