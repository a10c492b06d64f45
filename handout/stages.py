# Part of Raftlab, under the MIT License (see LICENSE).
"""The stage of each line of a C++ file. A tag such as `// [2C]` states it; tags.md has the rules."""

import re
from bisect import bisect_left
from functools import lru_cache

from handout import cxx
from handout.usage_error import UsageError

_TAG = re.compile(r"// (?:-{3,} )?\[(\w+)\](?: |$)")
_HEADING = re.compile(r"\s*// (-{3,}) ")
_MARK = re.compile(r"\s*// LAB_[A-Z]+ (begin|end)")


@lru_cache(maxsize=512)
def stages_by_line(path: str, text: str, stages: tuple[str, ...], first: str) -> list[str]:
    """Returns a stage for each line of text.split("\\n"). Untagged lines belong to `first`."""
    source = _Source(path, text)
    found = [first] * len(source.lines)
    tags = source.tags(stages)
    spans = [(source.span_of(line, tags), line) for line in tags]
    for span, line in sorted(spans, key=lambda item: -len(item[0])):
        if stages.index(tags[line]) < stages.index(found[line]):
            raise source.problem(line, f"the tag [{tags[line]}] is inside code that begins only in {found[line]}")
        for at in span:
            found[at] = max(found[at], tags[line], key=stages.index)
    return found


def has_tags(text: str) -> bool:
    return any(_TAG.match(comment.text) for comment in cxx.comments_of(text))


def without_tags(text: str) -> str:
    """Keeps the rest of each tag's comment."""
    text = re.sub(r"^ *// \[\w+\]\n| +// \[\w+\]$", "", text, flags=re.MULTILINE)
    return re.sub(r"(// (?:-{3,} )?)\[\w+\] ", r"\1", text)


def is_mark(line: str) -> bool:
    return bool(_MARK.match(line))


class _Source:
    """Lines and tokens of a file. Lines count from 0."""

    def __init__(self, path: str, text: str) -> None:
        self.path = path
        self.lines = text.split("\n")
        breaks = [match.start() for match in re.finditer("\n", text)]
        self.tokens = cxx.tokens_of(text)
        self.words = [token.text for token in self.tokens] + ["", ""]
        self.token_lines = [bisect_left(breaks, token.begin) for token in self.tokens] + [len(self.lines)]
        self.comments = {bisect_left(breaks, comment.begin): comment.text.rstrip() for comment in cxx.comments_of(text)}
        self.declaration_sizes = {found.begin: len(found.tokens) for found in cxx.declarations_of(text)}

    def problem(self, line: int, what: str) -> UsageError:
        return UsageError(f"{self.path}:{line + 1}: {what}.")

    def tags(self, stages: tuple[str, ...]) -> dict[int, str]:
        names = "|".join(map(re.escape, stages))
        resembles_tag = re.compile(rf"^/[/*][-\s]*\[\s*\w+\s*\]|(?<!\w)\[\s*({names})\b|\s({names})\s*\]", re.I)
        found = {}
        for line, comment in self.comments.items():
            tag = _TAG.match(comment)
            if tag and tag[1] not in stages:
                raise self.problem(line, f"the tag [{tag[1]}] names no stage of this lab; it has {', '.join(stages)}")
            if resembles_tag.search(comment[tag.end():] if tag else comment):
                raise self.problem(line, f"a tag names one stage and begins its comment, as in // [{stages[-1]}]")
            if tag:
                found[line] = tag[1]
        return found

    def span_of(self, line: int, tags: dict[int, str]) -> range:
        """Returns the lines that belong to the tag in this line."""
        if self._has_code(line):
            code = self._code_at(line)
            return range(self._comment_begin(line), code.stop)
        if _HEADING.match(self.lines[line]):
            return range(line, self._section_end(line))
        if line < self.token_lines[0] and all(above.strip() in ("", "//") for above in self.lines[1:line]):
            return range(len(self.lines))
        end = line + 1
        while self._is_comment(end):
            end += 1
        if self._is_comment(line - 1):
            begin = line - 1 if self.lines[line - 1].strip() == "//" else line
            end = next((at for at in range(line + 1, end) if at in tags), end)
            return range(begin, end - 1 if self.lines[end - 1].strip() == "//" else end)
        below = next((at for at in range(end, len(self.lines)) if not is_mark(self.lines[at])), end)
        is_above_code = self._has_code(below) and self.words[self._first_token(below)] != "}"
        return range(line, self._code_at(below).stop if is_above_code else end)

    def _first_token(self, line: int) -> int:
        return bisect_left(self.token_lines, line)

    def _has_code(self, line: int) -> bool:
        return line < len(self.lines) and self.token_lines[self._first_token(line)] == line

    def _ends_line(self, token: int) -> bool:
        return self.token_lines[token + 1] > self.token_lines[token]

    def _is_comment(self, line: int) -> bool:
        return (line in self.comments and self.lines[line].lstrip().startswith("//")
                and not _HEADING.match(self.lines[line]) and not is_mark(self.lines[line]))

    def _comment_begin(self, line: int) -> int:
        while self._is_comment(line - 1):
            line -= 1
        return line

    def _section_end(self, heading: int) -> int:
        """Returns the line of the next heading with as many dashes, or the end of the braces or the access section."""
        dashes = "// " + self.lines[heading].split()[1]
        line = heading + 1
        while line < len(self.lines) and not self.lines[line].lstrip().startswith(dashes):
            at = self._first_token(line)
            while self.token_lines[at] == line:
                word = self.words[at]
                if word in ("}", "public", "protected", "private") and self.token_lines[at - 1] < line:
                    return line
                if word == "#endif" and at == len(self.tokens) - 1:
                    return line
                at = cxx.closer_of(self.tokens, at) if word in cxx.OPENERS else at
                line = self.token_lines[at]
                at += 1
            line += 1
        return line

    def _code_at(self, line: int) -> range:
        """Returns the lines of the declaration, statement, else branch or list item that begins in this line."""
        at = self._first_token(line)
        if self.words[at:at + 2] == ["}", "else"] and "{" in self.words[at:]:
            return range(line, self.token_lines[cxx.closer_of(self.tokens, self.words.index("{", at))])
        try:
            end = self._end_of_code(at)
        except RecursionError:
            raise self.problem(line, "the tag stands in a statement that is nested too deeply") from None
        if end is None or end >= len(self.tokens) or not self._ends_line(end):
            raise self.problem(line, "a tag belongs in the first line of a statement, declaration or list item "
                                     "that has its lines to itself")
        return range(line, self.token_lines[end] + 1)

    def _end_of_code(self, at: int) -> int | None:
        before = self.words[at - 1] if at > 0 else ";"
        if self.tokens[at].begin in self.declaration_sizes:
            end = at + self.declaration_sizes[self.tokens[at].begin] - 1
            return end + 1 if self.words[end + 1] == ";" else end
        if self.words[at].startswith("#"):
            return at
        if self.words[at] == "namespace" and self.words[at + 2] != "=" and "{" in self.words[at:]:
            return cxx.closer_of(self.tokens, self.words.index("{", at))
        if before in (",", "("):
            end = self._plain_end(at)
            return end if self.words[end] == "," or self.words[end + 1] == "}" else None
        if self.words[at] in (*cxx.CLOSERS, "else") or not (before in (";", "{", "}", ":") or before.startswith("#")):
            return None
        return self._statement_end(at)

    def _statement_end(self, at: int) -> int:
        word = self.words[at]
        if word == "{" and self.words[cxx.closer_of(self.tokens, at) + 1] != ",":
            return cxx.closer_of(self.tokens, at)
        if word in ("if", "for", "while", "switch") and "(" in self.words[at:]:
            end = self._statement_end(cxx.closer_of(self.tokens, self.words.index("(", at)) + 1)
            return self._statement_end(end + 2) if word == "if" and self.words[end + 1] == "else" else end
        if word in ("case", "default") and ":" in self.words[at:]:
            end = self.words.index(":", at)
            while self.words[end + 1] not in ("case", "default", "}", ""):
                end = max(end + 1, self._statement_end(end + 1))
            return end
        return self._plain_end(at)

    def _plain_end(self, at: int) -> int:
        """Returns the semicolon, the comma that ends a line, or the last token of the enclosing brackets."""
        while self.words[at] not in (";", "", *cxx.CLOSERS) and not (self.words[at] == "," and self._ends_line(at)):
            at = (cxx.closer_of(self.tokens, at) if self.words[at] in cxx.OPENERS else at) + 1
        return at if self.words[at] in (";", ",") else at - 1
