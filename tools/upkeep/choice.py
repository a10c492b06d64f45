# Part of Raftlab, under the MIT License (see LICENSE).
"""Chooses the checks of `./lab selftest --changed`. selftest/checks.md has the rules.

Describes the selection on standard error, builds the tree, and prints ctest's numbers of the chosen checks for
selftest/selftest.sh. With --list, it builds nothing and prints their names.
"""

import argparse
import sys
import textwrap
from collections.abc import Collection, Sequence
from dataclasses import dataclass
from pathlib import Path

from handout.labs import load_labs
from handout.layout import name_of
from handout.usage_error import FAULT, INTERRUPTED, USAGE, Fault, UsageError, say
from tools.launcher.workspace import open_tree
from tools.upkeep.changes import Changes, changes_of, files_of
from tools.upkeep.checks import Check, matches, read_checks
from tools.upkeep.costs import read_costs
from tools.upkeep.inputs import Inputs
from tools.upkeep.plan import Group, cheap_tier, describe, groups_of

# ninja's graph does not show which test programs a script or the runner starts, so they all depend on the harness.
_RUNNER = "tools/runner/pool.cc"
_HARNESS = ("sim", "report", "labgob", "labrpc", "linearizability", "tests/harness", "tests/cluster", "tests/oracles")
_BUILD = ("*CMakeLists.txt", "*.cmake", "CMakePresets.json", "cmake")
_MOST_FILES = 5  # in a sentence


@dataclass(frozen=True)
class Choice:
    chosen: list[Check]
    left_out: list[Check]


def choose(checks: Sequence[Check], inputs: Inputs, changed: Collection[str]) -> Choice:
    """Decides each everyday check by its own inputs, so that no declaration can hide a file from another check."""
    touched = inputs.with_includers(changed)
    labs = {str((lab.home / lab.folder).relative_to(lab.root)) for lab in load_labs()}
    code = [path for path in touched if not path.endswith(".md")]
    # A program that has a lab's given files also has its solution, which ninja does not compile.
    touched |= {f"{lab}/program.h" for lab in labs for path in code if matches(path, lab)}
    changes_runs = any(matches(path, folder) for path in code for folder in (*_HARNESS, *labs))
    changes_build = any(matches(path, pattern) for path in changed for pattern in _BUILD)

    def is_affected(check: Check) -> bool:
        if changes_build or not check.is_declared or any(map(check.is_about, {*touched, *map(name_of, touched)})):
            return True
        used = inputs.of_check(check.scripts, check.programs)
        may_start_runs = _RUNNER in used or not check.is_program
        return not used.isdisjoint(touched) or (changes_runs and may_start_runs)

    everyday = [check for check in checks if check.number is not None]
    chosen = [check for check in everyday if changed and is_affected(check)]
    return Choice(chosen, [check for check in everyday if check not in chosen])


def _some(paths: Collection[str]) -> str:
    rest = len(paths) - _MOST_FILES
    return ", ".join(sorted(paths)[:_MOST_FILES]) + (f" and {rest} more" if rest > 0 else "")


def _selection(root: Path, build: Path, changes: Changes) -> tuple[list[Group], int]:
    """Returns the chosen checks, and the number of all everyday checks."""
    inputs = Inputs(root, build, changes.files.union(files_of(root)))
    choice = choose(read_checks(root, build), inputs, changes.files)
    return groups_of(choice.chosen, read_costs(root, build)), len(choice.chosen) + len(choice.left_out)


def _select(root: Path, build: Path, since: str | None, only_cheap: bool, only_lists: bool) -> None:
    changes = changes_of(root, since)
    if not changes.files:
        say(f"no file differs from {changes.since}, so there is nothing to check. Use --since for an earlier commit.")
        return
    groups, everyday = _selection(root, build, changes)
    if only_cheap and not cheap_tier(groups):
        raise UsageError("none of the affected checks is known to be cheap; use --changed, which records their costs.")
    lines = [f"Changed since {changes.since}: {_some(changes.files)}.", *describe(groups, everyday, only_cheap)]
    programs = {check.programs[0] for group in groups for check in group.checks if check.is_program}
    if missing := [program for program in programs if not program.exists()]:
        lines.append(f"{len(missing)} of their programs are not built yet, so a run begins with a long build. "
                     "Until then, the names of unbuilt graded tests come from tests/*/costs.csv.")
    for line in lines:
        print(textwrap.fill(line, 120, subsequent_indent="  ", break_on_hyphens=False), file=sys.stderr, flush=True)
    if not only_lists:
        # The graph does not show which programs a script starts. A new graded test shifts ctest's numbers.
        open_tree(root, build.name).provide(["all"])
        groups, _ = _selection(root, build, changes)
    checks = [check for group in (cheap_tier(groups) if only_cheap else groups) for check in group.checks]
    checks.sort(key=lambda check: check.number or 0)  # ctest's order
    if only_lists:
        print("".join(f"{check.name}\n" for check in checks), end="")
    else:
        print(",".join(str(check.number) for check in checks))


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("root", type=Path)
    parser.add_argument("build", type=Path)
    parser.add_argument("--since")
    parser.add_argument("--cheap", action="store_true")
    parser.add_argument("--list", action="store_true")
    arguments = parser.parse_args()
    try:
        _select(arguments.root.resolve(), arguments.build.resolve(), arguments.since, arguments.cheap, arguments.list)
    except UsageError as problem:
        print(problem, file=sys.stderr)
        return FAULT if isinstance(problem, Fault) else USAGE
    except KeyboardInterrupt:
        return INTERRUPTED
    return 0


if __name__ == "__main__":
    sys.exit(main())
