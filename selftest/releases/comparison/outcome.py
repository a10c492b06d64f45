# Part of Raftlab, under the MIT License (see LICENSE).
"""What a release makes of a case, and how two such outcomes differ."""

import csv
from abc import ABC, abstractmethod
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path

from release import Release

ABSENT = "(absent)"
EXIT_CODE = "exit code"
# By subject and field: a student and a column, or a file and "contents".
Values = dict[tuple[str, str], str]


@dataclass(frozen=True)
class Output:
    code: int
    values: Values = field(default_factory=dict)
    open_columns: tuple[str, ...] = ()  # the titles of a table to which a release may append columns


Outcome = dict[str, Output]  # by the output's name, such as "grades.csv"


class Case(ABC):
    name: str

    @abstractmethod
    def run(self, release: Release, folder: Path) -> Outcome:
        """Writes the inputs to the empty folder, and gives them to the release."""

    def reopen(self, release: Release, folder: Path) -> Outcome:
        """Opens the data that another release has stored in the folder. Returns nothing if the case stores none."""
        return {}


@dataclass(frozen=True)
class Difference:
    case: Case
    is_upgrade: bool  # the later release has opened the earlier one's folder
    output: str
    subject: str
    field: str
    old: str
    new: str
    earlier: Outcome
    later: Outcome

    def __str__(self) -> str:
        case = self.case.name + (" after an upgrade" if self.is_upgrade else "")
        place = ", ".join(filter(None, [case, self.output, self.subject, self.field]))
        return f"{place}: {self.old!r} -> {self.new!r}"


def _without_appended_columns(before: Output, after: Output) -> Values:
    """docs/formats.md permits these columns."""
    known = len(before.open_columns)
    if not known or after.open_columns[:known] != before.open_columns:
        return after.values
    titles = set(after.open_columns[known:]).difference(before.open_columns)
    numbers = {f"column {number}" for number in range(known + 1, len(after.open_columns) + 1)}
    return {key: value for key, value in after.values.items() if key[1] not in titles | numbers}


def differences(case: Case, earlier: Outcome, later: Outcome, is_upgrade: bool = False) -> Iterator[Difference]:
    for name, before in earlier.items():
        old, new = before.values, _without_appended_columns(before, later[name])
        if before.code != later[name].code:  # then one side has no values, and listing them would add nothing
            old, new = {("", EXIT_CODE): str(before.code)}, {("", EXIT_CODE): str(later[name].code)}
        for key in sorted(old.keys() | new.keys()):
            if old.get(key) != new.get(key):
                yield Difference(case, is_upgrade, name, *key, old.get(key, ABSENT), new.get(key, ABSENT),
                                 earlier, later)


def read_rows(path: Path) -> list[list[str]]:
    with open(path, encoding="utf-8-sig", newline="") as file:
        return list(csv.reader(file))


def table_output(code: int, path: Path) -> Output:
    """Names each row by its first cell. Feedback is prose, so only its presence is compared."""
    if code != 0:
        return Output(code)
    titles, *rows = read_rows(path)
    values = {("header", f"column {number}"): title for number, title in enumerate(titles, 1)}
    for row in rows:
        subject = row[0]
        while (subject, titles[0]) in values:
            subject += " again"
        for title, cell in zip(titles, row):
            values[subject, title] = "(text)" if cell and "feedback" in title.lower() else cell
    return Output(code, values, open_columns=tuple(titles) if path.name == "grades.csv" else ())
