# Part of Raftlab, under the MIT License (see LICENSE).
"""A section is part of a stage's contract if our page links to it. So it comes even without the rest of its page."""

import re
from collections.abc import Iterable
from pathlib import PurePosixPath

from handout.files import Files
from handout.manual.links import anchors_of, links_in


def excerpts_for(pages: Iterable[tuple[str, str]], missing: Files) -> Files:
    """Returns the sections of the `missing` pages to which these paths and texts link."""
    excerpts: Files = {}
    for path, anchor in sorted({link for page, text in pages for link in links_in(page, text) if link[0] in missing}):
        for section in re.split(r"^(?=#{2,} )", missing[path], flags=re.MULTILINE):
            if anchor in anchors_of(section):
                excerpts[path] = excerpts.get(path, f"# From the page of {PurePosixPath(path).stem}\n\n") + section
    return excerpts
