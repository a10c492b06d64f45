#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""Compares the screens of known bugs and unfinished solutions with golden/, so that each change is a readable diff.

A golden file has the name of a known bug, or of a solution in zoo/. Its first line names the run. To add a screen,
write a file with only that line. Choose a short run, because the recorder has a limit on its CPU time.
To rewrite all screens, run: RAFTLAB_UPDATE_GOLDENS=1 ./lab selftest all_screens
"""

import os
import re
import statistics
import subprocess
import unittest
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

BUILD = Path(os.environ["RAFTLAB_BUILD"])
GOLDEN, ZOO = (Path(__file__).parent / name for name in ("golden", "zoo"))
COMMAND = re.compile(r"\$ \./lab replay (\S+) --seed (\d+)\n")
# What a rewritten golden file must not lose.
DECIDING = {
    "snapshot_drops_no_entries": r"gets Snapshot from the test.* base_: 0 -> 9 Snapshot \(",
    "reply_has_the_old_term": r"gets AppendEntries from n\d: term=1 .* replies: term=0",
    "S10": r"gets InstallSnapshot .* log.entries: \d+ -> \d+ items",
    "GS1": r"restarts .* \(0 before\) Raft \(\S+ \| \S+ = -1;",
    "GS2": r"sends AppendEntries .* prev_log_index=1 prev_log_term=2",
    "R48": r"prev_log_index=55 prev_log_term=1 .* replies: term=1 success=false",
    "K09": r'value=("\w+") client_id=<client \d> sequence=(\d+) .* value=\1 client_id=<client \d> sequence=(?!\2)',
    "K07": r"a snapshot through index \d+: values=\[\d+ items\] ",
    "GS3": r"time\) \| sim::MutexLock \S+ \S+ \| sim::MutexLock \S+ \S+ \| sim::SleepFor\S+ \S+$",
    "GS4": r"stops here: RunElectionTimer \(.* \| \S*peers_.at",
    "GS5": r"writes (\S+), and holds the mutex .* reads \1, and holds no lock",
    "K67": r'values\["a"\] = "x1y',
}


def library_of(name):
    """The build is kept until the bug or the reference changes, so new reporting code needs only a replay."""
    words = [name]
    if found := list(ZOO.glob(f"*/*/{name}*")):
        words = ["--zoo", ZOO, f"variant-{name}" if found[0].is_dir() else name]
    built = subprocess.check_output([BUILD / "grading/raftlab_staff", "mutants", "--build-only", *words], text=True)
    return Path(built.splitlines()[-1])


class Screen:
    def __init__(self, name):
        self.name, self.path = name, GOLDEN / f"{name}.txt"
        self.command = COMMAND.match(self.path.read_text())
        self.library = library_of(name)
        self.lab = re.fullmatch(r"lib(\w+)_server.so", self.library.name)[1]
        self.text = self.story(BUILD / f"grading/{self.lab}_tests_loaded", "--server", self.library)

    def story(self, program, *host):
        words = [program, "--replay", self.command[1], "--seed", self.command[2], "--story", *host]
        done = subprocess.run(words, env=os.environ | {"RAFTLAB_COLUMNS": "100"}, capture_output=True, text=True,
                              check=False)
        return done.stdout.rstrip("\n") + "\n"

    def graded_story(self):
        """Returns the story of the same run with isolated servers."""
        return self.story(BUILD / f"tests/{self.lab}_judge", "--node-host", BUILD / "tests/node_host", self.library)


def events_in(story):
    """Only the recorder of variables knows the name of a timer's fiber."""
    return set(re.findall(r"(?m)^ +([\d.]+s n\d+ .*?)(?::| in the fiber|$)", story))


class Case(unittest.TestCase):
    maxDiff = None

    @classmethod
    def replay(cls, names):
        with ThreadPoolExecutor(os.cpu_count()) as pool:
            cls.screens = {screen.name: screen for screen in pool.map(Screen, names)}

    def assert_golden(self):
        for screen in self.screens.values():
            with self.subTest(screen.name):
                self.assertIn(" with seed ", screen.text, "this run no longer fails, so choose another seed")
                if os.environ.get("RAFTLAB_UPDATE_GOLDENS"):
                    screen.path.write_text(screen.command[0] + screen.text)
                self.assertEqual(screen.path.read_text(), screen.command[0] + screen.text)


class Everyday(Case):
    @classmethod
    def setUpClass(cls):
        cls.replay(["E02_votes_for_everybody", "E28_every_log_is_up_to_date"])  # README shows the first one

    def test_the_screens_are_golden(self):
        self.assert_golden()

    def test_isolated_servers_have_the_same_events_and_no_quote(self):
        for screen in self.screens.values():
            graded = screen.graded_story()
            self.assertEqual(len(events_in(graded)), 2, graded)
            self.assertEqual(events_in(graded), events_in(screen.text))
            self.assertNotIn("| ", graded)


class Long(Case):
    @classmethod
    def setUpClass(cls):
        cls.replay(sorted(path.stem for path in GOLDEN.iterdir()))

    def test_the_screens_are_golden(self):
        self.assertGreaterEqual(len(self.screens), 40)
        self.assert_golden()

    def test_the_usual_screen_is_short(self):
        self.assertLessEqual(statistics.median(it.text.count("\n") for it in self.screens.values()), 14)

    def test_each_screen_shows_what_decides_its_failure(self):
        for name, wanted in DECIDING.items():
            with self.subTest(name):
                [screen] = (it for it in self.screens.values() if it.name.startswith(name))
                self.assertRegex(" ".join(screen.text.split()), wanted)

    def test_a_graded_story_usually_has_the_same_events(self):
        """Recorded values add events, and tell which of several inputs of one step has caused an output."""
        stories = [(it.graded_story(), it.text) for it in self.screens.values() if it.lab == "raft"]
        same = sum(bool(events_in(local)) and events_in(graded) == events_in(local) for graded, local in stories)
        print(f"{same} of {len(stories)} graded stories have the same events")
        self.assertGreaterEqual(same, 20)


if __name__ == "__main__":
    unittest.main()
