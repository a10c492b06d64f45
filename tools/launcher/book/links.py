# Part of Raftlab, under the MIT License (see LICENSE).
"""Points the links of a chapter at the book's files. Of a link that would be dead, only the words remain."""

from __future__ import annotations

import html
import os
import posixpath
import re
from collections.abc import Mapping
from pathlib import Path
from urllib.parse import quote, unquote

from tools.launcher.book.chapter import Chapter

# The renderer writes these forms, and escapes each quote and angle bracket of the text.
_IMAGE = re.compile(r'<img src="(?P<target>[^"]*)" alt="(?P<words>[^"]*)"[^>]*>')
_LINK = re.compile(r'<a href="(?P<target>[^"]*)"[^>]*>(?P<words>.*?)</a>', re.DOTALL)
_ATTACHMENTS = ("handout/pages/", "docs/", "tests/")  # a page may link to the files in these folders


def html_path(path: str) -> str:
    return path.removesuffix(".md") + ".html"


def address_of(path: str, page: str) -> str:
    """Returns the address by which a page reaches a file of the book. Both paths begin at the root."""
    return quote(os.fsencode(posixpath.relpath(path, posixpath.dirname(page))))


def with_live_links(root: Path, page: str, chapters: Mapping[str, Chapter]) -> tuple[str, dict[str, Path]]:
    """Returns the page's body, and the other files that it needs, by their paths in the book."""
    attachments: dict[str, Path] = {}

    def live_address(target: str) -> str:
        file, _, anchor = (unquote(part) for part in target.partition("#"))
        path = posixpath.normpath(posixpath.join(posixpath.dirname(page), file)) if file else page
        if path in chapters:
            address = address_of(html_path(path), page) if file else ""
            has_anchor = any(heading.anchor == anchor for heading in chapters[path].headings)
            return f"{address}#{anchor}" if has_anchor else address
        # In a student's folder, the pages lie behind a link, and a course's data lies beside their real place.
        source = (root / page).parent / file
        if path.startswith(_ATTACHMENTS) and not path.endswith(".md") and os.path.isfile(source):
            attachments[path] = source
            return address_of(path, page) + (f"#{anchor}" if anchor else "")
        return ""

    def mended(found: re.Match[str]) -> str:
        if re.match(r"[A-Za-z][\w+.-]*:|//", found["target"]):
            return found[0]
        address = live_address(html.unescape(found["target"]))
        if not address:
            return found["words"]
        return found[0].replace(f'"{found["target"]}"', f'"{html.escape(address)}"', 1)

    return _LINK.sub(mended, _IMAGE.sub(mended, chapters[page].body)), attachments
