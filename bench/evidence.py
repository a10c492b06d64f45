#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""Measures how often a failure's screen leads to the mistake, for a random sample of known bugs.

A known bug names the functions that it edits, so no judge is needed. The script replays each bug's witness, and counts
whether its story has a line of an edited function, and whether its guess suspects one (suspects.py).
"""

import argparse
import os
import random
import re
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))

from grading.known_bugs.solutions import solution_of  # noqa: E402
from handout.cxx import declarations_of  # noqa: E402
from handout.labs import ROOT, lab_in  # noqa: E402
from handout.layout import matching  # noqa: E402
from selftest.student_folder import CORE  # noqa: E402
from suspects import is_suspected  # noqa: E402

BUILD = ROOT / "build/release"


@dataclass(frozen=True)
class Bug:
    path: Path

    def values(self, key: str) -> list[str]:
        return re.findall(rf"^{key}: *(.*)", self.path.read_text(encoding="utf-8"), re.MULTILINE)

    @property
    def lab(self) -> str:
        return self.path.parents[1].name

    @property
    def is_core(self) -> bool:
        return self.values("Stage")[0] in CORE

    def edited_lines(self) -> set[str]:
        """Returns each line of each edited function, as in "log.cc:12"."""
        lab = lab_in(self.lab)
        edited = self.edited_names()
        lines = set()
        for path, text in solution_of(self.path, lab, lab.reference()).files.items():
            for function in declarations_of(text):
                if function.name in edited and function.is_function and function.body:
                    first, last = (text.count("\n", 0, at) + 1 for at in (function.begin, function.end))
                    lines |= {f"{Path(path).name}:{line}" for line in range(first, last + 1)}
        return lines

    def edited_names(self) -> set[str]:
        return {name.rpartition("/")[2] for name in self.values("In")}


@dataclass(frozen=True)
class Outcome:
    has_line: bool
    is_guess_right: bool | None  # None without a guess


def draw(word: str, counts: dict[bool, int], excluded: list[Bug]) -> list[Bug]:
    """`counts` has the number of bugs, by whether they belong to the core. A bug of a variant has other functions."""
    bugs = [Bug(path) for path in matching(ROOT, "tests/*/known_bugs/*.bug")]
    random.Random(word).shuffle(bugs)
    sample = []
    missing = dict(counts)
    for bug in bugs:
        is_wanted = missing[bug.is_core] > 0 and bug not in excluded
        if is_wanted and bug.values("Witness") and not bug.values("Builds on") and bug.edited_lines():
            missing[bug.is_core] -= 1
            sample.append(bug)
    return sample


def report_of(bug: Bug) -> str:
    built = subprocess.check_output([BUILD / "grading/raftlab_staff", "mutants", "--build-only", bug.path.stem], text=True)
    test, seed = bug.values("Witness")[0].split()[:2]
    replay = [str(BUILD / f"grading/{bug.lab}_tests_loaded"), "--server", built.splitlines()[-1],
              "--replay", test, "--seed", seed, "--story"]
    return subprocess.run(replay, env=os.environ | {"RAFTLAB_COLUMNS": "100"}, capture_output=True, check=False,
                          text=True, errors="replace").stdout


def has_line(bug: Bug, report: str) -> bool:
    places = re.findall(r"\w+\.(?:cc|h):\d+", report)
    return not bug.edited_lines().isdisjoint(places)


def outcome_of(bug: Bug, report: str) -> Outcome:
    guess = re.search(r"Our guess: (.*?)\.( |$)", " ".join(report.split()))
    is_right = any(is_suspected(bug.lab, guess[1], name) for name in bug.edited_names()) if guess else None
    return Outcome(has_line(bug, report), is_right)


def summary_of(outcomes: list[Outcome]) -> str:
    guesses = [it.is_guess_right for it in outcomes if it.is_guess_right is not None]
    return (f"The story misses the edited function in {sum(not it.has_line for it in outcomes)} of {len(outcomes)} "
            f"screens. {sum(guesses)} of {len(guesses)} guesses are right.")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--sample", default="1", metavar="WORD", help="any string, as the seed of the sample")
    parser.add_argument("--core", type=int, default=70, help="the number of bugs from the core stages")
    parser.add_argument("--electives", type=int, default=30, help="the number of bugs from the other stages")
    parser.add_argument("--without", metavar="WORD", help="leave out the bugs of this default sample")
    parser.add_argument("--out", type=Path, metavar="FOLDER", help="keep the reports there")
    options = parser.parse_args()
    default_counts = {True: parser.get_default("core"), False: parser.get_default("electives")}
    excluded = draw(options.without, default_counts, []) if options.without else []
    bugs = draw(options.sample, {True: options.core, False: options.electives}, excluded)

    outcomes = {}
    with ThreadPoolExecutor(os.cpu_count()) as pool:
        for bug, report in zip(bugs, pool.map(report_of, bugs)):
            outcomes[bug] = outcome = outcome_of(bug, report)
            guess = {None: "no guess", True: "right guess", False: "WRONG guess"}[outcome.is_guess_right]
            print(f"{bug.path.stem:56} {'line' if outcome.has_line else 'NO line':8} {guess}", flush=True)
            if options.out:
                options.out.mkdir(parents=True, exist_ok=True)
                (options.out / f"{bug.path.stem}.txt").write_text(report, encoding="utf-8")
        print("Core:     ", summary_of([it for bug, it in outcomes.items() if bug.is_core]))
        print("Electives:", summary_of([it for bug, it in outcomes.items() if not bug.is_core]))
        print("All:      ", summary_of(list(outcomes.values())))


if __name__ == "__main__":
    main()
