# Part of Raftlab, under the MIT License (see LICENSE).
"""Where a tree has the files of its labs. Each handout has this module.

Raftlab's own tree has the elective labs in electives/, which is laid out like a course folder. A file's *name* is its path
without that folder, as in "tests/paxos/rules.h". Includes, reports, handouts and students' folders use only names.
"""

import os
import posixpath
import re
from collections.abc import Callable
from pathlib import Path

from handout.files import read_text

ELECTIVES = "electives"
# A lab with many tests has a folder for each stage below tests/LAB/, as in cmake/test_sources.cmake.
STAGE_FOLDER = "[0-9a-z][a-z]"
# The subfolders of tests/LAB/ with its sources, as the optional part of a regular expression for paths.
SUBFOLDER = rf"(?:(?:{STAGE_FOLDER}|support|support/[^/]*|diagnosis|situations)/)?"
_LINK = re.compile(r"(?<=\]\()[\w./+-]+(?=[#)])")  # a relative one, in Markdown


def name_of(path: "str | Path") -> str:
    """`path` begins at the tree's root. The folder's guide belongs to no lab, and keeps its path."""
    return str(path) if str(path) == f"{ELECTIVES}/README.md" else str(path).removeprefix(f"{ELECTIVES}/")


def home_of(root: Path, name: str) -> Path:
    """Returns the folder below which the file has this name. A new file belongs to the root."""
    is_elective = not os.path.lexists(root / name) and os.path.lexists(root / ELECTIVES / name)
    return root / ELECTIVES if is_elective else root


def place_of(root: Path, name: str) -> Path:
    return home_of(root, name) / name


def matching(root: Path, pattern: str) -> list[Path]:
    """Returns the files whose names match the pattern, in the order of their names."""
    found = [*root.glob(pattern), *(root / ELECTIVES).glob(pattern)]
    return sorted(found, key=lambda path: Path(name_of(path.relative_to(root))))


def graded_sources(root: Path, lab: str = "*") -> dict[str, Path]:
    """Returns the files with the tests of one lab or of all, by their names."""
    found = [path for folder in ("", f"{STAGE_FOLDER}/") for path in matching(root, f"tests/{lab}/{folder}*_test.cc")]
    return dict(sorted((name_of(path.relative_to(root)), path) for path in found))


def read_named(root: Path, name: str) -> str:
    """Returns a file's text for a tree without electives/, in which the links of a page lead to other places."""
    place = place_of(root, name)
    return _relinked(read_text(place), str(place.relative_to(root)), name, name_of)


def text_in_place(root: Path, name: str, text: str) -> str:
    """The inverse of read_named(), for a generator of pages."""
    def path_of(other: str) -> str:
        return str(place_of(root, other).relative_to(root))

    return _relinked(text, name, path_of(name), path_of)


def _relinked(text: str, old: str, new: str, move: Callable[[str], str]) -> str:
    """The file moves from `old` to `new`, and `move` says where each other file goes."""
    def relink(link: "re.Match[str]") -> str:
        target = posixpath.normpath(posixpath.join(posixpath.dirname(old), link[0]))
        if old == new and move(target) == target:
            return link[0]
        return posixpath.relpath(move(target), posixpath.dirname(new) or ".") + "/" * link[0].endswith("/")

    return _LINK.sub(relink, text) if old.endswith(".md") else text
