# Part of Raftlab, under the MIT License (see LICENSE).
"""Filters the HTML in a page. A tag that only formats text passes, and any other is shown as text.

So a page cannot run scripts, and the <int> of a vector<int> does not vanish. Each tag is written anew, in one form.
"""

from __future__ import annotations

import html
import re

_EMPTY_TAGS = set("br col hr img source wbr".split())
_TAGS = _EMPTY_TAGS | set(
    "a abbr audio b big blockquote caption center cite code colgroup dd del details dfn div dl dt em figcaption figure "
    "font h1 h2 h3 h4 h5 h6 i ins kbd li mark ol p picture pre q s samp section small span strike strong sub summary "
    "sup table tbody td tfoot th thead time tr tt u ul var video".split())
_ATTRIBUTES = set("align alt border class color colspan controls dir height href id lang name open reversed rowspan "
                  "src start style title type valign width".split())
# The grammar of CommonMark, section 6.6.
_ATTRIBUTE = r"""\s+([A-Za-z_:][\w.:-]*)(?:\s*=\s*("[^"]*"|'[^']*'|[^\s"'=<>`]+))?"""
_TAG_OR_BRACKET = re.compile(rf"<(?P<is_end>/?)(?P<name>[A-Za-z][\w-]*)(?P<attributes>(?:{_ATTRIBUTE})*)\s*/?>|[<>]")
_HARMLESS_ADDRESS = re.compile(r"(?:https?|ftp|mailto|tel):|data:image/|[^:/?#]*(?:[/?#]|\Z)", re.IGNORECASE)


class InertHtml:
    """Takes the HTML of one page, piece by piece. It balances the tags, to protect the frame around the page."""

    def __init__(self) -> None:
        self._unclosed: list[str] = []

    def filtered(self, piece: str) -> str:
        return _TAG_OR_BRACKET.sub(self._tag, piece)

    def end(self) -> str:
        """Closes what the page has left open."""
        return self._closed_from(0)

    def _tag(self, found: re.Match[str]) -> str:
        name = (found["name"] or "").lower()
        if name not in _TAGS:
            return html.escape(found[0], quote=False)
        if not found["is_end"]:
            self._unclosed += [] if name in _EMPTY_TAGS else [name]
            return f"<{name}{_attributes_of(found['attributes'])}>"
        places = [at for at, unclosed in enumerate(self._unclosed) if unclosed == name]
        return self._closed_from(places[-1]) if places else ""

    def _closed_from(self, place: int) -> str:
        closed, self._unclosed = self._unclosed[place:], self._unclosed[:place]
        return "".join(f"</{name}>" for name in reversed(closed))


def _attributes_of(text: str) -> str:
    kept = ""
    for name, quoted in re.findall(_ATTRIBUTE, text):
        name, value = name.lower(), html.unescape(quoted[1:-1] if quoted.startswith(("'", '"')) else quoted)
        if name in ("href", "src") and not _HARMLESS_ADDRESS.match(value.strip()):
            continue
        if name in _ATTRIBUTES:
            kept += f' {name}="{html.escape(value.strip())}"' if quoted else f" {name}"
    return kept
