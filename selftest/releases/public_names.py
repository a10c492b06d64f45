# Part of Raftlab, under the MIT License (see LICENSE).
"""The names that a C++ header offers to its users."""

import re
from collections.abc import Container, Iterator
from functools import cache
from pathlib import Path

from handout.cxx import Declaration, closer_of, declarations_of

_INTERNAL_COMMENT = re.compile(r"^ *// Internal\b[:.].*\n(?: *//.*\n)* *", re.MULTILINE)


def is_internal(header: Path) -> bool:
    return "\n// Internal: this header" in header.read_text()


@cache
def names_in(header: Path, with_internal: bool = True) -> frozenset[str]:
    """A function has a name for each number of arguments that it takes: sim::Fail(1), sim::Fail(2).

    A declaration is internal if a line of the comment above it begins with "Internal".
    """
    text = re.sub(r"\[\[\w.*?\]\]", "", header.read_text())  # an attribute may have arguments, too
    names = {name for name in re.findall(r"^#define (\w+)", text, re.MULTILINE)
             if not name.endswith("_H_") and f"#undef {name}\n" not in text}
    marked = set() if with_internal else {comment.end() for comment in _INTERNAL_COMMENT.finditer(text)}
    for found in declarations_of(text):
        scope = "".join(f"{namespace}::" for namespace in found.namespaces)
        if not found.is_member and "internal::" not in scope:
            names |= {scope + name for name in _names_of(found, marked)}
    return frozenset(names)


@cache
def names_through(header: Path, root: Path) -> frozenset[str]:
    """Also has the names of the included headers, because a name may move there."""
    headers = [header]
    for each in headers:
        included = (root / path for path in re.findall(r'^#include "(.*)"', each.read_text(), re.MULTILINE))
        headers += [path for path in included if path.is_file() and path not in headers]
    return frozenset(name for each in headers for name in names_in(each))


def _names_of(found: Declaration, marked: Container[int]) -> Iterator[str]:
    """Leaves out the declarations that begin at the offsets in `marked`."""
    if found.begin in marked:
        return
    words = [token.text for token in found.tokens]
    is_forward = words[0] in ("class", "struct") and not found.body
    if found.access == "private" or found.is_macro or is_forward or not found.short_name.isidentifier():
        return
    if words[0] in ("friend", "static_assert", "asm") or words[-2:] == ["delete", ";"] or found.short_name == "requires":
        return
    if words[0] == "using" and "=" not in words:  # repeats a name of another scope
        return
    if found.is_function:
        opener, most = words.index("("), len(found.parameter_types())
        defaults = words[opener:closer_of(found.tokens, opener)].count("=")
        yield from (f"{found.name}({count})" for count in range(max(most - defaults, 0), most + 1))
        return
    yield found.name
    if words[0] == "enum":
        yield from (f"{found.name}::{word}" for before, word in zip(words, words[1:]) if before in "{," and word.isidentifier())
    for member in found.members:
        yield from _names_of(member, marked)
