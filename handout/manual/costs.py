# Part of Raftlab, under the MIT License (see LICENSE).
"""tests/LAB/costs.csv: what one run of each test costs the reference. tools/runner/results/costs.h reads it."""

import json
import subprocess
from collections.abc import Sequence
from pathlib import Path
from typing import Any

from handout.files import read_text
from handout.labs import Lab
from handout.manual.runs import public_tests

_SEED = 1


def costs_file(lab: Lab) -> Path:
    return lab.home / "tests" / lab.folder / "costs.csv"


def first_runs(build: Path, lab: Lab, names: Sequence[str]) -> list[dict[str, Any]]:
    """Runs each test once on the reference, and returns each tests::Answer."""
    jobs = [{"id": at, "test": name, "seed": _SEED, "strategy": "mix", "log": False} for at, name in enumerate(names)]
    worker = subprocess.run([build / f"tests/{lab.folder}_tests", "--worker", "--jobs", "2"], check=True, text=True,
                            input="".join(json.dumps(job) + "\n" for job in jobs), stdout=subprocess.PIPE)
    return sorted(map(json.loads, worker.stdout.splitlines()), key=lambda answer: int(answer["id"]))


def costs_text(build: Path, lab: Lab) -> str:
    runs = [answer["run"] for answer in first_runs(build, lab, [test["name"] for test in public_tests(build, lab)])]
    rows = [f"{run['test']},{run['virtual_seconds']:.1f},{run['rpcs']},{run['bytes']}\n" for run in runs]
    return "".join(["test,virtual_seconds,rpcs,bytes\n", *rows])


def lists_other_tests(build: Path, lab: Lab) -> bool:
    """This needs no run, and finds a new, a renamed and a deleted test."""
    if not costs_file(lab).exists():
        return False  # an instructor's lab needs no costs
    listed = {line.split(",")[0] for line in read_text(costs_file(lab)).splitlines()[1:]}
    return listed != {test["name"] for test in public_tests(build, lab)}
