# Part of Raftlab, under the MIT License (see LICENSE).
"""Tells a student how the course has changed."""

from collections.abc import Iterator, Mapping
from typing import Any

from handout.assignments import assignments_in, late_policy_in, note_on_raft, printable
from handout.course.published import PUBLISHED, Published
from handout.course.tests import stage_of
from tools.install.folder.course_source import Followed
from tools.install.folder.record import RAFTLAB, installed_version

_MOST_LINES = 30
# The fields whose changes get sentences of their own, or mean nothing to a student.
_EXPLAINED = {"schema", "raftlab", "folder", "name", "stages", "grading", "points", "dropped", "public_tests", "files",
              "limits", "markings", "raft"}


def news_between(old: Followed | None, new: Followed | None) -> str:
    """Returns whole lines, or "" if the folder's course stays as it is."""
    if new is None or new == old:
        return ""
    if old is None:
        return f"This folder now follows the course {printable(new.course.name)}.\n{advice_on(new.course)}"
    text = "" if new.source == old.source else f"From now on, this folder takes its course from {new.source}.\n"
    if new.course.fields == old.course.fields:
        return text
    lines = [*_of_settings(old.course, new.course), *_of_assignments(old.course, new.course),
             *_of_tests(old.course, new.course), *_of_files(old.course, new.course)] or ["Only minor details changed."]
    if len(lines) > _MOST_LINES:
        lines[_MOST_LINES:] = [f"There are {len(lines) - _MOST_LINES} more changes."]
    return text + "Your course has changed:\n" + "".join(f"  {line}\n" for line in lines) + advice_on(new.course)


def advice_on(course: Published) -> str:
    version = str(course.fields.get("raftlab", installed_version()))
    if version == installed_version():
        return ""
    return (f"Your course uses Raftlab {printable(version)}, and {installed_version()} is installed, "
            f"so tests may differ. Install the course's version, and type `{RAFTLAB} upgrade`.\n")


def _of_settings(old: Published, new: Published) -> Iterator[str]:
    if new.name != old.name:
        yield f"It is now called {printable(new.name)}."
    yield from (f"Stage {stage} is released." for stage in new.stages if stage not in old.stages)
    yield from (f"Stage {stage} is no longer released." for stage in old.stages if stage not in new.stages)
    before = {stage["name"]: stage for stage in old.fields["stages"]}
    for stage in (stage for stage in new.fields["stages"] if stage["name"] in before):
        for key, what in (("share", "percent of the course"), ("hidden_points", "points in hidden tests")):
            was, now = before[stage["name"]].get(key), stage.get(key)
            if was != now and isinstance(was, (int, float)) and isinstance(now, (int, float)):
                yield f"{stage['name']} has {now:g} {what}, and had {was:g}."
    yield from _of_limits(old.fields.get("limits", {}), new.fields.get("limits", {}))
    if note_on_raft(new.fields) != note_on_raft(old.fields):
        yield note_on_raft(new.fields) or "The labs that build on Raft are no longer graded with our Raft."
    for key in sorted((old.fields.keys() | new.fields.keys()) - _EXPLAINED):
        if new.fields.get(key) != old.fields.get(key):
            yield f"The setting `{printable(key[:40])}` of {PUBLISHED} has changed."


def _of_limits(before: Mapping[str, Any], after: Mapping[str, Any]) -> Iterator[str]:
    for rule in sorted(before.keys() | after.keys()):
        if rule not in after:
            yield f"The rule {rule} has Raftlab's limits again."
        elif after[rule] != before.get(rule):
            limits = "; ".join(map(str, after[rule] or []))
            yield f"The rule {rule} has new limits: {limits}." if limits else f"The rule {rule} is off."


def _of_assignments(old: Published, new: Published) -> Iterator[str]:
    def by_name(course: Published) -> dict[str, tuple[str, Any]]:
        stored = course.fields.get("grading", {}).get("assignments", [])
        return {shown.name: (shown.terms, entry) for shown, entry in zip(assignments_in(course.fields), stored)}

    before, after = by_name(old), by_name(new)
    for name, (terms, entry) in after.items():
        if name not in before:
            yield f"Assignment {name} is new: {terms}."
        elif terms != before[name][0]:
            yield f"Assignment {name}: now {terms}; before, {before[name][0]}."
        elif entry != before[name][1]:
            yield f"Assignment {name} has changed."
    yield from (f"Assignment {name} is gone." for name in before if name not in after)
    if late_policy_in(new.fields) != late_policy_in(old.fields):
        yield f"Late work: now {late_policy_in(new.fields) or 'no policy'}."


def _of_tests(old: Published, new: Published) -> Iterator[str]:
    """The tests of a new stage are no news. A file of the earlier format lists no tests."""
    before, after = old.public_tests, new.public_tests
    if not before or not after:
        if any(new.fields.get(key) != old.fields.get(key) for key in ("points", "dropped")):
            yield f"Some tests were dropped or reweighted; `{RAFTLAB} list` shows them."
        return
    common = set(old.stages) & set(new.stages)
    for test in (test for test in {**before, **after} if stage_of(test) in common):
        if test not in after:
            yield f"The test {test} is gone."
        elif test not in before:
            yield f"The test {test} is new, with {after[test]:g} points."
        elif after[test] != before[test]:
            yield f"The test {test} has {after[test]:g} points, and had {before[test]:g}."


def _of_files(old: Published, new: Published) -> Iterator[str]:
    def written(files: Mapping[str, str]) -> dict[str, str]:  # the source of a scenario only repeats that scenario
        return {path: text for path, text in files.items() if not path.endswith("_scenario_test.cc")}

    before, after = written(old.files), written(new.files)
    for path in sorted(before.keys() | after.keys()):
        if before.get(path) != after.get(path):
            change = "is gone" if path not in after else "has changed" if path in before else "is new"
            yield f"given/course/{path} {change}."
