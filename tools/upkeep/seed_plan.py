# Part of Raftlab, under the MIT License (see LICENSE).
"""Fits the seed plan to the kill rates, and writes tests/LAB/seeds.csv. tools/runner/seed_plan.h reads it."""

import csv
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

from handout.course.runs import USUAL_SEEDS
from handout.files import read_text
from handout.labs import Lab
from handout.manual.costs import first_runs
from handout.manual.finished import Finished
from handout.manual.runs import public_tests
from tools.upkeep.kill_rates import Bug, known_bugs, rates_file

_FEWEST_SEEDS = 3
# A quarter of the promised 1 in 50, because the rates come from small samples.
_MOST_ESCAPE = 1 / 200
# A stage may cost as much as this many seeds for each test, unless its bugs need more.
_PASSES = 4.5
# Each test is taken to be the only killer of this many unknown bugs, whose rates are anywhere from 0 to 1.
_UNKNOWN_BUGS = 0.02
_EVENTS_OF_A_START = 300  # starting a run and its servers costs about as much


@dataclass(frozen=True)
class Test:
    name: str
    cost: int
    variants: int = 0


def fit(tests: Sequence[Test], bugs: Sequence[Bug]) -> dict[str, int]:
    """Plans one stage. Adds one seed at a time, wherever it prevents the most escapes for its cost."""
    seeds = {test.name: max(_FEWEST_SEEDS, test.variants) for test in tests}

    def add_best(among: Sequence[Bug], unknown_bugs: float) -> bool:
        def gain(test: Test) -> float:
            count = seeds[test.name]
            known = sum(bug.escape(seeds) * bug.rates[test.name]
                        for bug in among if test.name in bug.rates and not bug.is_watched)
            unknown = unknown_bugs / ((count + 1) * (count + 2))
            return (known + unknown) / test.cost if count < USUAL_SEEDS else 0

        best = max(tests, key=gain)
        has_gain = gain(best) > 0
        seeds[best.name] += has_gain
        return has_gain

    while add_best([bug for bug in bugs if bug.escape(seeds) > _MOST_ESCAPE], 0):
        pass
    budget = _PASSES * sum(test.cost for test in tests)
    while sum(test.cost * seeds[test.name] for test in tests) < budget and add_best(bugs, _UNKNOWN_BUGS):
        pass
    return seeds


def plan_file(lab: Lab) -> Path:
    return lab.home / "tests" / lab.folder / "seeds.csv"


def read_plan(lab: Lab) -> dict[str, int]:
    rows = csv.DictReader(read_text(plan_file(lab)).splitlines() if plan_file(lab).exists() else [])
    return {row["test"]: int(row["seeds"]) for row in rows}


def update_plan(build: Path, lab: Lab, finished: Finished) -> bool:
    inputs = [build / f"tests/{lab.folder}_tests", rates_file(lab), Path(__file__)]
    return rates_file(lab).exists() and finished.update(plan_file(lab), inputs, lambda: _plan_text(build, lab))


def _plan_text(build: Path, lab: Lab) -> str:
    """A test without a row gets all seeds: a hidden one, and all of a stage in which a known bug lacks rates."""
    listed = public_tests(build, lab)
    answers = first_runs(build, lab, [test["name"] for test in listed])
    bugs = known_bugs(lab)
    rows = ["test,seeds\n"]
    for stage in lab.stages:
        of_stage = [bug for bug in bugs if bug.stage == stage]
        if not of_stage or not all(bug.rates for bug in of_stage):
            continue
        tests = [Test(test["name"], _EVENTS_OF_A_START + answer["run"]["events"], answer["variants"])
                 for test, answer in zip(listed, answers) if test["stage"] == stage]
        rows += [f"{test},{seeds}\n" for test, seeds in fit(tests, of_stage).items()]
    return "".join(rows)
