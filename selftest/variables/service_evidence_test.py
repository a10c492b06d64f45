#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""Reports of labs 3 and 4 show where a service went wrong, and find nothing in a correct one."""

import json
import os
import random
import re
import shlex
import subprocess
import unittest
from pathlib import Path

from handout.labs import ROOT

BUILD = Path(os.environ["RAFTLAB_BUILD"])
CORE = ("3A", "3B", "4A", "4B")


def program_with(lab, name):
    built = subprocess.check_output([BUILD / "grading/raftlab_staff", "mutants", "--build-only", name], text=True)
    return [BUILD / f"grading/{lab}_tests_loaded", "--server", built.splitlines()[-1]]


def output_of(*command, **variables):
    return subprocess.run(command, env=os.environ | variables, capture_output=True, text=True, check=False).stdout


class Case(unittest.TestCase):
    def report(self, number):
        """Returns the report of the known bug's witness, in one line."""
        [bug] = ROOT.glob(f"tests/*/known_bugs/{number}_*.bug")
        test, seed = re.search(r"(?m)^Witness: (.*)", bug.read_text())[1].split()
        self.replay = [*program_with(bug.parents[1].name, bug.stem), "--replay", test, "--seed", seed]
        return " ".join(output_of(*self.replay, "--from", "1e9").split())

    def assert_silent(self, program, test, **variables):
        with self.subTest(program=str(program[-1]), test=test, **variables):
            found = json.loads(output_of(*program, "--replay", test, "--seed", "1", "--evidence", **variables))
            self.assertEqual([it for it in found["sections"] if re.search("replicas|restart", it["title"])], [])


class Everyday(Case):
    def test_a_restart_that_changes_the_state_names_the_field_and_the_load_at_boot(self):
        self.assertRegex(self.report("K68"), r"a restart has changed the state at the same index: table_\.\w+\[.*"
                                             r"after its boot at [\d.]+ s, from Restore \(kvraft/kv_server.cc")

    def test_a_slow_service_shows_its_slowest_operation(self):
        self.assertRegex(self.report("K18"), r"The slowest operation.* 500\.\d ms before it replied \S+ kWrongLeader")

    def test_a_lost_write_names_the_first_move_without_it_and_a_short_state(self):
        report = self.report("M23")
        shard, group, text = re.search(r"move of shard (\d) from .*? to group (\d+) .*? had not transferred (\S+)",
                                       report).groups()
        self.assertIn(f"Group {group} installed shard {shard} without {text}", report)
        self.assertIn("did not hold the right value", report)
        self.assertIn("leader applied configuration its shards", report)
        state = output_of(*self.replay, *shlex.split(re.search(r"--state .*? --node \d+", report)[0]))
        self.assertIn(f"[{shard}] {{phase: kUnconfirmed", state)
        self.assertLess(len(state.splitlines()), 35)

    def test_a_stuck_client_has_its_calls_first_and_then_the_unfinished_move(self):
        report = self.report("M45")
        self.assertRegex(report,
                         r"what the judge saw: In the last [\d.]+s, client 0 called ShardServer.Do .*kWrongGroup")
        self.assertRegex(report, r"phase = kLeaving since [\d.]+ s \(entry \S+ Adopt .* has not finished the move")
        self.assertIn("replied to ShardServer.Drop with DropReply{done: true}", report)

    def test_a_slot_that_a_server_never_learns_shows_the_lost_message(self):
        report = self.report("Y21")
        self.assertRegex(report, r"A value is chosen for slot (\d+).* the history of slot \1: .* on Accept")
        self.assertRegex(report, r"the history of slot \d+: .* Learn from n\d to n\d failed \(.*?\), "
                                 "and was never sent again")
        self.assertIn("the code that tells the others a decision", report)

    def test_the_replicas_of_the_reference_agree(self):
        self.assert_silent([BUILD / "tests/kvraft_tests"], "Kv3B.Windows")
        self.assert_silent([BUILD / "tests/shardkv_tests"], "Shard4B.Snapshot")


class Long(Case):
    def test_a_stuck_clerk_blames_no_move(self):
        report = self.report("M48")
        self.assertIn("Our guess: the clerk's retry loop", report)
        self.assertNotIn("move of shard", report)

    def test_too_much_data_names_the_group_the_shards_and_the_line(self):
        self.assertRegex(self.report("M13"), r"\(group 100\) still holds shards \d.* = kAbsent since .* Apply \(")

    def test_an_early_adoption_is_named(self):
        self.assertRegex(self.report("M56"), r"Group \d+ adopted configuration \d+ at .* before shard \d had arrived")

    def test_a_repeated_write_names_the_missing_record(self):
        self.assertRegex(self.report("M07"), r"executed twice.*last_sequence\[\d+\] = \d+\. .* had no such value")

    def test_the_replicas_of_each_variant_agree(self):
        for lab in ("kvraft", "shardkv"):
            reference = [BUILD / f"tests/{lab}_tests"]
            listed = map(json.loads, output_of(*reference, "--list").splitlines())
            tests = [it["name"] for it in listed if it["stage"] in CORE]
            variants = sorted({path.stem for path in ROOT.glob(f"tests/{lab}/variants/*")} - {"retired"})
            for name in ("reference", *variants):
                program = reference if name == "reference" else program_with(lab, f"variant-{name}")
                sample = random.Random(name).sample(tests, 36 if name.startswith("seeded") else 12)
                for draw, test in enumerate(sample):
                    self.assert_silent(program, test, RAFTLAB_DRAW=str(draw))


if __name__ == "__main__":
    unittest.main()
