# Part of Raftlab, under the MIT License (see LICENSE).
"""Derives the right file for a platform from one that also has open grades and the roster's cells, for corrections.py.
"""

import re

from outcome import Difference, Output
from reviews import stages_in_review
from rosters import Rosters
from semesters import Semester

Row = dict[str, str]  # by title

_LOGINS = ("SIS Login ID", "Username")
# The titles of all columns that have no grade, apart from feedback.
_OTHER_TITLES = {*_LOGINS, "Student", "ID", "SIS User ID", "Section", "Email address", "Identifier", "Full name",
                 "Maximum Grade"}
_MAXIMA = "Points Possible"


def _item_name(title: str) -> str:
    """A --title that is the name of Moodle's item selects that item's column, whose manual grades must stay."""
    return re.sub(r"^Assignment: (.*) \(Real\)", r"\1", title)


def _table_of(output: Output) -> tuple[list[str], dict[str, Row]]:
    rows: dict[str, Row] = {}
    for (subject, title), cell in output.values.items():
        rows.setdefault(subject, {})[_item_name(title)] = cell
    return list(map(_item_name, rows.pop("header", {}).values())), rows


def _has_grades(title: str) -> bool:
    return title not in _OTHER_TITLES and "feedback" not in title.lower()


def _is_final_in_semester(difference: Difference, semester: Semester, login: str, title: str) -> bool:
    """The later release's own list of reviews decides, which is compared separately."""
    [subject] = (subject for (subject, field), cell in difference.later["grades.csv"].values.items()
                 if (field, cell) == ("login", login))
    [assignment] = (it for it in semester.syllabus.assignments if title in (it.name, f"Lab {it.key}"))
    return not stages_in_review(difference.later, subject) & set(assignment.stages)


def _is_final_in_roster(difference: Difference, rosters: Rosters, login: str, title: str, cell: str) -> bool:
    if login in (rosters.absent.login, rosters.in_review.login):
        return False
    titles, *rows = rosters.exports[difference.output].rows
    [row] = (dict(zip(titles, row)) for row in rows if login in row)
    shown = row.get(title, row.get(f"Assignment: {title} (Real)", ""))
    return shown in ("", "-") or (shown != "EX" and float(shown) == float(cell))


def _is_final(difference: Difference, row: Row, title: str) -> bool:
    case, login = difference.case, next(row[it] for it in _LOGINS if it in row)
    if not row[title]:
        return False
    if isinstance(case, Semester):
        return _is_final_in_semester(difference, case, login, title)
    return isinstance(case, Rosters) and _is_final_in_roster(difference, case, login, title, row[title])


def has_only_final_grades(difference: Difference) -> bool:
    """The file may lack columns. It has exactly the students whose grades in its columns are final, with equal cells.

    An export of one assignment has only one column of grades, so each grade is compared there.
    """
    if not difference.output.startswith(("canvas", "moodle", "worksheet")):
        return False
    old_titles, old_rows = _table_of(difference.earlier[difference.output])
    titles, rows = _table_of(difference.later[difference.output])
    grade_titles = list(filter(_has_grades, titles))
    omitted = set(filter(_has_grades, old_titles)) - set(titles)
    omitted |= {f"{title} feedback" for title in omitted}
    if not grade_titles or titles != [title for title in old_titles if title not in omitted]:
        return False
    return rows == {subject: {title: row[title] for title in titles} for subject, row in old_rows.items()
                    if subject == _MAXIMA or all(_is_final(difference, row, title) for title in grade_titles)}
