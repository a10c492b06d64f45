#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""The format of scenarios, the effect of their steps, and taking over a test's run (docs/scenarios.md)."""

import re
import unittest
from collections import Counter

from handout.course.runs import readable
from handout.labs import ROOT
from handout.own_tests import MOST_SCENARIO_BYTES, SCENARIO_LABS
from selftest.damage import damaged
from selftest.scenarios.player import LABS, Player, rows_of

RAFT = Player("raft")
MANUAL = (ROOT / "docs/scenarios.md").read_text()


def waiting_after(*steps):
    recording = RAFT.record("\n".join(steps))
    assert rows_of(recording, "ending")[0][0] == "pass", rows_of(recording, "ending")
    return sorted(name for *_, name in rows_of(recording, "waiting")[-1][1])


class Format(unittest.TestCase):
    def assert_failures(self, rule, cases):
        for (text, words), run in zip(cases.items(), RAFT.run(list(cases))):
            with self.subTest(text[:50]):
                self.assertEqual(run["rule"]["id"], rule)
                self.assertIn(words, run["message"])

    def test_a_file_as_people_save_it_gives_the_same_run(self):
        text = 'lab 2\nelect n0 by n1\nsubmit n0 "é#1"\ncut n2 | n0\nreplicate n0\nexpect applied "é#1" on n1\n'
        runs = RAFT.run([text, text.replace("\n", "\r\n"), text.replace("\n", "\r"), text.encode("utf-8-sig"),
                         text.encode("utf-16"), ("\ufeff" + text).encode("utf-16-be"), text.replace(" ", "\t"),
                         text.replace(" ", "\u00a0"), text.upper().replace("É", "é"), text.strip(),
                         text.replace("\n", '  # a "comment\n\n  '), text.replace(" | ", "|")])
        self.assertEqual({(run["verdict"], run["hash"]) for run in runs}, {("pass", runs[0]["hash"])})

    def test_a_step_as_people_type_it_gives_the_same_run(self):
        for plain, *others in (
                ("run 100ms", "run 100 ms", "Run 0.1 s", "run 100 milliseconds", "run 0.1sec"),
                ("deliver n0>n1", "deliver n0->n1", "deliver n0 -> n1", "deliver n0 > n1", "deliver n0→n1"),
                ("cut n0>n1", "cut n0 -> n1"),
                ("crash n1 n2", "crash n1, n2", "crash n1,n2", "crash n1 and n2", "crash n1 , n2"),
                ("cut n0 n1 | n2", "cut n0, n1 | n2"),
                ("heal n1", "Reconnect n1"),
                ("stand n1", "Stand for election n1", "stand n1 for election"),
                ("replicate n0\nexpect applied a on n1", "replicate n0\nExpect a applied on n1")):
            with self.subTest(plain):
                runs = RAFT.run([f"elect n0\nsubmit n0 a\n{step}\nrun 1s" for step in (plain, *others)])
                self.assertEqual({(run["verdict"], run["hash"]) for run in runs}, {("pass", runs[0]["hash"])})

    def test_a_step_that_may_pass_by_accident_gets_a_warning(self):
        cases = {"expect not applied a on n1 n2": "one of n1 n2",
                 "expect not applied A": 'no earlier step has given "A"',
                 "try submit n2 b\nexpect not applied b": 'no earlier step has given "b"',
                 "submit n0 b // first\nreplicate n0\nexpect applied first": "// begins no comment",
                 'submit n0 "//"\nexpect not applied a on n2\nexpect applied a on n0 n1': ""}
        runs = RAFT.run([f"elect n0\ncut n2\nsubmit n0 a\nreplicate n0\n{steps}" for steps in cases])
        for (steps, words), run in zip(cases.items(), runs):
            with self.subTest(steps):
                self.assertEqual((run["verdict"], len(run["warnings"])), ("pass", 1 if words else 0))
                self.assertIn(words, "".join(run["warnings"]))

    def test_a_mistake_gets_its_line_and_its_cause(self):
        self.assert_failures("play.format", {
            "crash n0\n\nelcet n0": ":3: there is no step `elcet`. Did you mean `elect`?",
            "sevrers 5\nlab 2": ":1: there is no step `sevrers`. Did you mean `servers`?",
            "expect laeder n0": "Did you mean `leader`?",
            "option snapshot": "Did you mean `snapshots`?",
            "from Raft2B.Bakup seed 1 at 1s": "Did you mean `Raft2B.Backup`?",
            "from Raft2B.Backup seed 1": "write it like",
            "seed": "write it like `seed 17`",
            "seed -1": "-1 is not a seed",
            "seed 1 strategy pkt": "Did you mean `pct`?",
            "seed 1\nfrom Raft2B.Backup seed 2 at 1s": "delete `seed`",
            "play 2\nwarp n0": ":1: the file has version 2",
            "lab 4": "no lab 4",
            "crash n3": "There are: n0 n1 n2",
            "elect n0 with n1": "Write `elect SERVER [by SERVER...]`",
            "timeout": "a word is missing",
            "timeout n0 n1": "`n1` is an extra argument",
            "deliver n0": "not a direction",
            "elect n0 // the first": "a comment begins with #",
            'submit n0 "a': "closing quote",
            'submit n0 ""': "cannot be empty",
            "stop if leader n0": "a sentence in quotes",
            "heal\nservers 5": ":2: `servers` belongs before the first step",
            b"\0\1\xff": "plain text",
            b"title caf\xe9\nhael": "Did you mean `heal`?"})

    def test_a_mistake_may_quote_bytes_that_are_not_utf_8(self):
        self.assertIn("there is no step `héal`", readable(RAFT.run([b"h\xe9al"])[0]["message"]))

    def test_a_damaged_file_is_played_or_gets_one_sentence(self):
        texts = list(damaged([
            'play 1\nlab 2D\ntitle Café\nservers 3\noption snapshots\nseed 7 strategy pct\nsay One.\nheal  # why\n',
            'elect n0\nsubmit n0 "a#1"\ncut n2 | n0\nreplicate n0\nrun 20 ms\nexpect applied "a#1" on n1\n',
            'timeout n1\ndeliver n1->n2\ndrop all\ncrash n0\nstop if leader n1 "It leads."\nexpect not leader n2\n',
            "from Raft2A.ReElection seed 1 at 0.1s strategy mix\nheal\n"], 200))
        outcomes = Counter()
        for text, run in zip(texts, RAFT.run(texts), strict=True):
            outcome = "pass" if run["verdict"] == "pass" else run["rule"]["id"]
            outcomes[outcome] += 1
            with self.subTest(text[:300]):
                self.assertRegex(outcome, r"^pass$|^play\.")
                if outcome == "play.format":
                    self.assertRegex(readable(run["message"]), r"\As\d+\.play(:\d+)?: .{10,}\Z")
        self.assertGreaterEqual(min(outcomes["pass"], outcomes["play.format"]), 20, outcomes)

    def test_the_header_names_exactly_the_stages_of_the_manifest(self):
        playable = [lab for lab in LABS.values() if (lab.home / "tests" / lab.folder / "play").is_dir()]
        self.assertEqual(re.findall(r"\b[0-9A-Z]\b", SCENARIO_LABS), sorted(lab.name for lab in playable))
        for lab in playable:
            *known, unknown = Player(lab.folder).run([f"lab {stage}" for stage in [*lab.stages, f"{lab.name}Z"]])
            self.assertEqual({run["verdict"] for run in known}, {"pass"})
            self.assertRegex(unknown["message"], f"no stage {lab.name}Z; lab {lab.name} has {' '.join(lab.stages)}$")

    def test_the_tools_and_the_player_take_files_of_the_same_size(self):
        largest = ("#" * 63 + "\n") * (MOST_SCENARIO_BYTES // 64)
        fits, too_large = RAFT.run([largest, largest + "\n"])
        self.assertEqual((fits["verdict"], too_large["rule"]["id"]), ("pass", "play.format"))

    def test_the_limits(self):
        self.assertEqual(RAFT.run(["servers 9\n" + "drop all\n" * 1000])[0]["verdict"], "pass")
        self.assert_failures("play.format", {
            "servers 10": "from 1 to 9", "run 61s": "at most 60s", "heal\n" * 1001: ":1001: a scenario has at most",
            "#" * 300_000: "256 KiB", "submit n0 " + "x" * 1000: "at most 1000 bytes"})

    def test_a_step_that_does_not_fit_fails_with_its_reason(self):
        self.assert_failures("play.fit", {
            "crash n0\n\ntimeout n0": "step 2 (s0.play:3: timeout n0) does not fit: n0 is down",
            "submit n0 a": "does not lead",
            "heartbeat n0": "does not lead",
            "deliver n0>n1": "no message waits",
            "timeout n0\ndrop n0>n1 RequestVot all": "Did you mean `RequestVote`?",
            "cut n1\nelect n0 by n1": "n0 is cut off from n1",
            "servers 5\nelect n0 by n1": "not a majority",
            "elect n0\nsubmit n0 a\nreplicate n0 to n1\nelect n2 by n1": "up to date",
            "from Raft2A.InitialElection seed 1 at 100s": "ends before"})

    def test_a_wrong_expectation_fails_with_the_fact(self):
        self.assert_failures("play.expect", {
            "expect leader n0": "n0 is in term 0, and does not lead",
            "elect n0\nexpect not term n1 1": "n1 is in term 1",
            "expect snapshot n0": "on no server",
            "elect n0\nsubmit n0 a\nreplicate n0 to n1\nexpect applied a on n1 n2": '"a" is applied on n0 n1'})

    def test_a_seed_in_the_header_replaces_that_of_the_command(self):
        free = {run["seed"]: run["hash"] for run in RAFT.run(["run 1s"], [1, 2, 7])}
        self.assertEqual(len(set(free.values())), 3)
        self.assertEqual({run["hash"] for run in RAFT.run(["seed 7  # as played\nrun 1s"], [1, 2])}, {free[7]})
        [fifo] = RAFT.run(["seed 1 strategy fifo\nrun 1s"], [2])
        self.assertIn(fifo["hash"], RAFT.replay("run 1s", "--strategy", "fifo"))

    def test_a_stop_says_why(self):
        [run] = RAFT.run(['stop if leader n0 "Too soon."\nelect n0\nstop if leader n0 "It leads."\nexpect leader n1'])
        self.assertEqual(run["verdict"], "pass")
        self.assertEqual(run["notes"], ["the scenario stops in step 3 (s0.play:3). It leads."])

    def test_the_manual_has_each_step_and_its_examples_pass(self):
        for lab in ("raft", "kvraft", "paxos"):
            [[rows]] = rows_of(Player(lab).record(""), "syntax")
            self.assertGreater(len(rows), 15)
            self.assertEqual([usage for _, usage, text in rows if f"| `{usage}` | {text} |" not in MANUAL], [])
        examples = re.findall(r"```text\n(play 1\n.*?)```", MANUAL, re.DOTALL)
        self.assertEqual([run["message"] for run in RAFT.run(examples)], ["", ""])


class Steps(unittest.TestCase):
    def test_only_the_named_clock_runs(self):
        self.assertEqual(waiting_after(*["timeout n0", "drop all"] * 20, "expect term n0 20", "expect term n1 0"), [])

    def test_single_messages(self):
        to_n1, to_n2 = "n0>n1 RequestVote", "n0>n2 RequestVote"
        for steps, waiting in (
                (["deliver n0>n1"], [to_n2, "n1>n0 RequestVote reply"]),
                (["drop n0>n1 Raft.requestvote", "expect term n1 0"], [to_n2]),
                (["duplicate n0>n1", "expect term n1 1"], [to_n1, to_n2]),
                (["timeout n0", "drop n0>n2 all"], [to_n1, to_n1 + " @2"]),
                (["timeout n0", "deliver n0>n1 @2", "expect term n1 2", "drop all"], []),
                (["hold n0>n1", "cut n1", "run 10ms", "settle", "drop all"], [to_n1]),
                (["hold all", "release all", "settle", "expect leader n0"], []),
                (["cut n0>n1", "cut n2>n0"], [to_n2]),
                (["crash n0", "restart n1"], [to_n2]),
                (["pause n1", "deliver n0>n1"], [to_n2]),
                (["pause n1", "deliver n0>n1", "resume n1"], [to_n2, "n1>n0 RequestVote reply"])):
            with self.subTest(steps):
                self.assertEqual(waiting_after("timeout n0", *steps), waiting)

    def test_a_heartbeat(self):
        self.assertEqual(waiting_after("elect n0", "drop all", "heartbeat n0", "drop n0>n2 all"),
                         ["n0>n1 AppendEntries"])

    @unittest.skipUnless(RAFT.plugin.exists(), "this build has no libdw")
    def test_variables_have_the_times_of_the_log(self):
        text = "timeout n1\ndrop all\ntimeout n0\ndrop all\ntimeout n2"  # the clock of n2 falls behind
        stands = next(line.nanos for line in RAFT.record(text).lines if line.machine == 2 and line.topic == "SEND")
        shown = RAFT.replay(text, "--var", "deadline", "--node", "2", "--from", f"{stands / 1e9 - 0.01:.3f}")
        self.assertRegex(shown, r"deadline_: (now|[\d.]+ ms ago) -> in \d{3} ms")
        for moment in ([], [f"{stands / 1e9 - 0.1:.3f}"]):
            state = RAFT.replay(text, "--state", *moment, "--var", "deadline", "--node", "1")
            self.assertRegex(state, r"= in \d{3} ms")

    def test_a_single_server(self):
        self.assertEqual(waiting_after("servers 1", "elect n0", "submit n0 a", "replicate n0", "expect applied a"), [])


class Takeover(unittest.TestCase):
    def test_the_run_is_the_tests_until_then_whatever_the_seed_and_the_test_stops(self):
        moment = 1_500_000_000

        def events(recording, is_wanted):
            return [(line.nanos, line.machine, line.text) for line in recording.lines if is_wanted(line)]

        def is_later_act_of_test(line):
            return line.nanos > moment + 10_000_000 and line.topic in ("CMND", "CRSH", "NETW", "BOOT")

        original = RAFT.tester.record("Raft2C.Persist1", 7)
        taken = RAFT.record(f"from Raft2C.Persist1 seed 7 at {moment}ns\nrun 3s", seed=2)
        before = events(original, lambda line: line.nanos <= moment)
        self.assertGreater(len(before), 50)
        self.assertEqual(events(taken, lambda line: line.nanos <= moment), before)
        self.assertTrue(events(original, is_later_act_of_test))
        self.assertEqual(events(taken, is_later_act_of_test), [])
        self.assertEqual(rows_of(taken, "ending")[0][:2], ["pass", 1])


if __name__ == "__main__":
    unittest.main()
