# Part of Raftlab, under the MIT License (see LICENSE).
"""Adds the new pieces of a lab's skeleton to a student's files, wherever their neighbours are."""

import itertools
import re
from collections.abc import Collection

from handout.cxx import words_of
from handout.files import HEADER_SUFFIXES, Files
from handout.pieces import Piece, digest_of, pieces_of

_NOT_PLAIN = ("{", "if", "for", "while", "do", "switch", "return")


class Merge:
    """The constructor does the work. `files` is the result, and `notes` tells the student about the rest.

    A second merge into the result changes nothing, even with the same `received`.
    """

    def __init__(self, mine: Files, skeleton: Files, received: dict[str, str], may_replace: bool,
                 only: Collection[str] | None = None) -> None:
        """`received` has the digests of the earlier skeletons. A piece whose key is not in `only` becomes a note."""
        # The skeleton's names come first, so a backup such as raft_old.cc receives nothing.
        self.files = dict(sorted(mine.items(), key=lambda item: item[0] not in skeleton))
        self.notes: list[str] = []
        self._before = mine
        self._skeleton, self._received, self._only = skeleton, received, only
        self._may_replace = may_replace and only is None
        self._pieces = [piece for path, text in skeleton.items() for piece in pieces_of(path, text)]
        for path in sorted(skeleton, key=lambda path: not _is_header(path)):
            self._merge_file(path)
        for piece in self._pieces:
            if piece.kind == "statement" and self._is_new(piece) and piece.words[0] != "return":  # as a stub does
                self._add_statement(piece)
            elif piece.kind != "statement" and piece.key in received and received[piece.key] != piece.digest():
                self._change(piece)
        # A header of the skeleton is missing if the student has its contents elsewhere.
        for header, path in itertools.product(skeleton.keys() - self.files.keys(), self.files):
            if f'#include "{header}"' not in mine.get(path, ""):
                self.files[path] = re.sub(f'#include "{re.escape(header)}".*\n', "", self.files[path])

    def fits_surely(self) -> bool:
        """True if the result compiles whenever the student's files do. Otherwise only a compiler can tell.

        The new code compiles with the skeleton. So it fits if the student uses none of its names, and still has the
        declarations that it uses, unchanged and in their order.
        """
        if all(words_of(text) == words_of(self._before.get(path, "")) for path, text in self.files.items()):
            return True
        declarations = [piece for piece in self._pieces if piece.found]
        new = [piece for piece in self._pieces if piece.key not in self._received]
        their_words = {word for text in self._before.values() for word in words_of(text)}
        is_taken = any(_short_name(piece) in their_words for piece in new if piece.found and not _is_field(piece))
        has_changed = any(self._received[piece.key].split()[1] != piece.digest().split()[1]
                          for piece in declarations if piece.key in self._received)
        if self.notes or is_taken or has_changed:
            return False
        used = {word for piece in new for word in piece.words}
        needed = [piece for piece in declarations if _is_header(piece.path) and _short_name(piece) in used]
        theirs = iter([_signature(piece) for path in self._skeleton for piece in pieces_of(path, self.files.get(path, ""))])
        return all(_signature(piece) in theirs for piece in needed)  # `in` advances the iterator

    # ---- The student's side. ----

    def _mine(self) -> list[Piece]:
        return [piece for path, text in self.files.items() for piece in pieces_of(path, text)]

    def _namesakes(self, piece: Piece) -> list[Piece]:
        """Returns the student's pieces with this name, except those that are another overload of the skeleton."""
        overloads = [other.types() for other in self._pieces
                     if other.name == piece.name and other.types() != piece.types()]
        return [mine for mine in self._mine() if mine.name == piece.name and mine.types() not in overloads
                and (mine.kind == "description") == (piece.kind == "description")]

    def _twin(self, piece: Piece) -> Piece | None:
        """Returns the student's version of the piece."""
        return next((mine for mine in self._namesakes(piece)
                     if mine.kind == piece.kind and (mine.parent is None) == (piece.parent is None)), None)

    def _is_new(self, piece: Piece) -> bool:
        """The children of a new piece come with it."""
        return piece.key not in self._received and (piece.parent is None or piece.parent.key in self._received)

    def _is_missing(self, piece: Piece) -> bool:
        namesakes = self._namesakes(piece)
        if piece.kind == "description":
            return not namesakes
        if piece.kind == "definition" and piece.parent is None:
            return all(mine.kind == "declaration" and mine.types() == piece.types() for mine in namesakes)
        if piece.kind == "declaration" and piece.found and piece.found.is_function:
            return all(mine.kind == "definition" and not _is_header(mine.path) and mine.parent is None
                       and mine.types() == piece.types() for mine in namesakes)
        return all(mine.words[0] in ("class", "struct") and len(mine.words) == 3 for mine in namesakes)

    def _is_possible(self, piece: Piece) -> bool:
        """A method needs its declaration, and a description needs the skeleton's version of its type."""
        if piece.kind == "description":
            return any(mine.kind == "type" and mine.name == piece.name and other.words == mine.words
                       for mine in self._mine() for other in self._pieces)
        is_method = piece.kind == "definition" and piece.parent is None and "::" in piece.name
        return (self._only is None or piece.key in self._only) and (not is_method or bool(self._namesakes(piece)))

    # ---- Files. ----

    def _merge_file(self, path: str) -> None:
        pieces = pieces_of(path, self._skeleton[path])
        new = [piece for piece in pieces if piece.kind not in ("include", "statement") and self._is_new(piece)]
        is_untouched = path in self.files and digest_of(self.files[path]) == self._received.get(path)
        if self._may_replace and is_untouched and all(self._is_missing(piece) for piece in new) and all(
                self._is_possible(piece) for piece in new if piece.kind == "definition"):
            self._replace(path, 0, len(self.files[path]), self._skeleton[path])
            return
        if path not in self.files and path not in self._received:
            self._create(path, [piece for piece in new if piece.parent is None])
        homes = {self._add(piece) for piece in new if self._is_missing(piece)}
        for include in pieces:
            if include.kind == "include" and self._is_new(include):
                for home in (homes | {path} if self._only is None else homes) & self.files.keys():
                    self._add_include(include, home)
        for piece in new:
            twin = self._twin(piece)
            if twin and piece.place()[0] == "public" and piece.kind != "definition" and not _has_all(twin, piece):
                self._note(piece, f"{twin.path} has your own {piece.name}. The skeleton declares it like this:")

    def _create(self, path: str, new: list[Piece]) -> None:
        """Makes the file with those of the new pieces that the student lacks, unless that leaves nothing of it."""
        text = self._skeleton[path]
        kept = [piece for piece in new if self._is_missing(piece) and piece.kind != "description"
                and (self._is_possible(piece) or self._declares(path, piece))]
        kept += [piece for piece in new if piece.kind == "description" and piece.name in [of.name for of in kept]]
        pieces = [piece for piece in pieces_of(path, text) if piece.parent is None]
        if not kept and any(piece.kind != "include" for piece in pieces):
            return
        for piece in sorted(pieces, key=lambda piece: -piece.begin):
            if piece.kind != "include" and piece not in kept:
                text = text[:piece.begin] + text[piece.end:]
        self.files[path] = re.sub(r"\n{3,}", "\n\n", text)

    def _declares(self, path: str, piece: Piece) -> bool:
        return self._only is None and any(other.kind == "type" and piece.name.startswith(other.name + "::")
                                          for other in pieces_of(path, self._skeleton[path]))

    def _replace(self, path: str, begin: int, end: int, text: str) -> None:
        """Edits a student's file, and keeps its kind of line ends."""
        old = self.files[path]
        text = text if begin == 0 or old[begin - 1] == "\n" or "\n" not in text else "\n" + text
        self.files[path] = old[:begin] + (text.replace("\n", "\r\n") if "\r\n" in old else text) + old[end:]

    def _note(self, piece: Piece, sentence: str) -> None:
        self.notes.append(f"{sentence}\n\n{piece.text}")

    # ---- Pieces. ----

    def _add(self, piece: Piece) -> str:
        """Returns the file that has received the piece, if any."""
        spot = self._spot_for(piece) if self._is_possible(piece) else None
        if spot is None and piece.parent is None and piece.path not in self.files and self._is_possible(piece):
            self._create(piece.path, [piece])
        elif spot is None and not (piece.kind == "description" and any(map(self._twin, self._types_of(piece)))):
            home = self._twin(piece.parent) if piece.parent else None
            part = f"the {piece.place()[0]} part of {piece.parent.name} in " if piece.parent else ""
            self._note(piece, f"Paste this into {part}{home.path if home else piece.path}:")
        if spot is None:
            return ""
        path, offset, text = spot
        # Clang refuses an annotation with a mutex that the student has renamed.
        words = re.findall(r"\w+", self.files[path])
        text = re.sub(r"\s+ABSL_\w+\((\w+)\)", lambda match: match[0] if match[1] in words else "", text)
        self._replace(path, offset, offset, text)
        self._describe(piece)
        return path

    def _types_of(self, description: Piece) -> list[Piece]:
        return [piece for piece in self._pieces if piece.kind == "type" and piece.name == description.name]

    def _spot_for(self, piece: Piece) -> tuple[str, int, str] | None:
        """Returns a file, an offset and the text to insert there."""
        siblings = piece.parent.children if piece.parent else [
            other for other in pieces_of(piece.path, self._skeleton[piece.path]) if other.found and not other.parent]
        at = siblings.index(piece)
        for sibling in [*reversed(siblings[:at]), *siblings[at + 1:]]:
            twin = self._twin(sibling)
            if twin and twin.place() == piece.place() and _is_header(twin.path) == _is_header(piece.path):
                if siblings.index(sibling) > at:
                    return twin.path, twin.begin, piece.text + "\n" * bool(sibling.above)
                is_known = piece.above.strip() and piece.above.strip() in self.files[twin.path].replace("\r", "")
                return twin.path, _end_after(twin, piece, siblings), ("\n" if is_known else piece.above) + piece.text
        access, namespaces = piece.place()
        if piece.parent:
            home = self._twin(piece.parent)
            text = f"\n {access}:\n{piece.text}"
            return (home.path, home.found.tokens[-2].begin, text) if home and home.found else None
        if piece.path not in self.files:
            return None
        guard = re.search(r"^#endif.*\s*\Z", self.files[piece.path], re.MULTILINE)
        text = "".join(f"namespace {name} {{\n" for name in namespaces) + piece.text + "}\n" * len(namespaces)
        return piece.path, guard.start() if guard else len(self.files[piece.path]), f"\n{text}"

    def _describe(self, field: Piece) -> None:
        """Adds a new field to the BOOST_DESCRIBE_STRUCT of its type."""
        mine = self._twin(field)
        if not (mine and mine.found and mine.parent) or mine.found.is_function or mine.kind != "declaration":
            return
        for description in pieces_of(mine.path, self.files[mine.path]):
            if _has_field_list(description) and description.name == mine.parent.name and description.found:
                tokens, name = description.found.tokens, mine.found.short_name
                before = [other.name.split("::")[-1] for other in mine.parent.children if other.begin < mine.begin]
                last = next((token for token in reversed(tokens[4:]) if token.text in before), None)
                opener = next(token for token in reversed(tokens) if token.text == "(")
                text = f", {name}" if last else name + ("" if tokens[-3] == opener else ", ")
                self._replace(description.path, (last or opener).end, (last or opener).end, text)

    def _add_include(self, include: Piece, path: str) -> None:
        pieces = pieces_of(path, self.files[path])
        first = min((piece.begin for piece in pieces if piece.found), default=len(self.files[path]))
        includes = [piece for piece in pieces if piece.kind == "include" and piece.begin <= first]
        if include.name in [piece.name for piece in includes]:
            return
        alike = [piece for piece in includes if piece.name[-1] == include.name[-1]] or includes
        # A source's own header stays first.
        later = next((piece for piece in alike[0 if _is_header(path) else 1:] if piece.name > include.name), None)
        offset = later.begin if later else alike[-1].end if alike else int(self.files[path].startswith("\ufeff"))
        self._replace(path, offset, offset, include.text)

    def _add_statement(self, piece: Piece) -> None:
        """Adds a statement that only uses new stubs, as the registration of a handler does."""
        assert piece.parent
        stubs = [other for other in self._pieces if other.kind == "definition" and self._is_new(other)
                 and other.name.split("::")[-1] in piece.words]
        signs = {stub.name.split("::")[-1] for stub in stubs}
        signs |= {word for word in piece.words if word.strip('"') in signs}
        statements = [mine for mine in self._mine() if mine.kind == "statement"]
        if any(mine.name == piece.name and mine.parent and mine.parent.name == piece.parent.name
               or signs & set(mine.words) and not self._is_skeletons(mine) for mine in statements):
            return
        siblings = piece.parent.children
        at = siblings.index(piece)
        twins = [self._twin(stub) for stub in stubs]
        if stubs and piece.words[0] not in _NOT_PLAIN and all(twin and twin.words == stub.words
                                                              for twin, stub in zip(twins, stubs)):
            for sibling in [*reversed(siblings[:at]), *siblings[at + 1:]]:
                found = [mine for mine in statements if mine.name == sibling.name]
                found = [mine for mine in found if mine.path in self._skeleton] or found
                if len(found) == 1 and sibling.words[0] not in _NOT_PLAIN:
                    offset = found[0].end if siblings.index(sibling) < at else found[0].begin
                    self._replace(found[0].path, offset, offset, piece.text)
                    return
        home = self._twin(piece.parent)
        where = (f"after `{siblings[at - 1].text.strip().splitlines()[-1].strip()}`" if at else "at its beginning")
        self._note(piece, f"Paste this into {piece.parent.name} in {home.path if home else piece.path}. "
                          f"The skeleton has it {where}:")

    def _is_skeletons(self, statement: Piece) -> bool:
        return any(other.key == statement.key for other in self._pieces)

    def _change(self, piece: Piece) -> None:
        """The skeleton has another text for an earlier piece."""
        twin = self._twin(piece)
        if twin is None or piece.kind in ("include", "description"):
            return
        (old_text, old_code), new_code = self._received[piece.key].split(), piece.digest().split()[1]
        is_safe = twin.words == piece.words or bool(piece.found and not piece.found.is_function and not piece.children)
        if self._may_replace and is_safe and digest_of(twin.text) == old_text:
            self._replace(twin.path, twin.begin, twin.end, piece.text)
        elif new_code not in (old_code, twin.digest().split()[1]):
            self._note(piece, f"The skeleton has changed {piece.name}. Compare yours in {twin.path} with this:")


def _has_all(twin: Piece, piece: Piece) -> bool:
    members = {child.name for child in twin.children}
    return twin.types() == piece.types() and all(child.name in members for child in piece.children
                                                 if child.place()[0] == "public")


def _has_field_list(piece: Piece) -> bool:
    return piece.kind == "description" and "(" in piece.words and piece.words[-2:] == [")", ")"]


def _short_name(piece: Piece) -> str:
    return piece.name.split("::")[-1]


def _is_field(piece: Piece) -> bool:
    return piece.parent is not None and piece.kind == "declaration" and not (piece.found and piece.found.is_function)


def _signature(piece: Piece) -> tuple[str, str, str]:
    return piece.path, piece.name, piece.digest().split()[1]


def _is_header(path: str) -> bool:
    return path.endswith(HEADER_SUFFIXES)


def _end_after(twin: Piece, piece: Piece, siblings: list[Piece]) -> int:
    """A new field comes after the student's own fields, because a list of values may rely on their positions."""
    end = twin.end
    if twin.parent and piece.found and not piece.found.is_function:
        for mine in twin.parent.children[twin.parent.children.index(twin) + 1:]:
            if mine.place() != piece.place() or mine.name in [sibling.name for sibling in siblings]:
                break
            end = mine.end
    return end
