# Part of Raftlab, under the MIT License (see LICENSE).
"""course-link.json, by which a folder of grades remembers its course."""

import json
import os
from dataclasses import asdict, dataclass
from pathlib import Path

from handout.course.disk import is_there
from handout.course.load import load_course
from handout.course.model import Course
from handout.course.settings import FILE
from handout.files import bytes_of, plain_text, write_whole
from handout.usage_error import UsageError

LINK = "course-link.json"  # grading/course_site.cc looks for it
_SCHEMA = "raftlab-course-link-1"


@dataclass(frozen=True)
class Link:
    schema: str
    name: str
    folder: str
    relative: str  # to the grades, so that both folders may move together


def remember(course: Course, grades: Path) -> None:
    link = Link(_SCHEMA, course.name, str(course.folder), os.path.relpath(course.folder, grades.resolve()))
    if _read_link(grades) != link:
        write_whole(grades / LINK, bytes_of(json.dumps(asdict(link), indent=1) + "\n"))


def course_of(grades: Path, named: Path | None, with_tests: bool = True) -> Course:
    """Returns the course for a command on the grades. `named` is its --course."""
    link = _read_link(grades)
    if link is None:
        return load_course(named or grades, with_tests=with_tests)
    places = [(grades / link.relative).resolve(), Path(link.folder)]
    belongs = f'{grades} belongs to the course "{link.name}" in {link.folder}'
    if named:
        course = load_course(named, with_tests=with_tests)
        if course.name != link.name and course.folder not in places:
            raise UsageError(f'{belongs}, and not to "{course.name}"; use another folder for these grades, '
                             f"or delete {grades / LINK} to change the course.")
        return course
    found = [place for place in places if is_there(place / FILE)]
    if not found:
        raise UsageError(f"{belongs}, which no longer exists; give its new location with --course.")
    course = load_course(found[0], with_tests=with_tests)
    if course.name != link.name:
        raise UsageError(f'{belongs}, but the course in {course.folder} is called "{course.name}"; '
                         "name the right course with --course.")
    return course


def _read_link(grades: Path) -> Link | None:
    path = grades / LINK
    if not is_there(path):
        return None
    try:
        fields = json.loads(plain_text(path.read_bytes()))
        if fields["schema"] != _SCHEMA:
            raise UsageError(f"{path} has the format {fields['schema']}, and this version of Raftlab reads {_SCHEMA}.")
        return Link(**{key: str(value) for key, value in fields.items()})
    except (ValueError, KeyError, TypeError) as error:
        raise UsageError(f"{path} is damaged: delete it, and name the course with --course.") from error
