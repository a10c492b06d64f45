# Part of Raftlab, under the MIT License (see LICENSE).
"""Raftlab's pages in the view of a folder that follows a course. As on its website, later stages have none."""

from __future__ import annotations

import re
from collections.abc import Collection
from pathlib import Path
from string import ascii_uppercase

from handout.course.dropped import without_dropped
from handout.course.excerpts import excerpts_for
from handout.course.published import Published
from handout.course.tests import stage_of
from handout.files import read_text

_PAGES = "handout/pages/"
_OF_A_STAGE = re.compile(rf"{_PAGES}[0-9A-Z]{{2}}\.md")


def pages_for(course: Published, our_pages: Path, received: Collection[str]) -> dict[str, Path | str]:
    """Returns a file to link to, or a text, by path. `received` has the folder's last stage of each lab."""
    files = {_PAGES + file.relative_to(our_pages).as_posix(): file for file in our_pages.rglob("*") if file.is_file()}
    own = [last[0] + letter for last in received for letter in ascii_uppercase if letter <= last[1]]
    shown = {f"{_PAGES}{stage}.md" for stage in [*course.stages, *own]}
    texts = {path: read_text(file) for path, file in files.items() if _OF_A_STAGE.fullmatch(path)}
    withheld = {path: text for path, text in texts.items() if path not in shown}
    dropped = course.fields.get("dropped", [])
    with_dropped = {f"{_PAGES}{stage_of(test)}.md" for test in dropped} & shown & texts.keys()
    return {**{path: file for path, file in files.items() if path not in withheld},
            **excerpts_for([(path, text) for path, text in texts.items() if path in shown], withheld),
            **{path: without_dropped(dropped, texts[path]) for path in with_dropped}}
