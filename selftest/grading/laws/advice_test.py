# Part of Raftlab, under the MIT License (see LICENSE).
"""Whichever of the advised rows and commands a grader chooses, the list of tasks becomes empty and stays so."""

from random import Random

from advice import commands_in, edits_in, fill_in_sheets, tasks_in
from law import Law, steps_of
from semester import COURSE_WITH_MARKS, MISTAKES, Semester
from views import outcome_of, section_of, text_of

from selftest.counted import at_least

_MOST_ROUNDS = 8  # a student's task may have several causes, and the grader settles one in each round


class Advice(Law):
    def setUp(self):
        self.followed, self.commands = [], []

    def test_following_the_advice_empties_the_list_of_tasks(self):
        for seed in self.seeds:
            for mistake in [None, *MISTAKES] if self.is_long else [None, "download with other seeds"]:
                with self.example(seed=seed, mistake=mistake):
                    self.check(Semester(seed), mistake)
        at_least(3 * len(self.seeds), self.followed)
        at_least(1, self.commands)

    def test_the_advised_sheets_settle_the_manual_grading(self):
        if not self.is_long:
            self.skipTest("preparing a course is expensive")
        grader = self.grader
        with self.example(seed=self.seeds[0]):
            grader.restore(steps_of(grader, self.seeds[0])[-1].state)
            self.settle(Random(0))
            grader.write({"course/course.toml": COURSE_WITH_MARKS})
            grader.run(["export", "all", "grades", "--course", "course"])
            grader.run(at_least(1, commands_in(text_of(section_of(grader.grades, "tasks"))))[-1])
            fill_in_sheets(grader.grades)
            grader.export_all()
            self.settle(Random(0))

    def check(self, semester, mistake):
        grader, random = self.grader, Random(f"{semester.seed} {mistake}")
        grader.restore(steps_of(grader, semester.seed)[-1].state)
        if mistake:
            grader.run(grader.prepare(semester.draw_mistake(mistake, random, len(semester.gradings))))
        self.settle(random)

        settled = outcome_of(grader.grades)
        grader.export_all()
        self.assert_same(settled, outcome_of(grader.grades), "the tasks stay settled after an export")
        if not mistake:
            grader.run(["grade", "grades/received", "--stages", "1A,1B", "--out", "grades"])
            self.assert_same(settled, outcome_of(grader.grades), "the tasks stay settled after a regrade")

    def settle(self, random):
        grader, seen = self.grader, set()
        for _ in range(_MOST_ROUNDS):
            tasks = tasks_in(grader.grades)
            if not tasks:
                return
            for task in tasks:
                self.assertNotIn(task, seen, "the task is still there, or has returned")
                seen.add(task)
                self.followed.append(task)
                grader.history.append(f"# {task}")
                commands, edits = commands_in(task), edits_in(task, grader, random)
                self.assertTrue(commands or edits, f"nothing can be copied from this task: {task}")
                if commands and not (edits and self.is_long and random.random() < 0.5):
                    self.commands.append(grader.run(random.choice(commands)))
                    break  # it may have settled the tasks of other students too
                random.choice(edits)()
            grader.export_all()
        self.assertEqual(tasks_in(grader.grades), [])
