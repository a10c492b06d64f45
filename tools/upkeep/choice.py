# Part of Raftlab, under the MIT License (see LICENSE).
"""Chooses the checks of `./lab selftest --changed`. selftest/checks.md has the rules.

Prints ctest's numbers of the chosen checks, for selftest/selftest.sh. The explanation goes to standard error.
"""

import argparse
import sys
import textwrap
from collections import Counter
from collections.abc import Collection, Iterable, Sequence
from dataclasses import dataclass
from pathlib import Path

from handout.labs import load_labs
from handout.problem import USAGE, Problem, say
from tools.upkeep.changes import Changes, changes_of, files_of
from tools.upkeep.checks import Check, matches, read_checks
from tools.upkeep.inputs import Inputs

# ninja's graph does not show which test programs a script or the runner starts, so they all depend on the harness.
_RUNNER = "tools/runner/pool.cc"
_HARNESS = ("sim", "labgob", "labrpc", "linearizability", "tests/harness", "tests/cluster", "tests/oracles")
_BUILD = ("*CMakeLists.txt", "*.cmake", "CMakePresets.json", "cmake")
_MOST_FILES = 5  # in a sentence


@dataclass(frozen=True)
class Choice:
    chosen: list[Check]
    left_out: list[Check]


def choose(checks: Sequence[Check], inputs: Inputs, changed: Collection[str]) -> Choice:
    """Decides each everyday check by its own inputs, so that no declaration can hide a file from another check."""
    touched = inputs.with_includers(changed)
    labs = {lab.folder for lab in load_labs()}
    code = [path for path in touched if not path.endswith(".md")]
    # A program that has a lab's given files also has its solution, which ninja does not compile.
    touched |= {f"{lab}/program.h" for lab in labs for path in code if matches(path, lab)}
    changes_runs = any(matches(path, folder) for path in code for folder in (*_HARNESS, *labs))
    changes_build = any(matches(path, pattern) for path in changed for pattern in _BUILD)

    def is_affected(check: Check) -> bool:
        if changes_build or not check.is_declared or any(map(check.is_about, touched)):
            return True
        used = inputs.of_check(check.scripts, check.programs)
        may_start_runs = _RUNNER in used or not check.is_program
        return not used.isdisjoint(touched) or (changes_runs and may_start_runs)

    everyday = [check for check in checks if check.number is not None]
    chosen = [check for check in everyday if changed and is_affected(check)]
    return Choice(chosen, [check for check in everyday if check not in chosen])


def explain(changes: Changes, choice: Choice) -> list[str]:
    if not changes.files:
        return [f"No file differs from {changes.since}, so there is nothing to check. Use --since for an earlier commit."]
    lines = [f"Changed since {changes.since}: {_some(changes.files)}."]
    if choice.left_out:
        lines.append(f"Skipped because they use none of these files: {_names(choice.left_out)}.")
    everyday = len(choice.chosen) + len(choice.left_out)
    return [*lines, f"Selected {len(choice.chosen)} of the {everyday} everyday checks."]


def _some(paths: Collection[str]) -> str:
    rest = len(paths) - _MOST_FILES
    return ", ".join(sorted(paths)[:_MOST_FILES]) + (f" and {rest} more" if rest > 0 else "")


def _names(checks: Iterable[Check]) -> str:
    """Hundreds of checks are a graded test, such as Raft2A.ReElection. Their program stands for them."""
    def name_of(check: Check) -> str:
        return check.programs[0].name if "." in check.name and check.programs else check.name.split(".")[0]

    counts = Counter(map(name_of, checks))
    return ", ".join(name if count == 1 else f"{name} ({count})" for name, count in sorted(counts.items()))


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("root", type=Path)
    parser.add_argument("build", type=Path)
    parser.add_argument("--since")
    arguments = parser.parse_args()
    root, build = arguments.root.resolve(), arguments.build.resolve()
    try:
        changes = changes_of(root, arguments.since)
    except Problem as problem:
        say(str(problem))
        return USAGE
    inputs = Inputs(root, build, changes.files.union(files_of(root)))
    choice = choose(read_checks(root, build), inputs, changes.files)
    for line in explain(changes, choice):
        print(textwrap.fill(line, 120, subsequent_indent="  ", break_on_hyphens=False), file=sys.stderr)
    print(",".join(str(check.number) for check in choice.chosen))
    return 0


if __name__ == "__main__":
    sys.exit(main())
