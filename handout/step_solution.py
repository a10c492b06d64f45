# Part of Raftlab, under the MIT License (see LICENSE).
"""The part of our solution that belongs to one stage, or to one of its steps, as text for `./lab solution`."""

import itertools
import json
import textwrap
from typing import NamedTuple

from handout.cut import skeleton_of, solution_of
from handout.files import Files, read_text
from handout.labs import Lab
from handout.pieces import Piece, pieces_of
from handout.stages import without_tags

# By stage and step, the functions and types of our solution that the skeleton lacks. Students get the steps' tables,
# but nothing of this folder.
OUR_NAMES = "grading/step_solutions.json"


class Step(NamedTuple):
    title: str
    names: list[str]  # of its functions and types: "Raft::Lead", "Log"


def steps_of(lab: Lab, stage: str) -> list[Step]:
    table = lab.root / f"handout/pages/steps/{stage}.json"
    ours = json.loads(read_text(lab.root / OUR_NAMES)).get(stage, {})
    return [Step(row["title"], row.get("introduces", []) + row.get("changes", []) + ours.get(row["title"], []))
            for row in (json.loads(read_text(table)) if table.exists() else [])]


def untagged_solution_of(lab: Lab, stage: str) -> Files:
    return {path: without_tags(text) for path, text in solution_of(lab, stage).items()}


def pieces_of_stage(lab: Lab, stage: str) -> list[Piece]:
    """Returns what the stage adds to the solution or changes in it, unless its skeleton brings that."""
    skeleton, at = skeleton_of(lab, stage), lab.stages.index(stage)
    before = [skeleton, *([solution_of(lab, lab.stages[at - 1])] if at > 0 else [])]
    classes = {piece.name for files in before for path, text in files.items() for piece in pieces_of(path, text)
               if piece.kind == "type"}
    known = [(piece.name, piece.words) for files in before for piece in _pieces_in(files, classes)]
    return [piece for piece in _pieces_in(untagged_solution_of(lab, stage), classes)
            if (piece.name, piece.words) not in known]


def pieces_by_step(lab: Lab, stage: str) -> list[list[Piece]]:
    """Returns the functions of each step, as they are at the end of the stage.

    A helper, field or type that no step names belongs to the first step that uses it.
    """
    steps, pieces = steps_of(lab, stage), pieces_of_stage(lab, stage)
    helpers = [piece for piece in pieces if not any(_belongs_to(piece, step) for step in steps)]
    found = []
    for step in steps:
        chosen = [piece for piece in pieces if _belongs_to(piece, step)]
        for user in chosen:  # the loop also reaches the helpers that it appends
            words = _words_used_by(user)
            chosen += [piece for piece in helpers if piece.name.split("::")[-1] in words]
            helpers = [piece for piece in helpers if piece not in chosen]
        found.append([piece for piece in pieces if piece in chosen])
    return found


def listing_of(pieces: list[Piece]) -> str:
    """Returns C++ text, with a heading for each file."""
    sections = []
    for (path, owner), group in itertools.groupby(pieces, lambda it: (it.path, it.parent.name if it.parent else "")):
        code = ""
        for piece in group:
            is_apart = code and piece.kind in ("definition", "type")
            code += ("\n" if is_apart else "") + textwrap.dedent(piece.text)
        sections.append(f"// ==== {path}{f', in {owner}' if owner else ''} ====\n\n{code}")
    return "\n".join(sections)


def _pieces_in(files: Files, classes: set[str]) -> list[Piece]:
    """The `classes` are taken apart into their fields, because the student has the rest of them."""
    found = []
    for path in sorted(files, key=lambda path: (not path.endswith(".h"), path)):
        for piece in (it for it in pieces_of(path, files[path]) if it.parent is None and it.kind != "include"):
            is_given_class = piece.kind == "type" and piece.name in classes and piece.children
            found += piece.children if is_given_class else [piece]
    return [piece for piece in found if not _repeats_its_definition(piece)]


def _repeats_its_definition(piece: Piece) -> bool:
    """A function's declaration adds nothing to its definition, unless it has a default argument."""
    is_function = piece.kind == "declaration" and piece.found is not None and piece.found.is_function
    return is_function and "=" not in piece.words[:-3]  # the last words may be "= delete ;"


def _belongs_to(piece: Piece, step: Step) -> bool:
    return piece.name in step.names or piece.name.split("::")[0] in step.names


def _words_used_by(piece: Piece) -> set[str]:
    """A class only declares its methods, so they are shown where they are called."""
    methods = {child.name.split("::")[-1] for child in piece.children if child.found and child.found.is_function}
    return set(piece.words) - methods
