#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""The first wrong write (tests/oracles/diagnosis/wrong_write.h) names known bugs, and no correct design."""

import os
import subprocess
import sys
import unittest

from handout.labs import lab_in
from tools.practice.programs import Programs

PROGRAMS = Programs(lab_in("raft"))
# Between them, these have votes, conflicts, restarts and snapshots, also on an unreliable network.
GATE = ["Raft2A.ManyElections", "Raft2B.Rejoin", "Raft2C.Persist2", "Raft2C.AllAtOnce",
        "Raft2D.SnapshotInstallUnCrash", "Raft2D.SnapshotsMeet", "Raft2D.AllAtOnce", "Raft2E.Swarm", "Raft2F.Swarm"]
VARIANTS = ["always_steady", "asks_itself_for_the_vote", "eager", "etcd_style", "heartbeats_beside_snapshots",
            "polling_ticker", "reads_at_the_end_of_the_log", "standard_threads"]
# Quotes raft: `role_`, `persistent_.current_term`, `persistent_.voted_for`, `HandleVoteReply`, `MergeEntries`
BUGS = {"E11": r"role_ goes from kCandidate to kLeader .* with the votes of only .*\n.* HandleVoteReply",
        "P05": r"index \d+ of \S+ was .* before the crash, and is missing after the restart",
        "R48": r"acknowledges index \d+ of term \d+, but \S+ has nothing there\n  MergeEntries",
        "S09": r"though no current request conflicts with it\n.* InstallSnapshot",
        "S23": r"snapshot_term is \d+, but the snapshot ends at index"}


def replay(tester, test, seed, *words, draw=0):
    command = [tester.program, "--replay", test, "--seed", str(seed), *words, *tester.arguments]
    return subprocess.run(command, env=os.environ | {"RAFTLAB_DRAW": str(draw)}, capture_output=True, text=True,
                          check=False).stdout


def inspect(tester, test, seed, *words, draw=0):
    """Returns the bound fields by their variables, and the finding."""
    fields, _, finding = replay(tester, test, seed, "--wrong-write", *words, draw=draw).partition("\n")
    return dict(pair.split("=") for pair in fields.split()), finding


class Everyday(unittest.TestCase):
    def test_the_fields_of_the_reference_are_found_and_not_accused(self):
        self.assertEqual(inspect(PROGRAMS.reference(), "Raft2D.SnapshotBasic", 1), (
            {"term": "persistent_.current_term", "vote": "persistent_.voted_for", "role": "role_",
             "log": "persistent_.log.entries", "base": "persistent_.log.snapshot_index",
             "base_term": "persistent_.log.snapshot_term"}, ""))

    def test_a_report_has_the_write_in_place_of_a_guess_and_only_for_its_own_run(self):
        bug, test = PROGRAMS.known_bug("S44"), "Raft2D.VoteOutlastsSnapshot"
        self.assertRegex(" ".join(replay(bug, test, 1, "--from", "999").split()),
                         r"persistent_.voted_for goes from \d to -1 within term \d+\..* gets InstallSnapshot from .*"
                         r"\| persistent_.voted_for = -1; InstallSnapshot \(raft/snapshot.cc:\d+\)(?!.*Our guess)")
        self.assertEqual(inspect(bug, test, 1, "--expect-hash", "1"), ({}, ""))


class Long(unittest.TestCase):
    def test_each_rule_names_a_known_bug(self):
        for name, words in BUGS.items():
            with self.subTest(name):
                [file] = (PROGRAMS.lab.root / "tests/raft/known_bugs").glob(f"{name}_*.bug")
                [witness] = [line.split()[1:] for line in file.read_text().splitlines() if line.startswith("Witness:")]
                self.assertRegex(inspect(PROGRAMS.known_bug(name), *witness)[1], words)

    def check_gate(self, design, runs):
        """Returns how many variables the runs have bound. Silence about unbound fields would prove nothing."""
        tester, bound = PROGRAMS.known_bug(design), 0
        for test, seed, draw in runs:
            with self.subTest(design, test=test, seed=seed):
                fields, finding = inspect(tester, test, seed, draw=draw)
                self.assertEqual(finding, "")
                bound += len(fields)
        print(f"{design}: {bound} fields bound in {len(runs)} runs", file=sys.stderr)
        return bound

    def test_no_variant_is_accused(self):
        for seed, variant in enumerate(VARIANTS, 1):
            self.assertGreater(self.check_gate(variant, [(test, seed, 0) for test in GATE]), 2 * len(GATE))

    def test_no_drawn_design_is_accused(self):
        runs = [(test, draw, draw) for draw in range(1, 31) for test in GATE[draw % 3::3]]
        self.assertGreater(self.check_gate("seeded_raft", runs), 2 * len(runs))


if __name__ == "__main__":
    unittest.main()
