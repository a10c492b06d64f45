# Part of Raftlab, under the MIT License (see LICENSE).
"""Generated semesters, with teams, sections, late and repeated uploads, extensions, adjustments and marks."""

import json
from datetime import timedelta
from pathlib import Path
from random import Random

from outcome import Case, Outcome, Output, read_rows, table_output
from people import Student, draw_students, saved_table
from release import Release
from submissions import SOLUTIONS, STAGES, Upload, store_uploads
from syllabus import Assignment, Syllabus

from handout.files import write_files

_STUDENTS = 30
_ADJUSTMENTS = ["+5", "add 2.5", "-10", "+20%", "-20%", "set 70", "20", "ok", "excused"]


class Semester(Case):
    def __init__(self, seed: int) -> None:
        self.name = f"semester-{seed}"
        self._random = random = Random(self.name)
        self.has_course = seed % 4 != 0
        self.has_marks = seed % 4 == 1
        self.syllabus = Syllabus(random, self.has_marks)
        self.students = draw_students(random, _STUDENTS)
        # The first four students work in pairs.
        self.submission_of = {student: f"pair{number // 2}" if number < 4 else student.login
                              for number, student in enumerate(self.students)}
        self.uploads = [self._draw_upload(submission, assignment)
                        for submission in dict.fromkeys(self.submission_of.values())
                        for assignment in self.syllabus.assignments
                        for _ in range(random.choices([0, 1, 2, 3], [1, 12, 3, 1])[0])]
        tables = {"roster": self._roster(), "deadlines": self._draw_deadlines(),
                  "adjustments": self._draw_adjustments()}
        self._files = {f"grades/{name}.csv": saved_table(random, rows) for name, rows in tables.items()}
        if self.has_course:
            self._files["course/course.toml"] = self.syllabus.as_toml()

    def run(self, release: Release, folder: Path) -> Outcome:
        write_files(folder, self._files)
        store_uploads(release, self.uploads, folder / "grades")
        course = ["--course", "course"] if self.has_course else []
        if self.has_marks:
            release.require(folder, "export", "marks", "grades", "--graders", "anna,ben", *course)
            for sheet in folder.glob("grades/marks/*.csv"):
                self._fill_in(sheet)
        # The first export binds each table row to a version, and the second flags rows whose version does not count.
        for _ in range(2):
            release.require(folder, "export", "all", "grades", *course)
        return self._gradebook(0, release, folder)

    def reopen(self, release: Release, folder: Path) -> Outcome:
        # The first export converts the folder, and the second reads what the conversion has stored.
        code = max(abs(release.run(folder, "export", "all", "grades")) for _ in range(2))
        return self._gradebook(code, release, folder)

    def _gradebook(self, code: int, release: Release, folder: Path) -> Outcome:
        outcome = {name: table_output(code, folder / "grades" / name)
                   for name in ("grades.csv", "canvas.csv", "moodle.csv")}
        grades = json.loads((folder / "grades/grades.json").read_bytes())["grades"]
        outcome["files that count"] = Output(code, {(grade["submission"], origin["stage"]): origin["files"]
                                                    for grade in grades for origin in grade["origins"]})
        # A platform's file need not have all assignments.
        for platform in ("canvas", "moodle"):
            for assignment in self.syllabus.assignments:
                name = f"{platform}-{assignment.key}.csv"
                code = release.run(folder, "export", platform, "grades", "--stage", assignment.key, "--out", name)
                outcome[name] = table_output(code, folder / name)
        return outcome

    def _happens(self, probability: float) -> bool:
        return self._random.random() < probability

    def _draw_upload(self, submission: str, assignment: Assignment) -> Upload:
        random = self._random
        stages = assignment.stages
        if self._happens(0.1):  # with all earlier stages
            stages = STAGES[:STAGES.index(stages[-1]) + 1]
        elif self._happens(0.1):
            stages = [random.choice(stages)]
        solution = random.choices(SOLUTIONS, [6, 3, 2, 1])[0]
        if self._happens(0.05):  # as at Canvas
            return Upload(submission, solution, stages, None, is_flagged_late=self._happens(0.5))
        days = random.randint(0, 6) if self._happens(0.6) else -random.randint(1, 3)
        minutes = random.choice([-600, -30, 0, 1, 15, 16, 90])  # around the ends of days and of grace periods
        time = assignment.due + timedelta(days=days, minutes=minutes)
        return Upload(submission, solution, stages, time, is_draft=self._happens(0.03))

    def _draw_mention(self, student: Student) -> str:
        return self._random.choice([student.login, student.email, student.id, student.name])

    def _roster(self) -> list[list[str]]:
        rows = [[student.name, student.login, student.id, student.email, student.section,
                 "" if submission == student.login else submission]
                for student, submission in self.submission_of.items()]
        return [["student", "login", "id", "email", "section", "submission"], *rows]

    def _draw_deadlines(self) -> list[list[str]]:
        random = self._random
        rows = [] if self.has_course else self.syllabus.as_deadlines()
        if self.syllabus.has_zone_row:
            rows.append(["time zone", "", self.syllabus.zone])
        for assignment in self.syllabus.assignments:
            extended, corrected = map(self._draw_mention, random.sample(self.students, 2))
            exceptions = [(assignment.key, extended), (f"handed in {assignment.key}", corrected)]
            if self._happens(0.3):
                exceptions.append((assignment.key, "section B"))
            rows += [[what, who, self.syllabus.time_text(assignment.due + timedelta(hours=random.randint(1, 120)))]
                     for what, who in exceptions]
        rows.append(["free days", self._draw_mention(random.choice(self.students)), str(random.randrange(8))])
        return [["what", "submission", "value"], *rows]

    def _draw_adjustments(self) -> list[list[str]]:
        random = self._random
        rows = [[self._draw_mention(random.choice(self.students)), random.choice(STAGES), points, "a reason"]
                for points in _ADJUSTMENTS]
        rows += [[group, random.choice(STAGES), "+3", "a reason"] for group in ("", "pair0", "nobody")
                 if self._happens(0.4)]
        return [["submission", "stage", "points", "comment"], *rows]

    def _fill_in(self, sheet: Path) -> None:
        titles, *rows = read_rows(sheet)
        for row in rows:
            cells = dict(zip(titles, row))
            # A mark must not depend on how a release orders the rows, or divides them among the graders.
            random = Random(f"{self.name} {cells['submission']} {cells['assignment']}")
            points = str(random.randint(0, int(cells["maximum"])))
            entries = [("points", points), ("deductions", "no-figure"), ("points", "")]
            title, mark = random.choices(entries, [7, 2, 1])[0]
            row[titles.index(title)] = mark
        write_files(sheet.parent, {sheet.name: saved_table(Random(self.name), [titles, *rows])})
