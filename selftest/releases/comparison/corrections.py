# Part of Raftlab, under the MIT License (see LICENSE).
"""The permitted differences between releases, each with its reason.

A condition describes the right result, not just the place of the change, so that it cannot hide a new mistake there.
"""

from collections.abc import Callable
from typing import NamedTuple

from outcome import Difference
from release import Version


class Correction(NamedTuple):
    last_wrong: Version  # it permits nothing in a comparison that starts from a later release
    applies: Callable[[Difference], bool]
    reason: str


CORRECTIONS: list[Correction] = []


def reason_for(difference: Difference, earlier: Version) -> str:
    """Returns "" for a difference that is not permitted."""
    return next((correction.reason for correction in CORRECTIONS
                 if earlier <= correction.last_wrong and correction.applies(difference)), "")
