# Part of Raftlab, under the MIT License (see LICENSE).
"""After a withdrawal, everybody sees what they would see had the command never run."""

import re
from itertools import cycle
from random import Random
from signal import SIGINT, SIGKILL

from grader import Stop
from law import Law, steps_of
from semester import MISTAKES, Grading, Semester
from views import outcome_of

from selftest.counted import at_least

# Whether the grader names the entry's number, and the signal that ends the mistaken command.
_WAYS = [(True, None), (False, SIGINT), (True, SIGKILL), (False, None), (True, SIGINT), (False, SIGKILL)]


class Withdrawal(Law):
    def test_a_withdrawal_equals_never_having_graded(self):
        self.harmful, self.interrupted, self.repeated = [], [], []
        for seed in self.seeds:
            ways = Random(seed).sample(_WAYS, len(_WAYS)) if self.is_long else _WAYS[:4]
            for mistake, (by_number, signal) in zip(cycle(MISTAKES), ways):
                with self.example(seed=seed, mistake=mistake, by_number=by_number, signal=signal):
                    self.check(Semester(seed), mistake, by_number, signal)
        at_least(len(self.seeds), self.harmful)
        at_least(len(self.seeds), self.interrupted)
        at_least(len(self.seeds), self.repeated)

    def check(self, semester, kind, by_number, signal):
        grader, gradings = self.grader, semester.gradings
        random = Random(f"{semester.seed} {kind} {by_number} {signal}")
        steps = steps_of(grader, semester.seed)
        done = random.randint(1, len(gradings))
        entry = done + 1
        grader.restore(steps[done - 1].state)

        mistake = semester.draw_mistake(kind, random, done)
        words = grader.prepare(mistake)
        if signal is None:
            self.assertRegex(grader.run(words).stdout, rf"(?i)\bentry {entry}\b")
            if outcome_of(grader.grades) != steps[done - 1].outcome:
                self.harmful.append(words)
        else:
            # The mistake has about as many operations as the command before it, whose second half writes reports.
            writes = list(steps[done - 1].writes)
            stop = Stop(random.choice(writes[:len(writes) * 2 // 3]), signal)
            if grader.attempt(words, stop).returncode != 0:
                self.interrupted.append(words)
            if not self.has_entry(entry):
                grader.export_all()
                self.assert_same(steps[done - 1].outcome, outcome_of(grader.grades), "the command has left no trace")
                return

        # The mistake may go unnoticed. But a decision that is written meanwhile is about the files that count then.
        while done < len(gradings) and not gradings[done].has_decision and random.random() < 0.5:
            if signal and gradings[done].has_command_of(mistake):
                break  # it would resume the mistaken entry
            grader.run(grader.prepare(gradings[done]))
            done += 1

        if by_number:
            grader.run(["grade", "--withdraw", str(entry), "--out", "grades"])
        else:
            self.withdraw_by_repeating(words, entry)
        self.assert_same(steps[done - 1].outcome, outcome_of(grader.grades), "the withdrawal has undone the mistake")

        if kind.endswith("other seeds"):
            grader.run(grader.prepare(Grading(grader.time, mistake.stages, seeds="")))
            self.assert_same(steps[done - 1].outcome, outcome_of(grader.grades), "the folder has forgotten the seeds")
        elif self.is_long and done < len(gradings):
            grader.run(grader.prepare(gradings[done]))
            self.assert_same(steps[done].outcome, outcome_of(grader.grades), "the mistake has no later effect")

    def has_entry(self, entry):
        """A command may have been stopped before it stored anything."""
        state = self.grader.save()
        done = self.grader.attempt(["grade", "--withdraw", str(entry), "--out", "grades"])
        self.assertIn(done.returncode, (0, 2), done.stderr)
        self.grader.restore(state)
        return done.returncode == 0

    def withdraw_by_repeating(self, words, entry):
        done = self.grader.attempt([*words, "--withdraw"])
        if done.returncode == 0:
            self.repeated.append(words)
            return
        self.assertEqual(done.returncode, 2, done.stderr)
        candidates = set(re.findall(r"(?im)(?:entry |--withdraw |^ *)(\d+)\b", done.stderr))
        self.assertGreater(candidates, {str(entry)}, f"only an ambiguous command may be refused: {done.stderr}")
        self.grader.run(["grade", "--withdraw", str(entry), "--out", "grades"])
