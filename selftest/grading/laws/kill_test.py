# Part of Raftlab, under the MIT License (see LICENSE).
"""A command may be killed before any of its writes. The folder then opens, and repeating the command completes it."""

from random import Random
from signal import SIGKILL

from grader import Stop
from law import Law, steps_of
from semester import Semester
from views import leftovers_in, outcome_of

from selftest.counted import at_least


class Kill(Law):
    def sweep(self, seed, words, writes, count, recover):
        """Kills the command at `count` of its writes, or at all in the first semester of a long run."""
        grader = self.grader
        start = grader.save()
        numbers = at_least(20, writes)
        if not (self.is_long and seed == self.seeds[0]):
            stride = len(numbers) // count
            numbers = numbers[Random(seed).randrange(stride)::stride][:count]
        for number in numbers:
            with self.example(seed=seed, write=writes[number]):
                grader.restore(start)
                self.assertEqual(grader.attempt(words, Stop(number, SIGKILL)).returncode, -SIGKILL)
                recover()
                self.assertEqual(leftovers_in(grader.grades), [])

    def try_out(self, words):
        """Returns the outcome and the writes of a command that is not killed, and takes the command back."""
        start = self.grader.save()
        self.grader.run(words)
        result = outcome_of(self.grader.grades), self.grader.last_writes()
        self.grader.restore(start)
        return result

    def test_a_grading(self):
        grader = self.grader
        for seed in self.seeds:
            *_, before, after = steps_of(grader, seed)
            grader.restore(before.state)
            words = grader.prepare(Semester(seed).gradings[-1])

            def recover():
                grader.export_all()
                grader.run(words)
                self.assert_same(after.outcome, outcome_of(grader.grades), "the repeated command has completed it")

            self.sweep(seed, words, after.writes, 2, recover)

    def test_a_withdrawal_happens_entirely_or_not_at_all(self):
        grader = self.grader
        for seed in self.seeds:
            steps = steps_of(grader, seed)
            grader.restore(steps[-1].state)
            words = ["grade", "--withdraw", str(len(steps)), "--out", "grades"]
            before = steps[-1].outcome
            after, writes = self.try_out(words)

            def recover():
                grader.export_all()
                if outcome_of(grader.grades) == before != after:
                    grader.run(words)
                self.assert_same(after, outcome_of(grader.grades), "the withdrawal is atomic")

            self.sweep(seed, words, writes, 3, recover)

    def test_an_export_of_all(self):
        grader = self.grader
        for seed in self.seeds:
            last = steps_of(grader, seed)[-1]
            grader.restore(last.state)
            for row in ("ada,1A,set 33", "bob,1B,set 44", "cyd,1A,excused"):
                grader.add_row("adjustments.csv", row)
            words = ["export", "all", "grades"]
            after, writes = self.try_out(words)
            self.assertNotEqual(after["grades.csv"], last.outcome["grades.csv"])

            def recover():
                grader.export_all()
                self.assert_same(after, outcome_of(grader.grades), "the repeated export has completed it")

            self.sweep(seed, words, writes, 5, recover)
