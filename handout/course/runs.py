# Part of Raftlab, under the MIT License (see LICENSE).
"""Runs a course's tests in a test program, by the lines of tests/harness/run_record.h."""

import json
import os
import subprocess
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from pathlib import Path

from handout.course.model import Course
from handout.course.scenarios import SUFFIX as SCENARIO
from handout.labs import Lab, stages_of
from handout.machine import RUN_BYTES, jobs_that_fit
from handout.problem import Problem, say

USUAL_SEEDS = 20  # as in a grading


@dataclass(frozen=True)
class Run:
    test: str
    seed: int
    verdict: str  # "pass", "skip", "framework-fault", or the kind of a failure
    message: str


def run_tests(program: Path, tests: list[str], seeds: Iterable[int], settings: Mapping[str, str] = {}) -> list[Run]:
    """`settings` are added to the environment."""
    pairs = [(test, seed) for seed in seeds for test in tests]
    jobs = "".join(json.dumps({"id": number, "test": test, "seed": seed, "strategy": "mix", "log": False}) + "\n"
                   for number, (test, seed) in enumerate(pairs))
    done = subprocess.run([str(program), "--worker", "--jobs", str(jobs_that_fit(RUN_BYTES))], input=jobs, check=False,
                          capture_output=True, encoding="utf-8", errors="replace", env={**os.environ, **settings})
    answers = {answer["id"]: answer["run"] for answer in map(json.loads, filter(None, done.stdout.split("\n")))}
    if len(answers) < len(pairs):
        raise Problem(f"{program} exited early, with exit code {done.returncode}: {done.stderr[-500:]}")
    return [Run(*pair, answers[number]["verdict"], answers[number]["message"]) for number, pair in enumerate(pairs)]


def try_public_tests(course: Course, build: Path, labs: list[Lab]) -> None:
    """Warns of each released test of the course that the reference fails. `build` is that of the course's site."""
    stages = [stage for stage in stages_of(labs) if stage in course.released]
    for test in course.tests:
        if test.path not in course.files or test.hidden or test.stage not in stages:
            continue
        runs = run_tests(build / f"{Path(test.path).parent}_tests", [test.name], range(1, USUAL_SEEDS + 1))
        if failed := [run for run in runs if run.verdict not in ("pass", "skip")]:
            say(f"WARNING: the reference solution fails your public test {test.name} with {len(failed)} of "
                f"{len(runs)} seeds; seed {failed[0].seed}: {failed[0].message.rstrip('.')}.")


def try_scenarios(course: Course, programs: Mapping[str, Path]) -> None:
    """No compiler checks a scenario, so each is played once on our solution before it may grade anybody.

    `programs` has the test program of each lab, by the lab's folder.
    """
    for lab, program in programs.items():
        paths = {test.name: test.path for test in course.tests
                 if test.path.startswith(f"tests/{lab}/") and test.path.endswith(SCENARIO)}
        for run in run_tests(program, list(paths), [1]) if paths else []:
            if run.verdict == "framework-fault":  # the message begins with the file's name and line
                raise Problem(f"{(course.folder / paths[run.test]).parent}/{run.message.rstrip('.')}.")
            if run.verdict != "pass":
                say(f"WARNING: our solution does not pass {run.test} with seed 1: {run.message.rstrip('.')}.")
