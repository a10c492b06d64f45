#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""Each shipped scenario finds the known bug that it is about, and no scenario accuses a correct solution."""

import tarfile
import unittest

from handout.labs import ROOT
from handout.layout import matching
from selftest.scenarios.player import Player
from selftest.scenarios.random_steps import random_scenario, random_steps

SHIPPED = {path.stem: (path.parents[1].name, path.read_text()) for path in matching(ROOT, "tests/*/play/*.play")}
BUGS = {"split-vote": ("E02", "raft.one-vote"),
        "old-leader": ("R01", "raft.old-term"),
        "log-repair": ("R09", "raft.same-entry"),
        "figure8": ("R14", "raft.commit-own-term"),
        "snapshot": ("S33", "raft.apply-order"),
        "stale-read": ("K11", "kv.linearizable"),
        "repeated-request": ("K01", "kv.linearizable"),
        "two-proposers": ("Y07", "paxos.highest-ballot")}
# For each lab's folder, the `lab` line and the options of random scenarios.
HEADERS = {"raft": [("2", ""), ("2", "snapshots"), ("2", "steady"), ("2", "snapshots steady"), ("2", "symptoms")],
           "kvraft": [("3", ""), ("3", "snapshots"), ("3", "symptoms")],
           "paxos": [("P", ""), ("PC", ""), ("PC", "snapshots")]}


def shipped_of(lab):
    return {name: text for name, (folder, text) in SHIPPED.items() if folder == lab}


def takeover_of(run, lab):
    """Returns a scenario that takes this run of a test over, at the latest in its middle."""
    seed = run["seed"]
    moment = min(400 + seed % 8 * 300, int(run["virtual_seconds"] * 1000 / 2))
    # The random steps name three servers.
    steps = (random_steps(lab, seed, clients=1, count=40) if run["servers"] >= 3 else
             "try crash n0\nrun 400ms\ntry restart n0\nheal\nrun 1s")
    return f"from {run['test']} seed {seed} at {moment}ms\n{steps}"


class Case(unittest.TestCase):
    def assert_pass(self, runs):
        failed = [run["report"] or run["message"] for run in runs if run["verdict"] != "pass"]
        self.assertFalse(len(failed), f"of {len(runs)} runs; the first:\n{''.join(failed[:1])}")

    def check_shipped_on_reference(self, seeds):
        for name, (lab, text) in SHIPPED.items():
            with self.subTest(name):
                runs = Player(lab).run([text], seeds)
                self.assert_pass(runs)
                self.assertEqual([note for run in runs for note in run["notes"]], [], "it has stopped early")

    def check_random_on_reference(self, count):
        for lab, headers in HEADERS.items():
            for place, header in enumerate(headers):
                with self.subTest(header):
                    texts = [random_scenario(*header, place * count + number) for number in range(count)]
                    runs = Player(lab).run(texts, [place + 1])
                    self.assert_pass(runs)
                    self.assertGreater(sum(run["rpcs"] for run in runs), 20 * count, "too few steps have fitted")


class Everyday(Case):
    def test_each_shipped_scenario_is_about_a_known_bug(self):
        self.assertEqual(SHIPPED.keys(), BUGS.keys())

    def test_the_reference_passes_the_shipped_scenarios(self):
        self.check_shipped_on_reference([1, 2])

    def test_the_reference_passes_the_scenarios_of_earlier_releases(self):
        played = 0
        for sample in ROOT.glob("selftest/releases/samples/scenarios-*.tar.xz"):
            with tarfile.open(sample) as archive:
                for member in archive:
                    self.assert_pass(Player(member.name.split("/")[1]).run([archive.extractfile(member).read()]))
                    played += 1
        self.assertGreaterEqual(played, 8)

    def test_the_reference_passes_random_scenarios(self):
        self.check_random_on_reference(3)

    def test_the_bug_of_figure_8_is_reported_by_steps(self):
        text = SHIPPED["figure8"][1]
        to_the_damage = "option symptoms\n" + text.replace("stop if", "# stop if")
        rule, damage = Player("raft", "R14").run([text, to_the_damage])
        self.assertEqual(rule["rule"]["id"], "raft.commit-own-term")
        self.assertRegex(rule["report"], r"^safety: .* in step 14\n")
        self.assertIn("(s0.play:27: replicate n0 to n1 n2)", rule["report"])
        self.assertIn("in step 14", rule["message"])
        self.assertRegex(damage["report"], r"^safety: .* in step 20\n")


class Long(Case):
    def test_the_reference_passes_the_shipped_scenarios(self):
        self.check_shipped_on_reference(range(1, 101))

    def test_the_reference_passes_random_scenarios(self):
        self.check_random_on_reference(200)

    def test_each_shipped_scenario_finds_its_bug_with_each_seed(self):
        for name, (bug, rule) in BUGS.items():
            with self.subTest(name):
                lab, text = SHIPPED[name]
                self.assertEqual([run["rule"]["id"] for run in Player(lab, bug).run([text], range(1, 6))], [rule] * 5)

    def test_drawn_designs_fit_the_shipped_scenarios(self):
        with_no_op = 0
        for lab in HEADERS:
            player, texts = Player(lab, f"seeded_{lab}"), shipped_of(lab)
            for draw in range(1, 61):
                for name, run in zip(texts, player.run(list(texts.values()), [draw], draw)):
                    with_no_op += any("no-op" in note for note in run["notes"])
                    with self.subTest(name, draw=draw):
                        self.assert_pass([run])
        self.assertIn(with_no_op, range(10, 50))

    def test_variants_with_other_structures_pass(self):
        for lab, variant in (("raft", "etcd_style"), ("raft", "polling_ticker"), ("raft", "standard_threads"),
                             ("kvraft", "read_index")):
            with self.subTest(variant):
                drawn = [random_scenario(*HEADERS[lab][1], number) for number in range(5)]
                self.assert_pass(Player(lab, variant).run([*shipped_of(lab).values(), *drawn], [1, 2, 3]))

    def test_drawn_designs_pass_random_scenarios(self):
        for lab, headers in HEADERS.items():
            player = Player(lab, f"seeded_{lab}")
            for draw in range(1, 201):
                with self.subTest(lab, draw=draw):
                    self.assert_pass(player.run([random_scenario(*headers[draw % len(headers)], draw)], [draw], draw))

    def test_a_takeover_overlooks_what_the_tests_run_has_overlooked(self):
        takeover = "from Raft2A.ManyElections seed 1 at 1.1s"
        plain, overlooking = Player("raft", "E13").run([takeover, takeover + " stop-at outcome"])
        self.assertEqual((plain["rule"]["id"], overlooking["verdict"]), ("raft.one-vote", "pass"))

    def test_each_graded_test_can_be_taken_over(self):
        for lab, headers in HEADERS.items():
            player = Player(lab)
            tests = player.tester.ask("--list")
            self.assertTrue(tests)
            own_runs = player.tester.run((test["name"], seed) for seed, test in enumerate(tests))
            texts = [takeover_of(run, "PC" if test["stage"] == "PC" else headers[0][0])
                     for test, run in zip(tests, own_runs, strict=True)]
            for test, run in zip(tests, player.run(texts), strict=True):
                with self.subTest(test["name"]):
                    self.assert_pass([run])


if __name__ == "__main__":
    unittest.main()
