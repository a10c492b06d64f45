# Part of Raftlab, under the MIT License (see LICENSE).
"""The handouts and updates that an instructor keeps beside course.toml, for the site to offer.

`release --out` takes any name, so an archive's name says nothing about what students would find in it.
"""

import re
import tarfile
import zipfile
import zlib
from pathlib import Path

from handout.commit import files_in
from handout.course.model import Course
from handout.files import Files, read_text, text_of
from handout.labs import stages_of
from handout.leaks import is_copy_of_solution, names_of_hidden_tests, secret_lines_of
from handout.problem import Problem, say
from handout.update import RECEIPT, STAGING

_FOR_STAFF = re.compile(r"^solution-\w+/|(^|/)(known_bugs|variants)/|_hidden_test\.")


def released_archives(course: Course) -> Files:
    """Returns them by name. Raises a Problem if one has something else than its name says."""
    named = {course.folder / f"{kind}-{stage}.tar.gz": f"the {kind} of {stage}"
             for stage in course.released for kind in ("handout", "update")}
    named = {path: what for path, what in named.items() if path.is_file()}
    secret_lines = secret_lines_of(course.labs) if named else set()
    for path, what in named.items():
        files = _contents_of(path)
        if why := _why_private(files, course, secret_lines) or _why_misnamed(files, what):
            raise Problem(f"{path} is not offered to students, because {why}; "
                          f"move it out of the course's folder, or replace it with {what}.")
    return {path.name: read_text(path) for path in named}


def _contents_of(path: Path) -> Files:
    try:
        if _is_tar(path):
            return files_in(path)
        if zipfile.is_zipfile(path):
            with zipfile.ZipFile(path) as archive:
                return {name: text_of(archive.read(name)) for name in archive.namelist()}
    except (tarfile.TarError, zipfile.BadZipFile, EOFError, zlib.error, OSError) as error:
        raise Problem(f"{path} is damaged or incomplete; write it again with `./lab release`.") from error
    say(f"WARNING: {path} is not an archive, so students cannot unpack it.")
    return {path.name: read_text(path)}


def _is_tar(path: Path) -> bool:
    try:
        return tarfile.is_tarfile(path)
    except (EOFError, zlib.error):  # it only begins like a compressed file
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
