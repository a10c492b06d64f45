# Part of Raftlab, under the MIT License (see LICENSE).
"""The permitted differences between releases, each with its reason.

A condition describes the right result, not just the place of the change, so that it cannot hide a new mistake there.
"""

import json
import re
import tomllib
from collections.abc import Callable
from typing import Any, NamedTuple

from final_grades import has_only_final_grades
from outcome import ABSENT, Difference
from publishing import OUR_PAGE, STAGE_PAGE, Publishing
from release import Version
from reviews import is_due_to_right_reviews

from handout.course.schedule import read_schedule


class Correction(NamedTuple):
    last_wrong: Version  # it permits nothing in a comparison that starts from a later release
    applies: Callable[[Difference], bool]
    reason: str


def _settings_of_addition(difference: Difference) -> dict[str, Any]:
    """Returns course.toml if only the later release has published this value, and otherwise nothing."""
    case = difference.case
    if not isinstance(case, Publishing) or not difference.output.endswith(".json") or difference.old != ABSENT:
        return {}
    return tomllib.loads(case.files["course.toml"])


def _publishes_the_warning(difference: Difference) -> bool:
    races = _settings_of_addition(difference).get("races")
    return (races, difference.subject, difference.new) == ("warning", "/race_is_rule", "false")


def _publishes_a_released_page(difference: Difference) -> bool:
    settings, page = _settings_of_addition(difference), STAGE_PAGE.fullmatch(difference.subject)
    return bool(settings and page and page[1] <= settings["released"]) and difference.new == OUR_PAGE


def _publishes_a_later_assignment(difference: Difference) -> bool:
    place = re.fullmatch(r"/grading/assignments/(\d+)/(\w+)(?:/(\d+))?", difference.subject)
    if not place or not (settings := _settings_of_addition(difference)):
        return False
    stated = read_schedule(settings, settings["stages"], ()).assignments[int(place[1])]
    value = stated.stages[int(place[3])] if place[3] else stated.as_json()[place[2]]
    return bool(json.loads(difference.new) == value)


CORRECTIONS = [
    Correction((0, 22, 0), _publishes_a_later_assignment,
               "Students get the dates of all assignments, also of those that are not released."),
    Correction((0, 22, 0), _publishes_a_released_page,
               "The page of a released stage lists the course's own tests and rules."),
    Correction((0, 22, 0), _publishes_the_warning,
               "Data races fail by default, so a course that chooses the warning publishes that choice."),
    Correction((0, 22, 0), has_only_final_grades,
               "A platform gets only final grades that Raftlab gave, and none that replaces a manual one."),
    Correction((0, 22, 0), is_due_to_right_reviews,
               "An undated resubmission, a row for nobody and an extension that ends before the section's need "
               "review. A row `handed in` that has let a known version count needs none."),
]


def reason_for(difference: Difference, earlier: Version) -> str:
    """Returns "" for a difference that is not permitted."""
    return next((correction.reason for correction in CORRECTIONS
                 if earlier <= correction.last_wrong and correction.applies(difference)), "")
