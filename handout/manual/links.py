# Part of Raftlab, under the MIT License (see LICENSE).
"""The links between Markdown pages. All paths begin at the root of a tree."""

import posixpath
import re
from collections.abc import Container, Iterator
from urllib.parse import unquote

_FENCED = r"^[ \t]*```.*?^[ \t]*```|^[ \t]*~~~.*?^[ \t]*~~~"
# What follows the words of a link: (a.png), (<a.png>) or (a.png "A title").
DESTINATION = r"""\(<?(?P<target>[^)\s>]+)>?(?: +(?:"[^"\n]*"|'[^'\n]*'))?\)"""
# Code comes first, because a lambda such as [&](int i) looks like a link.
_CODE_OR_LINK = re.compile(rf"{_FENCED}|`[^`\n]*`|!?\[(?P<words>[^\[\]]*)\]{DESTINATION}", re.MULTILINE | re.DOTALL)
# The definition of a reference, and an attribute of HTML. A footnote has more than one word.
_OTHER_ADDRESS = re.compile(r"""^ {0,3}\[[^\]^]+\]: +<?([^\s>]+)>?(?: +["'(].*)? *$"""
                            r"""|<\w+\s[^<>]*?\b(?:src|href)=["']?([^"'\s>]+)""", re.MULTILINE)


def addresses_in(text: str) -> list[str]:
    """Returns the targets of all links and images, as they are written."""
    inline = [found["target"] for found in _CODE_OR_LINK.finditer(text) if found["target"]]
    return inline + ["".join(groups) for groups in _OTHER_ADDRESS.findall(without_code(text))]


def without_code(text: str) -> str:
    return re.sub(rf"{_FENCED}|`[^`\n]*`", "``", text, flags=re.MULTILINE | re.DOTALL)


def links_in(page: str, text: str) -> Iterator[tuple[str, str]]:
    """Yields the path and the anchor of each link and image that stays within the tree."""
    for address in addresses_in(text):
        if place := _place_of(page, address):
            yield place


def without_dead_links(page: str, text: str, paths: Container[str]) -> str:
    """Leaves only the words of a link to a file that is not among the paths."""
    def replace(found: re.Match[str]) -> str:
        place = _place_of(page, found["target"])
        return found["words"] if place and place[0] not in paths else found[0]

    return _CODE_OR_LINK.sub(replace, text)


def anchors_of(text: str) -> set[str]:
    """Returns the names by which links reach the headings."""
    headings = re.findall(r"^#+ (.*)", re.sub(_FENCED, "", text, flags=re.MULTILINE | re.DOTALL), re.MULTILINE)
    return {re.sub(r"[^\w -]", "", heading).lower().replace(" ", "-") for heading in headings}


def _place_of(page: str, target: str | None) -> tuple[str, str] | None:
    if not target or re.match(r"[A-Za-z+]+:|/", target):
        return None
    file, _, anchor = target.partition("#")
    file = file.partition("?")[0]
    return (posixpath.normpath(posixpath.join(posixpath.dirname(page), unquote(file))) if file else page), anchor
