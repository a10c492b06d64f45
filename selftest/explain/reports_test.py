# Part of Raftlab, under the MIT License (see LICENSE).
"""reports_test.py RAFTLAB_STAFF BUILD CLASS...: the facts in the reports of known bugs, and the warnings of races."""

import json
import os
import re
import subprocess
import sys
import unittest
from pathlib import Path
from unittest import mock

ROOT = Path(__file__).resolve().parents[2]
STAFF, BUILD = sys.argv[1], Path(sys.argv[2])


def output_of(*words, given=None):
    return subprocess.run(words, input=given, stdout=subprocess.PIPE, text=True, check=False).stdout


def built(*words):
    return output_of(STAFF, "mutants", "--build-only", *words).split()


def program_for(library):
    lab = re.fullmatch(r"lib(\w+)_server.so", Path(library).name)[1]
    return [BUILD / f"grading/{lab}_tests_loaded", "--server", library]


def runs_of(program, tests, seed=1, **job):
    jobs = "".join(json.dumps({"id": 1, "test": test, "seed": int(seed), "strategy": "mix", "log": False, **job}) + "\n"
                   for test in tests)
    runs = [json.loads(line)["run"] for line in output_of(program[0], "--worker", *program[1:], given=jobs).splitlines()]
    assert len(runs) == len(tests)
    return runs


def races_of(run):
    return [warning for warning in run["warnings"] if warning.startswith("data race")]


class Reports(unittest.TestCase):
    def witness_of(self, lab, name):
        """Returns the program with the known bug, the test, the seed, and the report."""
        [file] = [path for top in ("", "electives/") for path in ROOT.glob(f"{top}tests/{lab}/known_bugs/{name}*.bug")]
        test, seed = re.search(r"^Witness: (\S+) (\d+)", file.read_text(), re.MULTILINE).groups()
        program = program_for(built(file.stem)[0])
        [run] = runs_of(program, [test], seed)
        self.assertLessEqual(run["report"].count("\n"), 60, run["report"])
        kinds = {section["kind"] for section in run["sections"]}
        self.assertIn("message", kinds)
        if run["verdict"] != "liveness":  # long waits explain only missing progress
            self.assertNotIn("fibers", kinds)
        return program, test, seed, run["report"]

    def test_two_votes_are_told_once_and_blame_no_lock(self):
        report = self.witness_of("raft", "E02_votes")[-1]
        self.assertRegex(report, r"(?s)what happened:.* gets RequestVote from .*replies: term=\d+ vote_granted=true")
        self.assertNotIn("RequestVote (raft/election.cc", report)
        self.assertNotIn("Our guess:", report)

    def test_a_stalled_run_shows_only_the_code_that_its_diagnosis_names(self):
        report = self.witness_of("raft", "E34_leader")[-1]
        # Quotes raft: `AskForVote`, `CallAppendEntries`
        self.assertRegex(report, r"(?s)what happened:.* sends RequestVote .* AskForVote \(raft/election.cc:")
        for bystander in ("GetState (", "CallAppendEntries (", "raft/server.h"):
            self.assertNotIn(bystander, report)

    def test_a_wrong_vote_is_not_blamed_on_the_timer(self):
        for bug, test, rule in (("E62_each_old_request_gets_a_vote", "Raft2A.RefusedVotesDelayNobody", "raft.old-term"),
                                ("E02_votes_for_everybody", "Raft2A.RivalsDelayNobody", "raft.one-vote"),
                                ("E28_every_log_is_up_to_date", "Raft2B.RefusedNewTerms", "raft.up-to-date")):
            with self.subTest(test):
                [run] = runs_of(program_for(built(bug)[0]), [test], stop_at="outcome")
                self.assertEqual({each["rule"]["id"] for each in (run, *run["behind"])}, {rule})

    def test_an_early_election_is_blamed_by_the_measured_silence(self) -> None:
        for bug, rule, words in (("AF1_heartbeats_back_off", "raft.heartbeat-rate", r"no heartbeat for \d{3} ms"),
                                 ("E21_only_success_resets_timer", "raft.timer-reset", r"only [\d.]+ ms after")):
            with self.subTest(bug):
                [run] = runs_of(program_for(built(bug)[0]), ["Raft2B.RefusedEntriesKeepFollower"])
                self.assertEqual(run["rule"]["id"], rule)
                self.assertRegex(run["message"], words)

    def test_a_write_that_is_done_twice_shows_its_calls(self):
        report = " ".join(self.witness_of("kvraft", "K01_no_duplicate")[-1].split())
        self.assertRegex(report, r"what the judge saw:.*client \d+'s .* called .* what happened: .* gets Get from client")

    def test_the_story_follows_the_write_of_the_headline_and_ends_at_the_read(self):
        program = self.witness_of("kvraft", "K01_no_duplicate")[0]
        for seed in range(1, 5):
            [run] = runs_of(program, ["Kv3A.UnreliableOneKey"], seed)
            story = run["report"].partition("what happened:")[2]
            written = set(re.findall(r'Append\(".*?", (".*?")\)', run["message"]))
            self.assertEqual(len(written), 1, run["report"])
            self.assertEqual(written, set(re.findall(r'kind=kAppend key=\S+ value=(\S+)', story)), run["report"])
            self.assertIn("gets Get from client", max(re.findall(r"(?m)^ +\d+\.\d{3}s .*", story)))

    def test_a_wrong_read_shows_the_restarts_before_it_and_no_later_ones(self):
        program = self.witness_of("kvraft", "K07_duplicates")[0]
        [run] = runs_of(program, ["Kv3B.SnapshotUnreliableRecoverConcurrentPartition"])
        read = float(re.findall(r"([\d.]+)s n\d+ gets Get from client", run["report"])[-1])
        restarts = re.findall(r"restarted at ([\d.]+) s", run["report"])
        self.assertTrue(restarts, run["report"])
        self.assertLess(max(map(float, restarts)), read, run["report"])

    def test_a_failure_in_a_sweep_names_its_deviation(self):
        report = " ".join(self.witness_of("kvraft", "K15_term")[-1].split())
        self.assertRegex(report, r"deviation: a fiber of n\d stops .* raft/\w+.cc:\d+")

    def test_lab_s_has_a_story(self):
        program, test, seed, _ = self.witness_of("storage", "D01_")
        story = output_of(*program, "--explain", test, "--seed", seed)
        self.assertGreater(len(re.findall(r"(?m)^ . +\d+\.\d{3}  ", story)), 2, story)


class Races(unittest.TestCase):
    TESTS = ["Raft2A.ReElection"]

    @classmethod
    def setUpClass(cls):
        [cls.library] = built("--zoo", Path(__file__).parent / "zoo")
        cls.program = program_for(cls.library)

    def test_a_race_is_one_warning_and_does_not_change_the_run(self):
        [plain], [watched] = (runs_of(self.program, self.TESTS, finds_races=finds) for finds in (False, True))
        self.assertEqual((watched["verdict"], watched["hash"]), ("pass", plain["hash"]))
        self.assertEqual(races_of(plain), [])
        [race] = races_of(watched)
        self.assertRegex(race, r"reads, and holds no lock:\n +raft/raft.cc:\d+ raft::Raft::GetState")
        self.assertRegex(race, r"writes, and holds the mutex locked at raft/\w+.cc:\d+")

    def test_isolated_servers_have_the_same_race(self):
        judge = [BUILD / "tests/raft_judge", "--node-host", BUILD / "tests/node_host", self.library]
        [run] = runs_of(judge, self.TESTS, finds_races=True)
        self.assertTrue(run["isolated"])
        self.assertIn("raft::Raft::GetState", "".join(races_of(run)))

    def test_as_a_rule_it_is_conduct_and_its_command_replays_it(self):
        [run] = runs_of(self.program, self.TESTS, finds_races=True, race_is_rule=True)
        self.assertEqual((run["rule"]["id"], run["is_excused"], run["stop_at"]), ("run.no-race", True, "run.no-race"))
        self.assertRegex(run["report"], r"(?s)raft/raft.cc:\d+ raft::Raft::GetState.*--seed 1 --stop-at run.no-race")
        [strict] = runs_of(self.program, self.TESTS, finds_races=True, race_is_rule=True, is_strict=True)
        self.assertEqual((strict["rule"]["id"], strict["is_excused"]), ("run.no-race", False))

    def test_a_replay_fails_unless_the_race_is_a_warning(self):
        for verb, words, code in (("--replay", [], 1), ("--explain", [], 1), ("--replay", ["--races", "warning"], 0),
                                  ("--replay", ["--races", "warning", "--stop-at", "run.no-race"], 1)):
            with self.subTest(verb=verb, words=words):
                done = subprocess.run([*self.program, verb, *self.TESTS, "--seed", "1", *words],
                                      stdout=subprocess.PIPE, text=True, check=False)
                self.assertEqual((done.returncode, "rule run.no-race" in done.stdout), (code, code == 1))
                self.assertIn("raft::Raft::GetState", done.stdout)


class Variants(unittest.TestCase):
    def test_no_variant_has_a_race_or_a_memory_error(self):
        libraries = built("variant-*")
        self.assertGreater(len(libraries), 8)
        for library in libraries:
            program = program_for(library)
            tests = [json.loads(line)["name"] for line in output_of(program[0], "--list").splitlines()]
            tests = [test for test in tests if re.search(r"Windows|Swarm|^(Kv1|Lock1|Job|LogS)", test)]
            for seed in range(1, 6 if "seeded" in library else 2):
                with self.subTest(library=library, seed=seed), mock.patch.dict(os.environ, RAFTLAB_DRAW=str(seed)):
                    runs = runs_of(program, tests, seed, finds_races=True, race_is_rule=True)
                    self.assertEqual([warning["text"] for run in runs for warning in run["warning_records"]
                                      if warning["kind"] in ("race", "memory-error")], [])


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1] + sys.argv[3:])
