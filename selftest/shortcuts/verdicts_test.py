#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""A design that lab 2 permits passes, with a warning if it would fail later, and one mistake violates one rule."""

import unittest

from grading.known_bugs.solutions import solution_of
from handout.labs import ROOT
from selftest.counted import at_least
from selftest.loaded_solution import tester_of
from selftest.shortcuts.contract_test import RAFT, failures_in, warnings_in
from selftest.shortcuts.shortcut import LABS, with_changes

[SHARDKV] = [lab for lab in LABS if lab.folder == "shardkv"]
[KVRAFT] = [lab for lab in LABS if lab.folder == "kvraft"]


def raft_with(changes):
    return with_changes(RAFT.reference(), changes)


def raft_with_pre_votes(field, changes=""):
    files = raft_with(f"pre_vote_as_a_field {changes}")
    return {path: text.replace("pre_vote_field", field) for path, text in files.items()}


def runs_of(lab, files, *prefixes, seeds=1):
    tester = tester_of(lab, lab.stages[-1], lab.reference() | files)
    tests = [test["name"] for test in tester.ask("--list") if test["name"].startswith(prefixes)]
    return at_least(len(prefixes), tester.run((test, seed) for test in tests for seed in range(1, seeds + 1)))


def rules_in(runs):
    return {run["rule"]["id"] for run in runs if run["verdict"] not in ("pass", "skip")}


class Everyday(unittest.TestCase):
    def test_permitted_designs_pass_lab_2_and_those_that_fail_later_get_a_warning(self):
        files = raft_with_pre_votes("isPreVote", "waits_for_heartbeat old_entries_by_count")
        runs = runs_of(RAFT, files, "Raft2A", "Raft2B", "Raft2C", "Raft2D")
        self.assertEqual(failures_in(runs), {})
        self.assertIn("speed tests of lab 3 allow only", warnings_in(runs))
        self.assertIn("Bound old entries in bytes", warnings_in(runs))

    def test_a_single_server_that_rejects_each_request_is_reported_with_its_reply(self):
        [run] = runs_of(KVRAFT, with_changes(KVRAFT.reference(), "rejects_each_get"), "Kv3A.SingleServer")
        self.assertRegex(" ".join(run["report"].split()), "The last reply from n0 was .*kWrongLeader")


class Long(unittest.TestCase):
    def test_an_unknown_field_is_named_in_the_report(self):
        failures = failures_in(runs_of(RAFT, raft_with_pre_votes("is_trial"), "Raft2A"))
        self.assertIn("your field `is_trial` of RequestVoteArgs", " ".join(failures.values()))

    def test_pre_votes_elect_nobody(self):
        runs = runs_of(RAFT, raft_with_pre_votes("pre_vote", "pre_votes_elect"), "Raft2A.InitialElection")
        self.assertEqual(rules_in(runs), {"raft.lead-own-term"})

    def test_a_candidate_that_would_not_win_anyway_is_not_blamed_for_an_old_message(self):
        runs = runs_of(RAFT, raft_with("counts_after_all_calls"), "Raft2A.EachRole", seeds=6)
        self.assertEqual((failures_in(runs), warnings_in(runs)), ({}, ""))

    def test_waiting_for_the_heartbeat_fails_only_the_speed_tests(self):
        runs = runs_of(KVRAFT, raft_with("waits_for_heartbeat"), "Kv3")
        self.assertEqual(set(failures_in(runs)), {"Kv3A.Speed", "Kv3B.Speed"})

    def test_a_single_server_does_not_pay_for_a_permitted_pause_of_raft(self):
        for lab, test in ((KVRAFT, "Kv3A.SingleServer"), (SHARDKV, "Shard4A.SingleServer")):
            self.assertEqual(failures_in(runs_of(lab, raft_with("pausing_applier"), test)), {})

    def test_a_wrong_answer_to_a_query_violates_one_rule(self):
        [bug] = ROOT.glob("tests/shardkv/known_bugs/C34_*")
        files = solution_of(bug, SHARDKV, SHARDKV.reference()).files
        self.assertEqual(rules_in(runs_of(SHARDKV, files, "Shard4A", seeds=5)), {"shard.query"})


if __name__ == "__main__":
    unittest.main()
