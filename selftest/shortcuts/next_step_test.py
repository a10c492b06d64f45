#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""Runs the checks of each stage's steps on unfinished solutions, and on correct ones of other designs.

  next_step_test.py [STAGE...] [--only steps|omissions|designs] [--seeds N] [--draws N]

A solution that ends with step k must pass the checks through step k, and fail one of step k + 1. The ablations leave the
steps out. If an ablation fakes its step, unwritten/ has an edit that only omits the step. If that solution also omits
one demand of step k (omissions/), it must stop at step k. Each variant and each drawn design must pass all checks.
Build the targets LAB_server and LAB_tests_loaded first.
"""

import argparse
import os
import sys
from pathlib import Path
from unittest import mock

sys.path.insert(0, str(Path(__file__).resolve().parents[2]))
from grading.known_bugs.edits import apply_edits  # noqa: E402
from grading.known_bugs.solutions import mutants_of, solution_of  # noqa: E402
from handout.cut import skeleton_of  # noqa: E402
from handout.labs import lab_of  # noqa: E402
from selftest.counted import at_least  # noqa: E402
from selftest.fit.step_edits import STEPS, read_omissions, removals_of_steps  # noqa: E402
from selftest.loaded_solution import tester_of  # noqa: E402
from selftest.shortcuts.shortcut import LABS, finished, read_header_and_edits  # noqa: E402


def before_first_step(stage):
    lab = lab_of(stage, LABS)
    if stage == lab.stages[0]:
        return skeleton_of(lab, stage)
    previous = lab.stages[lab.stages.index(stage) - 1]
    # Without a new header, the stage's new stubs would need declarations that the previous solution lacks.
    has_new_header = any(path.endswith(".h") and first == stage for path, first in lab.edited.items())
    return finished(previous, stage if has_new_header else previous)


def versions_of(stage):
    """Returns the student's files after 0, 1, ... and all steps."""
    versions = [finished(stage, stage)]
    for path in removals_of_steps(stage):
        versions.insert(0, apply_edits(versions[0], read_header_and_edits(path)[1]))
    return [before_first_step(stage), *versions]


def omissions_of(stage):
    """Yields the step, the name and the files of each omission."""
    versions = versions_of(stage)
    for omission in read_omissions(stage):
        yield omission.step, omission.name, apply_edits(versions[omission.step], omission.edits)


def failures_of(tester, check, seeds):
    """Judges as `./lab test` does on a step: an excused rule or a skip is no failure."""
    jobs = [{"id": seed, "test": check, "seed": seed, "strategy": "mix", "log": False, "stop_at": "outcome"}
            for seed in range(1, seeds + 1)]
    for answer in at_least(seeds, tester.ask("--worker", "--jobs", "1", lines=jobs)):
        end = [answer["run"], *answer["run"]["behind"]][-1]
        assert end["verdict"] != "framework-fault", end["message"]
        if end["verdict"] not in ("pass", "skip") and not end["is_excused"]:
            yield f"{check}, seed {answer['id']}: {end['message']}"


def side_findings_of(tester, check):
    """Returns what `./lab test CHECK` would report although the check passes."""
    job = {"id": 1, "test": check, "seed": 1, "strategy": "mix", "log": False, "stop_at": "outcome", "finds_races": True}
    [answer] = tester.ask("--worker", "--jobs", "1", lines=[job])
    runs = [answer["run"], *answer["run"]["behind"]]
    return [f"{run['rule']['id']}: {run['message']}" for run in runs if run["is_excused"]] + runs[0]["warnings"]


def check_steps(tester, stage, seeds):
    """Returns the number of steps that work, and the failure of the next one."""
    for working, step in enumerate(STEPS[stage]):
        for check in step["passes"]:
            if failure := next(failures_of(tester, check, seeds), None):
                return working, failure
    return len(STEPS[stage]), ""


def stops_after(expected, name, tester, stage, seeds):
    working, failure = check_steps(tester, stage, seeds)
    mark = "" if working == expected else f"WRONG, expected {expected}: "
    print(f"{mark}{stage}, {name}: {working} of {len(STEPS[stage])} steps work. {failure}", flush=True)
    return working == expected


def try_steps(stage, seeds):
    for written, files in enumerate(versions_of(stage)):
        tester = tester_of(lab_of(stage, LABS), stage, files)
        yield stops_after(written, f"{written} written", tester, stage, seeds)
        # A graded test also judges the rules of later steps.
        own_checks = [name for step in STEPS[stage][:written] for name in step["passes"] if name.startswith("Step")]
        for check in own_checks:
            for finding in side_findings_of(tester, check):
                print(f"WRONG, an unwritten step causes a finding in {check}: {finding}", flush=True)
                yield False


def try_omissions(stage, seeds):
    for step, name, files in at_least(1, omissions_of(stage)):
        yield stops_after(step - 1, name, tester_of(lab_of(stage, LABS), stage, files), stage, seeds)


def try_designs(stage, seeds, draws):
    lab = lab_of(stage, LABS)
    for variant in at_least(1, [path for path in mutants_of(lab) if path.parent.name == "variants"]):
        tester = tester_of(lab, lab.stages[-1], solution_of(variant, lab, lab.reference()).files)
        is_seeded = (variant / "design_choices.h").exists()
        for draw in range(draws + 1 if is_seeded else 1):
            name = f"{variant.stem}, draw {draw}" if is_seeded else variant.stem
            with mock.patch.dict(os.environ, RAFTLAB_DRAW=str(draw)):
                yield stops_after(len(STEPS[stage]), name, tester, stage, seeds)


def main():
    parser = argparse.ArgumentParser()
    parser.add_argument("stages", nargs="*", default=list(STEPS))
    parser.add_argument("--only", choices=["steps", "omissions", "designs"])
    parser.add_argument("--seeds", type=int, default=2, help="for each check; `./lab test` uses 2")
    parser.add_argument("--draws", type=int, default=10, help="of each seeded solution, besides its default")
    options = parser.parse_args()
    results = []
    for stage in at_least(1, options.stages):
        if options.only in (None, "steps"):
            results += try_steps(stage, options.seeds)
        if options.only in (None, "omissions"):
            results += try_omissions(stage, options.seeds)
        if options.only in (None, "designs"):
            results += try_designs(stage, options.seeds, options.draws)
    return 0 if all(results) else 1


if __name__ == "__main__":
    sys.exit(main())
