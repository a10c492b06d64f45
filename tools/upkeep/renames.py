# Part of Raftlab, under the MIT License (see LICENSE).
"""Recognises a known bug that has only followed a rename in its reference solution. Its witness is still valid."""

import re
from collections.abc import Set
from pathlib import Path

from handout.cxx import words_of
from handout.files import read_text
from tools.upkeep.changes import Changes, old_files_in, old_text_of

_WORD = re.compile(r"\w+|\S|\n")  # line ends count, because the first character of a line is its sign


def renamed_bugs(root: Path, changes: Changes, bugs: list[str]) -> list[str]:
    """`bugs` are paths of the form tests/LAB/known_bugs/NAME.bug."""
    found = []
    for lab in sorted(set(map(_lab_of, bugs))):
        old_sources = filter(_is_cxx, old_files_in(root, changes, lab))
        old = _names_in([old_text_of(root, changes, path) for path in old_sources])
        new = _names_in([read_text(path) for path in (root / lab).rglob("*") if _is_cxx(path.name)])
        found += [bug for bug in bugs if _lab_of(bug) == lab and
                  is_rename(old_text_of(root, changes, bug), read_text(root / bug), old - new, new - old)]
    return found


def is_rename(old_bug: str, new_bug: str, removed: Set[str], added: Set[str]) -> bool:
    """Each difference must replace a name that the reference has lost by one that it has gained, one for one.

    So a bug that now uses another of the existing fields has really changed.
    """
    old, new = _WORD.findall(old_bug), _WORD.findall(new_bug)
    renames = {(before, after) for before, after in zip(old, new) if before != after}
    old_names, new_names = {before for before, _ in renames}, {after for _, after in renames}
    is_one_for_one = len(renames) == len(old_names) == len(new_names)
    follows_reference = old_names <= removed and new_names <= added
    return len(old) == len(new) and bool(renames) and is_one_for_one and follows_reference


def _lab_of(bug: str) -> str:
    """Returns the path of the folder with the reference."""
    return str(Path(bug).parents[3] / Path(bug).parents[1].name)


def _names_in(sources: list[str]) -> set[str]:
    return {word for source in sources for word in words_of(source) if word.isidentifier()}


def _is_cxx(path: str) -> bool:
    return path.endswith((".h", ".cc"))
