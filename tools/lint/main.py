#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""Runs the linters on all source files that are not in tools/lint/exempt.txt. See selftest/checks.md."""

import itertools
import os
import re
import shutil
import subprocess
import sys
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, replace
from pathlib import Path

from handout.machine import COMPILER_BYTES, jobs_that_fit
from handout.usage_error import UsageError, Progress
from tools.launcher.command_line import read_own
from tools.lint.batches import batches_of, find_suspects
from tools.lint.clean_results import CleanResults
from tools.lint.linters import Job, all_jobs
from tools.lint.sources import Tree, read_tree
from tools.upkeep.changes import changes_of

# The exit codes of ./lab.
PASSED, FAILED, USAGE, FAULT = range(4)


@dataclass(frozen=True)
class Outcome:
    job: Job
    findings: str = ""
    was_known: bool = False


def select_jobs(tree: Tree, build: Path, paths: list[Path]) -> list[Job]:
    """Raises ValueError for a path without a source file."""
    wanted = [Path(os.path.relpath(path.resolve(), tree.root)) for path in paths]
    for typed, path in zip(paths, wanted):
        if not any(file.is_relative_to(path) for file in tree.languages):
            raise ValueError(f"{typed} has no C++, shell, Python or JavaScript of this project")
    jobs = all_jobs(replace(tree, exempt=tree.exempt.difference(wanted)), build)
    return [job for job in jobs if not wanted or
            any(file.is_relative_to(path) for file in job.files for path in wanted)]


def only_affected(jobs: list[Job], root: Path, since: str | None) -> list[Job]:
    changed = {root / path for path in changes_of(root, since).files}
    if any(path.is_relative_to(root / "tools/lint") for path in changed):
        return jobs
    return [job for job in jobs if any(root / path in changed for path in job.files + job.inputs)]


def without_missing_programs(jobs: list[Job]) -> list[Job]:
    missing = {job.program for job in jobs if not shutil.which(job.program)}
    for program in sorted(missing):
        print(f"{program}: skipped, because it is not installed")
    return [job for job in jobs if job.program not in missing]


def findings_of(job: Job, root: Path) -> str:
    run = job.run(root)
    if run.returncode == 0:
        return ""
    # clang-tidy also counts the findings in libraries, which it does not show.
    findings = re.sub(r"(?m)^\d+ warnings? generated\.\n", "", run.stdout).strip()
    return findings or f"{job.files[0]}: exit code {run.returncode}"


def run_jobs(jobs: list[Job], root: Path, clean: CleanResults, threads: int) -> Iterator[Outcome]:
    marks = {id(job): clean.mark_of(job) for job in jobs}
    unknown = []
    for job in jobs:
        if marks[id(job)].exists():
            yield Outcome(job, was_known=True)
        else:
            unknown.append(job)

    def run_batch(batch: list[Job]) -> list[Outcome]:
        suspects = find_suspects(batch, root)
        return [Outcome(job, findings_of(job, root) if job in suspects else "") for job in batch]

    with ThreadPoolExecutor(threads) as pool:
        for outcome in itertools.chain.from_iterable(pool.map(run_batch, batches_of(unknown, root))):
            mark = marks[id(outcome.job)]
            if not outcome.findings and mark == clean.mark_of(outcome.job):  # otherwise a file was edited meanwhile
                mark.touch()
            yield outcome


def print_summary(outcomes: list[Outcome]) -> None:
    for linter in sorted({outcome.job.linter for outcome in outcomes}):
        own = [outcome for outcome in outcomes if outcome.job.linter == linter]
        files = {file for outcome in own for file in outcome.job.files}
        checked = {file for outcome in own if not outcome.was_known for file in outcome.job.files}
        result = "FAILED" if any(outcome.findings for outcome in own) else "passed"
        print(f"{linter}: {result} (files: {len(files)}, unchanged: {len(files - checked)})")


def main() -> int:
    try:
        line = read_own("lint", sys.argv[1:])
        threads = line.number("--jobs", jobs_that_fit(COMPILER_BYTES))
        root, build = (Path(os.environ[name]).resolve() for name in ("RAFTLAB_ROOT", "RAFTLAB_BUILD"))
        is_of_changes = "--changed" in line.values or "--since" in line.values
        jobs = select_jobs(read_tree(root), build, [Path(path) for path in line.values.get("PATH", [])])
        if is_of_changes:
            jobs = only_affected(jobs, root, line.value("--since") or None)
    except UsageError as problem:
        print(f"lab: {problem}", file=sys.stderr)
        return USAGE
    except subprocess.CalledProcessError:
        print(f"lab: lint needs a git repository, but {root} is not one.", file=sys.stderr)
        return FAULT
    except ValueError as error:
        print(f"lab: {error}.", file=sys.stderr)
        return USAGE
    if not jobs:
        print("No linter reads the changed files." if is_of_changes else
              "All of these files are exempt. To check such a file, name it.")
    clean = CleanResults(root, build / "lint/clean")
    runnable = without_missing_programs(jobs)
    if "--no-skips" in line.values and len(runnable) < len(jobs):
        print("lab: --no-skips needs every linter; install the missing ones.", file=sys.stderr)
        return FAULT
    jobs = runnable
    outcomes = []
    with Progress("linting", len(jobs)) as progress:
        for outcome in run_jobs(jobs, root, clean, threads):
            outcomes.append(outcome)
            progress.done += 1
            if outcome.findings:
                print(f"==== {outcome.job.linter} ====\n{outcome.findings}\n", flush=True)
    print_summary(outcomes)
    return FAILED if any(outcome.findings for outcome in outcomes) else PASSED


if __name__ == "__main__":
    try:
        sys.exit(main())
    except KeyboardInterrupt:
        sys.exit(130)
