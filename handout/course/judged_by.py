# Part of Raftlab, under the MIT License (see LICENSE).
"""One program has a course's tests of a whole lab. These digests say which of them, and which limits, judge each stage.

So a new test or limit of 1B leaves the results of 1A current (grading/judge_version.h).
"""

import re
from pathlib import Path

from handout.course.limits import limits_by_stage
from handout.course.model import Course
from handout.course.tests import stage_of
from handout.course.top_files import TOP
from handout.files import Files, sha256_of

_STRING = r'"(?:\\.|[^"\\\n])*"'
_TOKEN = re.compile(rf"""R"(\w*)\(.*?\)\1"|{_STRING}|'(?:\\.|[^'\\])'|//[^\n]*|/\*.*?\*/|\w+|\S""", re.DOTALL)
_TEST = re.compile(rf"LAB_TEST \( (\w+) , (\w+) , [^,]+ ,(?: {_STRING})+")


def judged_by(course: Course, build: Path) -> Files:
    """For each stage that the course changes: the path of a judge, and in a second line the course's digests.

    An empty path stands for the judge of the course's site.
    """
    files = _judged_by_tests(course, build)
    for stage, limits in limits_by_stage(course).items():
        if limits:
            files[stage] = files.get(stage, "\n") + sha256_of(repr(limits))
    return files


def _judged_by_tests(course: Course, build: Path) -> Files:
    """For each stage of an extended lab: the path of Raftlab's own judge, and in a second line the course's digest."""
    sources = _sources_of_tests(course)
    stages = {path: _stages_of(path, sources, course) for path in sources}

    def digest(stage: str) -> str:
        if not any(stage in named for named in stages.values()):
            return ""
        return sha256_of(repr(sorted(_TEST.sub(r"\1.\2", code) for path, code in sources.items()
                                     if stage in stages[path] or not stages[path] or _is_included(path, sources))))

    return {stage: f"{build / 'tests' / f'{lab.folder}_judge'}\n{digest(stage)}" for lab in course.labs
            if lab not in course.own_labs and course.test_sources(lab.folder) for stage in lab.stages}


def versions_of_tests(course: Course) -> dict[str, str]:
    """For each test of the course, a digest of its own source, of all helpers, and of the custom labs."""
    sources = _sources_of_tests(course)
    declared = {path: {f"{suite}.{name}" for suite, name in _TEST.findall(code)}
                | {test.name for test in course.declared if test.path == path} for path, code in sources.items()}
    shared = [code for path, code in sources.items() if not declared[path] or _is_included(path, sources)]
    shared += [text for path, text in course.files.items() if not path.startswith(("tests/", "handout/", TOP))]
    common = sha256_of(repr(sorted(shared)))
    return {test.name: sha256_of(common + "".join(sorted(_TEST.sub(r"\1.\2", code) for path, code in sources.items()
                                                         if test.name in declared[path])))
            for test in course.tests if test.path in course.files}


def _sources_of_tests(course: Course) -> Files:
    return {path: _code_of(text) if path.endswith((".cc", ".h")) else text for path, text in course.files.items()
            if path.startswith("tests/") and not re.search(r"/(known_bugs|variants)/", path)}


def _code_of(source: str) -> str:
    """Without comments and layout."""
    return " ".join(token[0] for token in _TOKEN.finditer(source) if not token[0].startswith(("//", "/*")))


def _stages_of(path: str, sources: Files, course: Course) -> set[str]:
    """Empty for a helper, which any test may use."""
    return ({test.stage for test in course.declared if test.path == path}
            | {stage_of(f"{suite}.{name}") for suite, name in _TEST.findall(sources[path])})


def _is_included(path: str, sources: Files) -> bool:
    return any(f'# include "{path}"' in code for code in sources.values())
