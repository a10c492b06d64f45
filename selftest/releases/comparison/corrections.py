# Part of Raftlab, under the MIT License (see LICENSE).
"""The permitted differences between releases, each with its reason.

A condition describes the right result, not just the place of the change, so that it cannot hide a new mistake there.
"""

from collections.abc import Callable
from typing import NamedTuple

from outcome import ABSENT, EXIT_CODE, Difference
from publishing import CONTENTS, INTACT, NORMALISED, Publishing
from release import Version
from rosters import Export, Rosters
from semesters import Semester

from handout.files import CXX_SUFFIXES

_REVIEW_FIELDS = ("look", "status", "warnings")


def _exit_changes(difference: Difference, old: int, new: int) -> bool:
    return (difference.field, difference.old, difference.new) == (EXIT_CODE, str(old), str(new))


# ---- Semesters. ----

def _gain(old: str, new: str) -> float:
    try:
        return round(float(new) - float(old), 2)
    except ValueError:  # empty, excused, or no score at all
        return 0


def _gains_of_student(difference: Difference) -> dict[str, float]:
    """Returns the change in each column of grades.csv, for the student whose row differs in any table."""
    row = {value for (subject, _), value in difference.earlier[difference.output].values.items()
           if subject == difference.subject and value}
    old, new = difference.earlier["grades.csv"].values, difference.later["grades.csv"].values
    return {column: _gain(value, new.get((subject, column), "")) for (subject, column), value in old.items()
            if old.get((subject, "login")) in row}


def _has_marks(difference: Difference) -> bool:
    return isinstance(difference.case, Semester) and difference.case.has_marks


def _protects_total_in_new_folder(difference: Difference) -> bool:
    if not isinstance(difference.case, Semester) or difference.is_upgrade:
        return False
    return difference.case.syllabus.late["free_days"] > 0 and _gains_of_student(difference).get("total", 0) > 0


def _spares_marks(difference: Difference) -> bool:
    if not _has_marks(difference):
        return False
    gains = _gains_of_student(difference).items()
    has_higher_mark = any(gain > 0 for column, gain in gains if column.endswith(": design"))
    return has_higher_mark and all(gain >= 0 for column, gain in gains if column.startswith("assignment "))


def _rounds_up(difference: Difference) -> bool:
    return _has_marks(difference) and _gain(difference.old, difference.new) == 0.01


def _stages_to_review(difference: Difference) -> list[set[str]]:
    """Returns the student's stages in the earlier release, and in the later one."""
    return [set(outcome[difference.output].values.get((difference.subject, "look"), "").split())
            for outcome in (difference.earlier, difference.later)]


def _flags_zero_past_extension(difference: Difference) -> bool:
    if not isinstance(difference.case, Semester) or difference.field not in _REVIEW_FIELDS:
        return False
    before, after = _stages_to_review(difference)
    new = difference.later[difference.output].values
    return before < after and all(new.get((difference.subject, stage)) == "0" for stage in after - before)


def _marks_both_versions(difference: Difference) -> bool:
    case = difference.case
    if not isinstance(case, Semester) or not case.has_marks or difference.is_upgrade:
        return False
    gains = _gains_of_student(difference).items()
    if difference.field not in _REVIEW_FIELDS or any(gain for column, gain in gains if column not in _REVIEW_FIELDS):
        return False
    before, after = _stages_to_review(difference)
    uploaded = [stage for upload in case.uploads if upload.submission == difference.subject for stage in upload.stages]
    return after < before and all(uploaded.count(stage) > 1 for stage in before - after)


# ---- Rosters. ----

def _export_of(difference: Difference) -> Export | None:
    return difference.case.exports[difference.output] if isinstance(difference.case, Rosters) else None


def _asks_about_other_work(difference: Difference) -> bool:
    export = _export_of(difference)
    if not export or "--title" in export.words:
        return False
    return bool(export.other_title) and _exit_changes(difference, 0, 2)


def _fills_own_column(difference: Difference) -> bool:
    export = _export_of(difference)
    if not export or not _exit_changes(difference, 2, 0):
        return False
    filled = {column for _, column in difference.later[difference.output].values}

    def is_filled(title: str) -> bool:
        return bool(title) and any(f"{title} (" in column for column in filled)  # the platform's own suffix

    return is_filled(export.own_title) and not is_filled(export.other_title)


# ---- Courses. ----

def _marked(difference: Difference, *markers: str) -> set[str]:
    files = difference.case.files if isinstance(difference.case, Publishing) else {}
    return {path for path, text in files.items() if any(marker in text.lower() for marker in markers)}


def _public_files(difference: Difference) -> set[str]:
    return _marked(difference, "zzpublic")


def _private_files(difference: Difference) -> set[str]:
    """A public file may have a section for the staff."""
    return _marked(difference, "zzsecret", "zzlater") - _public_files(difference)


def _is_attachment(path: str) -> bool:
    return not path.endswith((".md", *CXX_SUFFIXES))


def _public_attachments(difference: Difference) -> set[str]:
    return set(filter(_is_attachment, _public_files(difference)))


def _withholds_private_file(difference: Difference) -> bool:
    return difference.new == ABSENT and difference.subject in _private_files(difference)


def _publishes_needed_source(difference: Difference) -> bool:
    is_needed = difference.subject in _public_files(difference) and difference.subject.endswith(CXX_SUFFIXES)
    return is_needed and (difference.old, difference.new) == (ABSENT, INTACT)


def _delivers_attachment(difference: Difference) -> bool:
    if difference.new != INTACT or not _is_attachment(difference.subject):
        return False
    was_left_out = difference.old == ABSENT and difference.subject in _public_files(difference)
    return was_left_out or difference.old == NORMALISED


def _accepts_attachments(difference: Difference) -> bool:
    attachments = _public_attachments(difference)
    if not attachments or not _exit_changes(difference, 1, 0):
        return False
    given = {path: state for (path, field), state in difference.later[difference.output].values.items()
             if field == CONTENTS}
    has_right_files = _public_files(difference) <= given.keys() and _private_files(difference).isdisjoint(given)
    return has_right_files and all(given[path] == INTACT for path in attachments)


class Correction(NamedTuple):
    last_wrong: Version  # it permits nothing in a comparison that starts from a later release
    applies: Callable[[Difference], bool]
    reason: str


CORRECTIONS = [
    Correction((0, 15, 0), _spares_marks, "Late work could lower a manually graded assignment."),
    Correction((0, 15, 0), _rounds_up, "A floating-point error rounded a score with marks, such as 85.715, down."),
    Correction((0, 15, 0), _protects_total_in_new_folder,
               "Late work could lower the total by using free days, so new folders have another default order."),
    Correction((0, 15, 0), _asks_about_other_work, "Exports overwrote other work that has the assignment's name."),
    Correction((0, 15, 0), _withholds_private_file, "Private, unused and unreleased files were published."),
    Correction((0, 17, 0), _fills_own_column, "Exports refused the assignment's column if its title had a label."),
    Correction((0, 17, 0), _publishes_needed_source, "A helper that a public test needs was withheld."),
    Correction((0, 17, 0), _delivers_attachment, "A page's attachment was left out, or its line ends were converted."),
    Correction((0, 17, 0), _accepts_attachments, "A handout was refused because of a binary attachment."),
    Correction((0, 18, 0), _flags_zero_past_extension, "Work just past an extension earned 0 without a review."),
    Correction((0, 18, 0), _marks_both_versions,
               "A marking sheet omitted a version that its marks made the best, so the grade needed review."),
]


def reason_for(difference: Difference, earlier: Version) -> str:
    """Returns "" for a difference that is not permitted."""
    return next((correction.reason for correction in CORRECTIONS
                 if earlier <= correction.last_wrong and correction.applies(difference)), "")
