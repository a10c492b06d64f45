# Part of Raftlab, under the MIT License (see LICENSE).
"""A loop of assertions passes if it has nothing to look at. So a check says how many results it expects."""

from collections.abc import Iterable
from typing import TypeVar

_Result = TypeVar("_Result")


def at_least(count: int, results: Iterable[_Result]) -> list[_Result]:
    found = list(results)
    if len(found) < count:
        raise AssertionError(f"wanted at least {count} results to check, and found only {found}")
    return found
