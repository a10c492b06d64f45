# Part of Raftlab, under the MIT License (see LICENSE).
"""Builds a course with Raftlab's own CMake files, framework and all. A sanitizer needs this, for example.

All courses share the workshop. So the framework is compiled once, and a judge does not depend on its course's place.
"""

import json
from pathlib import Path

from handout.course.building import run_build
from handout.course.linking import programs_of
from handout.course.model import Course
from handout.files import read_text
from handout.machine import compiler_jobs
from handout.usage_error import say


def build_in_workshop(course: Course, workshop: Path, preset: str, labs: list[str]) -> dict[str, Path]:
    presets = [about["name"] for about in json.loads(read_text(workshop / "CMakePresets.json"))["configurePresets"]]
    preset = preset if preset in presets else "release"
    build = workshop / "build" / preset
    ninja = ["ninja", "-C", str(build), "-j", str(compiler_jobs())]
    refused = "CMake cannot configure the course's tests or labs"
    if not (build / "build.ninja").exists():
        run_build(course, workshop, refused, ["cmake", "--preset", preset, "-DLAB_SOLUTION=ON"])
    run_build(course, workshop, refused, [*ninja, "build.ninja"])
    # A mistake in one of the course's tests shows after seconds, before the framework is compiled.
    for path in (path for lab in labs for path in course.test_sources(lab)):
        run_build(course, workshop, f"{course.folder / path} does not compile", [*ninja, f"{workshop / path}^"])
    programs: dict[str, Path] = {}
    for lab in labs:
        paths = programs_of(lab, course)
        if not (build / paths[0]).exists():
            say(f"building {lab}/ with the course's tests; the first time takes a few minutes.")
        run_build(course, workshop, f"{lab}/ does not build with the course's files", [*ninja, *paths])
        programs |= {path: build / path for path in paths}
    return programs
