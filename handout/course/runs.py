# Part of Raftlab, under the MIT License (see LICENSE).
"""Runs a course's tests in a test program, by the lines of tests/harness/run_record.h."""

import base64
import json
import os
import subprocess
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from pathlib import Path

from handout.course.judged_by import versions_of_tests
from handout.course.limits import limits_by_stage, stages_to_try
from handout.course.model import Course
from handout.course.site import sources_of
from handout.files import as_unicode, read_text, sha256_of, text_of, write_whole
from handout.machine import LIMITS, RUN_BYTES, jobs_that_fit
from handout.usage_error import UsageError, counted

USUAL_SEEDS = 20  # as in a grading


@dataclass(frozen=True)
class Run:
    test: str
    seed: int
    verdict: str  # "pass", "skip", "framework-fault", or the kind of a failure
    message: str
    rule: str  # the id of the violated one, if any


def run_tests(course: Course, program: Path, tests: list[str], seeds: Iterable[int],
              settings: Mapping[str, str] = {}) -> list[Run]:
    """The runs have the course's limits. `settings` are added to the environment."""
    environment = {**os.environ, LIMITS: json.dumps(course.limits), **settings}
    pairs = [(test, seed) for seed in seeds for test in tests]
    jobs = "".join(json.dumps({"id": number, "test": test, "seed": seed, "strategy": "mix", "log": False}) + "\n"
                   for number, (test, seed) in enumerate(pairs))
    done = subprocess.run([str(program), "--worker", "--jobs", str(jobs_that_fit(RUN_BYTES))], input=jobs, check=False,
                          capture_output=True, encoding="utf-8", errors="replace", env=environment)
    answers = {answer["id"]: answer["run"] for answer in map(json.loads, filter(None, done.stdout.split("\n")))}
    if len(answers) < len(pairs):
        raise UsageError(f"{program} exited early, with exit code {done.returncode}: {done.stderr[-500:]}")
    return [Run(*pair, answers[number]["verdict"], readable(answers[number]["message"]), answers[number]["rule"]["id"])
            for number, pair in enumerate(pairs)]


def readable(message: str | dict[str, str]) -> str:
    """A message may quote bytes that are not UTF-8, as from a scenario. A run's record has it in base64 then."""
    return message if isinstance(message, str) else as_unicode(text_of(base64.b64decode(message["base64"])))


def failure_of_reference(course: Course, build: Path, stages: list[str]) -> str:
    """Returns a sentence about the first test of the course in these stages that the reference does not pass, or "".

    `build` is that of the course's site. It records each passed test, which runs again only after a change.
    """
    versions = versions_of_tests(course)
    tests = [test for test in course.tests if test.name in versions and test.stage in stages]
    framework = sha256_of(repr(sorted(sources_of(course).items()))) if tests else ""
    limits = limits_by_stage(course)
    for test in tests:
        record, version = build / "passed" / test.name, f"{framework} {versions[test.name]} {limits[test.stage]}"
        program = build / test.program
        # A command builds only the labs that it needs.
        if not program.exists() or (record.exists() and read_text(record) == version):
            continue
        runs = run_tests(course, program, [test.name], range(1, USUAL_SEEDS + 1))
        if failure := _failure_in(runs, course.folder / test.path):
            return failure
        record.parent.mkdir(exist_ok=True)
        write_whole(record, version.encode())
    return ""


def missed_limit(course: Course, build: Path, stages: list[str], programs: Path | None = None) -> str:
    """Like failure_of_reference(), for Raftlab's tests under the course's limits.

    `build` remembers what has passed. It must have the tests' programs, unless `programs` names another build.
    """
    limits = limits_by_stage(course)
    stages = [stage for stage in stages_to_try(course) if stage in stages]
    framework = sha256_of(repr(sorted(sources_of(course).items()))) if stages else ""
    for stage in counted("trying the course's limits", stages):
        tests = [test for test in course.tests if test.stage == stage and test.path not in course.files]
        names = [test.name for test in tests]
        record, version = build / "passed" / stage, f"{framework} {limits[stage]} {names}"
        if not tests or (record.exists() and read_text(record) == version):
            continue
        program = (programs or build) / tests[0].program
        runs = run_tests(course, program, names, [1])  # most misses show at once
        if all(run.verdict in ("pass", "skip") for run in runs):
            runs += run_tests(course, program, names, range(2, USUAL_SEEDS + 1))
            lost = [run for name in names for run in _lost_runs([it for it in runs if it.test == name])]
        else:
            lost = [run for run in runs if run.verdict not in ("pass", "skip")]
        if lost:
            return _about_missed_limit(next((run for run in lost if run.rule in course.limits), lost[0]), course)
        record.parent.mkdir(exist_ok=True)
        write_whole(record, version.encode())
    return ""


def _about_missed_limit(run: Run, course: Course) -> str:
    what = f"misses your limit of {run.rule} in" if run.rule in course.limits else "loses points under your limits in"
    message = " ".join(run.message.split()).rstrip(".")
    return f"the reference solution {what} {run.test} (seed {run.seed}: {message}); loosen [limits] in course.toml."


def _lost_runs(runs: list[Run]) -> list[Run]:
    """For the runs of one test. Like the grader, it accepts skipped runs as long as half of the runs count."""
    failed = [run for run in runs if run.verdict not in ("pass", "skip")]
    skipped = [run for run in runs if run.verdict == "skip"]
    return failed or (skipped if 2 * len(skipped) > len(runs) else [])


def _failure_in(runs: list[Run], source: Path) -> str:
    if not (lost := _lost_runs(runs)):
        return ""
    failed = lost[0].verdict != "skip"
    message = " ".join(lost[0].message.split()).rstrip(".")
    if lost[0].verdict == "framework-fault" and message.startswith(source.name):  # a scenario's line is malformed
        return f"{source.parent}/{message}."
    return (f"the reference solution {'fails' if failed else 'skips'} your test {lost[0].test} with {len(lost)} of "
            f"{len(runs)} seeds (seed {lost[0].seed}: {message}); correct {source}, or drop the test in course.toml.")
