#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""prices_test.py TOOL: a known bug costs by its harm, once, and mostly in its own stage (docs/points.md)."""

import sys
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2]))
from grading.known_bugs.solutions import mutants_of, solution_of  # noqa: E402
from handout.labs import Files, lab_of  # noqa: E402
from selftest.shortcuts.shortcut import LABS, Score, grade, with_changes  # noqa: E402

TOOL = sys.argv.pop(1)


def score_of(bug, stage, seeds):
    lab = lab_of(stage, LABS)
    [path] = [path for path in mutants_of(lab) if path.stem == bug]
    return grade(bug, solution_of(path, lab, lab.reference()).files, [stage], seeds, TOOL)[stage]


def scores_with(changes: str, stages: list[str]) -> dict[str, Score]:
    """Grades our solution of one lab with these changes, which may also change the Raft below it."""
    lab = lab_of(stages[0], LABS)
    raft: Files = lab_of("2A", LABS).reference() if lab.builds_on_in(stages[0]) else {}
    return grade("edited", with_changes(raft | lab.reference(), changes), stages, 1, TOOL)


class Prices(unittest.TestCase):
    def test_one_wrong_line_takes_one_share(self):
        self.assertEqual(score_of("F12_denies_its_write", "1B", seeds=10).shares, 1)

    def test_a_protocol_slip_costs_a_later_stage_little(self):
        score = score_of("E62_each_old_request_gets_a_vote", "2C", seeds=3)
        self.assertGreaterEqual(score.earned, 90)
        self.assertEqual(score.shares, 1)

    def test_a_slip_in_the_main_task_costs_only_its_rule(self):
        score = score_of("R95_single_new_entry_waits", "2B", seeds=1)
        self.assertEqual((score.lacks_main_task, score.open), (False, 0))
        self.assertGreaterEqual(score_of("J55_only_map_tasks_have_a_deadline", "MB", seeds=3).earned, 75)

    def test_snapshots_in_one_role_cost_the_same_on_a_slower_raft(self) -> None:
        prompt = scores_with("only_leaders_snapshot", ["3B"])["3B"].earned
        late = scores_with("only_leaders_snapshot raft_compacts_late", ["3B"])["3B"].earned
        self.assertTrue(75 <= late < 100, late)
        self.assertAlmostEqual(prompt, late, delta=5)

    def test_backup_tasks_cost_only_their_rule(self) -> None:
        score = scores_with("one_backup_for_each_task", ["MB"])["MB"]
        self.assertEqual((score.lacks_main_task, score.shares), (False, 1))
        self.assertGreaterEqual(score.earned, 85)

    def test_a_cluster_of_one_is_charged_in_the_stage_that_teaches_it(self) -> None:
        self.assertLess(scores_with("no_commit_alone", ["2B"])["2B"].earned, 96)
        for changes, stages in (("no_election_alone", ["2B", "2G"]), ("no_commit_alone", ["2C", "2F", "2H"]),
                                ("no_election_alone", ["3A", "3B"]), ("no_commit_alone", ["4A", "4B", "4C", "4D"])):
            for stage, score in scores_with(changes, stages).items():
                self.assertTrue(96 <= score.earned < 100, (stage, score))

    def test_a_slip_fails_only_the_tests_that_need_its_answer(self):
        score = score_of("C17_query_of_the_first", "4A", seeds=1)
        self.assertGreaterEqual(score.earned, 75)
        self.assertEqual(score.shares, 1)

    def test_diverging_servers_cost_much_though_few_runs_show_them(self):
        self.assertLess(score_of("S50_first_entries_behind_the_snapshot", "2D", seeds=5).earned, 78)


if __name__ == "__main__":
    unittest.main()
