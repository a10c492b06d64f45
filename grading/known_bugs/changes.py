# Part of Raftlab, under the MIT License (see LICENSE).
"""Reads a changes.txt, in which a self-test keeps its edits of a reference.

A change begins with the line `== NAME` if it edits Raft, and otherwise with `== NAME in LAB`. The edits of a known bug
follow (docs/known-bugs.md). Each change must fit today's reference by itself.
"""

from __future__ import annotations

import re
from collections.abc import Iterable
from dataclasses import dataclass
from pathlib import Path

from grading.known_bugs.edits import Edit, Misfit, apply_edits, parse_edits
from handout.labs import Files

_FIRST_LINE = re.compile(r"^== (\w+)(?: in (\w+))?$", re.MULTILINE)


@dataclass(frozen=True)
class Change:
    lab: str
    edits: list[Edit]


def read_changes(path: Path | str) -> dict[str, Change]:
    _, *parts = _FIRST_LINE.split(Path(path).read_text(encoding="utf-8"))
    changes = {}
    for name, lab, text in zip(parts[::3], parts[1::3], parts[2::3]):
        if name in changes:
            raise Misfit(f"two changes are called {name}.")
        changes[name] = Change(lab or "raft", parse_edits(text))
    return changes


def changed(files: Files, names: Iterable[str], changes: dict[str, Change]) -> Files:
    for name in names:
        try:
            files = apply_edits(files, changes[name].edits)
        except Misfit as misfit:
            raise Misfit(f"{name}: {misfit}") from None
    return files
