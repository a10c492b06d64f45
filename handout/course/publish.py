# Part of Raftlab, under the MIT License (see LICENSE).
"""The file for students with the package: all that the course has released, and nothing hidden (published.py)."""

import base64
import json
import re
from collections.abc import Iterator
from dataclasses import dataclass

from handout.course.audience import given_files, included_by
from handout.course.contents import is_attachment, is_binary, searchable, students_text
from handout.course.folder import PAGES
from handout.course.model import Course
from handout.course.pages import changed_pages, excerpts_for_own_labs, pages_of
from handout.course.published import MOST_BYTES, MOST_FILES, PLACE, PUBLISHED, stamp
from handout.course.published_labs import SKELETONS, files_of_labs, problems_of_labs
from handout.course.site import sources_of
from handout.course.symbols import known_needs
from handout.course.top_files import TOP
from handout.files import Files, bytes_of
from handout.labs import version_of
from handout.leaks import is_given_code, lines_of_the_solution, names_of_hidden_tests, private_files_in


@dataclass(frozen=True)
class Publication:
    text: str
    files: Files  # those in `text`
    obstacles: list[str]  # a sentence for each released file that cannot travel in it
    problems: list[str]  # a sentence for each reason why students must not get the file


def publication_of(course: Course) -> Publication:
    """REQUIRES: the course has released a stage."""
    files = _released_files(course)
    obstacles = _take_out_obstacles(course, files)
    public = [test for test in course.tests if test.stage in course.released and not test.hidden]
    fields = json.loads(course.for_students(course.released)) | stamp() | {
        "raftlab": version_of(course.root),
        "public_tests": [{"test": test.name, "points": test.points} for test in public]}
    obstacles |= _take_out_excess(fields, files)
    text = _text_of(fields, files)
    left_out = [f"{course.folder / path} cannot be published, because {why}." for path, why in obstacles.items()]
    searched = searchable(files) | {"course.toml": json.dumps(fields, ensure_ascii=False)}
    problems = [*_secrets_in(course, searched), *_exceeded_limits(files, text), *lacking_helpers(course, files),
                *problems_of_labs(course, files)]
    return Publication(text, files, left_out, problems)


def _released_files(course: Course) -> Files:
    """The package has Raftlab's pages and labs."""
    places = (PAGES, TOP, "tests/")
    pages = pages_of(course, course.released)
    released = given_files(course, course.released) | changed_pages(course, course.released)
    released |= excerpts_for_own_labs(course, course.released)
    files = {path: students_text(course, path, pages.get(path, text))
             for path, text in released.items() if path.startswith(places)}
    return files | files_of_labs(course)


def _take_out_obstacles(course: Course, files: Files) -> dict[str, str]:
    """Returns the reason for each path that it has removed. A source goes with the files that it includes."""
    obstacles: dict[str, str] = {}
    while found := {path: why for path, text in files.items() if (why := _obstacle_of(course, path, text, files))}:
        obstacles |= found
        for path in found:
            del files[path]
    return obstacles


def _take_out_excess(fields: dict[str, object], files: Files) -> dict[str, str]:
    """Removes the largest attachments of pages until the rest fits. Returns the reason for each removed path."""
    attachments = [path for path, text in files.items() if path.startswith(PAGES) and is_attachment(path, text)]
    excess = len(bytes_of(_text_of(fields, files))) - MOST_BYTES
    removed = {}
    for path in sorted(attachments, key=lambda path: -len(files[path])):
        if excess <= 0 and len(files) <= MOST_FILES:
            break
        excess -= len(bytes_of(json.dumps(_entry_of(path, files.pop(path)), ensure_ascii=False)))
        removed[path] = (f"{PUBLISHED} is limited to {MOST_BYTES >> 20} MiB and {MOST_FILES} files; "
                         "the website and handouts still include it")
    return removed


def _obstacle_of(course: Course, path: str, text: str, files: Files) -> str:
    if not PLACE.fullmatch(path):
        return "its name needs a suffix, and its path no other dot and at most 200 characters"
    if any(re.fullmatch(rf"tests/{lab.folder}/[^/]*_(test\.play|scenario_test\.cc)", path) for lab in course.own_labs):
        return "the package plays no scenarios of a custom lab"
    return lacking_include(course, path, text, files)


def lacking_include(course: Course, path: str, text: str, files: Files) -> str:
    """Returns why a source cannot compile with only `files` of the course, or ""."""
    lacking = [other for other in included_by(course, path, text) if not {other, SKELETONS + other} & files.keys()]
    return f"it includes {lacking[0]}, which students do not get" if lacking else ""


def lacking_helpers(course: Course, files: Files) -> list[str]:
    """Returns a sentence for each helper that the tests among `files` are known to need, and that `files` lacks."""
    needs = known_needs(course) or {}
    linked = [path for path in files if path.endswith("_test.cc")]
    sentences = []
    for path in linked:
        for helper in needs.get(path, []):
            if helper not in files:
                sentences.append(f"{path} cannot be linked, because it needs {helper}, which students do not get.")
            elif helper not in linked:
                linked.append(helper)
    return sentences


def _text_of(fields: dict[str, object], files: Files) -> str:
    entries = [_entry_of(path, text) for path, text in sorted(files.items())]
    return json.dumps(fields | {"files": entries}, indent=1, ensure_ascii=False) + "\n"


def _entry_of(path: str, text: str) -> dict[str, str]:
    is_utf8 = not re.search("[\udc80-\udcff]", text)
    if is_utf8 and not is_binary(text):
        return {"path": path, "text": text}
    return {"path": path, "base64": base64.b64encode(bytes_of(text)).decode()}


def _secrets_in(course: Course, files: Files) -> Iterator[str]:
    yield from names_of_hidden_tests(course.secret_names, files)
    yield from private_files_in(course, files)
    given = {path: text for path, text in sources_of(course).items() if is_given_code(path, course.labs)}
    yield from lines_of_the_solution(course.labs, given, files)


def _exceeded_limits(files: Files, text: str) -> Iterator[str]:
    if len(files) > MOST_FILES:
        yield f"the course has {len(files):,} released files, and the limit is {MOST_FILES}."
    if len(bytes_of(text)) > MOST_BYTES:
        largest = max(files, key=lambda path: len(files[path]))
        yield f"the file would exceed its limit of {MOST_BYTES >> 20} MiB; its largest part is {largest}."
