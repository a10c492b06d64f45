# Part of Raftlab, under the MIT License (see LICENSE).
"""The part of the staff's tool that reads a course. grading/course_site.cc starts it. Exit codes are those of ./lab."""

import argparse
import sys
from dataclasses import replace
from datetime import datetime
from pathlib import Path

from handout.course.adjustable import load_adjustable
from handout.course.audience import audience_of, has_unpaired_helper
from handout.course.changes import accept, report_changes
from handout.course.limits import tests_without_subject
from handout.course.link import course_of, remember
from handout.course.load import load_course
from handout.course.model import Course
from handout.course.page_warnings import warn_of_pages
from handout.course.publish import publication_of
from handout.course.record import RECORD
from handout.course.runs import failure_of_reference, missed_limit
from handout.course.settings import FILE
from handout.course.site import Site, make_site
from handout.course.students_build import find_helpers, try_published
from handout.files import bytes_of, write_whole
from handout.usage_error import USAGE, UsageError, exit_on_problem, say


def show(arguments: argparse.Namespace) -> None:
    """The end of `./lab course`, after prepare()."""
    course = load_course(arguments.course)
    if arguments.build and (failure := _failure_in(course, arguments.build, course.stages)):
        raise UsageError(failure)
    sys.stdout.buffer.write(bytes_of(_summary(course) + "\n" + _own_tests(course) + _assignments(course)))
    sys.stdout.buffer.write(bytes_of(_limits(course)))
    sys.stdout.flush()
    print(*(assignment.by_hand.summary() for assignment in course.schedule.assignments), sep="", end="", flush=True)
    # A wrong guess would break every student's build or leak a helper, so this overrides --no-build.
    needs_symbols = bool(arguments.publish) and has_unpaired_helper(course)
    find_helpers(course, may_compile=bool(arguments.build) or needs_symbols)
    print(_files(course), end="", flush=True)
    warn_of_pages(course)
    for name in course.unused:
        say(f"{name} is not used, because its stage is not in [stages].")
    if arguments.accept:
        accept(course)
        say(f"{RECORD} has the tests of this version.")
    if arguments.publish:
        _publish(course, arguments.publish, arguments.build)


def prepare(arguments: argparse.Namespace) -> None:
    try:
        site = _site_with_tests(arguments)
    except (UsageError, OSError) as problem:
        if not arguments.for_export:
            raise
        course = course_of(arguments.grades, arguments.course, with_tests=False)
        # No lab has programs. An empty list would stand for all labs.
        site = replace(make_site(course, arguments.build, [], with_programs=False), labs=["-"])
        # A platform may show this output to a student, so it must not quote the source of a hidden test.
        cause = str(problem).removeprefix("lab: ").partition("\n")[0].rstrip(":.")
        say(f"WARNING: {cause}. This export counts the tests as they were graded, with [points] and dropped of {FILE}.")
    arguments.answer.write_bytes(bytes_of("".join(f"{line}\n" for line in [site.root, site.build, *site.labs])))


def check(arguments: argparse.Namespace) -> None:
    failure = _failure_in(load_course(arguments.course), arguments.build, arguments.stages.split(","))
    arguments.answer.write_bytes(bytes_of(failure))


def link(arguments: argparse.Namespace) -> None:
    remember(load_course(arguments.course, with_tests=False), arguments.grades)


def _failure_in(course: Course, build: Path, stages: list[str]) -> str:
    """A limit comes first, because the course's own tests may fail only as its consequence."""
    return missed_limit(course, build, stages) or failure_of_reference(course, build, stages)


def _site_with_tests(arguments: argparse.Namespace) -> Site:
    course = course_of(arguments.grades, arguments.course) if arguments.grades else load_course(arguments.course)
    report_changes(course)
    return make_site(course, arguments.build, arguments.lab, not arguments.no_build)


def _publish(course: Course, out: Path, build: Path | None) -> None:
    """`build` is that of the course's site, or None with --no-build."""
    if not course.released:
        raise UsageError("the course has released no stage, so there is nothing to publish.")
    if out.resolve() in [course.key_file, *(course.folder / path for path in [FILE, RECORD, *course.files])]:
        raise UsageError(f"--publish {out} would replace a file of the course; name another one, such as course.json.")
    publication = publication_of(course)
    for sentence in publication.obstacles:
        say(f"WARNING: {sentence}")
    if publication.problems:
        raise UsageError(*publication.problems, "nothing was published: fix the problems above.")
    try_published(course, publication.files, may_build=bool(build))
    write_whole(out, bytes_of(publication.text))
    say(f"wrote {out}, with the stages {' '.join(course.released)}. Put it on a web server. "
        f"Students then run: raftlab start {course.released[0]} my-labs --course ITS_ADDRESS")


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
    return _table([["assignment", "stages", "share", "due", "last day"], *rows])


def _own_tests(course: Course) -> str:
    rows = [[test.name, f"{test.points:g}", "hidden" if test.hidden else "public", test.path]
            for test in course.tests if test.path in course.files]
    return _table([["your test", "points", "kind", "file"], *rows]) if rows else ""


def _limits(course: Course) -> str:
    if not course.limits:
        return ""
    rules = load_adjustable(course.root)
    rows = [[id_, "; ".join(rules[id_].rule.limits) or "on", "; ".join(map(str, entry)) if entry else "off"]
            for id_, entry in course.limits.items()]
    idle = tests_without_subject(course)
    dropped = f"Dropped, because they check only budgets that are off: {', '.join(idle)}.\n" if idle else ""
    return _table([["rule", "Raftlab's limits", "yours"], *rows]) + dropped


def _files(course: Course) -> str:
    given, withheld = [["students get", "since", "why"]], [["withheld", "until", "why"]]
    for path, audience in sorted(audience_of(course).items()):
        rows = given if audience.stage in course.released else withheld
        rows.append([path, audience.stage or "always", audience.reason])
    return "".join(_table(rows) for rows in (given, withheld) if rows[1:])


def _table(rows: list[list[str]]) -> str:
    widths = [max(len(cell) for cell in column) for column in zip(*rows)]
    return "\n" + "".join("  ".join(map(str.ljust, row, widths)).rstrip() + "\n" for row in rows)


def main() -> None:
    actions = {"show": show, "prepare": prepare, "check": check, "remember": link}
    parser = argparse.ArgumentParser(prog="python3 -m handout.course", description=__doc__)
    parser.add_argument("action", choices=actions)
    for option in ("--course", "--grades", "--build", "--answer", "--publish"):
        parser.add_argument(option, type=Path)
    parser.add_argument("--lab", action="append", default=[])
    parser.add_argument("--stages", default="")
    parser.add_argument("--accept", action="store_true")
    parser.add_argument("--no-build", action="store_true")
    parser.add_argument("--for-export", action="store_true")
    arguments = parser.parse_args()
    with exit_on_problem(USAGE):
        actions[arguments.action](arguments)


if __name__ == "__main__":
    main()
