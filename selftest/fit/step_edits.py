# Part of Raftlab, under the MIT License (see LICENSE).
"""The stored edits that turn a stage's solution into one that ends with an earlier step, or omits a demand."""

import json
import re
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

from grading.known_bugs.edits import Edit, Misfit
from handout.labs import ROOT
from handout.layout import matching
from selftest.shortcuts.shortcut import HERE, header_and_edits, read_header_and_edits

STEPS = {path.stem: json.loads(path.read_text(encoding="utf-8"))
         for path in matching(ROOT, "handout/pages/steps/*.json")}


@dataclass(frozen=True)
class Omission:
    step: int
    name: str
    path: Path  # the file that has the edits
    edits: list[Edit]


def removals_of_steps(stage: str) -> Iterator[Path]:
    """Yields the files whose edits remove one step after the other, from the last step to the second."""
    ablations = {read_header_and_edits(path)[0].get("Step"): path for path in HERE.glob(f"ablations/{stage}_*")}
    for step in range(len(STEPS[stage]), 1, -1):
        unwritten = HERE / f"unwritten/{stage}_{step}.shortcut"
        if not unwritten.exists() and str(step) not in ablations:
            raise Misfit(f"step {step} of {stage} has no ablation.")
        yield unwritten if unwritten.exists() else ablations[str(step)]


def omissions_file(stage: str) -> Path:
    return HERE / f"omissions/{stage}.txt"


def read_omissions(stage: str) -> Iterator[Omission]:
    for entry in re.split(r"\n(?=Step: )", omissions_file(stage).read_text(encoding="utf-8")):
        numbers = re.search(r"(?m)^Known bugs: (.*)", entry)
        bugs = map(_known_bug, numbers[1].split()) if numbers else ()
        texts = {bug: bug.read_text(encoding="utf-8") for bug in bugs} or {omissions_file(stage): entry}
        for path, text in texts.items():
            header, edits = header_and_edits(text)
            yield Omission(int(entry.split()[1]), f"{header.get('Number', 'without')} ({header['Title']})", path, edits)


def _known_bug(number: str) -> Path:
    for path in matching(ROOT, f"tests/*/known_bugs/{number}_*.bug"):
        return path
    raise Misfit(f"there is no known bug {number}.")
