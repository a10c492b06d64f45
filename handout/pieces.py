# Part of Raftlab, under the MIT License (see LICENSE).
"""A C++ file as pieces that an update can add one by one: includes, declarations, and the statements of functions."""

import re
from collections import Counter
from dataclasses import dataclass, field
from functools import lru_cache
from typing import Literal

from handout import cxx
from handout.files import CXX_SUFFIXES, Files, sha256_of

Kind = Literal["include", "declaration", "definition", "type", "description", "statement"]

_LINE_END = re.compile(r"[ \t;]*(//[^\n]*|/\*[^\n]*?\*/[ \t]*)?\r?(\n|\Z)")
_OWN_COMMENT = re.compile(r"^([ \t]*//.*\n)*[ \t]*\Z", re.MULTILINE)
_LOOSE_LINE = re.compile(r"[ \t]*(//.*|\r)?\n")


@dataclass(eq=False)
class Piece:
    kind: Kind
    name: str  # "Raft::Start"; the code of an include or a statement
    path: str
    begin: int  # offsets of its whole lines, with the comment above them
    end: int
    text: str
    above: str  # the empty lines and loose comments before the text
    words: list[str]
    found: cxx.Declaration | None = None
    parent: "Piece | None" = None  # the class of a member, or the function of a statement
    children: list["Piece"] = field(default_factory=list)
    key: str = ""  # identifies the piece in all versions of a lab's skeleton

    def place(self) -> tuple[str, tuple[str, ...]]:
        """Neighbours with equal places have the same access and namespace."""
        return (self.found.access, self.found.namespaces) if self.found else ("", ())

    def types(self) -> list[str]:
        return self.found.parameter_types() if self.found and self.found.is_function else []

    def digest(self) -> str:
        """Has two words: one for the whole text, and one for the code without the children and the descriptions."""
        is_parent = self.kind == "definition" or (self.kind == "type" and "enum" not in self.words[:1])
        code = self.found.head() if self.found and is_parent else self.words
        return f"{digest_of(self.text)} {digest_of('' if self.kind == 'description' else ' '.join(code))}"


def digest_of(text: str) -> str:
    return sha256_of(" ".join(text.split()))[:8]


def digests_of(skeleton: Files) -> dict[str, str]:
    """Maps each file and each key of a piece to its digest."""
    pieces = {piece.key: piece.digest() for path, text in skeleton.items() for piece in pieces_of(path, text)}
    return {path: digest_of(text) for path, text in skeleton.items()} | pieces


@lru_cache(maxsize=256)
def pieces_of(path: str, text: str) -> list[Piece]:
    """Returns all pieces. Each is followed by its children."""
    if not path.endswith(CXX_SUFFIXES):
        return []
    code = text.replace("\ufeff", " ")
    pieces = [_piece("include", token.text, path, text, [token])
              for token in cxx.tokens_of(code) if token.text.startswith("#include")]
    for found in cxx.declarations_of(code):
        if not found.is_member:
            pieces += _with_children(found, path, text, None)
    names = Counter((piece.kind, piece.name) for piece in pieces)
    for piece in pieces:
        owner = path if piece.kind == "include" else path.split("/")[0]
        label = f"in {piece.parent.name}" if piece.parent and piece.kind == "statement" else piece.kind
        overload = f"({', '.join(piece.types())})" if _is_overload(piece, names) else ""
        piece.key = f"{owner}: {label} {piece.name}{overload}"
    return pieces


def _is_overload(piece: Piece, names: Counter[tuple[Kind, str]]) -> bool:
    """The first function of a name has no types in its key, so the key survives a change of its parameters."""
    count = names[piece.kind, piece.name]
    names[piece.kind, piece.name] = 0
    return count == 0


def _with_children(found: cxx.Declaration, path: str, text: str, parent: Piece | None) -> list[Piece]:
    kind: Kind = "description" if found.is_macro else "declaration"
    if found.body:
        kind = "definition" if found.is_function else "type"
    piece = _piece(kind, found.name.removeprefix(path.split("/")[0] + "::"), path, text, found.tokens)
    piece.found, piece.parent = found, parent
    below = [child for member in found.members for child in _with_children(member, path, text, piece)]
    if kind == "definition" and found.body:
        for tokens in _statements_in(found.tokens[found.tokens.index(found.body) + 1:-1]):
            below.append(_piece("statement", " ".join(token.text for token in tokens), path, text, tokens))
            below[-1].parent = piece
    piece.children = [child for child in below if child.parent is piece]
    return [piece, *below]


def _statements_in(body: list[cxx.Token]) -> list[list[cxx.Token]]:
    statements, begin, at = [], 0, 0
    while at < len(body):
        at = (cxx.closer_of(body, at) if body[at].text in cxx.OPENERS else at) + 1
        is_block = body[at - 1].text == "}" and body[begin].text in ("{", "if", "for", "while", "switch")
        if (is_block or body[at - 1].text == ";") and not (at < len(body) and body[at].text == "else"):
            statements.append(body[begin:at])
            begin = at
    return statements


def _piece(kind: Kind, name: str, path: str, text: str, tokens: list[cxx.Token]) -> Piece:
    begin, end = tokens[0].begin, tokens[-1].end
    window = max(0, begin - 2000)
    comment = _OWN_COMMENT.search(text, window, begin)
    begin = comment.start() if comment else begin
    rest = _LINE_END.match(text, end)
    end = rest.end() if rest else end
    return Piece(kind, name, path, begin, end, text[begin:end], _loose_lines(text, window, begin),
                 [token.text for token in tokens])


def _loose_lines(text: str, window: int, end: int) -> str:
    """Returns the empty lines and comments before `end`. Going backwards takes linear time, unlike a search."""
    begin = end
    while begin > window:
        line = text.rfind("\n", 0, begin - 1) + 1
        if line < window or not _LOOSE_LINE.fullmatch(text, line, begin):
            break
        begin = line
    return text[begin:end]
