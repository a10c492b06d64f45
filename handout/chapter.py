# Part of Raftlab, under the MIT License (see LICENSE).
"""Turns the Markdown of one page into HTML, for the book of `./lab read` and for the website."""

from __future__ import annotations

import functools
import html
import re
import site
import sys
import unicodedata
from importlib import import_module
from pathlib import Path
from typing import Any, NamedTuple

from handout.boxes import FENCED_CODE, with_boxes
from handout.comments import without_comments
from handout.inert_html import InertHtml

_CODE_OR_FOLD = re.compile(
    rf"{FENCED_CODE}|`[^`\n]+`|^(?P<indent> {{0,3}})(?P<tag></details>|<details\b[^<>]*>)"
    r"(?:\s*<summary>(?P<summary>.*?)</summary>)?", re.MULTILINE)
_FRONT_MATTER = re.compile(r"\A---\n[\w-]+:.*\n(?:(?:[\w-]+:|[ -] ).*\n)*---\n")  # for other generators of sites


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
    conda = Path(__file__).resolve().parents[1] / "build/.conda"  # see cmake/conda.sh
    if conda.is_file():
        folders += map(str, Path(conda.read_text().strip()).glob("lib/python3*/site-packages"))
    return folders


@functools.cache
def renderer() -> Any:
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
        parser.add_render_rule(kind, lambda _self, tokens, at, _options, env: env["html"].filtered(tokens[at].content))
    return parser.enable(["table", "strikethrough"])


def chapter_of(markdown: str) -> Chapter:
    markdown = _FRONT_MATTER.sub("", without_comments(unicodedata.normalize("NFC", markdown)))
    tags = InertHtml()
    body = renderer().render(_CODE_OR_FOLD.sub(_as_block, with_boxes(markdown)), {"html": tags}) + tags.end()
    body, headings = _with_anchors(body)
    return Chapter(next((it.title for it in headings if it.level == 1), ""), body, headings)


def _as_block(found: re.Match[str]) -> str:
    """Markdown is rendered inside and after a fold only if empty lines surround its tags."""
    if not found["tag"]:
        return found[0]
    summary = ""
    if found["summary"] is not None:
        summary = f"<summary>{renderer().renderInline(found['summary'], {'html': InertHtml()})}</summary>"
    return f"\n{found['indent']}{found['tag']}{summary}\n\n{found['indent']}"


def _with_anchors(body: str) -> tuple[str, list[Heading]]:
    """The anchors are those of GitHub, which numbers a repeated heading."""
    headings: list[Heading] = []
    names: list[str] = []

    def anchored(found: re.Match[str]) -> str:
        title = " ".join(html.unescape(re.sub("<[^>]*>", "", found[2])).split("\n"))
        name = re.sub(r"[^\w -]", "", title.lower()).replace(" ", "-") or "section"
        anchor = f"{name}-{names.count(name)}" if name in names else name
        names.append(name)
        headings.append(Heading(int(found[1]), title, anchor))
        return f'<h{found[1]} id="{anchor}">{found[2]}</h{found[1]}>'

    return re.sub(r"(?s)<h([1-6])>(.*?)</h\1>", anchored, body), headings
