# Part of Raftlab, under the MIT License (see LICENSE).
"""Reads commands.toml with Python 3.9 and 3.10, which have no tomllib, so that --help needs no installation.

It knows only the part of TOML that the table uses. A check compares its result with that of tomllib.
"""

from __future__ import annotations

import json
import re
from collections import deque
from typing import Any

_STRING = "|".join([r"'{3}[\s\S]*?'{3}", r'"{3}[\s\S]*?"{3}', r"'[^'\n]*'", r'"(?:\\.|[^"\\\n])*"'])
_TOKEN = re.compile(rf"(?:\s|#.*)*({_STRING}|[\w-]+|\S|\Z)")  # after blanks and comments


def loads(text: str) -> dict[str, Any]:
    """Raises a ValueError for a text that it does not understand."""
    tokens: deque[str] = deque(filter(None, _TOKEN.findall(text)))
    top: dict[str, Any] = {}
    table = top
    try:
        while tokens:
            if _skip("[", tokens):
                table = _open_table(top, tokens)
            else:
                _read_pair(table, tokens)
    except IndexError as error:
        raise ValueError("the text ends too early") from error
    return top


def _open_table(top: dict[str, Any], tokens: deque[str]) -> dict[str, Any]:
    """Reads the rest of [a.b], or of [[a.b]], which adds a table to a list."""
    is_in_list = _skip("[", tokens)
    parent, name = top, _string_of(tokens.popleft())
    while _skip(".", tokens):
        parent, name = parent.setdefault(name, {}), _string_of(tokens.popleft())
    for _ in range(2 if is_in_list else 1):
        _expect("]", tokens)
    table: dict[str, Any] = {} if is_in_list else parent.setdefault(name, {})
    if is_in_list:
        parent.setdefault(name, []).append(table)
    return table


def _read_pair(table: dict[str, Any], tokens: deque[str]) -> None:
    name = _string_of(tokens.popleft())
    _expect("=", tokens)
    table[name] = _read_value(tokens)


def _read_value(tokens: deque[str]) -> Any:
    if _skip("[", tokens):
        items = []
        while not _skip("]", tokens):
            items.append(_read_value(tokens))
            _skip(",", tokens)
        return items
    if _skip("{", tokens):
        table: dict[str, Any] = {}
        while not _skip("}", tokens):
            _read_pair(table, tokens)
            _skip(",", tokens)
        return table
    token = tokens.popleft()
    return _string_of(token) if token[0] in "'\"" else json.loads(token)


def _string_of(token: str) -> str:
    """A bare key stands for itself."""
    if token[0] not in "'\"":
        return token
    text = token[3:-3].removeprefix("\n") if token[:3] == token[0] * 3 else token[1:-1]
    if token[0] == "'":
        return text
    # A backslash at the end of a line joins it to the next word. All other escapes are those of JSON.
    return re.sub(r"\\\n\s*|\\u....|\\.", _unescaped, text)


def _unescaped(found: re.Match[str]) -> str:
    return "" if "\n" in found[0] else str(json.loads(f'"{found[0]}"'))


def _skip(mark: str, tokens: deque[str]) -> bool:
    is_there = bool(tokens) and tokens[0] == mark
    if is_there:
        tokens.popleft()
    return is_there


def _expect(mark: str, tokens: deque[str]) -> None:
    if not _skip(mark, tokens):
        raise ValueError(f"{mark} is missing before {tokens[0]}")
