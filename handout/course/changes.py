# Part of Raftlab, under the MIT License (see LICENSE).
"""Tells an instructor how Raftlab's tests have changed since the course recorded them."""

from handout.course.model import Course
from handout.course.record import RECORD, Points, differences, write_record
from handout.layout import place_of
from handout.usage_error import say


def report_changes(course: Course) -> None:
    for remark in course.remarks:
        say(remark)
    if course.record is None:
        try:
            accept(course)
        except OSError as error:
            say(f"{course.folder / RECORD} cannot be written ({error.strerror}), so new tests will not be reported.")
    elif changes := differences(course.record, _our_tests(course), course.stages, course.named):
        say("\n  ".join([f"Raftlab's tests differ from {course.folder / RECORD}, until `./lab course --accept`:", *changes]))


def accept(course: Course) -> None:
    """A test that is gone stays known while course.toml names it."""
    named = {test: points for test, points in (course.record or {}).items() if test in course.named}
    write_record(course.folder, named | _our_tests(course))


def _our_tests(course: Course) -> Points:
    return {test.name: test.points for test in course.declared if place_of(course.root, test.path).exists()}
