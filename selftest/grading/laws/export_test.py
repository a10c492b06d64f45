# Part of Raftlab, under the MIT License (see LICENSE).
"""A second export changes nothing: neither its own output, nor any file of the grades folder."""

import shutil
from datetime import timedelta
from random import Random

from advice import edits_in
from law import Law, steps_of
from platforms import worksheet_of
from semester import COURSE_WITH_MARKS, DEADLINES, STUDENTS, Semester
from views import all_files, outcome_of

from selftest.counted import at_least

_OF_ONE_STUDENT = ["autolab", "github", "gradescope", "prairielearn"]
_OPTIONS = {
    "all": [], "marks": ["--course", "course"],
    "classroom50": ["--submission", "dan", "--out", "classroom50.out"],
    "dolos": ["--stage", "1A", "--out", "dolos"], "jplag": ["--stage", "1A", "--out", "jplag"],
    "mail": ["--from", "staff@example.edu", "--domain", "example.edu", "--out", "mail.out"],
    "moodle": ["--maximum", "1A=20", "--out", "moodle.out"],
    "worksheet": ["--stage", "1A", "--roster", "worksheet.csv", "--out", "worksheet.out"],
    **{name: ["--submission", "bob", "--out", f"{name}.out"] for name in _OF_ONE_STUDENT},
}


class Export(Law):
    def check_repetition(self, words):
        grader = self.grader
        grader.run(words)
        first = all_files(grader.work)
        if words[1] != "mail":  # a mail has its date
            grader.time += timedelta(seconds=1)
        if words[1] in ("dolos", "jplag"):  # these refuse a folder that has files
            shutil.rmtree(grader.work / words[1])
        grader.run(words)
        self.assert_same(first, all_files(grader.work), "the second export has changed nothing")

    def test_an_export_after_a_grading_changes_nothing(self):
        for seed in self.seeds:
            for number, step in enumerate(steps_of(self.grader, seed)):
                with self.example(seed=seed, step=number):
                    self.grader.restore(step.state)
                    self.grader.export_all()
                    self.assert_same(step.outcome, outcome_of(self.grader.grades), "the export has changed nothing")

    def test_new_rows_take_their_whole_effect_at_once(self):
        changed = []
        for seed in self.seeds:
            with self.example(seed=seed):
                last = steps_of(self.grader, seed)[-1]
                self.grader.restore(last.state)
                random = Random(seed)
                for student in STUDENTS:
                    stage, other = random.sample(list(DEADLINES), 2)
                    time = DEADLINES[stage] + timedelta(days=random.choice([-1, 1, 7]))
                    self.grader.add_row("deadlines.csv", f"handed in {stage},{student.login},{time:%Y-%m-%d %H:%M}")
                    self.grader.add_row("adjustments.csv", f"{student.login},{other},{random.choice(['+3', 'ok'])}")
                self.check_repetition(["export", "all", "grades"])
                if outcome_of(self.grader.grades)["grades.csv"] != last.outcome["grades.csv"]:
                    changed.append(seed)
        at_least(1, changed)

    def release_held_grades(self):
        """The formats for one student refuse a grade that needs review, and say how to settle it."""
        for student in ("bob", "dan"):
            for _ in range(4):  # a review may have several causes
                said = self.grader.attempt(["export", "github", "grades", "--submission", student]).stderr
                for edit in edits_in(said, self.grader, Random(1))[:1]:
                    edit()

    def test_each_format(self):
        grader = self.grader
        for seed in self.seeds:
            grader.restore(steps_of(grader, seed)[-1].state)
            uploads = [upload for it in Semester(seed).gradings for upload in it.uploads if upload.stage == "1A"]
            grader.write({"worksheet.csv": worksheet_of(uploads), "course/course.toml": COURSE_WITH_MARKS,
                          "dan/result.json": '{"classroom": "systems", "submission": "submit/1"}',
                          "dan/kvserver/clerk.cc": "// Not begun.\n"})
            grader.run(["grade", "dan", "--stages", "1A", "--out", "grades"])
            self.release_held_grades()
            refusal = grader.attempt(["export", "whatsoever", "grades"]).stderr
            names = at_least(17, refusal.partition("there are ")[2].rstrip(".\n").split(", "))
            names.remove("marks")  # it needs a course, which is expensive to prepare and slows each later command
            formats = {name: [name, "grades", *_OPTIONS.get(name, ["--out", f"{name}.out"])] for name in names}
            # It follows `all`, because a copy gives its own time to each change that the folder has not yet recorded.
            formats["anonymous"] = ["all", "grades", "--anonymous", "--out", "pages"]
            if self.is_long:
                formats["marks"] = ["marks", "grades", *_OPTIONS["marks"]]
            for name, words in formats.items():
                with self.example(seed=seed, format=name):
                    self.check_repetition(["export", *words])
