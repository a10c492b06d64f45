# Part of Raftlab, under the MIT License (see LICENSE).
"""Marked parts of a file: LAB_STAFF and LAB_GUIDE with their begin and end, and the sides of `#if LAB_SOLUTION`."""

import re
from collections.abc import Callable

from handout.usage_error import UsageError


def without_marked(mark: str, path: str, text: str) -> str:
    return _apply(mark, path, text, keep=False)


def with_marked(mark: str, path: str, text: str) -> str:
    """Removes only the marks."""
    return _apply(mark, path, text, keep=True)


def has_sides(text: str) -> bool:
    return bool(re.search(r"^[ \t]*#[ \t]*(el)?if.*LAB_SOLUTION", text, re.MULTILINE))


def one_side(path: str, text: str, is_solved: Callable[[str], bool]) -> str:
    """Resolves each `#if LAB_SOLUTION`. `is_solved` receives the skeleton's side, and chooses."""
    if not has_sides(text):
        return text
    lines = text.split("\n")
    for begin in reversed([at for at, line in enumerate(lines) if has_sides(line)]):
        condition = re.fullmatch(r"\s*#\s*if(def|ndef| *!|)[ (]*LAB_SOLUTION(?: *== *1)?\)?\s*(/[/*].*)?", lines[begin])
        middle, end = _else_and_endif(lines, begin)
        if not condition or not end:
            raise UsageError(f"{path}:{begin + 1}: write a plain #if LAB_SOLUTION, with #else and #endif.")
        sides = [lines[begin + 1:middle or end], lines[(middle or end) + 1:end]]
        solution, skeleton = sides if condition[1] in ("", "def") else sides[::-1]
        lines[begin:end + 1] = solution if is_solved("\n".join(skeleton)) else skeleton
    return re.sub(r"\n{3,}", "\n\n", "\n".join(lines))


def _else_and_endif(lines: list[str], begin: int) -> tuple[int, int]:
    """Returns the positions of both lines, and 0 for a missing one."""
    depth = middle = 0
    for at in range(begin, len(lines)):
        directive = re.match(r"\s*#\s*(if|else|elif|endif)", lines[at])
        word = directive[1] if directive else ""
        depth += (word == "if") - (word == "endif")
        if depth == 1 and word == "elif":
            break
        middle = at if depth == 1 and word == "else" else middle
        if depth == 0:
            return middle, at
    return 0, 0


def _apply(mark: str, path: str, text: str, keep: bool) -> str:
    if mark not in text:
        return text
    kept, begun = [], 0
    for number, line in enumerate(text.split("\n"), 1):
        if f"{mark} begin" in line:
            if begun:
                raise UsageError(f"{path} has a second {mark} begin in line {number}.")
            begun = number
        elif f"{mark} end" in line:
            if not begun:
                raise UsageError(f"{path} has a {mark} end without its begin in line {number}.")
            begun = 0
        elif keep or not begun:
            kept.append(line)
    if begun:
        raise UsageError(f"{path} has no {mark} end for the begin in line {begun}.")
    return re.sub(r"\n{3,}", "\n\n", "\n".join(kept)).strip("\n") + "\n"
