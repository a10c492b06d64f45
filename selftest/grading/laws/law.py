# Part of Raftlab, under the MIT License (see LICENSE).
"""What the tests of all laws share: the grader, and the semesters as they go without any mishap."""

import difflib
import functools
import unittest
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass

from grader import Grader, State
from semester import Semester
from views import View, outcome_of


@dataclass(frozen=True)
class Step:
    """One grading of a semester, after it has run."""

    state: State
    outcome: View
    writes: dict[int, str]  # see Grader.last_writes()


@functools.cache
def steps_of(grader: Grader, seed: int) -> list[Step]:
    semester = Semester(seed)
    grader.begin(semester.tables)
    steps = []
    for grading in semester.gradings:
        grader.run(grader.prepare(grading))
        steps.append(Step(grader.save(), outcome_of(grader.grades), grader.last_writes()))
    return steps


class Law(unittest.TestCase):
    # __main__.py sets these.
    grader: Grader
    seeds: list[int]
    is_long: bool

    @contextmanager
    def example(self, **facts: object) -> Iterator[None]:
        """A failure lists the commands that led to it, and does not end the test."""
        with self.subTest(**facts):
            try:
                yield
            except AssertionError as error:
                raise AssertionError("\n  ".join([f"{error}\nafter these commands:", *self.grader.history])) from None

    def assert_same(self, wanted: View, found: View, claim: str) -> None:
        lines = []
        for name in sorted(wanted.keys() | found.keys()):
            if name not in wanted or name not in found:
                lines.append(f"{name} is {'new' if name in found else 'missing'}")
            elif wanted[name] != found[name]:
                changes = list(difflib.unified_diff(wanted[name], found[name], n=0))[2:]
                lines += [f"{name}:", *(f"  {line.rstrip()[:400]}" for line in changes[:9] if line[0] != "@")]
        if lines:
            self.fail("\n".join([f"it is not true that {claim}:", *lines[:30]]))
