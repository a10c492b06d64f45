# Part of Raftlab, under the MIT License (see LICENSE).
"""Edits that name a declaration, its old text and its new text. docs/known-bugs.md has the format.

An edit compares tokens. So comments, white space and the file of the declaration do not matter.
"""

import functools
import itertools
import re
import textwrap
from dataclasses import dataclass, field

from handout.cxx import Declaration, Token, declarations_of, tokens_of, words_of
from handout.labs import Files

FIRST_LINE = re.compile(r"^(In|Before|After|Include):[ \t]*(\S.*)$", re.MULTILINE)
_outline_of = functools.lru_cache(declarations_of)  # most edits see the same texts


class Misfit(Exception):
    """An edit is malformed, or does not fit the solution. The text is a sentence for its author."""


@dataclass
class Edit:
    place: str  # "In", "Before", "After" or "Include"
    name: str  # "Raft::Start", or "<set>"
    lines: list[tuple[str, str]] = field(default_factory=list)  # each with its sign: "-", "+" or " "

    def text(self, signs: str) -> str:
        return "".join(line + "\n" for sign, line in self.lines if sign in signs)


def parse_edits(text: str) -> list[Edit]:
    edits: list[Edit] = []
    for line in map(str.rstrip, text.splitlines()):
        if not line or line.startswith("#"):
            continue
        if first := FIRST_LINE.match(line):
            edits.append(Edit(first[1], first[2]))
        elif edits and line[0] in "-+ \t":
            edits[-1].lines.append((line[0].replace("\t", " "), line[1:].removeprefix(" ")))
        else:
            raise Misfit(f"this line is not part of any edit: {line}")
    for edit in edits:
        _check_signs(edit)
    return edits


def apply_edits(files: Files, edits: list[Edit]) -> Files:
    """Returns the changed files. Each edit sees the result of the edits before it."""
    result = dict(files)
    for edit in edits:
        if edit.place == "In":
            result.update(_replace(result, edit))
        elif edit.place != "Include":
            result.update(_add(result, edit))
    includes = "".join(f"#include {edit.name}\n" for edit in edits if edit.place == "Include")
    return {path: text if text == files[path] else includes + text for path, text in result.items()}


def _check_signs(edit: Edit) -> None:
    signs = {sign for sign, _ in edit.lines}
    if edit.place == "In" and not signs & {"-", "+"}:
        raise Misfit(f"`In: {edit.name}` has no line that begins with - or +.")
    if edit.place in ("Before", "After") and signs != {"+"}:
        raise Misfit(f"each line below `{edit.place}: {edit.name}` must begin with +.")
    if edit.place == "Include" and signs:
        raise Misfit(f"`Include: {edit.name}` takes no further lines.")


def _declarations(files: Files, name: str) -> list[tuple[str, Declaration]]:
    """The name may begin with a file, for names that several files have: "clerk.cc/kPause"."""
    with_file = re.fullmatch(r"(.+\.(?:cc|h))/(.+)", name)
    file, name = with_file.groups() if with_file else ("", name)
    paths = [path for path in files if not file or path.endswith(f"/{file}")]
    last_word = re.findall(r"\w+", name)[-1:]
    found = [(path, declaration) for path in paths if all(word in files[path] for word in last_word)
             for declaration in _outline_of(files[path]) if declaration.name == name]
    if not found:
        raise Misfit(f"the solution does not declare {name}.")
    return found


def _add(files: Files, edit: Edit) -> Files:
    found = _declarations(files, edit.name)
    found = [one for one in found if one[1].body or not one[1].is_function] or found
    if len({path for path, _ in found}) > 1:
        raise Misfit(f"{edit.name} is in several files. Write the file first, as in clerk.cc/kPause.")
    path, text = found[0][0], files[found[0][0]]
    if edit.place == "After":
        at = _end_of_line(text, found[-1][1].end)
        return {path: text[:at] + "\n" + edit.text("+") + text[at:]}
    at = _start_of_line(text, found[0][1].begin)
    return {path: text[:at] + edit.text("+") + "\n" + text[at:]}


def _replace(files: Files, edit: Edit) -> Files:
    old = words_of(edit.text("- "))
    if not old:
        return _begin_body(files, edit)
    found = [(path, declaration.tokens[at:at + len(old)])
             for path, declaration in _declarations(files, edit.name)
             for at in _positions([token.text for token in declaration.tokens], old)]
    if len(found) != 1:
        raise Misfit(f"{edit.name} has this text {len(found)} times, and must have it once:\n{edit.text('- ')}")
    path, tokens = found[0]
    return {path: _with_new_lines(files[path], tokens, edit)}


def _begin_body(files: Files, edit: Edit) -> Files:
    bodies = [(path, found.body) for path, found in _declarations(files, edit.name) if found.body]
    if len(bodies) != 1:
        raise Misfit(f"{edit.name} has {len(bodies)} bodies, so the edit needs a line of the old text.")
    path, brace = bodies[0]
    return {path: _splice(files[path], brace.end, brace.end, textwrap.indent(edit.text("+"), "  "))}


def _positions(words: list[str], wanted: list[str]) -> list[int]:
    return [at for at in range(len(words)) if words[at:at + len(wanted)] == wanted]


def _with_new_lines(text: str, tokens: list[Token], edit: Edit) -> str:
    """`tokens` are the edit's old text. Its unchanged lines stay as the file has them."""
    first = next(line for sign, line in edit.lines if sign != "+")
    indent = " " * (_indent_of(text[_start_of_line(text, tokens[0].begin):]) - _indent_of(first))
    end = len(tokens)
    # From the last change to the first, so that the offsets of the tokens stay right.
    for is_kept, group in itertools.groupby(reversed(edit.lines), lambda line: line[0] == " "):
        part = Edit(edit.place, edit.name, list(group)[::-1])
        begin = end - len(tokens_of(part.text("- ")))
        if not is_kept:
            gap = tokens[begin - 1].end if begin > 0 else tokens[0].begin
            span = (tokens[begin].begin, tokens[end - 1].end) if begin < end else (gap, gap)
            text = _splice(text, *span, textwrap.indent(part.text("+"), indent))
        end = begin
    return text


def _splice(text: str, begin: int, end: int, lines: str) -> str:
    """Replaces the text between the offsets by whole lines. Other code on the same lines stays."""
    line_start, line_end = _start_of_line(text, begin), _end_of_line(text, end)
    before, after = text[line_start:begin], text[end:line_end]
    if not tokens_of(after):  # at most a comment, which belongs to the code before it
        before, after = before + (after if begin == end else ""), ""
    before = before.rstrip() + "\n" if before.strip() else ""
    after = " " * _indent_of(text[line_start:]) + after.lstrip() if after else ""
    return text[:line_start] + before + lines + after + text[line_end:]


def _start_of_line(text: str, at: int) -> int:
    return text.rfind("\n", 0, at) + 1


def _end_of_line(text: str, at: int) -> int:
    """Returns the offset after the line's end. A comment of several lines counts as part of the line."""
    rest = re.compile(r"(?:[ \t]*/\*.*?\*/)*[^\n]*\n?", re.DOTALL).match(text, at)
    return rest.end() if rest else at


def _indent_of(line: str) -> int:
    return len(line) - len(line.lstrip(" "))
