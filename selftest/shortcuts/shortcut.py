# Part of Raftlab, under the MIT License (see LICENSE).
"""Submissions that leave out work, and their points. selftest/gaps.md has the format of a .shortcut file."""

import json
import re
import subprocess
import tempfile
from dataclasses import dataclass
from pathlib import Path

from grading.known_bugs.changes import changed, read_changes
from grading.known_bugs.edits import FIRST_LINE, Edit, Misfit, apply_edits, parse_edits
from grading.known_bugs.solutions import write_files
from handout.cut import skeleton_of, solution_of
from handout.labs import ROOT, Files, lab_of, load_labs

HERE = Path(__file__).resolve().parent
LABS = load_labs()
HALF = 50.0


@dataclass(frozen=True)
class Ablation:
    """Edits of a stage's solution that leave out one step of its page, or the main task of an elective."""

    name: str
    stage: str
    step: int | None  # counts from 1, as on the page, if the stage has steps
    is_main_task: bool
    edits: list[Edit]

    def files(self) -> Files:
        return apply_edits(finished(self.stage, self.stage), self.edits)


@dataclass(frozen=True)
class Score:
    earned: float
    open: float  # of the tests that have skipped most runs; a person might give these points
    shares: int  # the number of broken rules that have taken a share
    lacks_main_task: bool


def finished(stage: str, handed_in_for: str) -> Files:
    """Returns the files of a student who has solved `stage`, and has the skeleton of that stage or a later one."""
    lab = lab_of(stage, LABS)
    return skeleton_of(lab, handed_in_for) | solution_of(lab, stage)


def with_changes(files: Files, names: str) -> Files:
    """Applies the changes of changes.txt that have these names, which are separated by spaces."""
    return changed(files, names.split(), read_changes(HERE / "changes.txt"))


def header_and_edits(text: str) -> tuple[dict[str, str], list[Edit]]:
    first_edit = FIRST_LINE.search(text)
    if not first_edit:
        raise Misfit(f"there is no edit in:\n{text}")
    header = dict(re.findall(r"^([A-Z][a-z ]+): (.*)$", text[:first_edit.start()], re.MULTILINE))
    return header, parse_edits(text[first_edit.start():])


def read_header_and_edits(path: Path) -> tuple[dict[str, str], list[Edit]]:
    return header_and_edits(path.read_text(encoding="utf-8"))


def all_ablations() -> list[Ablation]:
    ablations = []
    for path in sorted(HERE.glob("ablations/*.shortcut")):
        header, edits = read_header_and_edits(path)
        step = int(header["Step"]) if "Step" in header else None
        ablations.append(Ablation(path.stem, header["Stage"], step, header.get("Main task") == "yes", edits))
    return ablations


def grade(name: str, files: Files, stages: list[str], seeds: int, tool: str) -> dict[str, Score]:
    """Grades the files with the staff's tool. They must compile, because a build that fails proves nothing."""
    needs_our_raft = lab_of(stages[-1], LABS).builds_on_in(stages[-1]) and "raft/raft.cc" not in files
    on_raft = ["--raft", "reference"] if needs_our_raft else []
    with tempfile.TemporaryDirectory() as folder:
        work = Path(folder)
        write_files(files, work / name)
        done = subprocess.run([tool, "grade", str(work / name), "--stages", ",".join(stages), *on_raft,
                               "--seeds", f"1..{seeds}", "--jobs", "1", "--out", str(work / "grades")],
                              cwd=ROOT, check=False, capture_output=True, text=True)
        assert done.returncode in (0, 1), done.stdout + done.stderr
        result = json.loads((work / "grades/submissions" / name / "grade.json").read_text(encoding="utf-8"))
    assert result["build"]["ok"], f"{name} does not build:\n{result['build']['output']}"
    scores = {}
    for stage in result["sheet"]["stages"]:
        stage_name = stage["stage"]["name"]
        open_points = sum(test["weight"] for test in stage["tests"] if not test["graded"])
        lacks_task = any(2 * task["done"] < task["needed"] for task in stage["occasions"])
        scores[stage_name] = Score(earned=stage["points"], open=open_points, shares=len(stage["deductions"]),
                                   lacks_main_task=lacks_task)
    return scores
