# Part of Raftlab, under the MIT License (see LICENSE).
"""Chooses the checks of `./lab selftest --changed`. docs/checks.md has the rules.

Prints ctest's numbers of the chosen checks, for selftest/selftest.sh. The explanation goes to standard error.
"""

import argparse
import sys
import textwrap
from collections import Counter
from collections.abc import Collection, Iterable, Sequence
from dataclasses import dataclass
from pathlib import Path

from handout.problem import USAGE, Problem, say
from tools.upkeep.changes import Changes, changes_of, files_of
from tools.upkeep.checks import Check, read_checks
from tools.upkeep.inputs import Inputs

_OWN_TESTS = "selftest/"
_MOST_FILES = 5  # in a sentence


@dataclass(frozen=True)
class Choice:
    chosen: list[Check]
    left_out: list[Check]
    in_doubt: list[str]  # the changed files that no check claims


def choose(checks: Sequence[Check], inputs: Inputs, changed: Collection[str]) -> Choice:
    """Slow checks are never chosen, but they claim files: a change of a slow check's script affects no other check."""
    touched = inputs.with_includers(changed)
    used = {check.name: _files_used_by(check, inputs) for check in checks}
    used_by_any = frozenset().union(*used.values())

    def is_claimed(path: str) -> bool:
        if _is_of_build(path):
            return False
        is_part_of_a_check = path.startswith(_OWN_TESTS) and path in used_by_any
        return is_part_of_a_check or any(check.claims(path) for check in checks)

    in_doubt = sorted(path for path in touched if not is_claimed(path))
    # The build knows which test programs have a source. It does not know who reads any other file.
    is_all_in_doubt = not used_by_any.issuperset(in_doubt) or not all(path.endswith((".h", ".cc")) for path in in_doubt)

    def is_affected(check: Check) -> bool:
        if not check.is_declared or is_all_in_doubt or (in_doubt and not check.is_program):
            return True
        return not used[check.name].isdisjoint(touched) or any(map(check.is_about, touched))

    everyday = [check for check in checks if check.number is not None]
    chosen = [check for check in everyday if changed and is_affected(check)]
    return Choice(chosen, [check for check in everyday if check not in chosen], in_doubt)


def _files_used_by(check: Check, inputs: Inputs) -> frozenset[str]:
    return frozenset().union(*map(inputs.of_script, check.scripts), *map(inputs.of_program, check.programs))


def _is_of_build(path: str) -> bool:
    return path.endswith(("CMakeLists.txt", ".cmake"))


def explain(changes: Changes, choice: Choice) -> list[str]:
    if not changes.files:
        return [f"No file differs from {changes.since}, so no check runs. --since names an earlier commit."]
    lines = [f"Changed since {changes.since}: {_some(changes.files)}."]
    if choice.in_doubt:
        lines.append(f"No check is declared for {_some(choice.in_doubt)}, so each check that may use this runs.")
    if choice.left_out:
        lines.append(f"Left out, because they are about other files: {_names(choice.left_out)}.")
    everyday = len(choice.chosen) + len(choice.left_out)
    return [*lines, f"Chosen: {len(choice.chosen)} of the {everyday} everyday checks, and no slow check."]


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
