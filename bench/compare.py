#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""Compares the cost of the tests in this checkout and in another one. Both need a release build.

  bench/compare.py OTHER [PASS...] [--seeds 5] [--tests N]

A pass runs each test once, with one seed. PASS is the folder of a lab, for servers in the run's own process, or
`isolated`, for stages 2A to 2D with locked-down servers. The default is all of them. The figures are CPU seconds for
one pass: the mean over the seeds of the user and system time of all processes. The two checkouts take turns, because
the speed of a machine changes. Bubblewrap is not used, since it hides the CPU time inside.
Fails if a test fails.
"""

import argparse
import collections
import dataclasses
import json
import pathlib
import resource
import subprocess
import sys

ROOT = pathlib.Path(__file__).resolve().parents[1]
ISOLATED = "isolated"
ISOLATED_STAGES = ("2A", "2B", "2C", "2D")
TURNS = 4  # of each checkout in a pass


def children_seconds() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


@dataclasses.dataclass
class Suite:
    """The tests of one pass in one checkout, and their cost so far."""

    command: list[str]
    tests: list[str]
    seconds: float = 0
    seconds_of_test: dict[str, float] = dataclasses.field(default_factory=lambda: collections.defaultdict(float))
    failures: list[str] = dataclasses.field(default_factory=list)

    def run(self, seed: int, turn: int) -> None:
        jobs = [{"id": 0, "test": test, "seed": seed, "strategy": "mix", "log": False} for test in self.tests[turn::TURNS]]
        before = children_seconds()
        answers = subprocess.check_output(self.command, input="".join(json.dumps(job) + "\n" for job in jobs), text=True)
        self.seconds += children_seconds() - before
        for run in (json.loads(line)["run"] for line in answers.splitlines()):
            self.seconds_of_test[run["test"]] += run["cpu_ms"] / 1000
            if run["verdict"] not in ("pass", "skip"):
                self.failures.append(f"{self.command[0]}: {run['test']}, seed {seed}: {run['message']}")


def find_suite(checkout: pathlib.Path, name: str) -> Suite:
    build = checkout / "build" / "release"
    program = build / "tests" / ("raft_judge" if name == ISOLATED else f"{name}_tests")
    host = [build / "tests" / "node_host", build / "raft" / "libraft_server.so"] if name == ISOLATED else []
    for file in [program, *host]:
        if not file.exists():
            sys.exit(f"There is no {file}. Build it, or name other passes.")
    hosting = ["--node-host", *map(str, host)] if host else []
    listed = map(json.loads, subprocess.check_output([str(program), "--list", *hosting], text=True).splitlines())
    tests = [test["name"] for test in listed if name != ISOLATED or test["stage"] in ISOLATED_STAGES]
    return Suite([str(program), "--worker", "--jobs", "1", *hosting], tests)


def measure(ours: Suite, theirs: Suite, seeds: int) -> None:
    for seed in range(1, seeds + 1):
        for turn in range(TURNS):
            for suite in (ours, theirs) if (seed + turn) % 2 else (theirs, ours):
                suite.run(seed, turn)


def print_row(name: str, theirs: float, ours: float) -> None:
    ratio = f"{ours / theirs:6.2f}" if theirs else ""
    print(f"{name:44} {theirs:7.3f} {ours:7.3f} {ratio}", flush=True)


def main() -> int:
    passes = [*sorted(manifest.parent.name for top in ("", "electives/") for manifest in ROOT.glob(f"{top}*/lab.json")), ISOLATED]
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("other", type=pathlib.Path, metavar="OTHER", help="the root of the other checkout")
    parser.add_argument("passes", nargs="*", metavar="PASS", help=", ".join(passes))
    parser.add_argument("--seeds", type=int, default=5, help="use the seeds from 1 to this number")
    parser.add_argument("--tests", type=int, default=0, metavar="N",
                        help="also show the N most expensive tests, with the time of the run's own process")
    options = parser.parse_args()
    if options.seeds < 1:
        parser.error("--seeds must be at least 1")
    pairs = {name: (find_suite(ROOT, name), find_suite(options.other.resolve(), name)) for name in options.passes or passes}
    failures: list[str] = []
    print(f"{'CPU seconds of one pass':44} {'other':>7} {'this':>7} {'ratio':>6}")
    for name, (ours, theirs) in pairs.items():
        measure(ours, theirs, options.seeds)
        print_row(name, theirs.seconds / options.seeds, ours.seconds / options.seeds)
        for test, seconds in sorted(ours.seconds_of_test.items(), key=lambda entry: -entry[1])[:options.tests]:
            print_row(f"  {test}", theirs.seconds_of_test[test] / options.seeds, seconds / options.seeds)
        failures += theirs.failures + ours.failures
    for failure in failures:
        print(f"failed, so the figures mean little: {failure}")
    return 1 if failures else 0


if __name__ == "__main__":
    sys.exit(main())
