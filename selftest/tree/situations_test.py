#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""usage: situations_test.py LAB TEST_PROGRAM [--all]

The reference's runs reach the situations of a lab (sim/world/situation.h). Also lists the pairs of features that no
run has. A test gets further seeds only while they may bring something that is missing. With --all, each test gets all
default seeds, and the output has the number of runs for each situation.
"""

import itertools
import json
import re
import subprocess
import sys
import tempfile
from collections import Counter, namedtuple
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT))

from handout.layout import graded_sources  # noqa: E402

DEFAULT_SEEDS = range(1, 11)
SITUATIONS = range(30, 61)  # in one lab
MIXERS = 8
# These faults cannot meet a lab, because its page rules them out.
RULED_OUT = {"kvserver": {"fault.restart", "fault.crash-in-step"}}

Run = namedtuple("Run", "test stage seed verdict reached")


def lines_of(*command, given=""):
    output = subprocess.run(command, input=given, stdout=subprocess.PIPE, text=True, check=True).stdout
    return [json.loads(line) for line in output.splitlines()]


def run_tests(program, tests, seed):
    jobs = "".join(json.dumps({"id": i, "test": test["name"], "seed": seed, "strategy": "mix", "log": False}) + "\n"
                   for i, test in enumerate(tests))
    with tempfile.NamedTemporaryFile("r") as file:
        answers = lines_of(program, "--worker", "--reached", file.name, given=jobs)
        reached = {row["test"]: set(row["ids"]) for row in map(json.loads, file)}
    return [Run(test["name"], test["stage"], seed, answer["run"]["verdict"], reached[test["name"]])
            for answer in answers for test in [tests[answer["id"]]]]


def directed_tests(lab):
    return {".".join(test) for path in graded_sources(ROOT, lab).values() if "_directed" in path.name
            for test in re.findall(r"^LAB_TEST\(\s*(\w+),\s*(\w+)", path.read_text(), re.MULTILINE)}


def faults_of_table(lab, situations, tests):
    own = [situation for situation in situations if situation["stage"]]
    count = sum(not situation["id"].startswith("pair.") for situation in own)  # tests/raft/support/faults/crossings.h
    if count not in SITUATIONS:
        yield f"the lab has {count} situations, and needs {SITUATIONS[0]} to {SITUATIONS[-1]}"
    yield from (f"two situations have the id {id}" for id, n in Counter(s["id"] for s in situations).items() if n > 1)
    aiming = {test for situation in own for test in situation["tests"]}
    names = {test["name"] for test in tests}
    yield from (f"a situation names {test}, which is no test" for test in sorted(aiming - names))
    yield from (f"no situation names the directed test {test}" for test in sorted(directed_tests(lab) & names - aiming))


def skipping(runs):
    return {run.test for run in runs} - {run.test for run in runs if run.verdict != "skip"}


def missed_aims(situations, runs):
    for situation in situations:
        for test in situation["tests"]:
            missed = [run.seed for run in runs
                      if run.test == test and run.verdict == "pass" and situation["id"] not in run.reached]
            if missed:
                yield f"{test} passes without reaching {situation['id']}, with the seeds {missed}"
            if test in skipping(runs):
                yield f"{test} skips all its runs, so it never reaches {situation['id']}"


def unreached(situations, runs):
    return [situation for situation in situations
            if not any(situation["id"] in run.reached and situation["stage"] in ("", run.stage) for run in runs)]


def pairs_apart(situations, runs):
    features = [situation["id"] for situation in situations if situation["is_feature"]]
    return [pair for pair in itertools.combinations(features, 2) if not any(set(pair) <= run.reached for run in runs)]


def worth_another_seed(situations, tests, runs):
    """Returns the skipped tests, and those of stages with an unreached situation. The tests with the most features may combine more."""
    stages = {situation["stage"] for situation in unreached(situations, runs)}
    features = {situation["id"] for situation in situations if situation["is_feature"]}
    richest = list(dict.fromkeys(run.test for run in sorted(runs, key=lambda run: -len(run.reached & features))))
    mixers = richest[:MIXERS] if pairs_apart(situations, runs) else []
    return [test for test in tests if stages & {"", test["stage"]} or test["name"] in {*mixers, *skipping(runs)}]


def main(lab, program, *flags):
    tests = lines_of(program, "--list")
    stages = {test["stage"] for test in tests}
    situations = [situation for situation in lines_of(program, "--list-situations")
                  if situation["stage"] in stages | {""} and situation["id"] not in RULED_OUT.get(lab, ())]
    runs = []
    for seed in DEFAULT_SEEDS:
        runs += run_tests(program, tests if "--all" in flags or not runs else worth_another_seed(situations, tests, runs), seed)

    if "--all" in flags:
        for situation in situations:
            reaching = [run for run in runs if situation["id"] in run.reached and situation["stage"] in ("", run.stage)]
            print(f"{situation['stage']:2} {situation['id']}: {len(reaching)} runs of {len({r.test for r in reaching})} tests")
    print(f"{len(situations)} situations, {len(runs)} runs")
    for first, second in pairs_apart(situations, runs):
        print(f"none of these runs has both {first} and {second}")
    faults = [*faults_of_table(lab, situations, tests), *missed_aims(situations, runs),
              *(f"{run.test} fails with seed {run.seed}" for run in runs if run.verdict not in ("pass", "skip")),
              *(f"no test of {situation['stage'] or 'the lab'} reaches {situation['id']} with the default seeds"
                for situation in unreached(situations, runs))]
    for fault in faults:
        print("FAULT:", fault)
    return 1 if faults else 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
