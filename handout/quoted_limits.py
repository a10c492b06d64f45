# Part of Raftlab, under the MIT License (see LICENSE).
"""The limits of rules in the prose of a page. Each stands between a marker and <!-- end -->:

  <!-- limit: raft.bytes -->                    the rule's first limit
  <!-- limit: raft.bytes {1} -->                its second one
  <!-- limit: 3 x raft.idle-rpcs -->            a multiple
  <!-- limit: 2/5 x raft.election if lower -->  advice that follows only a course's lower limit, because a higher
                                                value might violate another rule
"""

import re
from collections.abc import Collection, Mapping
from fractions import Fraction

from handout.usage_error import UsageError

QUOTED = re.compile(r"(<!-- limit: ([^>]*?) -->)[^<]*<!-- end -->")
_FORMULA = re.compile(r"(?:(?P<factor>\d{1,9}(?:/[1-9]\d{,8})?) x )?(?P<id>\S+)(?: \{(?P<at>\d)\})?(?P<if_lower> if lower)?")
_QUANTITY = re.compile(r"(?P<number>[\d.]+(?:e[-+]\d+)?) *(?P<unit>\w*)")
_SECONDS = {"us": Fraction(1, 10**6), "ms": Fraction(1, 1000), "s": Fraction(1), "min": Fraction(60)}
# Code and comments may contain a full stop, and a list item or a table cell may end without one.
_REST_OF_SENTENCE = re.compile(r"(?:`[^`\n]*`|<!--.*?-->|(?![.!?;:][*_)]*\s| \||\n *(?:\n|[-*+#|]|\d+\. |\Z))(?s:.))*")

Limits = Mapping[str, list[str]]  # by the id of their rule, as a page shows them


def shown(limit: str, factor: Fraction = Fraction(1)) -> str:
    """Shows a count, or a time such as "1500 ms", as Rule::Shown() does."""
    number, is_time = _value_of(limit)
    number *= factor
    if not is_time:
        return f"{int(number):,}"
    return f"{float(number * 1000):g} ms" if number < 1 else f"{float(number):g} s"


def with_limits(page: str, usual: Limits, changed: Limits = {}, off: Collection[str] = ()) -> str:
    """Fills the markers with a course's limits, or else with the usual ones."""
    notes: dict[int, list[str]] = {}  # the rules that are off, by the end of the sentence that quotes them
    for marker in QUOTED.finditer(page):
        formula = _formula_of(marker[2], usual)
        if formula["id"] in off and not formula["if_lower"]:
            rest = _REST_OF_SENTENCE.match(page, marker.end())
            assert rest
            notes.setdefault(rest.end(), []).append(formula["id"])
    for end, ids in sorted(notes.items(), reverse=True):
        page = f"{page[:end]} (your course has turned off {' and '.join(dict.fromkeys(ids))}){page[end:]}"

    def filled(marker: re.Match[str]) -> str:
        formula = _formula_of(marker[2], usual)
        ours, theirs = (limits[formula["id"]][int(formula["at"] or 0)] for limits in (usual, {**usual, **changed}))
        limit = min(ours, theirs, key=_value_of) if formula["if_lower"] else theirs
        return f"{marker[1]}{shown(limit, Fraction(formula['factor'] or 1))}<!-- end -->"

    return QUOTED.sub(filled, page)


def _formula_of(words: str, limits: Limits) -> re.Match[str]:
    formula = _FORMULA.fullmatch(words)
    if not formula or int(formula["at"] or 0) >= len(limits.get(formula["id"], [])):
        words = words.replace("\n", "\\n")
        raise UsageError(f"the marker `limit: {words}` names no limit of a rule; see docs/rules.md.")
    return formula


def _value_of(limit: str) -> tuple[Fraction, bool]:
    """Returns a count or a number of seconds, and whether it is a time."""
    quantity = _QUANTITY.fullmatch(limit.replace(",", "").strip())
    assert quantity, limit
    return Fraction(quantity["number"]) * _SECONDS[quantity["unit"] or "s"], bool(quantity["unit"])
