# Part of Raftlab, under the MIT License (see LICENSE).
"""The file for students with the package: all that the course has released, and nothing hidden (published.py)."""

import base64
import json
import posixpath
import re
from collections.abc import Iterator
from dataclasses import dataclass

from handout.course.folder import PAGES, is_secret
from handout.course.model import Course
from handout.course.pages import pages_of
from handout.course.published import MOST_BYTES, MOST_FILES, PLACE, SCHEMA
from handout.course.site import sources_of
from handout.files import CXX_SUFFIXES, Files, bytes_of, read_text
from handout.labs import Lab
from handout.leaks import is_given_code, lines_of_the_solution, names_of_hidden_tests
from handout.manual.links import without_markers
from handout.marks import with_marked, without_marked


@dataclass(frozen=True)
class Publication:
    text: str
    obstacles: list[str]  # a sentence for each released file that cannot travel in it. No own lab can, either.
    problems: list[str]  # a sentence for each reason why students must not get the file


def publication_of(course: Course) -> Publication:
    """REQUIRES: the course has released a stage."""
    files = _released_pages(course) | _released_tests(course)
    obstacles = _take_out_obstacles(course, files)
    public = [test for test in course.tests if test.stage in course.released and not test.hidden]
    version = re.findall(r"^project\(raftlab VERSION ([0-9.]+)", read_text(course.root / "CMakeLists.txt"), re.M)[0]
    fields = json.loads(course.for_students(course.released)) | {
        "schema": SCHEMA, "raftlab": version,
        "public_tests": [{"test": test.name, "points": test.points} for test in public]}
    entries = [_entry_of(path, text) for path, text in sorted(files.items())]
    text = json.dumps(fields | {"files": entries}, indent=1, ensure_ascii=False) + "\n"
    left_out = [f"{course.folder / path} cannot travel in the file, because {why}." for path, why in obstacles.items()]
    searched = files | {"course.toml": json.dumps(fields, ensure_ascii=False)}
    return Publication(text, left_out, [*_secrets_in(course, searched), *_exceeded_limits(files, text)])


def _released_pages(course: Course) -> Files:
    """The package has Raftlab's pages. As in a handout, a figure comes only with a page that shows it."""
    guide = with_marked if course.skeleton == "guided" else without_marked
    due = pages_of(course, course.released)
    own = {path: text for path, text in due.items() if path in course.files}
    pages = {path: without_markers(guide("LAB_GUIDE", path, without_marked("LAB_STAFF", path, text)))
             for path, text in own.items() if path.endswith(".md")}
    shown = "".join(text for path, text in (due | pages).items() if path.endswith(".md"))
    return {path: text for path, text in own.items()
            if not path.startswith(f"{PAGES}figures/") or path.removeprefix(PAGES) in shown} | pages


def _released_tests(course: Course) -> Files:
    labs = [lab for lab in course.labs if lab.stages[0] in course.released and lab not in course.own_labs]
    return {path: without_marked("LAB_STAFF", path, text) for lab in labs for path, text in course.files.items()
            if path.startswith(f"tests/{lab.folder}/") and not is_secret(path)
            and set(_stages_of(lab, path, text)) <= set(course.released)}


def _stages_of(lab: Lab, path: str, text: str) -> list[str]:
    """A file belongs to the stages in its name. A scenario may also have a stage in its header."""
    words = re.findall("[A-Za-z0-9]+", posixpath.basename(path))
    if path.lower().endswith(".play"):
        words += re.findall(r"^\s*lab\s+(\w+)", text, re.IGNORECASE | re.MULTILINE)
    return [word.upper() for word in words if word.upper() in lab.stages]


def _take_out_obstacles(course: Course, files: Files) -> dict[str, str]:
    """Returns the reason for each path that it has removed. A source goes with the files that it includes."""
    obstacles: dict[str, str] = {}
    while found := {path: why for path, text in files.items() if (why := _obstacle_of(course, path, text, files))}:
        obstacles |= found
        for path in found:
            del files[path]
    return obstacles


def _obstacle_of(course: Course, path: str, text: str, files: Files) -> str:
    if not PLACE.fullmatch(path):
        return "its name needs a suffix, and its path no other dot and at most 200 characters"
    if "\0" in text and not path.endswith(".png"):
        return "it is neither plain text nor a PNG picture"
    included = re.findall(r'^\s*#\s*include\s*["<]([^">]*)', text, re.MULTILINE) if path.endswith(CXX_SUFFIXES) else []
    for name in included:
        for other in (name, posixpath.normpath(posixpath.join(posixpath.dirname(path), name))):
            if other in course.files and other not in files:
                return f"it includes {other}, which students do not get"
    return ""


def _entry_of(path: str, text: str) -> dict[str, str]:
    is_utf8 = not re.search("[\udc80-\udcff]", text)
    return {"path": path, **({"text": text} if is_utf8 else {"base64": base64.b64encode(bytes_of(text)).decode()})}


def _secrets_in(course: Course, files: Files) -> Iterator[str]:
    yield from names_of_hidden_tests([test.name for test in course.declared if test.hidden], files)
    key = read_text(course.key).strip() if course.key and course.key.is_file() else ""
    hidden_files = {posixpath.basename(test.path) for test in course.declared if test.hidden}
    for path, text in sorted(files.items()):
        yield from (f"{path} names the hidden file {name}." for name in sorted(hidden_files) if name in text)
        if key and key in text:
            yield f"{path} has the course key."
    given = {path: text for path, text in sources_of(course).items() if is_given_code(path, course.labs)}
    yield from lines_of_the_solution(course.labs, given, files)


def _exceeded_limits(files: Files, text: str) -> Iterator[str]:
    if len(files) > MOST_FILES:
        yield f"the course has {len(files):,} released files, and the limit is {MOST_FILES}."
    if len(bytes_of(text)) > MOST_BYTES:
        largest = max(files, key=lambda path: len(files[path]))
        yield f"the file would exceed its limit of {MOST_BYTES >> 20} MiB; its largest part is {largest}."
