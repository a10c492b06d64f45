# Part of Raftlab, under the MIT License (see LICENSE).
"""Tells the files that Raftlab interprets from attachments and data, which reach every output byte for byte."""

import re

from handout.comments import without_comments
from handout.course.model import Course
from handout.files import CXX_SUFFIXES, Files, as_unicode, bytes_of, plain_text, text_of
from handout.marks import with_marked, without_marked

_INTERPRETED = re.compile(r".*\.(md|play|cmake|bug|variant)|.*/CMakeLists\.txt|[^/]*/lab\.json|tests/[^/]*/costs\.csv")
_INTERPRETED_PAGE = re.compile(r".*\.md|handout/pages/steps/\w\w\.json")
_MARK = re.compile("LAB_(STAFF|GUIDE) (begin|end)")


def content_of(path: str, data: bytes) -> str:
    """Only a file that Raftlab interprets is converted to UTF-8 with plain line ends."""
    text = plain_text(data)
    if is_attachment(path, text):
        return text_of(data)
    return as_unicode(text) if _INTERPRETED_PAGE.fullmatch(path) else text


def is_attachment(path: str, text: str) -> bool:
    """A text file with marked sections is not an attachment, because the sections for the staff must be removed."""
    if _is_interpreted(path):
        return False
    return is_binary(text) or not _MARK.search(text)


def is_binary(text: str) -> bool:
    """A PDF may be pure ASCII, but it stores byte offsets, so it must not be edited as text."""
    return "\0" in text or text.startswith("%PDF-")


def students_text(course: Course, path: str, text: str) -> str:
    if is_attachment(path, text):
        return text
    text = without_marked("LAB_STAFF", path, text)
    text = (with_marked if course.skeleton == "guided" else without_marked)("LAB_GUIDE", path, text)
    return without_comments(text) if path.endswith(".md") else text


def searchable(files: Files) -> Files:
    """Decodes the attachments in UTF-16, so that a search for secrets can read them."""
    return {path: plain_text(bytes_of(text)) if "\0" in text else text for path, text in files.items()}


def _is_interpreted(path: str) -> bool:
    if path.startswith("handout/pages/"):  # a source file here is only a download
        return bool(_INTERPRETED_PAGE.fullmatch(path))
    return path.endswith(CXX_SUFFIXES) or bool(_INTERPRETED.fullmatch(path))
