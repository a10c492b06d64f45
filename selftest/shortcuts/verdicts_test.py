#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""A design that lab 2 permits passes, with a warning if it would fail later, and one mistake violates one rule."""

import unittest

from grading.known_bugs.edits import apply_edits, parse_edits
from grading.known_bugs.solutions import solution_of
from handout.labs import ROOT
from selftest.counted import at_least
from selftest.loaded_solution import tester_of
from selftest.shortcuts.contract_test import RAFT, failures_in, warnings_in
from selftest.shortcuts.shortcut import LABS

[SHARDKV] = [lab for lab in LABS if lab.folder == "shardkv"]
[KVRAFT] = [lab for lab in LABS if lab.folder == "kvraft"]

WAITS_FOR_HEARTBEAT = """
In: Raft::Append
- send_now_.WakeAll();
"""
OLD_ENTRIES_BY_COUNT = """
In: Raft::Snapshot
- if (index <= log.snapshot_index) return;
+ if (index <= log.snapshot_index + 25) return;
"""
PAUSING_APPLIER = """
In: Raft::ApplyCommitted
  HideOwnData(&next);
+ sim::SleepFor(absl::Milliseconds(20));
"""
PRE_VOTE_AS_A_FIELD = """
In: Raft::RunElectionTimer
- StartElection();
+ StartPreVote();

In: Raft::RequestVote
+ if (args.FIELD) {
+   const PreVoteReply answer = PreVote({args.term, args.candidate_id, args.last_log_index, args.last_log_term});
+   return {.term = answer.term, .vote_granted = answer.would_vote};
+ }

In: Raft::AskForPreVote
- Call<PreVoteReply>("Raft.PreVote", args);
+ Call<RequestVoteReply>("Raft.RequestVote",
+                        RequestVoteArgs{args.next_term, me_, args.last_log_index, args.last_log_term, true});

In: Raft::AskForPreVote
- reply->would_vote
+ reply->vote_granted
"""
PRE_VOTES_ELECT = """
In: Raft::AskForPreVote
- if (HasMajority(pre_votes_)) StartElection();
+ if (!HasMajority(pre_votes_)) return;
+ BecomeCandidate();
+ BecomeLeader();
"""
COUNTS_AFTER_ALL_CALLS = """
After: Raft::votes_
+ size_t open_calls_ = 0;

In: Raft::BecomeCandidate
+ open_calls_ = peers_.size() - 1;

In: Raft::AskForVote
- if (!reply.has_value()) return;
  sim::MutexLock lock(&mu_);
- HandleVoteReply(peer, args, *reply);
+ if (reply.has_value()) HandleVoteReply(peer, args, *reply);
+ if (role_ != Role::kCandidate || persistent_.current_term != args.term) return;
+ if (--open_calls_ == 0 && HasMajority(votes_)) BecomeLeader();

In: Raft::HandleVoteReply
- if (HasMajority(votes_)) BecomeLeader();
"""


def raft_with(edits):
    return apply_edits(RAFT.reference(), parse_edits(edits.lstrip()))


def raft_with_pre_votes(field, edits=""):
    files = raft_with(PRE_VOTE_AS_A_FIELD.replace("FIELD", field) + edits)
    description = "BOOST_DESCRIBE_STRUCT(RequestVoteArgs, (), ("
    marked = f"bool {field} = false;\n}};\n{description}{field}, "
    return files | {"raft/messages.h": files["raft/messages.h"].replace("};\n" + description, marked)}


def runs_of(lab, files, *prefixes, seeds=1):
    tester = tester_of(lab, lab.stages[-1], lab.reference() | files)
    tests = [test["name"] for test in tester.ask("--list") if test["name"].startswith(prefixes)]
    return at_least(len(prefixes), tester.run((test, seed) for test in tests for seed in range(1, seeds + 1)))


def rules_in(runs):
    return {run["rule"]["id"] for run in runs if run["verdict"] not in ("pass", "skip")}


class Everyday(unittest.TestCase):
    def test_permitted_designs_pass_lab_2_and_those_that_fail_later_get_a_warning(self):
        files = raft_with_pre_votes("isPreVote", WAITS_FOR_HEARTBEAT + OLD_ENTRIES_BY_COUNT)
        runs = runs_of(RAFT, files, "Raft2A", "Raft2B", "Raft2C", "Raft2D")
        self.assertEqual(failures_in(runs), {})
        self.assertIn("speed tests of lab 3 allow only", warnings_in(runs))
        self.assertIn("Bound old entries in bytes", warnings_in(runs))

    def test_a_single_server_that_rejects_each_request_is_reported_with_its_reply(self):
        edits = parse_edits("In: KvServer::Get\n+ if (!args.key.empty()) return {.error = Error::kWrongLeader};\n")
        [run] = runs_of(KVRAFT, apply_edits(KVRAFT.reference(), edits), "Kv3A.SingleServer")
        self.assertRegex(" ".join(run["report"].split()), "The last reply from n0 was .*kWrongLeader")


class Long(unittest.TestCase):
    def test_an_unknown_field_is_named_in_the_report(self):
        failures = failures_in(runs_of(RAFT, raft_with_pre_votes("is_trial"), "Raft2A"))
        self.assertIn("your field `is_trial` of RequestVoteArgs", " ".join(failures.values()))

    def test_pre_votes_elect_nobody(self):
        runs = runs_of(RAFT, raft_with_pre_votes("pre_vote", PRE_VOTES_ELECT), "Raft2A.InitialElection")
        self.assertEqual(rules_in(runs), {"raft.lead-own-term"})

    def test_a_candidate_that_would_not_win_anyway_is_not_blamed_for_an_old_message(self):
        runs = runs_of(RAFT, raft_with(COUNTS_AFTER_ALL_CALLS), "Raft2A.EachRole", seeds=6)
        self.assertEqual((failures_in(runs), warnings_in(runs)), ({}, ""))

    def test_waiting_for_the_heartbeat_fails_only_the_speed_tests(self):
        runs = runs_of(KVRAFT, raft_with(WAITS_FOR_HEARTBEAT), "Kv3")
        self.assertEqual(set(failures_in(runs)), {"Kv3A.Speed", "Kv3B.Speed"})

    def test_a_single_server_does_not_pay_for_a_permitted_pause_of_raft(self):
        for lab, test in ((KVRAFT, "Kv3A.SingleServer"), (SHARDKV, "Shard4A.SingleServer")):
            self.assertEqual(failures_in(runs_of(lab, raft_with(PAUSING_APPLIER), test)), {})

    def test_a_wrong_answer_to_a_query_violates_one_rule(self):
        [bug] = ROOT.glob("tests/shardkv/known_bugs/C34_*")
        files = solution_of(bug, SHARDKV, SHARDKV.reference()).files
        self.assertEqual(rules_in(runs_of(SHARDKV, files, "Shard4A", seeds=5)), {"shard.query"})


if __name__ == "__main__":
    unittest.main()
