# Part of Raftlab, under the MIT License (see LICENSE).
"""Points the links of a chapter at the files of its book or site. Of a link that would be dead, the words remain."""

from __future__ import annotations

import html
import os
import posixpath
import re
import unicodedata
from collections.abc import Callable, Mapping
from urllib.parse import quote, unquote

from handout.chapter import Chapter

# The renderer writes each tag in this form, and escapes all other angle brackets.
_MEDIUM = re.compile(r'<(?:img|video|audio|source)\b[^>]*? src="(?P<target>[^"]*)"[^>]*>')
_LINK = re.compile(r'<a\b[^>]*? href="(?P<target>[^"]*)"[^>]*>(?P<words>.*?)</a>', re.DOTALL)
_PAPER = "#fdfdfb"  # the light background of Raftlab's figures, which also have a dark form


def html_path(path: str) -> str:
    """As in MkDocs, a README is the index of its folder."""
    return re.sub(r"(^|/)README\.md$", r"\1index.md", path).removesuffix(".md") + ".html"


def address_of(path: str, page: str) -> str:
    """Returns the address by which a page reaches a file. Both paths begin at the root."""
    return quote(os.fsencode(posixpath.relpath(path, posixpath.dirname(page) or ".")))


def with_live_links(page: str, chapters: Mapping[str, Chapter], attachment: Callable[[str], str | None]) -> str:
    """Returns the page's body. `attachment` returns the contents of the file at a path, or None if readers lack it."""
    def path_of(file: str) -> str:
        file = unquote(file.partition("?")[0])
        return posixpath.normpath(posixpath.join(posixpath.dirname(page), file)) if file else page

    def live_address(target: str) -> str:
        file, _, anchor = target.partition("#")
        path = path_of(file)
        if path in chapters:
            return (address_of(html_path(path), page) if file else "") + _anchor_in(chapters[path], unquote(anchor))
        if path.endswith(".md") or attachment(path) is None:
            return ""
        return address_of(path, page) + (f"#{anchor}" if anchor else "")

    def mended(found: re.Match[str], words: str) -> str:
        if re.match(r"[A-Za-z][\w+.-]*:|//", found["target"]):
            return found[0]
        address = live_address(html.unescape(found["target"]))
        before, after = found.string[found.start():found.start("target")], found.string[found.end("target"):found.end()]
        return before + html.escape(address) + after if address else words

    def medium(found: re.Match[str]) -> str:
        tag, path = mended(found, "".join(re.findall(r' alt="([^"]*)"', found[0]))), path_of(found["target"])
        has_dark_form = path.endswith(".svg") and _PAPER in (attachment(path) or "")
        return tag.replace(' src="', ' data-has-dark-form src="', 1) if has_dark_form else tag

    return _LINK.sub(lambda link: mended(link, link["words"]), _MEDIUM.sub(medium, chapters[page].body))


def _anchor_in(chapter: Chapter, anchor: str) -> str:
    """Returns the anchor with its "#", or "" if the chapter lacks it."""
    anchor = unicodedata.normalize("NFC", anchor)
    present = [name for name in (anchor, anchor.lower())
               if name and re.search(f' (id|name)="{re.escape(html.escape(name))}"', chapter.body)]
    return f"#{present[0]}" if present else ""
