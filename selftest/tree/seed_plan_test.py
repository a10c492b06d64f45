# Part of Raftlab, under the MIT License (see LICENSE).
"""The stored seed plan keeps the promises of docs/points.md, and the fit spends its seeds where they find bugs."""

import csv
import sys
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2]))
from handout.files import read_text  # noqa: E402
from handout.labs import ROOT, load_labs  # noqa: E402
from handout.manual.costs import costs_file  # noqa: E402
from tools.install.package.sources import Sources, students_tree  # noqa: E402
from tools.upkeep import seed_plan  # noqa: E402
from tools.upkeep.kill_rates import Bug, known_bugs  # noqa: E402

LABS = [lab for lab in load_labs(ROOT) if lab.core]
REMEDY = "run ./lab mutants --rates and ./lab generate, or sharpen the bug's directed test"


class StoredPlanTest(unittest.TestCase):
    def test_each_test_of_the_core_has_3_to_20_seeds(self):
        for lab in LABS:
            plan = seed_plan.read_plan(lab)
            tests = [row["test"] for row in csv.DictReader(read_text(costs_file(lab)).splitlines())]
            self.assertLessEqual(plan.keys(), set(tests))
            for test in tests:
                if test.partition(".")[0][-2:] in lab.core:
                    self.assertIn(plan.get(test), range(3, 21), f"{test}: {REMEDY}")

    def test_known_bugs_of_the_core_seldom_escape(self):
        escapes = {bug.name: bug.escape(seed_plan.read_plan(lab))
                   for lab in LABS for bug in known_bugs(lab) if bug.stage in lab.core}
        self.assertGreater(len(escapes), 500)
        self.assertEqual({name: escape for name, escape in escapes.items() if escape > 1 / 50}, {}, REMEDY)
        self.assertLess(sum(escapes.values()), 0.4)

    def test_students_get_the_same_plan(self):
        tree = students_tree(Sources(ROOT), "guided")
        for lab in LABS:
            self.assertEqual(tree[f"tests/{lab.folder}/seeds.csv"], read_text(seed_plan.plan_file(lab)))
        self.assertEqual([path for path in tree if "kill_rates" in path], [])


class FitTest(unittest.TestCase):
    TESTS = [seed_plan.Test("cheap", 1), seed_plan.Test("long", 1000), seed_plan.Test("other", 1000)]

    def test_a_rare_kill_gets_its_seeds_whatever_they_cost(self):
        bug = Bug("rare", "2A", {"long": 0.3})
        seeds = seed_plan.fit(self.TESTS, [bug])
        self.assertLess(bug.escape(seeds), 1 / 200)
        self.assertEqual(seeds["other"], 3)

    def test_the_cheaper_of_two_killers_gets_them(self):
        seeds = seed_plan.fit(self.TESTS, [Bug("rare", "2A", {"long": 0.3, "cheap": 0.3})])
        self.assertEqual(seeds["cheap"], 20)
        self.assertLess(seeds["long"], 6)

    def test_all_variants_run(self):
        self.assertEqual(seed_plan.fit([seed_plan.Test("sizes", 1000, variants=7)], []), {"sizes": 7})

    def test_more_seeds_do_not_help_against_a_race(self):
        self.assertEqual(Bug("race", "2A", {"long": 0.5}, is_watched=True).escape({"long": 20}), 0.5)


if __name__ == "__main__":
    unittest.main()
