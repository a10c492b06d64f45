#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""Grades submissions that leave out the work of a stage. None of them may earn more than half of its points.

  shortcuts_test.py [TOOL [NAME...]]

Without TOOL, it only checks that the edits fit. A submission is a .shortcut file of this folder, or a finished stage
that is handed in for the next stage, with a name such as SB_for_SC.

A file has a header, and then edits as in a known bug (docs/known-bugs.md). `Builds on` names the stage whose solution is
edited, or another file. `Stages` are graded. `Most` replaces the limit of 50 points.
"""

import json
import re
import subprocess
import sys
import tempfile
from dataclasses import dataclass
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parent.parent))
from grading.known_bugs.edits import FIRST_LINE, apply_edits, parse_edits  # noqa: E402
from grading.known_bugs.solutions import write_files  # noqa: E402
from handout.cut import skeleton_of, solution_of  # noqa: E402
from handout.labs import ROOT, Files, Lab, lab_of, load_labs  # noqa: E402

LABS = load_labs()
HALF = 50.0


@dataclass(frozen=True)
class Shortcut:
    name: str
    files: Files
    stages: list[str]
    most: float = HALF
    seeds: int = 3


def finished(lab: Lab, stage: str, handed_in_for: str) -> Files:
    return skeleton_of(lab, handed_in_for) | solution_of(lab, stage)


def read_shortcut(name: str) -> Shortcut:
    text = (HERE / f"{name}.shortcut").read_text(encoding="utf-8")
    first_edit = FIRST_LINE.search(text)
    assert first_edit, f"{name} has no edit"
    header = dict(re.findall(r"^([A-Z][a-z ]+): (.*)$", text[:first_edit.start()], re.MULTILINE))
    stages, base = header["Stages"].split(), header["Builds on"]
    lab = lab_of(stages[-1], LABS)
    files = finished(lab, base, stages[-1]) if base in lab.stages else read_shortcut(base).files
    edited = apply_edits(files, parse_edits(text[first_edit.start():]))
    return Shortcut(name, edited, stages, float(header.get("Most", HALF)))


def all_shortcuts() -> list[Shortcut]:
    earlier = [Shortcut(f"{before}_for_{stage}", finished(lab, before, stage), [stage], seeds=1)
               for lab in LABS for before, stage in zip(lab.stages, lab.stages[1:])]
    return [read_shortcut(path.stem) for path in sorted(HERE.glob("*.shortcut"))] + earlier


def points_of(shortcut: Shortcut, tool: str, work: Path) -> dict[str, float]:
    """Open points count as earned, because a person might give them. A build that fails proves nothing."""
    write_files(shortcut.files, work / shortcut.name)
    on_raft = ["--raft", "reference"] if lab_of(shortcut.stages[-1], LABS).builds_on_in(shortcut.stages[-1]) else []
    done = subprocess.run([tool, "grade", work / shortcut.name, "--stages", ",".join(shortcut.stages), *on_raft,
                           "--seeds", f"1..{shortcut.seeds}", "--jobs", "1", "--out", work / "grades"],
                          cwd=ROOT, check=False, capture_output=True, text=True)
    assert done.returncode in (0, 1), done.stdout + done.stderr
    grade = json.loads((work / "grades/submissions" / shortcut.name / "grade.json").read_text(encoding="utf-8"))
    assert grade["build"]["ok"], f"{shortcut.name} does not build:\n{grade['build']['output']}"
    return {stage["stage"]["name"]: stage["points"] + sum(test["weight"] for test in stage["tests"] if not test["graded"])
            for stage in grade["sheet"]["stages"]}


def main() -> int:
    shortcuts = [it for it in all_shortcuts() if len(sys.argv) < 3 or it.name in sys.argv[2:]]
    assert shortcuts, "no shortcut has such a name"
    if len(sys.argv) < 2:
        return 0
    too_high = 0
    for shortcut in shortcuts:
        with tempfile.TemporaryDirectory() as work:
            points = points_of(shortcut, sys.argv[1], Path(work))
        for stage in shortcut.stages:
            too_high += points[stage] > shortcut.most
            verdict = f"  WRONG: more than {shortcut.most:g}" if points[stage] > shortcut.most else ""
            print(f"{shortcut.name:28} {stage} {points[stage]:5.1f}{verdict}", flush=True)
    return 1 if too_high else 0


if __name__ == "__main__":
    sys.exit(main())
