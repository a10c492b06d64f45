# Part of Raftlab, under the MIT License (see LICENSE).
"""The rules that a course's lab pages list: Raftlab's and the course's own, with the course's limits.

A rule of the course is listed if students get the file that defines it, so a hidden test's file keeps its rules.
"""

import re
from dataclasses import replace

from handout.course.model import Course
from handout.course.tests import Test, without_comments
from handout.files import CXX_SUFFIXES, Files
from handout.labs import stages_of
from handout.quoted_limits import shown
from handout.rules import Rule, Tables, load_tables, rules_in, shared_in


class PageRules:
    def __init__(self, course: Course, files: Files, tests: list[Test]) -> None:
        """`files` and `tests` are those of the course that students have."""
        self.unreadable: list[str] = []  # a sentence for each rule of the course that no page can list
        self._course = course
        self._sources = {path: without_comments(text) for path, text in files.items()
                         if path.startswith("tests/") and path.endswith(CXX_SUFFIXES)}
        self._tests = [test for test in tests if test.name not in course.dropped]
        dropped_files = {test.path for test in tests} - {test.path for test in self._tests}
        ours = load_tables(course.root)
        self._own = {path: rules_in(text, path, self.unreadable.append)
                     for path, text in self._sources.items() if path not in dropped_files}
        self._ours = list(ours.rules.values())
        # Several files may define the same rule, or give one name to different rules.
        by_id = {rule.id: rule for rules in [*self._own.values(), self._ours] for rule in rules}
        self.added = by_id.keys() - {rule.id for rule in self._ours}
        self.usual = {id_: rule.limits for id_, rule in by_id.items()}
        self.off = [id_ for id_, limits in course.limits.items() if limits is False]
        self.changed = {id_: [shown(str(limit)) for limit in limits] + self.usual[id_][len(limits):]
                        for id_, limits in course.limits.items() if isinstance(limits, list) and id_ in by_id}
        rules = ours.rules | {id_: rule for id_, rule in by_id.items() if id_ in self.added}
        self.tables = Tables({key: self._in_course(rule) for key, rule in rules.items()}, ours.shared)
        self._add_cited({rule.id: key for key, rule in rules.items()})

    def is_of_course(self, rule: Rule) -> bool:
        """Whether the course has added the rule, changed its limits or turned it off."""
        return rule.id in self.added or rule.is_off or rule.limits != self.usual[rule.id]

    def _in_course(self, rule: Rule) -> Rule:
        return replace(rule, limits=self.changed.get(rule.id, rule.limits), is_off=rule.id in self.off)

    def _add_cited(self, keys: dict[str, str]) -> None:
        """A rule also goes onto the page of the first stage that needs it, if no page until then has it."""
        by_name = {rule.name: rule for rules in [self._ours, *self._own.values()] for rule in rules}
        for text in self._sources.values():
            self.tables.shared.extend((stage, keys[by_name[name].id]) for stage, name in shared_in(text)
                                      if name in by_name)
        listed = {rule.id for rule in self.tables.of_stage("all")}
        for stage in self._course.stages:
            listed |= {rule.id for rule in self.tables.of_stage(stage)}
            for rule in self._needed_in(stage):
                if rule.id not in listed:
                    listed.add(rule.id)
                    self.tables.shared.append((stage, keys[rule.id]))

    def _needed_in(self, stage: str) -> list[Rule]:
        """Returns the rules that the stage's tests name, and those of its lab's helpers that name no stage."""
        known = ["all", *stages_of(self._course.labs)]
        test_files = {test.path for test in self._tests}
        in_helpers = {path: rules for path, rules in self._own.items() if path not in test_files}
        needed = []
        for test in (test for test in self._tests if test.stage == stage):
            words = set(re.findall(r"\w+", self._sources.get(test.path, "")))
            needed += self._own.get(test.path, [])
            needed += [rule for rule in self._ours if words.issuperset(rule.name.split("::"))]
            for path, rules in in_helpers.items():
                is_of_lab = path.split("/")[1] == test.path.split("/")[1]
                needed += [rule for rule in rules if rule.name.rpartition("::")[2] in words
                           or (is_of_lab and rule.stage not in known)]
        return needed
