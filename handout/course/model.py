# Part of Raftlab, under the MIT License (see LICENSE).
"""A checked course. load.py makes it."""

import json
import re
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Literal

from handout.course.marking import markings_json
from handout.course.published import PUBLISHED, TREE_SCHEMA
from handout.course.record import Points
from handout.course.schedule import Schedule
from handout.course.tests import Test, stage_of
from handout.files import Files
from handout.labs import Lab, lab_of, labs_until

KEY = "course.key"
# By the rule's id: False for a budget that is off, or else all limits of the rule, with a time as in "3 s".
Limits = dict[str, list[int | str] | Literal[False]]


@dataclass(frozen=True)
class Course:
    folder: Path
    root: Path  # of Raftlab
    name: str
    skeleton: str  # "guided" or "bare"
    shares: dict[str, float]  # percent of the course, by stage, in the order of the semester
    released: list[str]  # the first stages: students may see them
    absent: list[str]  # the stages of Raftlab and of the own labs that the course leaves out
    points: Points  # only the changed ones
    dropped: list[str]  # also those that check only budgets which are off
    limits: Limits  # only of the changed rules
    counting: str  # "by-share", "by-mistake" or "strict"; empty if the course does not say
    race_is_rule: bool | None  # None if the course does not say
    schedule: Schedule
    seeds: int  # of each test in a grading; 0 if the course does not say
    key: Path | None  # the file that course.toml names as the course key
    archives: list[str]  # the addresses of the students' portable archives, if the site only links to them
    raft: str  # on which services are graded: "reference" or "own"; empty if the course does not say
    labs: list[Lab]  # all of Raftlab, and the own labs that the course uses
    files: Files  # the own tests, pages and labs, by their paths in the tree
    declared: list[Test]  # all tests of the labs, with the points in their sources
    record: Points | None
    unused: list[str]  # own labs and tests of stages that the course leaves out
    replaced: list[str]  # Raftlab's tests whose names the course had first (taken_names.py); `declared` lacks them
    remarks: list[str]  # about its files, for each command

    @property
    def stages(self) -> list[str]:
        return list(self.shares)

    @property
    def key_file(self) -> Path:
        """It may not exist yet. grading/choices.cc has the same default."""
        return self.key or self.folder / KEY

    @property
    def tests(self) -> list[Test]:
        """The tests that count, with their points in the course."""
        return [Test(test.name, self.points.get(test.name, test.points), test.path) for test in self.declared
                if test.stage in self.shares and test.name not in self.dropped]

    @property
    def secret_names(self) -> list[str]:
        """The hidden tests, except for those whose names students find in Raftlab's own pages and sources."""
        return [test.name for test in self.declared if test.hidden and test.name not in self.replaced]

    @property
    def named(self) -> set[str]:
        """The tests in course.toml."""
        return {*self.points, *self.dropped}

    @property
    def own_labs(self) -> list[Lab]:
        return [lab for lab in self.labs if lab.root == self.folder]

    def test_sources(self, lab: str) -> list[str]:
        """Returns the paths of the course's sources with tests for the lab in this folder."""
        return [path for path in self.files if re.fullmatch(rf"tests/{lab}/[^/]*_test\.cc", path)]

    def stages_until(self, stage: str) -> list[str]:
        return self.stages[:self.stages.index(stage) + 1]

    def labs_until(self, stage: str) -> list[tuple[Lab, str]]:
        """Returns the labs in the handout of the stage, each with its last stage there. The stage's lab is the last."""
        lasts = {lab_of(name, self.labs).folder: name for name in self.stages_until(stage)}
        pending = list(lasts.values())
        while pending:
            for lab in self._included_by(pending.pop()):
                if lab.folder not in lasts:  # students do not see its stage
                    lasts[lab.folder] = lab.stages[0]
                    pending.append(lab.stages[0])
        labs = [(lab, lasts[lab.folder]) for lab in self.labs if lab.folder in lasts]
        return sorted(labs, key=lambda pair: pair[1] == stage)

    def for_students(self, stages: list[str]) -> str:
        """Returns a course.json with only these stages. It has the sum of the hidden tests, and none of their names."""
        public = {test.name for test in self.declared if test.stage in stages and not test.hidden}
        return self._json(stages, public, "", self._schedule())

    def for_staff(self, with_folder: bool) -> str:
        """Returns the course.json of a tree that has the hidden tests. An autograder gets no folder and no dates."""
        names = {test.name for test in self.declared}
        if not with_folder:
            undated = [replace(it, due=None, last_day=None).as_json() for it in self.schedule.assignments]
            return self._json(self.stages, names, "", self._schedule() | {"assignments": undated, "late": []})
        grading = self._schedule() | {"seeds": self.seeds, "key": str(self.key or "")}
        if self.schedule.free_days_order:
            grading["free_days_order"] = self.schedule.free_days_order
        return self._json(self.stages, names, str(self.folder), grading)

    def with_index(self, tree: Files, course_json: str) -> Files:
        """Adds the files by which the tool and CMake follow the course."""
        sources = [path.removeprefix("tests/") for path in self.files
                   if path in tree and re.fullmatch(r"tests/.*\.cc", path)]
        listed = {"tests/course_sources.txt": "\n".join(sources) + "\n"} if sources else {}
        return tree | listed | {PUBLISHED: course_json}

    def _json(self, stages: list[str], present: set[str], folder: str, grading: dict[str, object]) -> str:
        def about(stage: str) -> dict[str, object]:
            lab = sum(self.shares.get(name, 0) for name in lab_of(stage, self.labs).stages)
            return {"name": stage, "share": self.shares[stage], "percent": 100 * self.shares[stage] / lab,
                    "hidden_points": sum(test.points for test in tests if test.stage == stage and test.name not in present)}

        tests = self.tests
        # Where the course's hidden test is absent, Raftlab's test of the same name must not run in its place.
        dropped = [test for test in self.replaced if test not in present and stage_of(test) in stages]
        dropped += [test for test in self.dropped if test in present]
        return json.dumps({
            "schema": TREE_SCHEMA, "name": self.name, "skeleton": self.skeleton, "folder": folder,
            **({"counting": self.counting} if self.counting else {}),
            **({} if self.race_is_rule is None else {"race_is_rule": self.race_is_rule}),
            **({"limits": self.limits} if self.limits else {}),
            **({"raft": self.raft} if self.raft else {}),
            "grading": grading,
            "stages": [about(stage) for stage in stages],
            **markings_json([assignment.by_hand for assignment in self.schedule.assignments], stages, bool(folder)),
            "points": [{"test": test, "points": points} for test, points in self.points.items() if test in present],
            "dropped": dropped}, indent=1, ensure_ascii=False) + "\n"

    def _schedule(self) -> dict[str, object]:
        """Returns CourseGrading of tools/runner/course.h for students: with all dates, but without seeds and key."""
        return {"assignments": [assignment.as_json() for assignment in self.schedule.assignments],
                "late": [{"what": key.replace("_", " "), "value": value} for key, value in self.schedule.late.items()],
                "time_zone": self.schedule.time_zone, "seeds": 0, "key": ""}

    def _included_by(self, stage: str) -> list[Lab]:
        """Returns the labs whose code or tests the stage needs in order to compile."""
        lab = lab_of(stage, self.labs)
        if lab.is_alone:
            return [other for other, _ in labs_until(stage, self.labs)]
        tests = (lab.home / "tests" / lab.folder).glob("**/*")
        texts = [path.read_text(errors="replace") for path in tests
                 if path.suffix in (".h", ".cc") and "variants" not in path.relative_to(lab.home).parts]
        tops = set(re.findall(r'^#include "(?:tests/)?(\w+)/', "\n".join(texts), re.MULTILINE))
        tops |= {"raft"} if "oracles" in tops else set()  # tests/oracles/ comes with lab 2
        return [other for other in self.labs if other.folder in tops or other.folder in lab.builds_on]
