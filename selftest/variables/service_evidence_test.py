#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""Reports of labs 3 and 4 show where a service went wrong, and find nothing in a correct one."""

import contextlib
import json
import os
import random
import re
import resource
import shlex
import subprocess
import time
import unittest
from pathlib import Path

from handout.labs import ROOT
from handout.layout import matching

BUILD = Path(os.environ["RAFTLAB_BUILD"])
CORE = ("3A", "3B", "4A", "4B")


def program_with(lab, name):
    built = subprocess.check_output([BUILD / "grading/raftlab_staff", "mutants", "--build-only", name], text=True)
    return [BUILD / f"grading/{lab}_tests_loaded", "--server", built.splitlines()[-1]]


def output_of(*command, **variables):
    return subprocess.run(command, env=os.environ | variables, capture_output=True, text=True, check=False).stdout


def output_without_time_to_record(*command):
    """Lowers the CPU limit of the recorded repeat, which is the only child that has the recorder's plugin."""
    _, hard_limit = resource.getrlimit(resource.RLIMIT_CPU)  # stays, because it kills without a result
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as process:
        while process.poll() is None:
            for child in output_of("pgrep", "-P", str(process.pid)).split():
                with contextlib.suppress(FileNotFoundError, ProcessLookupError):
                    if "libraftlab_variables" in Path(f"/proc/{child}/maps").read_text():
                        resource.prlimit(int(child), resource.RLIMIT_CPU, (1, hard_limit))
            time.sleep(0.05)
        return process.stdout.read()


class Case(unittest.TestCase):
    def story(self, number, run=output_of):
        """Returns the screen of the known bug's witness, in one line."""
        [bug] = matching(ROOT, f"tests/*/known_bugs/{number}_*.bug")
        test, seed = re.search(r"(?m)^Witness: (.*)", bug.read_text())[1].split()
        self.replay = [*program_with(bug.parents[1].name, bug.stem), "--replay", test, "--seed", seed]
        return " ".join(run(*self.replay, "--story").split())

    def finds_difference(self, program, test, **variables):
        """Only a difference between replicas gives a passing run any facts or events."""
        found = json.loads(output_of(*program, "--replay", test, "--seed", "1", "--evidence", **variables))
        return any(it["kind"] in ("facts", "writes", "separate-mistake") for it in found["sections"])

    def assert_silent(self, program, test, **variables):
        with self.subTest(program=str(program[-1]), test=test, **variables):
            self.assertFalse(self.finds_difference(program, test, **variables))


class Everyday(Case):
    def test_a_restart_that_changes_the_state_shows_both_values(self):
        self.assertRegex(self.story("K68"), r"At index \d+, last_sequence\[<client \d>\] is \d+ on n0, but \d+ on n0 after "
                                            r"its restart.* Apply \(.* n0 restarts from a snapshot last_sequence.* Restore \(")

    def test_a_slow_service_shows_the_wait_of_its_slowest_operation(self):
        self.assertRegex(self.story("K18"), r"The slowest operation.* Execute \(.* replies to client 0: error=kWrongLeader")

    def test_a_lost_write_names_the_first_move_without_it_and_a_short_state(self):
        # Quotes shardkv: `kAwaited`, `kUnconfirmed`, `kLeaving`
        shard = re.search(r"is lost. Group \d+ installed shard (\d) without .* kAwaited -> ", self.story("M23"))[1]
        report = " ".join(output_of(*self.replay, "--from", "1e9").split())
        self.assertIn("leader applied configuration its shards", report)
        state = output_of(*self.replay, *shlex.split(re.search(r"--state .*? --node \d+", report)[0]))
        self.assertIn(f"[{shard}] {{phase: kUnconfirmed", state)
        self.assertLess(len(state.splitlines()), 35)

    def test_a_stuck_client_shows_the_unfinished_move(self):
        self.assertRegex(self.story("M45"), r"has not finished the move .* -> kLeaving.* Adopt .* replies: done=true Drop \(")

    def test_a_slot_that_a_server_never_learns_shows_the_lost_message(self):
        self.assertRegex(self.story("Y21"), r"A value is chosen for slot (\d+).* gets no reply to its Learn to n\d its "
                                            r"request was: slot=\1 .* the code that tells the others a decision")

    def test_a_list_of_operations_takes_the_place_of_events(self):
        story = self.story("X05")
        self.assertRegex(story, r"explains their results\. .* T1 did not see .* T2 did not see")
        self.assertNotIn(" gets ", story)

    def test_only_a_wrong_service_has_replicas_that_differ(self):
        self.assert_silent([BUILD / "tests/kvraft_tests"], "Kv3B.Windows")
        self.assert_silent([BUILD / "tests/shardkv_tests"], "Shard4B.Snapshot")
        forgetful = program_with("kvraft", "K07_duplicates_not_in_the_snapshot")
        self.assertTrue(self.finds_difference(forgetful, "Kv3B.SnapshotRPC"))


class Long(Case):
    def test_a_stuck_clerk_blames_no_move(self):
        story = self.story("M48")
        self.assertIn("Our guess: the clerk's retry loop", story)
        self.assertNotIn("move of shard", story)

    def test_too_much_data_names_the_group_the_shards_and_the_line(self):
        self.assertRegex(self.story("M13"), r"\(group 100\) still holds shards \d.* -> kAbsent Apply \(")

    def test_a_run_that_is_too_long_to_record_says_so(self):
        story = self.story("M13", run=output_without_time_to_record)
        self.assertRegex(story, r"rule shard.delete-moved.* evidence is missing, "
                                r"because this run is too long to record")

    def test_an_early_adoption_is_named(self):
        self.assertRegex(self.story("M56"), r"Group \d+ adopted configuration \d+ before shard \d had arrived")

    def test_a_repeated_write_names_the_missing_record(self):
        self.assertRegex(self.story("M07"), r"executed twice.*last_sequence\[<client \d>\] was absent")

    def test_the_replicas_of_each_variant_agree(self):
        for lab in ("kvraft", "shardkv"):
            reference = [BUILD / f"tests/{lab}_tests"]
            listed = map(json.loads, output_of(*reference, "--list").splitlines())
            tests = [it["name"] for it in listed if it["stage"] in CORE]
            variants = sorted({path.stem for path in matching(ROOT, f"tests/{lab}/variants/*")})
            for name in ("reference", *variants):
                program = reference if name == "reference" else program_with(lab, f"variant-{name}")
                sample = random.Random(name).sample(tests, 36 if name.startswith("seeded") else 12)
                for draw, test in enumerate(sample):
                    self.assert_silent(program, test, RAFTLAB_DRAW=str(draw))


if __name__ == "__main__":
    unittest.main()
