# Part of Raftlab, under the MIT License (see LICENSE).
"""Tells the instructor what students will not see on a page, or not as it was meant."""

import re
from collections.abc import Iterator

from handout.course.audience import audience_of
from handout.course.contents import students_text
from handout.course.contract import Contract
from handout.course.entries import nearest
from handout.course.folder import PAGES
from handout.course.model import Course
from handout.files import as_unicode, plain_text
from handout.layout import matching, place_of
from handout.manual.links import addresses_in, links_in, without_code
from handout.usage_error import say

_ACTIVE_TAG = re.compile(r"<(script|style|iframe|object|embed|form|svg|math|link)[\s>]", re.IGNORECASE)
_ON_A_DISK = re.compile(r"/(?!/)|[A-Za-z]:[\\/]|file:")


def warn_of_pages(course: Course) -> None:
    """Raises a UsageError if a marker cannot be filled."""
    contract = Contract(course, course.stages)
    for sentence in contract.rules.unreadable:
        say(f"WARNING: no lab page lists this rule: {course.folder}/{sentence}")
    given = {path for path, audience in audience_of(course).items() if audience.stage}
    for path in sorted(path for path in given if path.startswith(PAGES) and path.endswith(".md")):
        contract.filled(path, course.files[path])
        for loss in dict.fromkeys(_losses_of(course, path, given)):
            say(f"WARNING: {course.folder / path} {loss}.")


def _losses_of(course: Course, path: str, given: set[str]) -> Iterator[str]:
    saved = plain_text((course.folder / path).read_bytes()) if (course.folder / path).is_file() else ""
    if as_unicode(saved) != saved:
        yield "is not UTF-8, so Raftlab reads it as Windows-1252; save it as UTF-8 if that is wrong"
    text = students_text(course, path, course.files[path])
    for tag in _ACTIVE_TAG.findall(without_code(text)):
        yield f"has the tag <{tag}>, which students see as text; use a link or a picture"
    for address in filter(_ON_A_DISK.match, addresses_in(text)):
        yield f"links to {address}, which students cannot open; use a relative path or a full URL"
    ours = [f"{PAGES}{page.name}" for page in matching(course.root, f"{PAGES}*.md")]
    for target, _ in links_in(path, text):
        is_ours = target.startswith((PAGES, "docs/")) and place_of(course.root, target).is_file()
        if target in course.files and target not in given and not target.endswith(".md") and not is_ours:
            yield f"links to {target}, which students never get"
        elif target not in course.files and not is_ours:
            yield f"links to {target}, which is not among the course's files; the nearest is " + nearest(
                target, [*course.files, *ours])
