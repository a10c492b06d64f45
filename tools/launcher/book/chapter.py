# Part of Raftlab, under the MIT License (see LICENSE).
"""Turns the Markdown of one page into HTML. Only folds and boxes pass as tags, so a page cannot run scripts."""

from __future__ import annotations

import functools
import html
import re
import site
import sys
from collections.abc import Callable
from importlib import import_module
from pathlib import Path
from typing import NamedTuple

from handout.boxes import FENCED_CODE, HINTS, TASK, with_boxes
from handout.comments import without_comments

_CODE = rf"(?P<code>{FENCED_CODE}|`[^`\n]+`)"
_CODE_OR_TAG = re.compile(
    rf"{_CODE}|^(?P<indent> {{0,3}})(?P<fold><details>|<details open>|{HINTS})\s*<summary>(?P<summary>.*?)</summary>"
    rf"|^(?P<task>{TASK})|(?P<end></details>|</section>)", re.MULTILINE)
# The renderer omits all HTML. These tags pass through it as Unicode's noncharacters.
_TAGS = ["<details>", "<details open>", HINTS, "<summary>", "</summary>", "</details>", TASK, "</section>"]
_STAND_INS = {tag: chr(0xFDD0 + number) for number, tag in enumerate(_TAGS)}


class Heading(NamedTuple):
    level: int
    title: str  # plain text
    anchor: str


class Chapter(NamedTuple):
    title: str  # plain text; empty if the page has none
    body: str  # HTML, whose links are still those of the Markdown
    headings: list[Heading]


def _package_folders() -> list[str]:
    """The launcher's Python starts without its own packages (-S), and need not be the one for which ./lab installs."""
    folders = [*site.getsitepackages(), site.getusersitepackages(), "/usr/lib/python3/dist-packages"]
    conda = Path(__file__).resolve().parents[3] / "build/.conda"  # see cmake/conda.sh
    if conda.is_file():
        folders += map(str, Path(conda.read_text().strip()).glob("lib/python3*/site-packages"))
    return folders


@functools.cache
def renderer() -> Callable[[str], str]:
    """Raises ImportError if markdown-it-py or Pygments is missing. Both are pure Python, so any copy will do."""
    sys.path += _package_folders()
    # By name, because mypy would need type stubs for an import statement.
    markdown_it, pygments, lexers, formatters = map(
        import_module, ("markdown_it", "pygments", "pygments.lexers", "pygments.formatters"))

    def coloured(code: str, language: str, _attributes: str) -> str:
        try:
            lexer = lexers.get_lexer_by_name(language, stripnl=False)
        except pygments.util.ClassNotFound:
            return html.escape(code)
        return str(pygments.highlight(code, lexer, formatters.HtmlFormatter(nowrap=True)))

    parser = markdown_it.MarkdownIt("commonmark", {"highlight": coloured})
    for kind in ("html_block", "html_inline"):
        parser.add_render_rule(kind, lambda *_: "")
    render: Callable[[str], str] = parser.enable("table").render
    return render


def chapter_of(markdown: str) -> Chapter:
    markdown = re.sub(f"[{''.join(_STAND_INS.values())}]", "", markdown)
    markdown = without_comments(markdown)
    render = renderer()
    body, headings = _with_anchors(_decode_tags(render(_encode_tags(with_boxes(markdown)))))
    return Chapter(next((it.title for it in headings if it.level == 1), ""), body, headings)


def _encode_tags(markdown: str) -> str:
    """Also balances the tags, so that a mistake in a page cannot swallow the links below it."""
    unclosed: list[tuple[str, str]] = []  # the indent and the end tag of each

    def paragraph(indent: str, text: str) -> str:
        return f"\n\n{indent}{text}\n\n{indent}"

    def encode(found: re.Match[str]) -> str:
        if found["code"]:
            return found[0]
        if found["task"]:
            unclosed.append(("", "</section>"))
            return paragraph("", _STAND_INS[TASK])
        if found["fold"]:
            unclosed.append((found["indent"], "</details>"))
            summary = _STAND_INS["<summary>"] + found["summary"] + _STAND_INS["</summary>"]
            return paragraph(found["indent"], _STAND_INS[found["fold"]] + summary)
        if not unclosed or unclosed[-1][1] != found["end"]:
            return ""
        return paragraph(unclosed.pop()[0], _STAND_INS[found["end"]])

    encoded = _CODE_OR_TAG.sub(encode, markdown)
    return encoded + "".join(paragraph(indent, _STAND_INS[end]) for indent, end in reversed(unclosed))


def _decode_tags(body: str) -> str:
    for tag, character in _STAND_INS.items():
        body = re.sub(f"(<p>|\n+)?{character}(</p>|\n+)?", tag, body)
    return body


def _with_anchors(body: str) -> tuple[str, list[Heading]]:
    """The anchors are those of GitHub, which numbers a repeated heading."""
    headings: list[Heading] = []
    names: list[str] = []

    def anchored(found: re.Match[str]) -> str:
        title = html.unescape(re.sub("<.*?>", "", found[2]))
        name = re.sub(r"[^\w -]", "", title.lower()).replace(" ", "-")
        anchor = f"{name}-{names.count(name)}" if name in names else name
        names.append(name)
        headings.append(Heading(int(found[1]), title, anchor))
        return f'<h{found[1]} id="{anchor}">{found[2]}</h{found[1]}>'

    return re.sub(r"<h([1-6])>(.*?)</h\1>", anchored, body), headings
