# Part of Raftlab, under the MIT License (see LICENSE).
"""[limits] of course.toml: checks its entries against the rules, and finds the tests and stages that they affect."""

import re
from dataclasses import replace
from datetime import timedelta

from handout.course.adjustable import Adjustable, Value, load_adjustable, time_in
from handout.course.entries import Mistake, Table, nearest
from handout.course.model import Course, Limits

_MILLISECOND = timedelta(milliseconds=1)


def with_limits(course: Course, entries: Table) -> Course:
    """Returns the course with these entries of [limits], and without the tests that they leave with no subject.

    An entry that repeats Raftlab's values is left out, so that it makes no stored grade outdated.
    """
    if not entries:
        return course
    rules = load_adjustable(course.root)
    limits: Limits = {}
    for id_, entry in sorted(entries.items()):
        adjustable = _find(id_, rules, course)
        if entry is False:
            _check_may_be_off(adjustable)
            limits[id_] = False
        elif (values := _values_in(entry, adjustable)) != adjustable.defaults:
            limits[id_] = [value if isinstance(value, int) else _shown(value) for value in values]
    course = replace(course, limits=limits)
    _check_own_tests(course, rules)
    idle = tests_without_subject(course)
    for test in (test for test in idle if test in course.points):
        raise Mistake(f"{test} checks only a budget that is off, and also has points in [points]; keep one of the two.")
    return replace(course, dropped=[*course.dropped, *(test for test in idle if test not in course.dropped)])


def tests_without_subject(course: Course) -> list[str]:
    """Returns those of Raftlab's tests that check nothing but budgets which the course has turned off."""
    rules = load_adjustable(course.root) if course.limits else {}
    needed = {test for id_, it in rules.items() if course.limits.get(id_) is not False for test in it.tests}
    idle = {test for it in rules.values() for test in it.tests} - needed
    return [test.name for test in course.declared
            if test.name in idle and test.stage in course.stages and test.path not in course.files]


def limits_by_stage(course: Course) -> dict[str, Limits]:
    """Returns, for each stage of the course, the entries that can change the results of its tests."""
    rules = load_adjustable(course.root) if course.limits else {}

    def affects(adjustable: Adjustable, stage: str) -> bool:
        paths = _own_sources_naming(adjustable, course)
        return adjustable.holds_in(stage, course.labs) or any(it.stage == stage and it.path in paths
                                                              for it in course.declared)

    return {stage: {id_: entry for id_, entry in course.limits.items() if affects(rules[id_], stage)}
            for stage in course.stages}


def stages_to_try(course: Course) -> list[str]:
    """Returns the stages in which the reference could miss a limit. Only the tests of its own lab measure a budget."""
    rules = load_adjustable(course.root) if course.limits else {}
    changed = [rules[id_] for id_, entry in course.limits.items() if entry is not False]
    return [stage for stage in course.stages
            if any(it.is_listed_for(stage, course.labs) if it.rule.verdict == "budget"
                   else it.holds_in(stage, course.labs) for it in changed)]


def _find(id_: str, rules: dict[str, Adjustable], course: Course) -> Adjustable:
    if id_ not in rules:
        for path in (path for path, text in course.files.items() if path.startswith("tests/") and f'"{id_}"' in text):
            raise Mistake(f"{id_} in [limits] is a rule of your own, so change it in {path}.")
        raise Mistake(f"there is no rule {id_} for [limits]; the nearest is {nearest(id_, rules)}.")
    adjustable = rules[id_]
    is_changeable = bool(adjustable.ranges) or adjustable.may_be_off
    if is_changeable and not any(adjustable.holds_in(stage, course.labs) for stage in course.stages):
        raise Mistake(f"{id_} in [limits] belongs to {adjustable.rule.stage}, which is not in [stages].")
    return adjustable


def _check_may_be_off(adjustable: Adjustable) -> None:
    rule = adjustable.rule
    if rule.verdict != "budget":
        raise Mistake(f"{rule.id} is a {rule.verdict} rule, and only a budget can be turned off.")
    if not adjustable.may_be_off:
        raise Mistake(f"{rule.id} cannot be turned off, because {_why_fixed(adjustable)}.")


def _why_fixed(adjustable: Adjustable) -> str:
    if adjustable.rule.stage == "all":
        return "it is built into the simulator"
    return "it is a stage's main task" if adjustable.rule.kind == "main task" else "the tests are built around it"


def _values_in(entry: object, adjustable: Adjustable) -> list[Value]:
    """Returns all limits of the rule. Those that the entry leaves out keep their values."""
    rule, defaults = adjustable.rule, adjustable.defaults
    if not defaults:
        advice = "; false turns it off" if adjustable.may_be_off else ""
        raise Mistake(f"{rule.id} has no limit to set{advice}.")
    given = entry if isinstance(entry, list) else [entry]
    if not 1 <= len(given) <= len(defaults):
        raise Mistake(f"{rule.id} has {len(defaults)} limit{'s' * (len(defaults) > 1)}, not {len(given)}, "
                      f"as in {_example(adjustable)}.")
    values = [_value_in(item, default, adjustable) for item, default in zip(given, defaults)]
    for at, value in enumerate(values):
        if value != defaults[at]:
            _check_range(adjustable, at, value)
    return values + defaults[len(values):]


def _value_in(item: object, default: Value, adjustable: Adjustable) -> Value:
    if isinstance(default, int):
        if type(item) is int:
            return item
    elif isinstance(item, str) and (time := time_in(item)) is not None:
        if time == default or not time % _MILLISECOND:
            return time
    kind = "a whole number" if isinstance(default, int) else "a quoted time in s or whole ms"
    typed = str(item).lower() if isinstance(item, bool) else repr(item)
    raise Mistake(f"{adjustable.rule.id} in [limits] needs {kind}, as in {_example(adjustable)}, not {typed}.")


def _check_range(adjustable: Adjustable, at: int, value: Value) -> None:
    rule = adjustable.rule
    which = f"the limit of {rule.limits[at]} in {rule.id}"
    if at not in adjustable.ranges:
        others = " and ".join(rule.limits[other] for other in adjustable.ranges)
        advice = f"; you can change {others}, as listed in {_example(adjustable)}" if others else ""
        raise Mistake(f"{which} cannot be changed, because {_why_fixed(adjustable)}{advice}.")
    least, most = adjustable.ranges[at]
    if not _number_of(least) <= _number_of(value) <= _number_of(most):
        advice = "; false turns the budget off" if adjustable.may_be_off else ""
        raise Mistake(f"the tests can check {which} only with values from {_shown(least)} to {_shown(most)}, "
                      f"not {_shown(value)}{advice}.")


def _check_own_tests(course: Course, rules: dict[str, Adjustable]) -> None:
    """Only the instructor knows whether a test of theirs has another subject."""
    for id_ in (id_ for id_, entry in course.limits.items() if entry is False):
        for path in _own_sources_naming(rules[id_], course):
            is_helper = all(test.path != path for test in course.declared)
            if is_helper or any(test.path == path for test in course.tests):
                raise Mistake(f"{id_} is off, but {path} uses it; remove that check, or drop the file's tests.")


def _own_sources_naming(adjustable: Adjustable, course: Course) -> list[str]:
    names = set(adjustable.rule.name.split("::"))  # a source may be `using` the namespace
    return [path for path, text in course.files.items()
            if re.fullmatch(r"tests/[^/]*/[^/]*\.(cc|h)", path) and names <= set(re.findall(r"//.*|\w+", text))]


def _example(adjustable: Adjustable) -> str:
    values = [str(value) if isinstance(value, int) else f'"{_shown(value)}"' for value in adjustable.defaults]
    return f'"{adjustable.rule.id}" = ' + (values[0] if len(values) == 1 else f"[{', '.join(values)}]")


def _number_of(value: Value) -> float:
    return value if isinstance(value, int) else value / _MILLISECOND


def _shown(value: Value) -> str:
    """As Rule::Shown() does."""
    if isinstance(value, int):
        return f"{value:,}"
    return f"{value / _MILLISECOND:g} ms" if value < timedelta(seconds=1) else f"{value.total_seconds():g} s"
