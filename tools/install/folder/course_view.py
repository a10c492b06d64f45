# Part of Raftlab, under the MIT License (see LICENSE).
"""A course's part of a folder's view (view.py). Its files lie in course/, and never among the student's."""

from __future__ import annotations

import re
from collections.abc import Sequence
from pathlib import Path

from handout.course.published import PUBLISHED, Published
from handout.course.tests import declared_tests, helpers_in, stage_of
from handout.files import Files, read_text
from handout.labs import ROOT, Lab
from handout.layout import SUBFOLDER, graded_sources
from tools.install.folder.course_pages import pages_for
from tools.install.folder.labs import PublishedLab
from tools.install.folder.record import RAFTLAB, Record, installed_version

_PAGES = "handout/pages"
_MOST_NAMES = 5  # of tests in one sentence


def entries_of(course: Published, view: Path, our_pages: Path, record: Record) -> dict[str, Path | str]:
    entries: dict[str, Path | str] = {PUBLISHED: course.text}
    # The course's pages link to ours, and ours to the manual, so all lie in one tree.
    entries |= {f"course/{path}": it for path, it in pages_for(course, our_pages, record.labs.values()).items()}
    entries |= {_PAGES: view / "course" / _PAGES, "course/docs": ROOT / "docs"}
    return entries | {f"course/{path}": text for path, text in course.files.items()}


def variables_for_cmake(course: Published, record: Record, labs: list[Lab]) -> dict[str, Sequence[str | Path]]:
    """CMakeLists.txt explains them."""
    variables: dict[str, Sequence[str | Path]] = {
        "course_support": [f"course/{path}" for path in helpers_in(course.files, idle_labs(record, labs))]}
    for lab in labs:
        sources = _sources_of(course.files, lab, record)
        variables[f"{lab.folder}_course_tests"] = [f"course/{path}" for path in sources]
        if any(path.endswith("_scenario_test.cc") for path in sources):
            variables[f"{lab.folder}_has_graded_scenarios"] = ["ON"]
    return variables


def idle_labs(record: Record, labs: list[Lab]) -> list[str]:
    """Returns the course's own labs that the folder has not received."""
    return [lab.folder for lab in labs if isinstance(lab, PublishedLab) and lab.folder not in record.labs]


def note_on_lacking_tests(course: Published, record: Record, labs: list[Lab]) -> str:
    """Returns a sentence if the folder lacks a public test of a received stage; otherwise ""."""
    ours = {path: read_text(file) for path, file in graded_sources(ROOT).items()}
    received = [stage for lab in labs for stage in record.stages_of(lab)]
    paths = [path for lab in labs for files in (ours, course.files) for path in _sources_of(files, lab, record)]
    present = {test.name for path in paths for test in declared_tests(path, ours | course.files)}
    lacking = [test for test in course.public_tests if stage_of(test) in received and test not in present]
    if not lacking:
        return ""
    more = f" and {len(lacking) - _MOST_NAMES} more" if len(lacking) > _MOST_NAMES else ""
    version = course.fields["raftlab"]
    advice = f"Install Raftlab {version}, and type `{RAFTLAB} upgrade`." if version != installed_version() else \
        "Tell your instructor."
    return (f"These runs pass, but your course has public tests that this folder lacks, and they count in grading: "
            f"{', '.join(lacking[:_MOST_NAMES])}{more}. {advice}")


def _sources_of(files: Files, lab: Lab, record: Record) -> list[str]:
    """The name of a public test's file has its stage. A file of a later stage would only cost time."""
    stages = "|".join(stage.lower() for stage in record.stages_of(lab))
    pattern = rf"tests/{lab.folder}/{SUBFOLDER}[^/]*_({stages})(_[^/]*)?_test\.cc"
    return [path for path in files if stages and re.fullmatch(pattern, path)]
