#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""On a Raft that passes 2A to 2D without a warning, our services pass 3A to 4B.

The Rafts are draws of seeded_raft, and each test runs with one seed.
"""

import functools
import os
import unittest
from unittest import mock

from grading.known_bugs.solutions import solution_of
from handout.labs import ROOT, lab_of
from selftest.counted import at_least
from selftest.loaded_solution import tester_of
from selftest.shortcuts.shortcut import LABS

RAFT = lab_of("2A", LABS)


@functools.cache
def tester_on_seeded_raft(first_stage):
    lab = lab_of(first_stage, LABS)
    raft = solution_of(ROOT / "tests/raft/variants/seeded_raft", RAFT, RAFT.reference()).files
    return tester_of(lab, lab.stages[-1], raft if lab == RAFT else raft | lab.reference())


def runs_of(stages, draw):
    """The stages belong to one lab."""
    tester = tester_on_seeded_raft(stages[0])
    tests = [test["name"] for test in tester.ask("--list") if test["stage"] in stages]
    with mock.patch.dict(os.environ, RAFTLAB_DRAW=str(draw)):
        return at_least(10, tester.run((test, 1) for test in tests))


def failures_in(runs):
    return {run["test"]: run["message"] for run in runs if run["verdict"] not in ("pass", "skip")}


def warnings_in(runs):
    return " ".join({text for run in runs for text in run["warnings"]})


class Everyday(unittest.TestCase):
    def test_3a_passes_on_a_drawn_raft_with_a_slow_applier(self):
        self.assertEqual(failures_in(runs_of(["3A"], draw=3)), {})


class Long(unittest.TestCase):
    maxDiff = None

    def test_the_services_pass_on_each_draw_without_a_warning(self):
        draws = range(12)
        warned = []
        for draw in draws:
            with self.subTest(draw=draw):
                runs = runs_of(["2A", "2B", "2C", "2D"], draw)
                self.assertEqual(failures_in(runs), {})
                print(f"draw {draw}: {warnings_in(runs) or 'no warning'}", flush=True)
                if warnings_in(runs):
                    warned.append(draw)
                    continue
                self.assertEqual(failures_in([*runs_of(["3A", "3B"], draw), *runs_of(["4A", "4B"], draw)]), {})
        self.assertLess(len(warned), len(draws) / 2)


if __name__ == "__main__":
    unittest.main()
