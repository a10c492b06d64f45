# Part of Raftlab, under the MIT License (see LICENSE).
"""The lab pages of a course: Raftlab's and the course's own, fitted to its stages and tests."""

import json
import re
from pathlib import PurePosixPath

from handout.assignments import assignments_in
from handout.course.audience import given_files, stage_of_our_page
from handout.course.contract import Contract, note_on_raft_in
from handout.course.dropped import without_dropped
from handout.course.excerpts import excerpts_for
from handout.course.folder import PAGES
from handout.course.model import Course
from handout.files import Files
from handout.layout import matching, name_of, read_named
from handout.manual.links import links_in, without_dead_links

_LINK = re.compile(r"\[([^\]]*)\]\(([\w.-]+\.md)(?:#([^)]*))?\)")


def pages_of(course: Course, stages: list[str]) -> Files:
    """Returns the pages and figures for students of these stages, by their paths. They still have their marks."""
    ours = {path: text for path, text in _our_pages(course).items()
            if path not in course.files and stage_of_our_page(course, path) in ("", *stages)}
    own = {path: text for path, text in given_files(course, stages).items() if path.startswith(PAGES)}
    return fitted(course, stages, ours | own)


def changed_pages(course: Course, stages: list[str]) -> Files:
    """Returns those of Raftlab's pages that have other tests, rules or steps in this course, as they are in Raftlab."""
    contract = Contract(course, stages)
    paths = {f"{PAGES}{stage}.md" for stage in stages} - course.files.keys()
    return {path: text for path, text in _our_pages(course).items()
            if path in paths and contract.filled(path, text) != text}


def excerpts_for_own_labs(course: Course, stages: list[str]) -> Files:
    """A student's folder finds only the excerpts to which Raftlab's pages link."""
    missing = {path: text for path, text in _our_pages(course).items() if stage_of_our_page(course, path) not in stages}
    own = [stage for lab in course.own_labs for stage in lab.stages if stage in stages]
    return excerpts_for(_notes_on_raft(course, own), missing)


def fitted(course: Course, stages: list[str], pages: Files) -> Files:
    """Fills in the course's tests and rules, and mends the links to pages that students do not have."""
    contract = Contract(course, stages)
    missing = {path for path in [*_our_pages(course), *course.files] if path.startswith(PAGES)} - pages.keys()
    pages = pages | _excerpts(course, stages, pages)

    def mended(link: re.Match[str]) -> str:
        is_dead = PAGES + link[2] in missing and (PAGES + link[2] not in pages or link[3] is None)
        return link[1] if is_dead else link[0]

    def fit(path: str, text: str) -> str:
        text = contract.filled(path, text)
        text = without_dead_links(path, text, {target for target, _ in links_in(path, text)} - withheld)
        return _LINK.sub(mended, without_dropped(course.dropped, text))

    withheld = missing - pages.keys()
    return {path: fit(path, text) if path.endswith(".md") else text for path, text in pages.items()}


def _our_pages(course: Course) -> Files:
    found = [*matching(course.root, f"{PAGES}*.md"), *matching(course.root, f"{PAGES}figures/*")]
    return {name: read_named(course.root, name) for name in (name_of(path.relative_to(course.root)) for path in found)}


def _excerpts(course: Course, stages: list[str], pages: Files) -> Files:
    """The text is always Raftlab's, because a course's replacement for the missing page has not been released."""
    missing = {path: text for path, text in _our_pages(course).items() if path not in pages}
    ours = [(path, text) for path, text in pages.items() if path not in course.files and path.endswith(".md")]
    return excerpts_for(ours + _notes_on_raft(course, stages), missing)


def _notes_on_raft(course: Course, stages: list[str]) -> list[tuple[str, str]]:
    return [(f"{PAGES}{stage}.md", note_on_raft_in(course, stage)) for stage in stages]


def about_course(course: Course, stages: list[str], tree: Files) -> str:
    """Returns a section for the README of a handout."""
    def escaped(text: str) -> str:
        return re.sub(r"([\\`*_<>\[\]()&#|~])", r"\\\1", text)

    name = escaped(course.name)
    rows = "".join(f"| {stage} | {course.shares[stage]:g}% |\n" for stage in stages)
    rows += "".join(f"\n{escaped(it.summary)}\n" for it in assignments_in(json.loads(course.for_students(stages))))
    own = "".join(f"- [{PurePosixPath(path).name}]({path})\n" for path in course.files
                  if path in tree and path.startswith(PAGES) and path.endswith(".md"))
    return (f"\n## Your course\n\nThis handout is for {name}. `./lab list` shows the points of its tests.\n\n"
            f"| stage | share of the course |\n|---|---|\n{rows}" + (f"\nYour course has these pages:\n\n{own}" if own else ""))
