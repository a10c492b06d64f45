# Part of Raftlab, under the MIT License (see LICENSE).
"""Suggests the weights and the due dates for the assignments of a new course. docs/syllabus.md has the same weeks."""

from itertools import accumulate
from typing import NamedTuple

from handout.course.entries import Mistake
from handout.course.load import check_stage_order
from handout.labs import load_labs
from handout.usage_error import UsageError


class Effort(NamedTuple):
    weeks: int
    weight: int  # the percentage in the course of ten weeks


class Planned(NamedTuple):
    shares: dict[str, int]  # percent of the course, by stage
    last_week: int


_PLANS = {10: "1A,1B,2A,2B,2C,3A,2D,3B", 14: "1A,1B,2A,2B,2C,3A,2D,3B,4A,4B"}  # by their weeks
_EFFORTS = {"1A": Effort(1, 4), "1B": Effort(1, 6), "2A": Effort(1, 15), "2B": Effort(2, 20), "2C": Effort(1, 15),
            "3A": Effort(2, 20), "4A": Effort(1, 11), "4B": Effort(3, 28),
            "2F": Effort(2, 20), "4C": Effort(3, 28), "4D": Effort(2, 20), "PC": Effort(2, 20)}
_USUAL_EFFORT = Effort(1, 10)


def plan_of(typed: str | None, weeks: int | None) -> list[Planned]:
    """`typed` lists the assignments, as in 2A,2B+2C. Without `weeks`, each stage takes its usual time."""
    if typed is None:
        if weeks not in (None, *_PLANS):
            raise UsageError(f"--weeks {weeks}: our plans have {' or '.join(map(str, _PLANS))} weeks. "
                             "For another length, also give --assignments.")
        typed = _PLANS[weeks or min(_PLANS)]
    assignments = _assignments_in(typed)
    efforts = {stage: _EFFORTS.get(stage, _USUAL_EFFORT) for stages in assignments for stage in stages}
    lengths = [sum(efforts[stage].weeks for stage in stages) for stages in assignments]
    if weeks is not None:
        if weeks < len(assignments):
            raise UsageError(f"--weeks {weeks} is too short for {len(assignments)} assignments of at least a week each.")
        lengths = _divided(weeks, lengths)
    shares = dict(zip(efforts, _divided(100, [effort.weight for effort in efforts.values()])))
    return [Planned({stage: shares[stage] for stage in stages}, last_week)
            for stages, last_week in zip(assignments, accumulate(lengths))]


def _assignments_in(typed: str) -> list[list[str]]:
    assignments = [[stage.strip().upper() for stage in word.split("+")] for word in typed.split(",")]
    stages = [stage for assignment in assignments for stage in assignment]
    try:
        if not all(stages):
            raise Mistake("separate the assignments with commas, and join the stages of one with +, as in 2A,2B+2C.")
        for stage in stages:
            if stages.count(stage) > 1:
                raise Mistake(f"{stage} appears twice, but a stage can be in only one assignment.")
        check_stage_order(stages, load_labs(), "the list")
    except Mistake as mistake:
        raise UsageError(f"--assignments: {mistake.sentence}") from mistake
    return assignments


def _divided(total: int, weights: list[int]) -> list[int]:
    """Returns whole parts of at least 1, nearly in proportion to the weights. This is the Sainte-Laguë method."""
    parts = [1] * len(weights)
    for _ in range(total - len(weights)):
        parts[max(range(len(parts)), key=lambda at: weights[at] / (2 * parts[at] + 1))] += 1
    return parts
