# Part of Raftlab, under the MIT License (see LICENSE).
"""`./lab read`: writes the pages as a book (book/), and opens one of them."""

from __future__ import annotations

import html
import os
import posixpath
from pathlib import Path
from string import Template

from handout.boxes import STYLE
from handout.chapter import chapter_of
from handout.chapter_links import address_of, html_path, with_live_links
from handout.files import Files, as_unicode, bytes_of, plain_text, read_text
from handout.layout import home_of, matching, name_of, place_of, read_named
from handout.manifest import Manifest
from handout.usage_error import Fault, UsageError
from tools.launcher.book.menu import PAST_ALL_STEPS, marks_of_steps, neighbours_of, parts_of, sidebar_of
from tools.launcher.browser import show_page
from tools.launcher.call import Call
from tools.launcher.needed_labs import has_passed_all_steps, read_reached_steps
from tools.launcher.table import STAFF

_BOOK = Path(__file__).with_name("book")
_ASSETS = "assets"  # a folder of the written book
_WITH_ATTACHMENTS = ("handout/pages/", "docs/", "tests/")  # a page may link to the files in these folders


def open_page(call: Call) -> None:
    wanted = call.line.value("PAGE").lower().removesuffix(".md")
    root = call.workspace.root
    pages = _pages_in(root)
    page = next((page for page in pages if Path(page).stem.lower() == wanted), None)
    if page is None and (root / "course.json").exists():  # the staff's book has all stages, and the review answers
        raise UsageError(f"your course has no such page; name one of these: {' '.join(Path(it).stem for it in pages)}")
    if page is None and STAFF in call.workspace.audiences and STAFF in call.workspace.delegates:
        call.workspace.delegates[STAFF](call.workspace, call.line)  # the staff's package has the whole manual
    if page is None:
        raise UsageError(f"name one of these pages: {' '.join(Path(page).stem for page in pages)}")
    try:
        out = call.workspace.place_for_pages()
        starts = write_pages(root, out)
    except OSError as error:
        raise Fault(f"cannot write the pages: {error}.") from error
    except ImportError as error:
        raise Fault(f"the book needs markdown-it-py and Pygments ({error}): install the packages python3-markdown-it "
                    f"and python3-pygments, or read {place_of(root, page).resolve()} as text.") from error
    show_page("Open this page in your browser:", out / html_path(page), out, starts[page])


def write_pages(root: Path, out: Path) -> dict[str, str]:
    """Returns the anchor at which each page opens, or "" for its top."""
    chapters = {page: chapter_of(as_unicode(plain_text(bytes_of(read_named(root, page))))) for page in _pages_in(root)}
    labs, positions = Manifest.read_all(root), read_reached_steps(root)
    template = Template((_BOOK / "page.html").read_text("utf-8"))
    book = {f"{_ASSETS}/{file.name}": read_text(file) for file in (_BOOK / "book.css", _BOOK / "book.js", STYLE)}
    starts = {}
    for page, chapter in chapters.items():
        name = Path(page).stem
        body = with_live_links(page, chapters, lambda path: _attach(root, page, path, book))
        parts = parts_of(root, labs, chapters, page)
        is_finished = name not in positions and has_passed_all_steps(root, name)
        marks = marks_of_steps(chapter, PAST_ALL_STEPS if is_finished else positions.get(name, {}).get("rung"))
        starts[page] = _start_of(marks)
        book[html_path(page)] = template.substitute(
            title=html.escape(chapter.title or name), assets=address_of(_ASSETS, page), start=starts[page], body=body,
            sidebar=sidebar_of(parts, page, chapter.headings, marks), neighbours=neighbours_of(parts, page))
    _replace(out, book)
    return starts


def _attach(root: Path, page: str, path: str, book: Files) -> str | None:
    """Adds a file to which the page links, and returns its contents."""
    if path not in book and path.startswith(_WITH_ATTACHMENTS):
        # In a student's folder, the pages lie behind a link, and a course's data lies beside their real place.
        source = (home_of(root, path) / page).parent / posixpath.relpath(path, posixpath.dirname(page) or ".")
        if os.path.isfile(source):
            book[path] = read_text(source)
    return book.get(path)


def _replace(out: Path, book: Files) -> None:
    """Also removes what a course has withdrawn. Other commands write into other folders of `out`."""
    for old in (file for folder in _WITH_ATTACHMENTS for file in list((out / folder).rglob("*"))):
        if not old.is_dir() and old.relative_to(out).as_posix() not in book:
            old.unlink(missing_ok=True)
    for path, text in book.items():
        (out / path).parent.mkdir(parents=True, exist_ok=True)
        (out / path).write_bytes(bytes_of(text))


def _pages_in(root: Path) -> list[str]:
    patterns = ["handout/pages/*.md", "docs/*.md", "handout/pages/*/**/*.md"]
    # LAB_STAFF begin
    patterns += ["CHANGELOG.md", "grading/review-answers.md", "handout/tags.md", "selftest/*.md"]
    # LAB_STAFF end
    return [name_of(page.relative_to(root)) for pattern in patterns for page in matching(root, pattern)]


def _start_of(marks: dict[str, str]) -> str:
    """Empty at the first step, whose reader needs the introduction too."""
    if "done" not in marks.values():
        return ""
    return next((anchor for anchor, mark in marks.items() if mark == "current"), "")
