# Part of Raftlab, under the MIT License (see LICENSE).
"""What all readers of course.toml's entries share."""

import difflib
from collections.abc import Collection

Table = dict[str, object]
_LONGEST_PART = 200  # characters of a word or a sentence that are worth a look


class Mistake(Exception):
    """A wrong entry. Its argument is a sentence, without the name of the file."""

    @property
    def sentence(self) -> str:
        """The sentence quotes the entry, which may have any length and any characters."""
        text = "".join(letter if letter.isprintable() else " " for letter in str(self))
        return text if len(text) <= 2 * _LONGEST_PART else f"{text[:_LONGEST_PART]}...{text[-_LONGEST_PART:]}"


def nearest(word: str, valid: Collection[str]) -> str:
    """Returns the most similar valid word. The name of a test may lack its suite."""
    word = word[:_LONGEST_PART]

    def likeness(other: str) -> float:
        forms = [other] if "." in word else [other, other.rpartition(".")[2]]
        return max(difflib.SequenceMatcher(None, word.lower(), form.lower()).ratio() for form in forms)

    return max(valid, key=likeness)


def text_in(table: Table, key: str, default: str) -> str:
    value = table.get(key, default)
    if not isinstance(value, str):
        raise Mistake(f"{key} must be a quoted string, not {value}.")
    return value
