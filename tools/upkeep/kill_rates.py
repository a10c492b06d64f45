# Part of Raftlab, under the MIT License (see LICENSE).
"""Reads tests/LAB/known_bugs/kill_rates.csv, which `./lab mutants --rates` writes (grading/known_bugs/kill_rates.h)."""

import csv
import math
import re
from collections.abc import Mapping
from dataclasses import dataclass, field
from pathlib import Path

from handout.files import read_text
from handout.labs import Lab


@dataclass
class Bug:
    name: str
    stage: str
    rates: dict[str, float] = field(default_factory=dict)  # by test, the chance that one run fails
    is_watched: bool = False  # only the race detector finds it, and each test has one such run

    def escape(self, seeds: Mapping[str, int]) -> float:
        """Returns the chance that the bug passes all runs, if each test has this many seeds."""
        return math.prod((1 - rate) ** (1 if self.is_watched else seeds[test])
                         for test, rate in self.rates.items() if test in seeds)


def rates_file(lab: Lab) -> Path:
    return lab.home / "tests" / lab.folder / "known_bugs/kill_rates.csv"


def known_bugs(lab: Lab) -> list[Bug]:
    """A bug that was never measured has no rates."""
    file = rates_file(lab)
    bugs = {path.stem: Bug(path.stem, stage[1]) for path in sorted(file.parent.glob("*.bug"))
            if (stage := re.search(r"^Stage: (\w+)", read_text(path), re.MULTILINE))}
    for row in csv.DictReader(read_text(file).splitlines() if file.exists() else []):
        if bug := bugs.get(row["bug"]):
            # Half a run without a kill is added, because no sample proves that a test always kills.
            bug.rates[row["test"]] = int(row["kills"]) / (int(row["runs"]) + 0.5)
            bug.is_watched = row["watched"] == "1"
    return list(bugs.values())
