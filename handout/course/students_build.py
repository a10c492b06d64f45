# Part of Raftlab, under the MIT License (see LICENSE).
"""Builds a course's files as students get them: first to find the helpers that they need, then to try the result."""

import os
from dataclasses import replace
from pathlib import Path

from handout.course.audience import audience_of
from handout.course.contents import students_text
from handout.course.folder import is_secret
from handout.course.limits import stages_to_try
from handout.course.model import Course
from handout.course.published_labs import released_labs
from handout.course.runs import failure_of_reference, missed_limit
from handout.course.site import compiled_for_students, make_site
from handout.course.symbols import helpers_of, known_needs, needs_in, remember_needs
from handout.course.tests import PLAYER
from handout.cut import skeleton_of, solution_of
from handout.files import Files
from handout.labs import lab_of
from handout.usage_error import UsageError, say


def find_helpers(course: Course, may_compile: bool = True) -> None:
    """Provides the symbols that audience_of() uses, and warns about each helper that has none.

    It compiles only the course's sources, and only if there are helpers. Without a compiler, the command continues.
    """
    helpers = helpers_of(course)
    is_complete = all(path in (known_needs(course) or {}) for path in helpers)
    why = "the course's sources were not compiled"
    if may_compile and not is_complete:
        try:
            _read_symbols(course)
        except (UsageError, OSError) as problem:
            why = str(problem).removeprefix("lab: ").partition("\n")[0].rstrip(":.")
    needs = known_needs(course)
    unknown = [path for path in helpers if path not in (needs or {}) and not is_secret(path)]
    if needs is not None:
        why = "these helpers do not compile in the form that students would get"
    if unknown:
        audience = audience_of(course)
        rows = [f"  {path}: " + (f"released with {stage}" if (stage := audience[path].stage) else "withheld")
                for path in unknown]
        say("\n".join([f"NOT VERIFIED: which helpers the public tests need, because {why}.", *rows,
                       "If a needed helper is withheld, students cannot link their tests. "
                       "`./lab course FOLDER --publish FILE` checks this."]))


def try_published(course: Course, files: Files, may_build: bool) -> None:
    """Links and runs the tests among `files`, in a tree that has no other file of the course but its solutions."""
    own = released_labs(course)
    solutions = {path: text for lab, last in own for path, text in solution_of(lab, last).items()}
    published = _with_only(course, files | solutions)
    labs = [lab.folder for lab in published.labs if published.test_sources(lab.folder)]
    if not labs:
        return
    if not may_build:
        say("NOT VERIFIED: the course's published tests were neither linked nor run.")
        return
    try:
        for lab, last in own:  # students begin with the skeleton, so it must build too
            if lab.folder in labs:
                below = {path: text for path, text in solutions.items() if not lab.is_solution(path)}
                begun = _with_only(course, files | below | skeleton_of(lab, last, course.skeleton == "bare"))
                make_site(begun, _framework_build(course), [lab.folder], with_programs=True, for_students=True)
        site = make_site(published, _framework_build(course), labs, with_programs=True, for_students=True)
    except UsageError as problem:
        raise UsageError(*problem.args, "nothing was published, because the public tests and the skeletons must "
                                     "build without the withheld files and the sections for the staff.") from problem
    if failure := failure_of_reference(published, site.build, [it for it in published.stages if it in course.released]):
        raise UsageError(f"nothing was published, because {failure}")


def try_limits(course: Course, may_build: bool) -> None:
    """Checks the limits of each begun lab, because a page also quotes those of its lab's later stages."""
    stages = [stage for stage in stages_to_try(course) if lab_of(stage, course.labs).stages[0] in course.released]
    if not stages:
        return
    if not may_build:
        say("NOT VERIFIED: whether the reference solution keeps the course's limits.")
        return
    framework = _framework_build(course)
    if failure := missed_limit(course, make_site(course, framework, [], with_programs=False).build, stages, framework):
        raise UsageError(f"nothing was published, because {failure}")


def _read_symbols(course: Course) -> None:
    tests = {test.path for test in course.declared if test.stage in course.stages and not test.hidden}
    users = [path for path in course.files if PLAYER.fullmatch(path) or (path in tests and path.endswith(".cc"))]
    # A call in a section for the staff must not release its helper.
    texts = {path: students_text(course, path, text) if path.startswith("tests/") else text
             for path, text in course.files.items()}
    with compiled_for_students(replace(course, files=texts), _framework_build(course),
                               users + helpers_of(course)) as objects:
        if broken := [path for path in users if path not in objects]:
            raise UsageError(f"{broken[0]} does not compile in the form that students would get.")
        remember_needs(course, needs_in(objects))


def _with_only(course: Course, files: Files) -> Course:
    """Returns the course as a student with the package has it, which is without its unreleased labs."""
    labs = [lab for lab in course.labs if lab not in course.own_labs or f"{lab.folder}/lab.json" in files]
    shares = {stage: share for stage, share in course.shares.items() if any(stage in lab.stages for lab in labs)}
    declared = [test for test in course.declared if test.path in files or test.path not in course.files]
    return replace(course, files=files, labs=labs, shares=shares, declared=declared)


def _framework_build(course: Course) -> Path:
    return Path(os.environ.get("RAFTLAB_BUILD") or course.root / "build/release")
