# Part of Raftlab, under the MIT License (see LICENSE).
"""The recorded cost of each everyday check, in seconds: from the last run in this build, or else from the repository.

After `./lab selftest`, `python3 -m tools.upkeep.costs` copies the build's costs to selftest/costs.csv.
"""

import sys
from collections import defaultdict
from pathlib import Path

from handout.labs import ROOT
from tools.upkeep.checks import read_checks

_STORED = "selftest/costs.csv"
_HEAD = "check,seconds\n"


def read_costs(root: Path, build: Path) -> dict[str, float]:
    """The keys are names of checks. The stored file has one row for all checks of a group, with their mean."""
    stored = {name: float(seconds) for name, seconds in _rows(root / _STORED, ",")[1:]}
    # Graded tests are not steps, so only ctest has timed them. They never wait, so wall time is close to CPU time.
    # Its file has "NAME RUNS MEAN_SECONDS", and ends with the names of the tests that have failed.
    timed = [row for row in _rows(build / "Testing/Temporary/CTestCostData.txt") if len(row) == 3]
    of_ctest = {name: float(seconds) for name, runs, seconds in timed if "." in name and runs != "0"}
    of_steps = {row[0]: float(row[-1]) for row in _rows(build / "check_costs.txt")}  # see selftest/selftest.sh
    return stored | of_ctest | of_steps


def store_costs(root: Path, build: Path) -> int:
    """Returns the number of rows. Checks that no longer exist lose theirs."""
    costs = read_costs(root, build)
    of_group = defaultdict(list)
    for check in read_checks(root, build):
        seconds = costs.get(check.name, costs.get(check.group))
        if check.number is not None and seconds is not None:
            of_group[check.group].append(seconds)
    rows = [f"{group},{round(sum(values) / len(values), 2):g}\n" for group, values in sorted(of_group.items())]
    (root / _STORED).write_text("".join([_HEAD, *rows]))
    return len(rows)


def _rows(file: Path, separator: str | None = None) -> list[list[str]]:
    return [line.split(separator) for line in file.read_text().splitlines()] if file.exists() else []


if __name__ == "__main__":
    if not (ROOT / "build/release/check_costs.txt").exists():
        sys.exit("There are no costs to store yet; run ./lab selftest first.")
    print(f"wrote {store_costs(ROOT, ROOT / 'build/release')} rows to {_STORED}")
