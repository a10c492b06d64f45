# Part of Raftlab, under the MIT License (see LICENSE).
"""The order of the book's pages, and the sidebar that shows it."""

from __future__ import annotations

import re
from collections.abc import Mapping
from html import escape
from pathlib import Path, PurePosixPath
from typing import Any, NamedTuple

from handout.chapter import Chapter, Heading
from handout.chapter_links import address_of, html_path
from handout.manifest import Manifest
from handout.manual.contents import TITLES

PAST_ALL_STEPS = {"number": 1, "steps": 0}  # the position of a finished stage
_PAGES = "handout/pages/"
_STEP = re.compile(r"Step \d+: (.*)")


class Entry(NamedTuple):
    path: str
    title: str
    is_ahead: bool = False  # a stage that the folder has not received yet


class Part(NamedTuple):
    title: str
    entries: list[Entry]
    is_open: bool = True


def parts_of(root: Path, labs: list[Manifest], chapters: Mapping[str, Chapter], page: str) -> list[Part]:
    """Lists the stages of the tree, then a course's own pages, and then the manual.

    A student's folder also has the pages of later stages. It lists the rest of a begun lab, unless it has a course.
    """
    received = {f"{_PAGES}{stage}.md" for lab in labs for stage in lab.stages}
    ahead = [path for path in chapters.keys() - received if chapters[path].title.startswith(f"Lab {_name_of(path)}:")]
    has_course = (root / "course.json").exists()
    begun = [lab for lab in labs if lab.stages]
    parts = []
    for lab in labs:
        entries = [Entry(f"{_PAGES}{stage}.md", f"{stage}: {lab.title(stage)}") for stage in lab.stages]
        later = sorted(path for path in ahead if _name_of(path)[:-1] == lab.name)
        shows_later = not has_course and (lab in begun or page in later)
        entries += [_entry_ahead(path, chapters[path]) for path in later if shows_later or path == page]
        parts.append(Part(f"Lab {lab.name}: {lab.title()}", [it for it in entries if it.path in chapters],
                          is_open=len(begun) <= 2))
    listed = {*received, *ahead, *TITLES}
    parts.append(Part("Your course" if has_course else "Other pages",
                      [Entry(path, it.title or _name_of(path)) for path, it in chapters.items() if path not in listed]))
    parts.append(Part("Manual", [Entry(path, title) for path, title in TITLES.items() if path in chapters], False))
    return [part for part in parts if part.entries]


def marks_of_steps(chapter: Chapter, position: Mapping[str, Any] | None) -> dict[str, str]:
    """Maps the anchors of steps to "done" or "current". `position` is the furthest step that a test has reached."""
    if position is None:
        return {}
    steps = [heading for heading in chapter.headings if _STEP.fullmatch(heading.title)]
    if position["number"] > position["steps"]:
        return {step.anchor: "done" for step in steps}
    # An upgrade may renumber the steps, so the title decides.
    for at, step in enumerate(steps):
        if step.title.partition(": ")[2].lower() == position["title"].lower():
            return {earlier.anchor: "done" for earlier in steps[:at]} | {step.anchor: "current"}
    return {}


def sidebar_of(parts: list[Part], page: str, headings: list[Heading], marks: Mapping[str, str]) -> str:
    def item(entry: Entry) -> str:
        if entry.path == page:
            return f'<li><a href="#" aria-current="page">{escape(entry.title)}</a>{_sections_of(headings, marks)}</li>'
        ahead = ' class="ahead" title="Not in your folder yet"' if entry.is_ahead else ""
        return f'<li><a href="{address_of(html_path(entry.path), page)}"{ahead}>{escape(entry.title)}</a></li>'

    def fold(part: Part) -> str:
        is_open = part.is_open or any(entry.path == page for entry in part.entries)
        return (f"<details{' open' if is_open else ''}><summary>{escape(part.title)}</summary>"
                f"<ul>{''.join(map(item, part.entries))}</ul></details>")

    return "\n".join(map(fold, parts))


def neighbours_of(parts: list[Part], page: str) -> str:
    """Returns the links to the previous and the next page."""
    entries = [entry for part in parts for entry in part.entries]
    links = []
    for first, second in zip(entries, entries[1:]):
        if second.path == page:
            links.append(_turn("prev", "Previous", first, page))
        if first.path == page:
            links.append(_turn("next", "Next", second, page))
    return "".join(links)


def _entry_ahead(path: str, chapter: Chapter) -> Entry:
    """A folder's manifest lacks such a stage, so the title comes from the page: "Lab 2C: persistence"."""
    subject = chapter.title.partition(": ")[2]
    return Entry(path, f"{_name_of(path)}: {subject[:1].upper()}{subject[1:]}", is_ahead=True)


def _turn(relation: str, word: str, entry: Entry, page: str) -> str:
    address = address_of(html_path(entry.path), page)
    return f'<a href="{address}" rel="{relation}"><small>{word}</small>{escape(entry.title)}</a>'


def _sections_of(headings: list[Heading], marks: Mapping[str, str]) -> str:
    items = []
    for heading in headings:
        is_step = bool(_STEP.fullmatch(heading.title))
        if heading.level == 2 or is_step:
            classes = f' class="step {marks.get(heading.anchor, "")}"' if is_step else ""
            items.append(f'<li><a href="#{heading.anchor}"{classes}>{escape(heading.title)}</a></li>')
    return f'<ul class="sections">{"".join(items)}</ul>' if items else ""


def _name_of(path: str) -> str:
    return PurePosixPath(path).stem
