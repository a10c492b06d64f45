# Part of Raftlab, under the MIT License (see LICENSE).
"""`./lab read`: writes the pages as HTML, and opens one of them."""

from __future__ import annotations

import functools
import html
import importlib
import re
import shutil
import sys
from collections.abc import Callable
from pathlib import Path

from handout.problem import Fault, Problem, say
from tools.launcher.browser import show_page
from tools.launcher.call import Call
from tools.launcher.needed_labs import read_last_rungs
from tools.launcher.table import STAFF

_HEADING = re.compile(r"<(h[1-6])>(.*?)</\1>")
_CODE_OR_FOLD = re.compile(r"(?ms)^```.*?^```|^(?P<end></details>)|"
                           r"^<details(?P<open> open)?>\s*<summary>(?P<summary>[^\n]*?)</summary>")
# The renderer omits all HTML, so that a page cannot run scripts. A fold passes through it as these noncharacters.
_BEGIN, _BEGIN_OPEN, _BODY, _END = "\ufdd0", "\ufdd1", "\ufdd2", "\ufdd3"
_FOLD_TAGS = {_BEGIN: "<details><summary>", _BEGIN_OPEN: "<details open><summary>", _BODY: "</summary>",
              _END: "</details>"}
_HEAD = """<!doctype html><meta charset="utf-8"><meta name="viewport" content="width=device-width"><title>{title}</title>
<style>
body {{ font: 17px/1.55 system-ui, sans-serif; max-width: 52em; margin: 2em auto; padding: 0 1em; color: #1d2330; }}
img {{ max-width: 100%; }} pre {{ overflow-x: auto; padding: .8em; background: #f3f4f7; }} code {{ font-size: .88em; }}
table {{ border-collapse: collapse; display: block; overflow-x: auto; }}
td, th {{ border: 1px solid #d5d9e2; padding: .3em .6em; text-align: left; }}
details {{ margin: 1em 0; }} summary {{ padding: .4em .8em; background: #f3f4f7; cursor: pointer; }}
nav {{ font-size: .88em; padding: .6em 1em; background: #f3f4f7; }} nav a {{ display: block; text-decoration: none; }}
nav div {{ columns: 16em; }}
@media (min-width: 94em) {{
  nav {{ position: fixed; top: 1em; left: 1em; width: 16em; max-height: 90vh; overflow-y: auto; }}
}}
.plain {{ white-space: pre-wrap; font: 14px/1.5 monospace; }}
</style>
"""


@functools.cache
def _renderer() -> Callable[[str], str] | None:
    """markdown-it-py is pure Python, so the launcher can use the system's copy or conda-forge's, beside its command."""
    command = shutil.which("markdown-it")
    sys.path += map(str, Path(command).parents[1].glob("lib/python3*/*-packages") if command else [])
    try:
        parser = importlib.import_module("markdown_it").MarkdownIt("commonmark").enable("table")
    except ImportError:
        return None
    for kind in ("html_block", "html_inline"):
        parser.add_render_rule(kind, lambda *_: "")
    render: Callable[[str], str] = parser.render
    return render


def as_html(markdown: str) -> str:
    markdown = re.sub(r"<!--.*?-->", "", re.sub(r"^<!--[^>\n]*-->\n", "", markdown, flags=re.MULTILINE))
    head = _HEAD.format(title=html.escape(markdown.partition("\n")[0].lstrip("# ")))
    markdown = _CODE_OR_FOLD.sub(_encode_fold, markdown)
    render = _renderer()
    if render is None:
        return f'{head}<div class="plain">{_with_contents(_decode_folds(_as_plain_text(markdown)))}</div>'
    return head + _with_contents(re.sub(r'(href="[\w./-]+)\.md', r"\1.html", _decode_folds(render(markdown))))


def _encode_fold(found: re.Match[str]) -> str:
    if found["end"]:
        return f"\n{_END}\n"
    if found["summary"] is None:  # a block of code
        return found[0]
    return f"\n{_BEGIN_OPEN if found['open'] else _BEGIN}{found['summary']}{_BODY}\n"


def _decode_folds(body: str) -> str:
    for character, tags in _FOLD_TAGS.items():
        body = re.sub(f"(<p>)?{character}(</p>)?", tags, body)
    return body


def _as_plain_text(markdown: str) -> str:
    """Without a renderer the text stays as it is, but has its figures and headings."""
    def as_heading(found: re.Match[str]) -> str:
        if not found["marks"]:  # a block of code, in which # begins a comment
            return found[0]
        level = len(found["marks"])
        return f"<h{level}>{found['title']}</h{level}>"

    text = re.sub(r"!\[([^]]*)\]\(([\w./-]+)\)", r'<img alt="\1" src="\2">', html.escape(markdown))
    return re.sub(r"(?ms)^```.*?^```|^(?P<marks>#{1,6}) (?P<title>[^\n]*)\n*", as_heading, text)


def _with_contents(body: str) -> str:
    """Gives each heading its anchor, and lists the sections below the title."""
    links = [f'<a href="#{_anchor_of(title)}">{re.sub("<.*?>", "", title)}</a>'
             for tag, title in _HEADING.findall(body) if tag == "h2"]
    body = _HEADING.sub(lambda found: f'<{found[1]} id="{_anchor_of(found[2])}">{found[2]}</{found[1]}>', body)
    if not links:
        return body
    return body.replace("</h1>", f"</h1><nav><b>Contents</b><div>{''.join(links)}</div></nav>", 1)


def _anchor_of(title: str) -> str:
    return re.sub(r"<.*?>|&#?\w+;|[^\w -]", "", title.lower()).replace(" ", "-")


def _pages_in(root: Path) -> list[Path]:
    patterns = ["handout/pages/*.md", "docs/*.md"]
    # LAB_STAFF begin
    patterns += ["grading/review-answers.md", "handout/tags.md", "selftest/*.md"]
    # LAB_STAFF end
    return [page for pattern in patterns for page in sorted(root.glob(pattern))]


def write_pages(root: Path, out: Path) -> None:
    for page in _pages_in(root):
        folder = out / page.parent.relative_to(root)
        folder.mkdir(parents=True, exist_ok=True)
        text = page.read_text("utf-8-sig", "replace")
        (folder / f"{page.stem}.html").write_text(as_html(text), "utf-8")
        _copy_attachments(text, page.parent, folder)
    shutil.copytree(root / "handout/pages/figures", out / "handout/pages/figures", dirs_exist_ok=True,
                    copy_function=shutil.copyfile)


def _copy_attachments(markdown: str, folder: Path, out: Path) -> None:
    """Copies the files in or below a page's folder that the page links to."""
    for link in map(Path, re.findall(r"\](?:\(|: +)<?([\w.+-][\w./+-]*)", markdown)):
        is_attachment = link.suffix != ".md" and ".." not in link.parts
        if is_attachment and (folder / link).is_file():
            (out / link).parent.mkdir(parents=True, exist_ok=True)
            shutil.copyfile(folder / link, out / link)


def open_page(call: Call) -> None:
    wanted = call.line.value("PAGE").lower().removesuffix(".md")
    root = call.workspace.root
    pages = _pages_in(root)
    page = next((page for page in pages if page.stem.lower() == wanted), None)
    if page is None and STAFF in call.workspace.audiences and STAFF in call.workspace.delegates:
        call.workspace.delegates[STAFF](call.workspace, call.line)  # the staff's package has the whole manual
    if page is None:
        raise Problem(f"name one of these pages: {' '.join(page.stem for page in pages)}")
    try:
        out = call.workspace.place_for_pages()
        write_pages(root, out)
    except OSError as error:
        raise Fault(f"cannot write the pages: {error}.") from error
    if _renderer() is None:
        say("the page shows plain Markdown, because markdown-it-py is missing: sudo apt-get install python3-markdown-it")
    show_page("Open this page in your browser:", out / page.relative_to(root).with_suffix(".html"), out,
              _anchor_of_current_step(root, page.stem))


def _anchor_of_current_step(root: Path, stage: str) -> str:
    """Empty at the first step, whose reader needs the introduction too."""
    rung = read_last_rungs(root).get(stage, {}).get("rung")
    if rung is None or not 1 < rung["number"] <= rung["steps"]:
        return ""
    return _anchor_of(f"Step {rung['number']}: {rung['title']}")
