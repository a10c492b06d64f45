# Part of Raftlab, under the MIT License (see LICENSE).
"""The documents of an assignment, and its parts that are marked by hand, as course.toml states them (docs/marks.md)."""

import re
from dataclasses import asdict, dataclass, replace

from handout.assignments import key_of, marking_text
from handout.course.entries import Mistake, Table, nearest, text_in

KEYS = ("documents", "parts")  # of an entry of [[assignments]]
_PART_KEYS = ("name", "points", "rubric")
_MOST_DOCUMENTS = 8
_DOCUMENT = re.compile(r"(\w[\w .-]{0,60})\.(md|txt|pdf)", re.IGNORECASE)
# A sheet separates deductions by spaces and commas. A spreadsheet would take a name such as 1-2 for a date.
_DEDUCTION = re.compile(r"[^\W\d_][\w-]{0,39}")
_RUBRIC_EXAMPLE = 'rubric.no-figure = { points = 2, text = "No figure shows the states." }'


# These types are those of tools/runner/results/marking.h.
@dataclass(frozen=True)
class RubricItem:
    name: str
    points: float  # that it costs
    text: str


@dataclass(frozen=True)
class MarkedPart:
    name: str
    points: float  # of the assignment's 100
    rubric: list[RubricItem]


@dataclass(frozen=True)
class Marking:
    assignment: str
    stages: list[str]
    documents: list[str]
    parts: list[MarkedPart]

    def summary(self) -> str:
        """Returns a line for `./lab course`, or nothing if there are neither parts nor documents."""
        return f"{self.assignment}: {marking_text(asdict(self))}\n" if self.parts or self.documents else ""


def read_marking(entry: Table, assignment: str, stages: list[str]) -> Marking:
    """`entry` is one of [[assignments]]."""
    entries = entry.get("parts", [])
    if not isinstance(entries, list) or not all(isinstance(part, dict) for part in entries):
        raise Mistake(f"begin each part of {assignment} with the line [[assignments.parts]], in double brackets.")
    parts = [_part(part, assignment) for part in entries]
    _check_they_differ([part.name for part in parts], f"parts of {assignment}")
    if (points := sum(part.points for part in parts)) >= 100:
        raise Mistake(f"the parts of {assignment} have {points:g} of its 100 points, so none are left for the tests.")
    return Marking(assignment, stages, _documents(entry, assignment), parts)


def markings_json(markings: list[Marking], stages: list[str], with_rubrics: bool) -> dict[str, object]:
    """Returns the entry of course.json for these stages. A rubric may give an answer away, so students get none."""
    shown = [replace(marking, parts=[part if with_rubrics else replace(part, rubric=[]) for part in marking.parts])
             for marking in markings if (marking.documents or marking.parts) and set(marking.stages) & set(stages)]
    return {"markings": [asdict(marking) for marking in shown]} if shown else {}


def _documents(entry: Table, assignment: str) -> list[str]:
    names = entry.get("documents", [])
    if not isinstance(names, list) or not all(isinstance(name, str) for name in names):
        raise Mistake(f'the documents of {assignment} are a list, as in documents = ["DESIGN.md"].')
    if len(names) > _MOST_DOCUMENTS:
        raise Mistake(f"{assignment} has {len(names)} documents, and the limit is {_MOST_DOCUMENTS}.")
    for name in names:
        if not _DOCUMENT.fullmatch(name):
            raise Mistake(f"the document {name!r} of {assignment} needs a plain name without a folder, "
                          "which ends in .md, .txt or .pdf.")
    # A student may hand in DESIGN.pdf for DESIGN.md.
    _check_they_differ([name.rpartition(".")[0] for name in names], f"documents of {assignment}")
    return names


def _part(entry: Table, assignment: str) -> MarkedPart:
    name = text_in(entry, "name", "").strip()
    if not key_of(name) or re.search("[\0-\x1f\x7f]", name):
        raise Mistake(f'each part of {assignment} needs a single-line name, as in name = "design".')
    what = f"the part {name} of {assignment}"
    for key in entry:
        if key in ("documents", "stages", "due", "last_day"):
            raise Mistake(f"{key} appears below {what}; move it above the first [[assignments.parts]].")
        if key not in _PART_KEYS:
            raise Mistake(f"{what} has no key {key}; the nearest is {nearest(key, _PART_KEYS)}.")
    points = _points(entry, what, 100)
    if points == 0:
        raise Mistake(f"{what} needs more than 0 points. A comment needs no part.")
    rubric = entry.get("rubric", {})
    if not isinstance(rubric, dict):
        raise Mistake(f"write the rubric of {what} in lines such as {_RUBRIC_EXAMPLE}")
    _check_they_differ(list(rubric), f"deductions of {what}")
    return MarkedPart(name, points, [_rubric_item(key, item, what, points) for key, item in rubric.items()])


def _rubric_item(name: str, entry: object, part: str, most: float) -> RubricItem:
    what = f"the deduction {name} in {part}"
    if not _DEDUCTION.fullmatch(name) or key_of(name) == "none":
        raise Mistake(f'{what} needs another name: one word that begins with a letter, and is not "none".')
    if not isinstance(entry, dict) or set(entry) != {"points", "text"} or not text_in(entry, "text", "").strip():
        raise Mistake(f"{what} needs its points and a sentence, as in {_RUBRIC_EXAMPLE}")
    return RubricItem(name, _points(entry, what, most), text_in(entry, "text", "").strip())


def _points(entry: Table, what: str, most: float) -> float:
    points = entry.get("points")
    if isinstance(points, bool) or not isinstance(points, int | float) or not 0 <= points <= most:
        instead = "" if points is None else f", and not {points!r}"
        raise Mistake(f"{what} needs points from 0 to {most:g}, as in points = 2{instead}.")
    return float(points)


def _check_they_differ(names: list[str], what: str) -> None:
    keys = [key_of(name) for name in names]
    for name in names:
        if keys.count(key_of(name)) > 1:
            raise Mistake(f"two {what} are called {name}; rename one.")
