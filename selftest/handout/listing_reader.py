# Part of Raftlab, under the MIT License (see LICENSE).
"""Edits files as a reader of `./lab solution` does: it knows only the printed text, and follows each direction."""

import re

from handout.files import Files
from handout.pieces import Piece, pieces_of


def applied(listing: str, files: Files) -> Files:
    files = dict(files)
    sections = re.split(r"^// ==== (\S+?)(?:, in (\S+))? ====\n", listing, flags=re.MULTILINE)[1:]
    for path, owner, section in zip(sections[::3], sections[1::3], sections[2::3]):
        blocks = re.split(r"^// >>> (.*?):?\n", section, flags=re.MULTILINE)[1:]
        for direction, code in zip(blocks[::2], blocks[1::2]):
            if direction == "Create the file":
                assert path not in files, f"{path} exists already"
                files[path] = code
            else:
                files[path] = _followed(direction, code, path, owner, files[path])
    return files


def _followed(direction: str, code: str, path: str, owner: str | None, text: str) -> str:
    verb, _, rest = direction.partition(" ")
    if verb == "Delete":
        old = _find(rest, _scope(path, owner, text))
        return text[:old.begin] + text[old.end:]
    if verb == "Add":
        offset = _offset_for(rest, path, owner, text)
        return text[:offset] + code + text[offset:]
    assert verb == "Replace", direction
    for new in _scope(path, None, code):
        old = _namesake(new, _scope(path, owner, text))
        text = text[:old.begin] + new.text + text[old.end:]
    return text


def _offset_for(position: str, path: str, owner: str | None, text: str) -> int:
    scope = _scope(path, owner, text)
    word, _, label = position.partition(" ")
    if word == "after":
        return _find(label, scope).end
    if word == "before":
        return _find(label, scope).begin
    if position == "at the end of the class":
        return scope[-1].end
    namespace = position.split()[-1]
    if position.startswith("at the end of namespace"):
        return text.rindex(f"}}  // namespace {namespace}")
    if position.startswith("at the beginning of namespace"):
        return text.index("\n", text.index(f"namespace {namespace} {{")) + 1
    assert position == "to the includes", position
    includes = [piece.end for piece in scope if piece.kind == "include"]
    return includes[-1] if includes else text.index("\nnamespace ") + 1


def _scope(path: str, owner: str | None, text: str) -> list[Piece]:
    outermost = [piece for piece in pieces_of(path, text) if piece.parent is None]
    if owner is None:
        return outermost
    return next(piece.children for piece in outermost if piece.kind == "type" and piece.name == owner)


def _spellings(piece: Piece) -> list[str]:
    """Returns the names by which a direction may refer to the piece, the most exact one first."""
    name = piece.name.removeprefix(f"{piece.parent.name}::") if piece.parent else piece.name
    if piece.kind == "description":
        return [re.split("[,)]", "".join(piece.words))[0] + ")"]
    if piece.found and piece.found.is_function:
        return [f"{name}({', '.join(piece.types())})", f"{name}()"]
    return [name]


def _find(label: str, scope: list[Piece]) -> Piece:
    found = [piece for piece in scope if label == _spellings(piece)[0]]
    found = found or [piece for piece in scope if label in _spellings(piece)]
    assert len(found) == 1, f"{len(found)} pieces are called {label}"
    return found[0]


def _namesake(new: Piece, scope: list[Piece]) -> Piece:
    spellings = _spellings(new)
    is_exact = any(spellings[0] == _spellings(piece)[0] for piece in scope)
    return _find(spellings[0] if is_exact else spellings[-1], scope)
