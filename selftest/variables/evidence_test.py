#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""In a Raft with several bugs, each failure gets its own evidence (tests/oracles/diagnosis/inspector.h)."""

import json
import os
import re
import subprocess
import unittest
from pathlib import Path

BUILD = Path(os.environ["RAFTLAB_BUILD"])


class EvidenceTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        build = [BUILD / "grading/raftlab_staff", "mutants", "--build-only", "--zoo",
                 Path(__file__).parent / "unfinished"]
        cls.library = subprocess.check_output(build, text=True).splitlines()[-1]

    def output(self, test, seed, *words, verb="--replay", **variables):
        command = [BUILD / "grading/raft_tests_loaded", "--server", self.library,
                   verb, test, "--seed", str(seed), *words]
        return subprocess.run(command, env=os.environ | variables, capture_output=True, text=True, check=False).stdout

    def evidence(self, test, seed):
        """Returns the text of each section by its kind, and the options."""
        found = json.loads(self.output(test, seed, "--evidence"))
        return {section["kind"]: "\n".join(section["lines"]) for section in found["sections"]}, found["options"]

    def test_a_forgotten_vote_is_the_cause_of_a_second_vote(self):
        sections, options = self.evidence("Raft2A.ManyElections", 1)
        self.assertEqual(set(sections), {"writes"})
        self.assertRegex(sections["writes"], r"^n3 .*voted_for goes from 4 to -1 within term 4\n  StepDown ")
        self.assertIn("voted_for: 4 -> -1", self.output("Raft2A.ManyElections", 1, *options.split()))

    def test_a_forgotten_vote_is_not_the_cause_of_an_early_commit(self):
        sections, _ = self.evidence("Raft2B.Swarm", 1)
        self.assertRegex(sections["writes"], r"^n1 .*\[3\].match_index: 1 -> 3, .* only index 2\n  HandleAppendReply ")
        self.assertNotIn("voted_for", sections["writes"])
        self.assertIn("voted_for", sections["separate-mistake"])

    def test_a_bad_index_names_its_origin_and_the_last_removal(self):
        self.assertRegex(self.evidence("Raft2B.Swarm", 5)[0]["writes"],
                         r"next_index: 10 -> 12\n  HandleAppendReply .*\n"
                         r"The container is \S+entries. It has not shrunk")
        self.assertRegex(self.evidence("Raft2D.Swarm", 7)[0]["writes"], r"shrank from size 13 to 4\n  CompactThrough ")

    def test_an_acknowledged_entry_names_its_removal(self):
        self.assertRegex(self.evidence("Raft2D.Swarm", 1)[0]["writes"],
                         r"^n0 .*\n  TruncateFrom \(raft/log.cc:\d+\), called from MergeEntries ")

    def test_a_restart_names_the_lost_fields_and_no_volatile_one(self):
        sections, options = self.evidence("Raft2D.SnapshotInit", 1)
        self.assertIn("snapshot_index was 9 before the crash, and is 0 after the restart", sections["writes"])
        self.assertNotIn("raft/replication.cc", sections["writes"])
        self.assertEqual(options, "--var persistent_.log.snapshot_index,persistent_.log.snapshot_term --node 2")

    def test_the_state_ends_with_the_accused_server(self):
        servers = re.findall(r"(?m)^n(\d) at ", self.output("Raft2B.Swarm", 1, "--state"))
        self.assertEqual(servers, ["0", "2", "3", "4", "1"])

    def test_a_log_fits_the_terminal_and_loses_no_word(self):
        logs = [self.output("Raft2A.ManyElections", 1, RAFTLAB_COLUMNS=columns).partition("\nsafety:")[0]
                for columns in ("80", "")]
        self.assertLessEqual(max(map(len, logs[0].splitlines())), 80)
        self.assertEqual(logs[0].split(), logs[1].split())

    def test_explain_keeps_the_backtrace_and_fits_the_terminal(self):
        [backtrace] = re.findall(r"where it happened:\n(?:    .*\n)+", self.output("Raft2B.Swarm", 5))
        story = self.output("Raft2B.Swarm", 5, verb="--explain", RAFTLAB_COLUMNS="100", RAFTLAB_EXPLAIN_SECONDS="3")
        self.assertIn(backtrace, story)
        self.assertIn("next_index", story)
        self.assertLessEqual(max(map(len, story.splitlines())), 100)


if __name__ == "__main__":
    unittest.main()
