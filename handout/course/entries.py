# Part of Raftlab, under the MIT License (see LICENSE).
"""What all readers of course.toml's entries share."""

import difflib
from collections.abc import Collection

Table = dict[str, object]


class Mistake(Exception):
    """A wrong entry. Its argument is a sentence, without the name of the file."""


def nearest(word: str, valid: Collection[str]) -> str:
    """Returns the most similar valid word. The name of a test may lack its suite."""
    def likeness(other: str) -> float:
        forms = [other] if "." in word else [other, other.rpartition(".")[2]]
        return max(difflib.SequenceMatcher(None, word.lower(), form.lower()).ratio() for form in forms)

    return max(valid, key=likeness)


def text_in(table: Table, key: str, default: str) -> str:
    value = table.get(key, default)
    if not isinstance(value, str):
        raise Mistake(f"{key} must be a text in quotes, and not {value}.")
    return value
