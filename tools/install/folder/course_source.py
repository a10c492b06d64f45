# Part of Raftlab, under the MIT License (see LICENSE).
"""A folder's copy of its course, and the file or address that this copy came from."""

import json
import os
import re
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import NamedTuple

from handout.course.published import MOST_BYTES, PUBLISHED, LaterFormat, Published, parse_published, read_published
from handout.course.tests import declared_tests
from handout.cut import skeleton_of
from handout.files import Files, plain_text, sha256_of, write_files, write_whole
from handout.usage_error import UsageError, say
from tools.install.folder.labs import PublishedLab, labs_of, sources_in_stage
from tools.install.folder.record import RAFTLAB, Record

SOURCE = ".course-source.json"
_SCHEMA = "raftlab-course-source-1"
_ADDRESS = re.compile(r"[A-Za-z][A-Za-z0-9+.-]*://")


class Followed(NamedTuple):
    course: Published
    source: str  # an address, or the absolute path of a file; empty if it is not known

    def files(self) -> Files:
        fields = {"schema": _SCHEMA, "source": self.source, "sha256": sha256_of(self.course.text)}
        return {PUBLISHED: self.course.text, **({SOURCE: json.dumps(fields, indent=1) + "\n"} if self.source else {})}


def is_address(word: str) -> bool:
    return bool(_ADDRESS.match(word))


def fetch(word: str) -> Followed:
    """`word` is an address, a course.json, or a folder with that file."""
    if is_address(word):
        from tools.install.folder.download import download  # its libraries take long to load

        course, source = parse_published(download(word, MOST_BYTES), word), word
    else:
        stays = (os.path.isfile(word) or os.path.isdir(word)) and not word.startswith(("/dev/", "/proc/"))
        course, source = read_published(Path(word)), os.path.abspath(word) if stays and word.isprintable() else ""
    # These calls raise now what the folder would raise in later commands.
    for path in course.files:
        if re.fullmatch(r"tests/\w+/[^/]*_test\.cc", path):
            declared_tests(path, course.files)
    for lab in labs_of(course):
        if isinstance(lab, PublishedLab):
            sources_in_stage(lab, lab.stages[0])
            skeleton_of(lab, lab.stages[0])
    return Followed(course, source)


def stored_in(folder: Path) -> Followed | None:
    """A student may have copied a newer file into the folder. Then an earlier download is no longer its source."""
    if not (folder / PUBLISHED).exists():
        return None
    course, (source, digest) = read_published(folder), _source_of(folder)
    is_its_source = is_address(source) or digest == sha256_of(course.text) or _has_text(source, course.text)
    return Followed(course, source if is_its_source else "")


def old_and_new(folder: Path, record: Record, named: Followed | None) -> tuple[Followed | None, Followed | None]:
    """Returns the course that the folder has, and the one that it should have. Changes nothing."""
    source, _ = _source_of(folder)
    try:
        old, damage = stored_in(folder), None
    except LaterFormat:
        raise
    except UsageError as problem:  # a new copy repairs it
        old, damage = None, problem
    source = old.source if old else source
    if named:
        if old and named.course.name == old.course.name:
            _refuse_older(named, old)
        is_own_copy = named.source in ("", str(folder), str(folder / PUBLISHED))
        return old, named._replace(source=source) if is_own_copy else named
    new = _fetch_again(source, record, old) if source else None
    if damage and not new:
        raise UsageError(f"{damage.args[0]} `{RAFTLAB} upgrade --course FILE` replaces it.")
    return old, new or old


@contextmanager
def taking(folder: Path, new: Followed | None) -> Iterator[None]:
    """The folder has the new course within the block, and keeps it unless the block is refused."""
    files = new.files() if new else {}
    before = {path: (folder / path).read_bytes() if (folder / path).exists() else None for path in files}
    changed = {path: text for path, text in files.items() if text != plain_text(before[path] or b"")}
    write_course(folder, changed)
    try:
        yield
    except UsageError:
        for path in changed:
            if (data := before[path]) is None:
                (folder / path).unlink()
            else:
                write_whole(folder / path, data)
        raise


def write_course(folder: Path, files: Files) -> None:
    """Replaces a link, because its target is no file of this folder."""
    for path in files:
        if (folder / path).is_symlink():
            (folder / path).unlink()
    write_files(folder, files)


def _has_text(source: str, text: str) -> bool:
    """After an interruption, the folder may have the new text of its source, but still the digest of the old one."""
    try:
        return os.path.isfile(source) and read_published(Path(source)).text == text
    except UsageError:
        return False


def _fetch_again(source: str, record: Record, old: Followed | None) -> Followed | None:
    try:
        new = fetch(source)
        _refuse_older(new, old)
        if record.stage not in new.course.stages:
            raise UsageError(f"{source} does not have your stage {record.stage}, so it may be another course.")
    except UsageError as problem:
        say(f"{problem.args[0]} Continuing with this folder's copy of the course, which may be outdated.")
        return None
    return new


def _refuse_older(new: Followed, old: Followed | None) -> None:
    """A web cache may serve an earlier file after a later one."""
    if old and new.course.time < old.course.time:
        raise UsageError(f"{new.source or 'that file'} is older than this folder's {PUBLISHED}; "
                         "to use it anyway, copy it over that file.")


def _source_of(folder: Path) -> tuple[str, str]:
    """Returns the source, and the digest of the text that it gave."""
    path = folder / SOURCE
    if not path.exists():
        return "", ""
    try:
        fields = json.loads(plain_text(path.read_bytes()))
        if fields["schema"] != _SCHEMA and re.fullmatch(r"raftlab-course-source-\d+", fields["schema"]):
            raise LaterFormat(f"{path} is from a later version of Raftlab; install that version.")
        if fields["schema"] != _SCHEMA or not fields["source"].isprintable():
            raise ValueError(path)
        return str(fields["source"]), str(fields["sha256"])
    except (ValueError, KeyError, TypeError, AttributeError, RecursionError) as error:
        raise UsageError(f"{path} is damaged: delete it, and name your course again with --course.") from error
