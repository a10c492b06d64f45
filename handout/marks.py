# Part of Raftlab, under the MIT License (see LICENSE).
"""Parts of a file between "MARK begin" and "MARK end", where MARK is LAB_STAFF or LAB_GUIDE."""

import re

from handout.problem import Problem


def without_marked(mark: str, path: str, text: str) -> str:
    return _apply(mark, path, text, keep=False)


def with_marked(mark: str, path: str, text: str) -> str:
    """Removes only the marks."""
    return _apply(mark, path, text, keep=True)


def _apply(mark: str, path: str, text: str, keep: bool) -> str:
    if mark not in text:
        return text
    kept, begun = [], 0
    for number, line in enumerate(text.split("\n"), 1):
        if f"{mark} begin" in line:
            if begun:
                raise Problem(f"{path} has a second {mark} begin in line {number}.")
            begun = number
        elif f"{mark} end" in line:
            if not begun:
                raise Problem(f"{path} has a {mark} end without its begin in line {number}.")
            begun = 0
        elif keep or not begun:
            kept.append(line)
    if begun:
        raise Problem(f"{path} has no {mark} end for the begin in line {begun}.")
    return re.sub(r"\n{3,}", "\n\n", "\n".join(kept)).strip("\n") + "\n"
