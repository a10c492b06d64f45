#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""Grades submissions that leave out the work of a stage. None of them may earn more than half of its points.

  shortcuts_test.py TOOL [NAME...]

A submission is a .shortcut file of this folder (selftest/gaps.md), or a finished stage that is handed in for the next
stage, with a name such as SB_for_SC.
"""

import sys
from dataclasses import dataclass
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2]))
from grading.known_bugs.edits import apply_edits  # noqa: E402
from handout.labs import Files, lab_of  # noqa: E402
from selftest.shortcuts.shortcut import HALF, HERE, LABS, finished, grade, read_header_and_edits  # noqa: E402


@dataclass(frozen=True)
class Shortcut:
    name: str
    files: Files
    stages: list[str]
    most: float = HALF
    seeds: int = 3


def read_shortcut(name: str) -> Shortcut:
    header, edits = read_header_and_edits(HERE / f"{name}.shortcut")
    stages, base = header["Stages"].split(), header["Builds on"]
    files = finished(base, stages[-1]) if base in lab_of(stages[-1], LABS).stages else read_shortcut(base).files
    return Shortcut(name, apply_edits(files, edits), stages, float(header.get("Most", HALF)))


def all_shortcuts() -> list[Shortcut]:
    earlier = [Shortcut(f"{before}_for_{stage}", finished(before, stage), [stage], seeds=1)
               for lab in LABS for before, stage in zip(lab.stages, lab.stages[1:])]
    return [read_shortcut(path.stem) for path in sorted(HERE.glob("*.shortcut"))] + earlier


def main() -> int:
    shortcuts = [it for it in all_shortcuts() if len(sys.argv) < 3 or it.name in sys.argv[2:]]
    assert shortcuts, "no shortcut has such a name"
    too_high = 0
    for shortcut in shortcuts:
        scores = grade(shortcut.name, shortcut.files, shortcut.stages, shortcut.seeds, sys.argv[1])
        points = {stage: score.earned + score.open for stage, score in scores.items()}
        for stage in shortcut.stages:
            too_high += points[stage] > shortcut.most
            verdict = f"  WRONG: more than {shortcut.most:g}" if points[stage] > shortcut.most else ""
            print(f"{shortcut.name:28} {stage} {points[stage]:5.1f}{verdict}", flush=True)
    return 1 if too_high else 0


if __name__ == "__main__":
    sys.exit(main())
