#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""Grades the ablations: solutions without one step of their page, or without their main task (selftest/gaps.md).

  ablations_test.py [TOOL [PATTERN...]] [--bugs N]

Without TOOL, it only checks that no step and no main task lacks one.
"""

import argparse
import fnmatch
import json
import random
import re
import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2]))
from grading.known_bugs.solutions import mutants_of, solution_of  # noqa: E402
from handout.labs import ROOT, lab_of  # noqa: E402
from handout.layout import place_of  # noqa: E402
from selftest.counted import at_least  # noqa: E402
from selftest.shortcuts.shortcut import HALF, LABS, all_ablations, grade  # noqa: E402

SEEDS = 1  # missing work shows with every seed
LEAST_SHARE_OF_BETTER_BUGS = 0.85


def steps_of(stage):
    path = place_of(ROOT, f"handout/pages/steps/{stage}.json")
    return list(range(1, len(json.loads(path.read_text(encoding="utf-8"))) + 1)) if path.exists() else [None]


def faults_of_collection(ablations):
    for stage in (stage for lab in LABS for stage in lab.stages):
        own = [ablation for ablation in ablations if ablation.stage == stage]
        if {ablation.step for ablation in own} != set(steps_of(stage)):
            yield f"stage {stage} needs an ablation for each of the steps {steps_of(stage)}"
        if sum(ablation.is_main_task for ablation in own) != 1:
            yield f"stage {stage} needs exactly one ablation of its main task"


def fault_of_score(ablation, score):
    if not ablation.is_main_task:
        return "it loses no points" if score.earned + score.open >= 100 else ""
    if score.open > 0:
        return "points stay open"
    return f"it earns {HALF:g} or more" if score.earned >= HALF else ""


def points_of_bugs(stage, count, tool):
    """Grades the same sample of the stage's known bugs each time.

    Two kinds are left out. A bug may miss the main task at most occasions too, and nothing can earn less than a bug
    that fails every test.
    """
    lab = lab_of(stage, LABS)
    bugs = [path for path in mutants_of(lab)
            if path.suffix == ".bug"
            and re.search(rf"^Stage: {stage}$", path.read_text(encoding="utf-8"), re.MULTILINE)]
    for path in random.Random(stage).sample(bugs, min(count, len(bugs))):
        files = solution_of(path, lab, lab.reference()).files
        score = grade(path.stem, files, [stage], SEEDS, tool)[stage]
        if score.earned > 0 and not score.lacks_main_task:
            yield score.earned


def main():
    parser = argparse.ArgumentParser()
    parser.add_argument("tool", nargs="?")
    parser.add_argument("patterns", nargs="*", default=["*"], help="names of ablations, such as '2D_*'")
    parser.add_argument("--bugs", type=int, default=0, help="compare each main task with this many known bugs")
    options = parser.parse_args()
    ablations = all_ablations()
    faults = list(faults_of_collection(ablations))
    chosen = [it for it in ablations if any(fnmatch.fnmatch(it.name, pattern) for pattern in options.patterns)]
    assert chosen, "no ablation has such a name"
    for ablation in chosen if options.tool else []:
        score = grade(ablation.name, ablation.files(), [ablation.stage], SEEDS, options.tool)[ablation.stage]
        print(f"{ablation.name:32} {score.earned:5.1f}, and {score.open:.1f} open", flush=True)
        if fault := fault_of_score(ablation, score):
            faults.append(f"{ablation.name}: {fault}")
        if not ablation.is_main_task or options.bugs == 0:
            continue
        bugs = sorted(at_least(1, points_of_bugs(ablation.stage, options.bugs, options.tool)))
        print("  known bugs:", *(f"{points:.0f}" for points in bugs), flush=True)
        better = sum(points > score.earned for points in bugs)
        if better < LEAST_SHARE_OF_BETTER_BUGS * len(bugs):
            faults.append(f"{ablation.name}: only {better} of {len(bugs)} known bugs earn more")
    for fault in faults:
        print("WRONG:", fault)
    return 1 if faults else 0


if __name__ == "__main__":
    sys.exit(main())
