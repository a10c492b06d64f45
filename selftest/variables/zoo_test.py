#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""zoo_test.py PROGRAM: a replay shows each type of zoo.cc with its line, and survives each kind of damage."""

import re
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

PROGRAM = sys.argv.pop(1)
SOURCE = Path(__file__).with_name("zoo.cc").read_text().splitlines()
EACH_FIELD = "a,e,i,o,u"
CHANGE = re.compile(r"^  (\S.*?)  +(?:\S[^(\n]* \(\S*zoo\.cc:(\d+)\)|\(line unknown\))", re.MULTILINE)


class ZooTest(unittest.TestCase):
    def replay(self, test, *words, code=0, seed=1, program=PROGRAM):
        done = subprocess.run([program, "--replay", f"Zoo.{test}", "--seed", str(seed), *words], text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False)
        self.assertEqual(done.returncode, code, done.stdout[-2000:])
        self.assertEqual("gives a different run" in done.stdout, test == "Differ", done.stdout[-2000:])
        return done.stdout

    def changes(self, *words):
        return [change for change, _ in CHANGE.findall(self.replay("Plain", *words))]

    def test_the_changes_are_exactly_those_of_the_comments(self):
        shown = CHANGE.findall(self.replay("Plain", "--var", EACH_FIELD))
        wanted = []
        for number, line in enumerate(SOURCE, 1):
            for arrow, changes in re.findall(r"; +// ([=~]>) (.*)", line):
                for change in changes.split(" | "):
                    has_no_hook = arrow == "~>" and (change, "") in shown
                    wanted.append((change, "" if has_no_hook else str(number)))
        self.assertGreater(len(wanted), 60)
        self.maxDiff = None
        self.assertCountEqual(shown, wanted)

    def test_a_change_has_its_time_and_its_cause(self):
        self.assertIn('0.100s n0 on the timer of "<b>keeper"\n  colour', self.replay("Plain", "--var", "colour"))
        self.assertRegex(self.replay("Plain", "--var", "counter"), r'0\.200s n0 on the timer of ".*zoo\.cc:\d+"\n')

    def test_names_and_times_choose_changes(self):
        self.assertEqual(self.changes("--var", "COLOUR, counter", "--until", "0.1"), ["colour: kRed -> kGreen"])
        self.assertEqual(self.changes("--var", "colour", "--var", "counter", "--from", "0.2"), ["counter: 0 -> 1"])
        self.assertEqual(self.changes("--var", "flat[2]"), ['flat[2]: added "two"', 'flat[2]: removed "two"'])
        self.assertEqual(self.changes("--var", "unordered[].a"),
                         ["unordered[5]: added {a: 1, b: 2}", "unordered[5]: removed {a: 1, b: 3}"])

    def test_the_state_has_each_value_with_its_last_change(self):
        self.assertRegex(self.replay("Plain", "--state", "0.05"), r"  colour = kRed +0\.000s \(the constructor\)")
        state = self.replay("Plain", "--state", "0.1")
        self.assertRegex(state, r"  colour = kGreen +0\.100s ChangeScalars \(\S*zoo\.cc:\d+\)\n")
        self.assertRegex(self.replay("Plain", "--state", "0.1", "--var", "colour"),
                         r"ChangeScalars \(\S+\), called from Play \(\S*zoo\.cc:\d+\)\n")
        for text in ("either = <Either>", 'flat = {1: "one!"}', "deque = size 300", "[298] 6", "290 more", "raw.a = 8"):
            self.assertIn(text, state)
        self.assertNotIn("mutex", state)
        self.assertNotIn("raw.a", self.replay("Plain", "--state", "1"))
        self.assertIn("[150] 0", self.replay("Plain", "--state", "1", "--var", "deque"))
        self.assertIn("gone since 70.000s, by a power cut", self.replay("Plain", "--state"))

    def test_a_smashed_object_changes_no_run(self):
        for seed in range(1, 6):
            self.assertIn("<damaged>", self.replay("Smash", "--state", "1", seed=seed))

    def test_a_crash_and_an_endless_loop_keep_their_last_change(self):
        self.assertRegex(self.replay("Crash", "--state", code=1), r"counter = 77 .*Play \(\S*zoo\.cc:\d+\)")
        self.assertRegex(self.replay("Hang", "--state", code=1), r"atomic = \d{3,} .*Play \(\S*zoo\.cc:\d+\)")

    def test_a_report_names_the_replay_with_the_state(self):
        self.assertRegex(self.replay("Crash", code=1), r"\n  your variables: (.* --seed 1) --state\n  replay: \1\n")

    def test_a_long_history_keeps_its_end(self):
        shown = self.replay("Many", "--var", "counter")
        self.assertIn("counter: 60000 -> 60001", shown[-1000:])
        self.assertIn("are left out", shown[-1000:])
        self.assertFalse("counter: 1 -> 2 " in shown)

    def test_another_run_is_reported(self):
        self.assertIn("warning: without variables", self.replay("Differ", "--var", "colour"))

    def test_each_mistake_is_named(self):
        for words, sentence in ((["--var", "colour,color"], '"color" in its path. The fields are:\n  appended\n'),
                                (["--var", " , "], "--var needs a part of a field's name"),
                                (["--state", "--node", "7"], "no variables on n7. It has some on n0."),
                                (["--state", "nan"], "--state needs virtual seconds"),
                                (["--state", "--until", "3"], "leave out --from and --until"),
                                (["--state", "--log", "VOTE"], "leave out --log")):
            self.assertIn(sentence, self.replay("Plain", *words, code=2))

    def test_a_missing_plugin_or_debug_information_is_named(self):
        with tempfile.TemporaryDirectory() as folder:
            copy = Path(folder, "tests/zoo")
            copy.parent.mkdir()
            subprocess.run(["strip", "-o", copy, PROGRAM], check=True)
            self.assertIn("install libdw-dev", self.replay("Plain", "--state", code=2, program=copy))
            self.assertIn("the picture", self.replay("Plain", "--html", f"{copy}.html", "--variables", program=copy))
            shutil.copy(Path(PROGRAM).parent / "../tests/libraftlab_variables.so", copy.parent)
            self.assertIn("Compile it with -g", self.replay("Plain", "--state", code=2, program=copy))


if __name__ == "__main__":
    unittest.main()
