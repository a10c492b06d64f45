# Part of Raftlab, under the MIT License (see LICENSE).
"""The handouts and updates that an instructor keeps beside course.toml, for the site to offer.

`release --out` takes any name, so an archive's name says nothing about what students would find in it.
"""

import lzma
import re
import tarfile
import zipfile
import zlib
from io import BytesIO
from pathlib import Path

from handout.course.model import Course
from handout.files import Files, read_text, text_of
from handout.labs import stages_of
from handout.leaks import is_copy_of_solution, names_of_hidden_tests, secret_lines_of
from handout.update import RECEIPT, STAGING
from handout.usage_error import UsageError, say

_FOR_STAFF = re.compile(r"(^|/)(solution-\w\w|known_bugs|variants)/|_hidden_test\.")
_ARCHIVE_MARKS = (b"\x1f\x8b", b"PK\x03\x04", b"\xfd7zXZ", b"BZh")  # the first bytes of gzip, zip, xz and bzip2
_DEEPEST_ARCHIVE = 2
_DAMAGE = (tarfile.TarError, zipfile.BadZipFile, EOFError, zlib.error, lzma.LZMAError, OSError,
           RuntimeError)  # zipfile raises the last for a password or an unknown compression


def released_archives(course: Course) -> Files:
    """Returns them by name. Raises a UsageError if one has something else than its name says."""
    named = {course.folder / f"{kind}-{stage}.tar.gz": f"the {kind} of {stage}"
             for stage in course.released for kind in ("handout", "update")}
    named = {path: what for path, what in named.items() if path.is_file()}
    secret_lines = secret_lines_of(course.labs) if named else set()
    for path, what in named.items():
        files = _contents_of(path)
        if why := _why_private(files, course, secret_lines) or _why_misnamed(files, what):
            raise UsageError(f"{path} is not offered to students, because {why}; "
                             f"move it out of the course's folder, or replace it with {what}.")
    return {path.name: read_text(path) for path in named}


def _contents_of(path: Path) -> Files:
    try:
        files = _unpacked(path.read_bytes(), _DEEPEST_ARCHIVE)
    except _DAMAGE as error:
        raise UsageError(f"{path} is damaged or incomplete; write it again with `./lab release`.") from error
    if files is None:
        say(f"WARNING: {path} is not an archive, so students cannot unpack it.")
    return files or {path.name: read_text(path)}


def _unpacked(data: bytes, depth: int) -> Files | None:
    """Also returns the files of inner archives, each below the archive's name. None if `data` is no archive."""
    if _is_tar(data):
        with tarfile.open(fileobj=BytesIO(data)) as tar:
            readers = {entry.name.removeprefix("./"): tar.extractfile(entry) for entry in tar if entry.isfile()}
            contents = {name: reader.read() for name, reader in readers.items() if reader}
    elif zipfile.is_zipfile(BytesIO(data)):
        with zipfile.ZipFile(BytesIO(data)) as archive:
            contents = {name: archive.read(name) for name in archive.namelist()}
    else:
        return None
    files = {name: text_of(content) for name, content in contents.items()}
    for name, content in contents.items():
        if depth > 0 and content.startswith(_ARCHIVE_MARKS):
            files |= {f"{name}/{inner}": text for inner, text in (_unpacked(content, depth - 1) or {}).items()}
    return files


def _is_tar(data: bytes) -> bool:
    try:
        return tarfile.is_tarfile(BytesIO(data))
    except _DAMAGE:  # it only begins like a compressed file
        return False


def _why_private(files: Files, course: Course, secret_lines: set[str]) -> str:
    for name, text in files.items():
        if _FOR_STAFF.search(name) or is_copy_of_solution(text, secret_lines):
            return f"it contains solutions or other files for the staff, such as {name}"
    if mention := next(names_of_hidden_tests(course.secret_names, files), ""):
        return f"its file {mention.partition(':')[0]} names a hidden test"
    for stage in stages_of(course.labs):
        is_unreleased = stage in course.shares and stage not in course.released
        if is_unreleased and any(name.endswith(f"handout/pages/{stage}.md") for name in files):
            return f"it has the page of {stage}, which is not released"
    return ""


def _why_misnamed(files: Files, what: str) -> str:
    """An archive that an instructor has packed may lack our records. Then nothing contradicts its name."""
    found = [f"the update of {match[1]}" for name in files if (match := re.fullmatch(rf"{STAGING}/(\w+)\.json", name))]
    if RECEIPT in files and (stage := re.search(r'"stage": "(\w+)"', files[RECEIPT])):
        found.append(f"the handout of {stage[1]}")
    return f"it is {found[0]}" if found and what not in found else ""
