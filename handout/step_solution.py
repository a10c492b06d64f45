# Part of Raftlab, under the MIT License (see LICENSE).
"""The edits that turn a stage's skeleton into our solution, or those of one step, as text for `./lab solution`."""

import difflib
import itertools
import json
import re
import textwrap
from collections import Counter
from collections.abc import Collection, Iterator
from dataclasses import dataclass, field
from typing import Literal, NamedTuple

from handout.cut import skeleton_of, solution_of
from handout.files import HEADER_SUFFIXES, Files, read_text
from handout.labs import Lab
from handout.merge import Merge
from handout.pieces import Piece, digests_of, pieces_of
from handout.stages import without_tags

# By stage and step, the functions and types of our solution that the skeleton lacks. Students get the steps' tables,
# but nothing of this folder.
OUR_NAMES = "grading/step_solutions.json"


class Step(NamedTuple):
    title: str
    names: list[str]  # of its functions and types: "Raft::Lead", "Log"


class Scope(NamedTuple):
    """A file or a class of our solution."""

    pieces: dict[str, Piece]  # by label, in their order
    staying: set[str]  # the labels of the pieces that are in their place before the stage
    new_file: str  # the text of a file that the stage creates


@dataclass(frozen=True)
class Edit:
    action: Literal["Add", "Replace", "Delete"]
    place: str  # "raft/raft.h", or "raft/raft.h, in Raft"
    label: str  # identifies the piece in its place: "role_", "Lead()"
    piece: Piece = field(compare=False)
    scope: Scope = field(compare=False)

    @property
    def name(self) -> str:
        return self.piece.name


def steps_of(lab: Lab, stage: str) -> list[Step]:
    table = lab.home / f"handout/pages/steps/{stage}.json"
    ours = json.loads(read_text(lab.root / OUR_NAMES)).get(stage, {})
    return [Step(row["title"], row.get("introduces", []) + row.get("changes", []) + ours.get(row["title"], []))
            for row in (json.loads(read_text(table)) if table.exists() else [])]


def untagged_solution_of(lab: Lab, stage: str) -> Files:
    return {path: without_tags(text) for path, text in solution_of(lab, stage).items()}


def starting_code_of(lab: Lab, stage: str) -> Files:
    """Returns the stage's skeleton, merged into our earlier stages as `start --our-solutions` does it."""
    if stage == lab.stages[0]:
        return skeleton_of(lab, stage)
    earlier = lab.stages[lab.stages.index(stage) - 1]
    received = digests_of(skeleton_of(lab, earlier))
    return Merge(untagged_solution_of(lab, earlier), skeleton_of(lab, stage), received, may_replace=True).files


# ---- The edits of a stage. ----


def pieces_of_stage(lab: Lab, stage: str) -> list[Edit]:
    """Returns each piece that the stage adds to its starting code, replaces in it, or deletes from it."""
    before, after = starting_code_of(lab, stage), untagged_solution_of(lab, stage)
    edits: list[Edit] = []
    for path in sorted(before | after, key=lambda path: (not path.endswith(HEADER_SUFFIXES), path)):
        old, new = ([piece for piece in pieces_of(path, files.get(path, "")) if piece.parent is None]
                    for files in (before, after))
        edits += _edits_between(old, new, path, new_file="" if path in before else after[path])
    return edits


def _edits_between(old_pieces: list[Piece], new_pieces: list[Piece], place: str, new_file: str = "") -> Iterator[Edit]:
    overloaded = _overloads_in(old_pieces) | _overloads_in(new_pieces)
    old, new = ({_label_of(piece, overloaded): piece for piece in pieces} for pieces in (old_pieces, new_pieces))
    scope = Scope(new, _staying(old, new), new_file)
    for label, piece in old.items():
        # A spare include does no harm, unless the lab's headers then include each other.
        is_harmless = piece.kind == "include" and f'"{place.split("/")[0]}/' not in label
        if label not in scope.staying and not is_harmless:
            yield Edit("Delete", place, label, piece, scope)
    for label, piece in new.items():
        if label not in scope.staying:
            yield Edit("Add", place, label, piece, scope)
        elif _is_same_class(old[label], piece):
            yield from _edits_between(old[label].children, piece.children, f"{place}, in {piece.name}")
        elif old[label].words != piece.words:
            yield Edit("Replace", place, label, piece, scope)


def _overloads_in(pieces: list[Piece]) -> set[str]:
    counts = Counter(piece.name for piece in pieces if _is_function(piece))
    return {name for name, count in counts.items() if count > 1}


def _label_of(piece: Piece, overloaded: Collection[str]) -> str:
    name = piece.name.removeprefix(f"{piece.parent.name}::") if piece.parent else piece.name
    if piece.kind == "description":
        return "".join(itertools.takewhile(lambda word: word not in (",", ")"), piece.words)) + ")"
    if _is_function(piece):
        return f"{name}({', '.join(piece.types()) if piece.name in overloaded else ''})"
    return name


def _staying(old: dict[str, Piece], new: dict[str, Piece]) -> set[str]:
    """Any other piece of both versions has to move: it is deleted, and added in its new position."""
    common = {label for label in old.keys() & new.keys() if old[label].place() == new[label].place()}
    ordered = {label for label in common if not _may_be_anywhere(new[label])}
    old_order, new_order = ([label for label in pieces if label in ordered] for pieces in (old, new))
    blocks = difflib.SequenceMatcher(None, old_order, new_order, autojunk=False).get_matching_blocks()
    return (common - ordered) | {label for at, _, size in blocks for label in old_order[at:at + size]}


def _may_be_anywhere(piece: Piece) -> bool:
    return piece.kind == "include" or (_is_function(piece) and "::" in piece.name)


def _is_function(piece: Piece) -> bool:
    return piece.found is not None and piece.found.is_function


def _is_same_class(old: Piece, new: Piece) -> bool:
    """Such a class is edited member by member, because the student has the rest of it."""
    if new.kind != "type" or new.parent or not (old.children and new.children):
        return False
    assert old.found and new.found
    return old.found.head() == new.found.head()


# ---- The edits of a step. ----


def pieces_by_step(lab: Lab, stage: str) -> list[list[Edit]]:
    """Returns the edits of each step. A function is as at the end of the stage, in each step that works on it.

    A helper, field or type that no step names belongs to the first step that uses it.
    """
    steps, edits = steps_of(lab, stage), pieces_of_stage(lab, stage)
    helpers = [edit for edit in edits if not any(_belongs_to(edit, step) for step in steps)]
    found: list[list[Edit]] = []
    for step in steps:
        shown = set(itertools.chain(*found))
        chosen = [edit for edit in edits if _belongs_to(edit, step) and (_has_logic(edit) or edit not in shown)]
        for user in chosen:  # the loop also reaches the helpers that it appends
            words = _words_used_by(user.piece)
            chosen += [edit for edit in helpers if edit.name.split("::")[-1] in words
                       or (edit.piece.kind == "include" and edit.piece.path == user.piece.path)]
            helpers = [edit for edit in helpers if edit not in chosen]
        found.append(chosen)
    if found:
        found[0] += helpers  # our code uses none of these, as with a deleted field
    return [[edit for edit in edits if edit in chosen] for chosen in found]


def given_away(by_step: list[list[Edit]], number: int) -> dict[int, bool]:
    """Maps each later step with code in the listing of step `number` to whether all its functions are there."""
    shown = set(by_step[number - 1])
    return {later: all(edit in shown for edit in edits if _has_logic(edit))
            for later, edits in enumerate(by_step, 1) if later > number and shown & set(edits)}


def _belongs_to(edit: Edit, step: Step) -> bool:
    return edit.name in step.names or edit.name.split("::")[0] in step.names


def _has_logic(edit: Edit) -> bool:
    return edit.action != "Delete" and edit.piece.kind in ("definition", "type")


def _words_used_by(piece: Piece) -> set[str]:
    """A class only declares its methods, so they are shown where they are called."""
    return set(piece.words) - {child.name.split("::")[-1] for child in piece.children if _is_function(child)}


# ---- The listing. ----


def listing_of(edits: list[Edit], earlier: Collection[Edit] = ()) -> str:
    """Returns C++ text with directions, for a reader who has made the `earlier` edits."""
    sections = []
    for place in dict.fromkeys(edit.place for edit in edits):
        here = [edit for edit in edits if edit.place == place]
        added = {edit.label for edit in earlier if edit.place == place and edit.action == "Add"}
        sections.append("\n".join([f"// ==== {place} ====\n", *_blocks_of(here, added)]))
    return "\n".join(sections)


def _blocks_of(edits: list[Edit], added_earlier: set[str]) -> Iterator[str]:
    scope = edits[0].scope
    if scope.new_file and not added_earlier:
        yield f"// >>> Create the file:\n{_new_file_with(edits)}"
        return
    if deleted := [edit.label for edit in edits if edit.action == "Delete"]:
        yield "".join(f"// >>> Delete {label}\n" for label in deleted)
    present = scope.staying | added_earlier
    directed = [(_direction_for(edit, present), edit.piece) for edit in edits if edit.action != "Delete"]
    for (direction, (access, namespaces)), group in itertools.groupby(directed, lambda it: (it[0], it[1].place())):
        pieces = [piece for _, piece in group]
        code = _code_of(pieces)
        if direction.startswith("Add at"):  # no neighbour supplies the access or the unnamed namespace
            code = f"{access}:\n{code}" if pieces[0].parent else code
            code = f"namespace {{\n\n{code}\n}}  // namespace\n" if "" in namespaces else code
        yield f"// >>> {direction}:\n{code}"


def _direction_for(edit: Edit, present: set[str]) -> str:
    if edit.label in present:
        return "Replace"
    if edit.piece.kind == "include":
        return "Add to the includes"
    labels = list(edit.scope.pieces)
    at = labels.index(edit.label)
    neighbours = {label for label in present if edit.scope.pieces[label].place() == edit.piece.place()}
    above = [label for label in labels[:at] if label in present and edit.scope.pieces[label].found]
    below = [label for label in labels[at:] if label in present]
    if above and above[-1] in neighbours:
        return f"Add after {above[-1]}"
    if below and below[0] in neighbours:
        return f"Add before {below[0]}"
    if edit.piece.parent:
        return "Add at the end of the class"
    return f"Add at the {'beginning' if below else 'end'} of namespace {edit.piece.place()[1][0]}"


def _code_of(pieces: list[Piece]) -> str:
    code = ""
    for piece in pieces:
        is_apart = code and piece.kind in ("definition", "type")
        code += ("\n" if is_apart else "") + textwrap.dedent(piece.text)
    return code


def _new_file_with(edits: list[Edit]) -> str:
    """Returns the file without the pieces that later steps add."""
    text, shown = edits[0].scope.new_file, {edit.label for edit in edits}
    for label, piece in sorted(edits[0].scope.pieces.items(), key=lambda item: -item[1].begin):
        if label not in shown:
            text = text[:piece.begin] + text[piece.end:]
    return re.sub(r"\n{3,}", "\n\n", re.sub(r"^namespace \{\s*\}.*\n", "", text, flags=re.MULTILINE))
