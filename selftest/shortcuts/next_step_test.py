#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""Writes each core stage step by step in a student's folder, and checks which step `./lab test` names.

  next_step_test.py [STAGE...] [--bugs N] [--fit]

With the steps before k written, it must name step k. With a known bug in the finished stage, it must name none.
The ablations leave the steps out. If an ablation fakes its step, unwritten/ has an edit that only omits the step.
"""

import argparse
import json
import random
import sys
import tempfile
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2]))
from grading.known_bugs.edits import apply_edits  # noqa: E402
from handout.labs import ROOT  # noqa: E402
from selftest.shortcuts.shortcut import HERE, all_ablations, finished, read_header_and_edits  # noqa: E402
from selftest.student_folder import CORE, StudentFolder, bugs_of_first_seed, named_step  # noqa: E402


def unfinished_versions(stage):
    """Returns the student's files before each step, from the second on."""
    versions = []
    files = finished(stage, stage)
    for ablation in reversed([it for it in all_ablations() if it.stage == stage and it.step > 1]):
        unwritten = HERE / f"unwritten/{stage}_{ablation.step}.shortcut"
        files = apply_edits(files, read_header_and_edits(unwritten)[1] if unwritten.exists() else ablation.edits)
        versions.insert(0, files)
    return versions


def trials_of(stage, bugs):
    """Yields a name, the new files, the exit code and the step to name, in the order of a student's work."""
    yield "before step 1", None, 1, 1
    for step, files in enumerate(unfinished_versions(stage), 2):
        yield f"before step {step}", files, 1, step
    yield "finished", finished(stage, stage), 0, None
    known = bugs_of_first_seed(stage)
    for name in random.Random(stage).sample(sorted(known), bugs):
        yield name, known[name], 1, None


def count_faults(folder, bugs):
    steps = json.loads((ROOT / f"handout/pages/steps/{folder.stage}.json").read_text(encoding="utf-8"))
    faults = 0
    for name, files, code, step in trials_of(folder.stage, bugs):
        if files is not None:
            folder.write(files)
        if step is not None and steps[step - 1]["passes"]:
            # One lucky seed would mark the step as seen for ever.
            folder.lab("test", "--seeds", "10", "--jobs", "1", *steps[step - 1]["passes"])
        done = folder.lab("test", "--seeds", "1", "--jobs", "1")
        print(f"{folder.stage}, {name}: exit code {done.returncode}, step {named_step(done.stdout)}", flush=True)
        if (done.returncode, named_step(done.stdout)) != (code, step):
            print(f"{done.stdout}\nWRONG: expected exit code {code} and step {step}", flush=True)
            faults += 1
    return faults


def main():
    parser = argparse.ArgumentParser()
    parser.add_argument("stages", nargs="*", default=CORE)
    parser.add_argument("--bugs", type=int, default=1, help="for each stage")
    parser.add_argument("--fit", action="store_true", help="only check that the edits fit")
    options = parser.parse_args()
    assert options.stages, "no stage has steps"
    if options.fit:
        for stage in options.stages:
            unfinished_versions(stage)  # raises an exception if an edit does not fit
        return 0
    faults = 0
    with tempfile.TemporaryDirectory() as work:
        folder = StudentFolder(Path(work))
        for stage in sorted(options.stages):
            folder.advance_to(stage)
            faults += count_faults(folder, options.bugs)
    return 1 if faults else 0


if __name__ == "__main__":
    sys.exit(main())
