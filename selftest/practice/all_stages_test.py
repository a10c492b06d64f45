# Part of Raftlab, under the MIT License (see LICENSE).
"""Makes the exercises of all stages."""

import re
import unittest

from claims import Claims
from handout.labs import load_labs
from tools.practice.material import bugs_of
from tools.practice.pages import exercises_of


class AllStages(Claims):
    def check_what_readers_need(self, exercise):
        """Each request has a visible sender, and a crashed or paused machine comes back before it sends."""
        sent, stopped = set(), set()
        for _, _, machine, words in exercise["events"]:
            verb, number = re.match(r"(\w+)(?: #(\d+))?", words).groups()
            if verb == "sends":
                sent.add(number)
                self.assertNotIn(machine, stopped, words)
            if verb == "receives" and number and "copy of" not in words:
                self.assertIn(number, sent, words)
            if words.startswith(("crashes", "is paused")):
                stopped.add(machine)
            if verb in ("restarts", "continues"):
                stopped.discard(machine)

    def test_each_lab_has_exercises(self):
        for lab in (lab for lab in load_labs() if any(bugs_of(lab, stage) for stage in lab.stages)):
            made = {stage: exercises_of(lab, stage)["exercises"] for stage in lab.stages}
            for stage, exercises in made.items():
                print(f"{stage}: {len(exercises)} exercises, {sum(not it['answer']['rule'] for it in exercises)} of them correct runs")
                with self.subTest(stage):
                    self.assertGreaterEqual(len(exercises), 8 if stage in ("2A", "2B", "2C", "2D") else 0)
                    for exercise in exercises:
                        self.check_exercise(lab, exercise)
                        self.check_what_readers_need(exercise)
            with self.subTest(lab.folder):
                self.assertGreaterEqual(sum(map(len, made.values())), 2)


if __name__ == "__main__":
    unittest.main()
