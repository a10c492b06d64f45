# Part of Raftlab, under the MIT License (see LICENSE).
"""Generated gradebooks of Canvas and Moodle, and Moodle's worksheets, for `export` to fill in."""

import shutil
from dataclasses import dataclass
from pathlib import Path
from random import Random

from outcome import Case, Outcome, table_output
from people import draw_students, saved_table
from release import Release
from submissions import BUILDING, Upload, store_uploads
from syllabus import Assignment, Syllabus

from handout.files import write_files

_LABELS = ["Lab ", "Project ", "HW", "Homework #", "Assignment ", "Programming Assignment ", "PA", "MP", "P", "Week ",
           "Problem Set ", "Exercise ", "Praktikum ", "TP", "CS 451 Lab ", "0"]
_TITLES = ["{name}", "{upper}", "{label}: {name}", "{label} - {name}", "{label} {name}", "{label}. {name}",
           "[{label}] {name}", "{name} ({label})", "{name} - {label}", "{name} lab", "{name} (autograded)",
           "Lab {key}", "lab{key}: {name}", "{name} ({key})", "{label}"]
_OTHER_WORK = ["{name} paper summary", "{name} presentation", "Peer review: {name}", "{name} discussion"]
_BYSTANDERS = ["Quiz: {name}", "Reading {key}", "Midterm exam", "Attendance", "Lab 11A"]
_OLD_CELLS = ["", "", "", "", "", "7.5", "-", "EX"]


@dataclass(frozen=True)
class Export:
    words: list[str]
    remembered: list[str]  # options that the grades folder keeps, so that a second export does not need them
    roster: str
    own_title: str = ""  # of the column whose title was drawn; empty if the assignment has no column


class Rosters(Case):
    """All work is on time, so a difference here is caused by the export."""

    def __init__(self, seed: int) -> None:
        self.name = f"rosters-{seed}"
        self._random = random = Random(self.name)
        self._syllabus = Syllabus(random, with_marks=False)
        self._students = draw_students(random, 8)
        # One student has handed in nothing, and each grade of another one needs review.
        _, in_review, *_ = self._students
        self._uploads = [Upload(student.login, "broken" if student == in_review else random.choice(BUILDING),
                                assignment.stages, assignment.due)
                         for student in self._students[1:] for assignment in self._syllabus.assignments]
        exports = [*map(self._draw_gradebook, ["canvas"] * 4 + ["moodle"] * 2), self._draw_worksheet()]
        self._exports = {" ".join(filter(None, [f"{export.words[0]}-{number}", export.own_title])): export
                         for number, export in enumerate(exports)}

    def run(self, release: Release, folder: Path) -> Outcome:
        write_files(folder, {"course/course.toml": self._syllabus.as_toml()})
        outcome = {}
        for number, (name, export) in enumerate(self._exports.items()):
            # A folder remembers the columns of its exports, but these rosters are those of different courses.
            shutil.rmtree(folder / "grades", ignore_errors=True)
            store_uploads(release, self._uploads, folder / "grades")
            roster = f"roster-{number}.csv"
            write_files(folder, {roster: export.roster})
            words = ["export", *export.words, "--course", "course", "--roster", roster]
            filled = folder / f"filled-{number}.csv"
            outcome[name] = table_output(release.run(folder, *words, *export.remembered, "--out", filled.name), filled)
            if export.remembered:
                again = folder / f"filled-{number}-again.csv"
                outcome[f"{name}, repeated"] = table_output(release.run(folder, *words, "--out", again.name), again)
        return outcome

    def _draw_title(self, patterns: list[str], assignment: Assignment) -> str:
        label = f"{self._random.choice(_LABELS)}{self._random.randint(1, 9)}"
        return self._random.choice(patterns).format(name=assignment.name, upper=assignment.name.upper(),
                                                    key=assignment.key, label=label)

    def _draw_gradebook(self, platform: str) -> Export:
        """Only one assignment gets an unusual title, because one refusal hides what happens to the other columns."""
        random = self._random
        varied = random.choice(self._syllabus.assignments)
        own = self._draw_title(_TITLES, varied) if random.random() < 0.9 else ""
        other = self._draw_title(_OTHER_WORK, varied) if not own or random.random() < 0.1 else ""
        titles = [assignment.name for assignment in self._syllabus.assignments if assignment != varied]
        titles += filter(None, [own, other, self._draw_title(_BYSTANDERS, varied)])
        random.shuffle(titles)
        words, remembered = [platform, "grades"], []
        if random.random() < 0.15:
            remembered += ["--title", f"{varied.key}={own or 'A new column'}"]
        for assignment in self._syllabus.assignments:
            # Moodle's gradebook has no maxima, so the export requires them.
            if platform == "moodle" or (assignment == varied and random.random() < 0.3):
                remembered += ["--maximum", f"{assignment.key}={random.choice([10, 12.5, 150])}"]
        # Without this option, the file may have only the last assignment.
        if random.random() < 0.7:
            words += ["--stage", varied.key]
        rows = self._canvas_rows(titles) if platform == "canvas" else self._moodle_rows(titles)
        return Export(words, remembered, saved_table(random, rows), own)

    def _canvas_rows(self, titles: list[str]) -> list[list[str]]:
        random = self._random
        columns = [f"{title} ({number})" for number, title in enumerate(titles, 501)]
        maxima = random.choices(["20.00", "50", "100.00", "7.5"], k=len(titles))
        return [["Student", "ID", "SIS User ID", "SIS Login ID", "Section", *columns, "Current Score"],
                ["    Points Possible", "", "", "", "", *maxima, "(read only)"],
                *([f"{student.last}, {student.first}", student.id, f"00{student.id}", student.login, student.section,
                   *random.choices(_OLD_CELLS, k=len(titles)), "50"] for student in self._students)]

    def _moodle_rows(self, titles: list[str]) -> list[list[str]]:
        columns = [f"Assignment: {title} (Real)" for title in titles]
        return [["First name", "Last name", "Username", "Email address", *columns, "Course total (Real)"],
                *([student.first, student.last, student.login, student.email,
                   *self._random.choices(["-", "-", "7.50"], k=len(titles)), "-"] for student in self._students)]

    def _draw_worksheet(self) -> Export:
        random = self._random
        assignment = random.choice(self._syllabus.assignments)
        maximum = random.choice(["20.00", "100.00", "12,50"])
        rows = [["Identifier", "Full name", "Username", "Email address", "Grade", "Maximum Grade", "Feedback comments"],
                *([f"Participant {student.id}", student.name, student.login, student.email, random.choice(["", "3.00"]),
                   maximum, ""] for student in self._students)]
        stage = random.choice([assignment.name, assignment.key])
        return Export(["worksheet", "grades", "--stage", stage], [], saved_table(random, rows))
