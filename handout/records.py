# Part of Raftlab, under the MIT License (see LICENSE).
"""Reads the JSON files that Raftlab keeps among a student's files. An editor or a merge may have damaged them."""

from __future__ import annotations

import json
import re
from pathlib import Path
from typing import Any

STAGE = re.compile("[0-9A-Z]{2}")
SKELETON_KIND = re.compile("guided|bare")
RELATIVE_PATH = re.compile(r"(?!/|(.*/)?\.\.(/|\Z))[^\0\ud800-\udc7f\udd00-\udfff]{1,255}")
TEXT = re.compile("[^\ud800-\udc7f\udd00-\udfff]*")  # of a file, as files.text_of() returns it
_WORDS = re.compile("[^\0\ud800-\udfff]*")  # a string that can be printed, and passed to a program
_LARGEST_NUMBER = 1 << 64


def read_json(path: Path, shape: Any) -> Any:
    """Returns None if the file is damaged: it is not JSON, or it has another shape."""
    try:
        value = json.loads(path.read_bytes())
    except (ValueError, RecursionError):
        return None
    return value if has_shape(value, shape) else None


def has_shape(value: Any, shape: Any) -> bool:
    """A shape is one of these:

    str, int, (int, float)    a value of that type; numbers are not negative
    a pattern                 a string that matches it
    [ITEM]                    a list
    {"name": FIELD, ...}      an object with at least these fields
    {KEY: VALUE}              a table, in which KEY is the shape of each key
    """
    if isinstance(shape, dict):
        return isinstance(value, dict) and all(_has_entries(value, key, inner) for key, inner in shape.items())
    if isinstance(shape, list):
        return isinstance(value, list) and all(has_shape(item, shape[0]) for item in value)
    if shape is str:
        return has_shape(value, _WORDS)
    if isinstance(shape, re.Pattern):
        return isinstance(value, str) and bool(shape.fullmatch(value))
    return isinstance(value, shape) and 0 <= value < _LARGEST_NUMBER


def are_digests(table: Any) -> bool:
    """Recognises a result of pieces.digests_of(): a file has one word, and a piece, whose key has ": ", has two."""
    if not has_shape(table, {TEXT: str}):
        return False
    return all(len(digest.split()) == (2 if ": " in key else 1) for key, digest in table.items())


def _has_entries(table: dict[str, Any], key: Any, shape: Any) -> bool:
    if isinstance(key, str):
        return has_shape(table.get(key), shape)
    return all(has_shape(name, key) and has_shape(value, shape) for name, value in table.items())
