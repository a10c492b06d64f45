# Part of Raftlab, under the MIT License (see LICENSE).
"""The permitted differences between releases, each with its reason.

A condition describes the right result, not just the place of the change, so that it cannot hide a new mistake there.
"""

import json
import re
import tomllib
from collections.abc import Callable
from typing import NamedTuple

from final_grades import has_only_final_grades
from outcome import ABSENT, Difference
from publishing import Publishing
from release import Version
from reviews import is_due_to_right_reviews

from handout.course.schedule import read_schedule


class Correction(NamedTuple):
    last_wrong: Version  # it permits nothing in a comparison that starts from a later release
    applies: Callable[[Difference], bool]
    reason: str


def _publishes_the_warning(difference: Difference) -> bool:
    change = (difference.output, difference.subject, difference.old, difference.new)
    return change == ("course.json", "/race_is_rule", ABSENT, "false")


def _publishes_a_later_assignment(difference: Difference) -> bool:
    place = re.fullmatch(r"/grading/assignments/(\d+)/(\w+)(?:/(\d+))?", difference.subject)
    if not place or difference.old != ABSENT or not isinstance(difference.case, Publishing):
        return False
    settings = tomllib.loads(difference.case.files["course.toml"])
    stated = read_schedule(settings, settings["stages"], ()).assignments[int(place[1])]
    value = stated.stages[int(place[3])] if place[3] else stated.as_json()[place[2]]
    return difference.new == json.dumps(value)


CORRECTIONS = [
    Correction((0, 22, 0), _publishes_a_later_assignment,
               "Students get the dates of all assignments, also of those that are not released."),
    Correction((0, 22, 0), _publishes_the_warning,
               "Data races fail by default, so a course that chooses the warning publishes that choice."),
    Correction((0, 22, 0), has_only_final_grades,
               "A platform gets only final grades that Raftlab gave, and none that replaces a manual one."),
    Correction((0, 22, 0), is_due_to_right_reviews,
               "An undated resubmission and a row for nobody need review. A row `handed in` that has let a known "
               "version count needs none."),
]


def reason_for(difference: Difference, earlier: Version) -> str:
    """Returns "" for a difference that is not permitted."""
    return next((correction.reason for correction in CORRECTIONS
                 if earlier <= correction.last_wrong and correction.applies(difference)), "")
