# Part of Raftlab, under the MIT License (see LICENSE).
"""Removes the HTML comments of a Markdown page, which may hold notes for the staff. Code stays as it is.

Code is recognised as in CommonMark. A Markdown library would not do, because it reports no positions within a line.
"""

from __future__ import annotations

import re

_QUOTE = 0  # among the open containers; any other number is the width of a list item's indentation
_CODE_INDENT = 4
_QUOTE_MARK = re.compile(r" {0,3}> ?")
_ITEM_MARK = re.compile(r" {0,3}(?:[-+*]|\d{1,9}[.)])(?: {1,4}(?! )| |$)")
_FENCE = re.compile(r" {0,3}(`{3,}(?!.*`)|~{3,})")
_HEADING_OR_RULE = re.compile(r" {0,3}(#{1,6}( |$)|([-=_*] *){3,}$)")
_LINE = re.compile(r".*\n?")
# A code span may continue on the next line, unless that line is empty or may begin another block. Such a span may
# also be two stray backticks, so it protects no comment.
_IN_LONG_SPAN = r"(?:(?!<!--).|\n(?![ \t>]*(?:[\r\n#|]|[-+*][ \t]|\d+[.)][ \t]|```|~~~|---|===)))"
_INLINE = re.compile(rf"\\.|(?P<ticks>`+)(?!`)(?:(?:.+?|{_IN_LONG_SPAN}+?)(?<!`)(?P=ticks)(?!`))?"
                     r"|(?P<comment><!(?=--)(?s:.*?)(?:-->|\Z))|\n")


def without_comments(text: str) -> str:
    """As in a browser, a comment without an end hides the rest of the page."""
    if "<!--" not in text:
        return text
    blocks = _Blocks()
    kept = []
    position = 0
    while position < len(text):
        line = _LINE.match(text, position)
        assert line
        if blocks.is_code(line[0].rstrip("\r\n").expandtabs(_CODE_INDENT)):
            part, position = line[0], line.end()
        else:
            part, position = _prose_at(text, position)
        kept.append(part)
    return "".join(kept)


def _prose_at(text: str, begin: int) -> tuple[str, int]:
    """Returns a line without its comments, and its end. A comment or a code span extends it to further lines."""
    parts, end = [], len(text)
    for found in _INLINE.finditer(text, begin):
        if found["comment"]:
            parts.append(text[begin:found.start()])
            begin = found.end()
        elif found[0] == "\n":
            end = found.end()
            break
    line = "".join(parts) + text[begin:end]
    had_only_comments = bool(parts) and not line.strip(" \t\r\n>")
    return "" if had_only_comments else line, end


class _Blocks:
    """Follows the quotes, lists and blocks of code of a page, line by line."""

    def __init__(self) -> None:
        self._containers: list[int] = []
        self._fence = ""
        self._in_paragraph = False

    def is_code(self, line: str) -> bool:
        containers, line = self._continued(line)
        if self._fence and containers == self._containers:
            if re.fullmatch(rf" {{0,3}}{self._fence}+ *", line):
                self._fence = ""
            return True
        while mark := _QUOTE_MARK.match(line) or _ITEM_MARK.match(line):
            containers.append(_QUOTE if ">" in mark[0] else mark.end())
            line = line[mark.end():]
            self._in_paragraph = False
        fence = _FENCE.match(line)
        # An author who indents a comment, as inside <details>, still means a comment.
        is_indented = line.startswith(" " * _CODE_INDENT) and not line.lstrip().startswith("<!--")
        is_code = bool(fence) or (is_indented and not self._in_paragraph)
        is_prose = bool(line.strip()) and not is_code and not _HEADING_OR_RULE.match(line)
        # A paragraph may go on without the marks and the indentation of its containers.
        is_lazy = is_prose and self._in_paragraph and not line.lstrip().startswith("<!--")
        if not is_lazy:
            self._containers = containers
        self._fence, self._in_paragraph = fence[1] if fence else "", is_prose
        return is_code

    def _continued(self, line: str) -> tuple[list[int], str]:
        """Returns the open containers that the line continues, and the rest of the line."""
        for count, width in enumerate(self._containers):
            if width == _QUOTE and (mark := _QUOTE_MARK.match(line)):
                line = line[mark.end():]
            elif width != _QUOTE and not line[:width].strip():
                line = line[width:]
            else:
                return self._containers[:count], line
        return list(self._containers), line
