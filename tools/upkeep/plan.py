# Part of Raftlab, under the MIT License (see LICENSE).
"""Orders the chosen checks by cost, and describes them on about one screen."""

import textwrap
from collections import defaultdict
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass

from tools.upkeep.checks import Check

_CHEAP_SECONDS = 60  # for the whole tier
_WIDTH = 120
_GLUE = "\N{NO-BREAK SPACE}"  # keeps a name on one line with its cost


@dataclass(frozen=True)
class Group:
    """One check, or all graded tests of one program."""

    name: str
    checks: list[Check]
    seconds: float | None  # None if no cost is recorded


def groups_of(checks: Iterable[Check], costs: Mapping[str, float]) -> list[Group]:
    """The cheapest group comes first, and those without a recorded cost come last."""
    members = defaultdict(list)
    for check in checks:
        members[check.group].append(check)
    groups = [Group(name, own, _seconds_of(own, costs)) for name, own in members.items()]
    return sorted(groups, key=lambda group: (group.seconds is None, group.seconds or 0, group.name))


def cheap_tier(groups: Sequence[Group]) -> list[Group]:
    """`groups` are in the order of groups_of()."""
    tier: list[Group] = []
    for group in groups:
        if group.seconds is None or _total([*tier, group]) > _CHEAP_SECONDS:
            break
        tier.append(group)
    return tier


def describe(groups: Sequence[Group], everyday: int, only_cheap: bool) -> list[str]:
    cheap = cheap_tier(groups)
    costly = [group for group in groups[len(cheap):] if group.seconds is not None]
    unknown = [group for group in groups if group.seconds is None]
    lines = _paragraph(f"The cheap tier, which --cheap runs alone ({_duration(cheap)})", cheap)
    if only_cheap:
        lines.append(f"--cheap leaves out {_count(costly + unknown)} affected checks; run them with --changed.")
    else:
        lines += _paragraph(f"More expensive ({_duration(costly)})", costly)
        lines += _paragraph("No cost recorded yet", unknown)
    selected = cheap if only_cheap else groups
    unknown_part = f" and {_count(unknown)} checks of unknown cost" if unknown and not only_cheap else ""
    return [*lines, f"Selected {_count(selected)} of the {everyday} everyday checks: "
                    f"{_duration(selected)} of recorded CPU time{unknown_part}, besides the build and the linters."]


def _seconds_of(checks: Sequence[Check], costs: Mapping[str, float]) -> float | None:
    """A new graded test is assumed to cost as much as the others of its program."""
    recorded = (costs.get(check.name, costs.get(check.group)) for check in checks)
    known = [seconds for seconds in recorded if seconds is not None]
    return sum(known) / len(known) * len(checks) if known else None


def _paragraph(title: str, groups: Sequence[Group]) -> list[str]:
    if not groups:
        return []
    entries = ", ".join(_entry(group).replace(" ", _GLUE) for group in groups)
    rows = textwrap.wrap(entries, _WIDTH, initial_indent="  ", subsequent_indent="  ", break_on_hyphens=False)
    return [f"{title}:", *(row.replace(_GLUE, " ") for row in rows)]


def _entry(group: Group) -> str:
    size = f" ({len(group.checks)} tests)" if len(group.checks) > 1 else ""
    cost = "" if group.seconds is None else f" {_duration([group])}"
    return group.name + size + cost


def _count(groups: Iterable[Group]) -> int:
    return sum(len(group.checks) for group in groups)


def _total(groups: Iterable[Group]) -> float:
    return sum(group.seconds or 0 for group in groups)


def _duration(groups: Iterable[Group]) -> str:
    seconds = _total(groups)
    return f"{seconds:.0f} s" if seconds < 300 else f"{seconds / 60:.0f} min"
