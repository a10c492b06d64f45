# Part of Raftlab, under the MIT License (see LICENSE).
"""Which grades of a generated semester may begin or cease to need review, for corrections.py."""

from datetime import datetime

from outcome import Difference, Outcome
from people import Student
from semesters import NOBODY, Semester
from submissions import STAGES


def _stages_in(text: str) -> set[str]:
    return {stage for stage in STAGES if stage in text}


def stages_in_review(outcome: Outcome, subject: str) -> set[str]:
    return _stages_in(outcome["grades.csv"].values[subject, "look"])


def _stages_with_unknowns(semester: Semester, student: Student) -> set[str]:
    """An upload without a time competes with other files, or a row may be meant for any student."""
    uploads = [it for it in semester.uploads if it.submission == semester.submission_of[student]]
    undated = {stage for it in uploads if it.time is None and not it.is_flagged_late
               for other in uploads if other.solution != it.solution for stage in set(it.stages) & set(other.stages)}
    return undated | {stage for who, stage, *_ in semester.tables["adjustments"] if who == NOBODY}


def _own_dates(semester: Semester, student: Student) -> list[tuple[str, str]]:
    mentions = (student.login, student.email, student.id, student.name)
    return [(what, value) for what, who, value in semester.tables["deadlines"] if who in mentions]


def _stages_with_short_extensions(semester: Semester, student: Student) -> set[str]:
    """The student's own deadline is before that of their section."""
    of_section = {what: datetime.fromisoformat(value) for what, who, value in semester.tables["deadlines"]
                  if who == f"section {student.section}"}
    return {stage for what, value in _own_dates(semester, student)
            if what in of_section and datetime.fromisoformat(value) < of_section[what] for stage in _stages_in(what)}


def _stages_with_written_times(semester: Semester, student: Student) -> set[str]:
    return {stage for what, _ in _own_dates(semester, student) if what.startswith("handed in")
            for stage in _stages_in(what)}


def is_due_to_right_reviews(difference: Difference) -> bool:
    semester, subject = difference.case, difference.subject
    is_about_review = difference.output == "grades.csv" and difference.field in ("status", "look", "warnings")
    if not isinstance(semester, Semester) or not is_about_review:
        return False
    login = difference.earlier["grades.csv"].values.get((subject, "login"))
    student = next((it for it in semester.students if it.login == login), None)
    if student is None or (subject, "look") not in difference.later["grades.csv"].values:
        return False
    may_begin = _stages_with_unknowns(semester, student) | _stages_with_short_extensions(semester, student)
    may_end = _stages_with_written_times(semester, student)
    before, after = stages_in_review(difference.earlier, subject), stages_in_review(difference.later, subject)
    if not (after - before <= may_begin and before - after <= may_end):
        return False
    if difference.field == "warnings":
        return bool(may_begin if int(difference.new) > int(difference.old) else may_end)
    if difference.field == "status":
        return "needs a look" == (difference.new if after else difference.old) and bool(before) != bool(after)
    return before != after
