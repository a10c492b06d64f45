#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""In a Raft with several bugs, each failure gets its own evidence, whatever the names of its fields and functions."""

import codecs
import json
import os
import re
import subprocess
import tempfile
import unittest
from pathlib import Path

from grading.known_bugs.solutions import solution_of
from handout.cxx import declarations_of
from handout.labs import lab_in

BUILD = Path(os.environ["RAFTLAB_BUILD"])
ZOO = Path(__file__).parent / "unfinished"


def built(zoo):
    build = [BUILD / "grading/raftlab_staff", "mutants", "--build-only", "--zoo", zoo]
    return subprocess.check_output(build, text=True).splitlines()[-1]


def with_other_names(text, names):
    """The cipher is its own inverse, and keeps the length of each name."""
    return re.sub(r"\w+", lambda word: codecs.encode(word[0], "rot13") if word[0] in names else word[0], text)


# Quotes raft: `commit_index_`, `last_applied_`, `votes_`, `progress_`, `next_index`, `match_index`
# Quotes raft: `persistent_.voted_for`, `snapshot_index`, `HandleAppendReply`, `StepDown`, `TruncateFrom`
class EvidenceTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.library = built(ZOO)

    def output(self, test, seed, *words, verb="--replay", **variables):
        command = [BUILD / "grading/raft_tests_loaded", "--server", self.library,
                   verb, test, "--seed", str(seed), *words]
        return subprocess.run(command, env=os.environ | variables, capture_output=True, text=True, check=False).stdout

    def evidence(self, test, seed):
        """Returns the text of all sections of each kind, and the options."""
        found = json.loads(self.output(test, seed, "--evidence"))
        texts = {}
        for section in found["sections"]:
            texts[section["kind"]] = texts.get(section["kind"], "") + "".join(line + "\n" for line in section["lines"])
        return texts, found["options"]

    def test_other_names_get_the_same_evidence(self):
        lab = lab_in("raft")
        files = solution_of(next(ZOO.rglob("*.bug")), lab, lab.reference()).files
        declarations = [it for text in files.values() for it in declarations_of(text)]
        names = {it.short_name for it in declarations if it.access == "private" and it.name.startswith("Raft::")}
        names |= {"current_term", "voted_for", "next_index", "match_index", "TruncateFrom", "CompactThrough"}
        names -= set(re.findall(r"\w+", " ".join(lab.given_files().values())))
        self.assertLessEqual({"commit_index_", "last_applied_", "votes_", "next_index", "HandleAppendReply"}, names)
        runs = [("Raft2A.ManyElections", 1), ("Raft2B.Swarm", 1), ("Raft2B.Swarm", 5), ("Raft2D.Swarm", 7)]
        expected = [with_other_names(self.evidence(*run)[0]["writes"], names) for run in runs]
        with tempfile.TemporaryDirectory() as zoo:
            folder = Path(zoo, "raft/variants/renamed")
            folder.mkdir(parents=True)
            (folder / "about.txt").write_text("The same Raft with other names.\n")
            for path, text in files.items():
                (folder / Path(path).name).write_text(with_other_names(text, names))
            self.library = built(zoo)
        self.assertEqual([self.evidence(*run)[0]["writes"] for run in runs], expected)

    def test_a_forgotten_vote_is_the_cause_of_a_second_vote(self):
        sections, options = self.evidence("Raft2A.ManyElections", 1)
        self.assertEqual(set(sections), {"facts", "writes", "events", "hint"})
        self.assertEqual(sections["hint"], "")  # it replaces the guess
        self.assertIn("| persistent_.voted_for = -1;", sections["writes"])
        self.assertRegex(sections["facts"], r"^On n3, .*voted_for goes from 4 to -1 within term 4")
        self.assertRegex(sections["writes"], r"voted_for: 4 -> -1.* StepDown ")
        self.assertIn("voted_for: 4 -> -1", self.output("Raft2A.ManyElections", 1, *options.split()))

    def test_a_forgotten_vote_is_not_the_cause_of_an_early_commit(self):
        sections, _ = self.evidence("Raft2B.Swarm", 1)
        self.assertRegex(sections["writes"],
                         r"n1 gets n0's reply to AppendEntries:\s.*success=true.*\n.* prev_log_index=\d (.*\n){1,2}"
                         r".*match_index: 2 -> 7\s+HandleAppendReply ")
        self.assertNotIn("voted_for", sections["writes"])
        self.assertIn("voted_for", sections["separate-mistake"])

    def test_a_bad_index_names_its_field_its_last_write_and_the_message_behind_it(self):
        sections, options = self.evidence("Raft2D.Swarm", 7)
        self.assertRegex(sections["writes"],
                         r"^ +\S+ n1 gets n0's reply to AppendEntries:\s.*\n +its request was: .*\s+.*\[4 items\].*\n"
                         r".*\[0\].next_index: 22 -> 26.*\n +\| follower.next_index \+=.*\n +HandleAppendReply ")
        self.assertEqual(options, "--var progress_ --node 1")

    def test_no_line_is_quoted_if_two_fields_may_have_supplied_the_index(self):
        writes = self.evidence("Raft2B.Swarm", 5)[0]["writes"]
        self.assertRegex(writes, r"(?s)\[1\].match_index: 9 -> 10.*\[2\].match_index: 9 -> 11")
        self.assertNotIn("|", writes.partition("stops here")[0])

    def test_an_acknowledged_entry_names_its_removal(self):
        self.assertRegex(self.evidence("Raft2D.Swarm", 1)[0]["writes"],
                         r"n0 gets a duplicate AppendEntries .*\n.*\n.* 6 -> 0 items +MergeEntries .*\n +\| log.TruncateFrom")

    def test_a_restart_names_the_lost_fields_and_no_volatile_one(self):
        sections, options = self.evidence("Raft2D.SnapshotInit", 1)
        self.assertIn("log.snapshot_index = 0 (9 before)", sections["writes"])
        self.assertNotIn("commit_index_", sections["writes"])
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
        self.assertIn("match_index", story)
        self.assertLessEqual(max(map(len, story.splitlines())), 100)


if __name__ == "__main__":
    unittest.main()
