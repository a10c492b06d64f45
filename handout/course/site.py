# Part of Raftlab, under the MIT License (see LICENSE).
"""Joins Raftlab and a course into a site, on which the staff's tool works. Neither of the two folders changes.

    COURSES/workshop/         a copy of Raftlab's sources with those of the last course, and its build
    COURSES/KEY/root/         the same sources for one course, with its course.json
    COURSES/KEY/PRESET/       the programs: links to Raftlab's own, and copies from the workshop

All courses share the workshop. So the framework is compiled once, and a judge does not depend on the place of its course.
"""

import fcntl
import filecmp
import json
import os
import re
import shutil
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path

from handout.course.model import Course
from handout.course.published import PUBLISHED
from handout.files import SHARED_MODULES, Files, bytes_of, read_text, sha256_of, write_whole
from handout.marks import without_marked
from handout.machine import compiler_jobs, user_cache
from handout.problem import Problem, run_with_progress, say

_MOST_LINES = 30  # of a compiler's output

Programs = dict[str, Path | None]  # the built files, by their paths in a build folder; None if a file is not built


@dataclass(frozen=True)
class Site:
    root: Path
    build: Path
    labs: list[str]  # the folders of the labs that have programs


def make_site(course: Course, build: Path, wanted: list[str], with_programs: bool) -> Site:
    """`build` has Raftlab's programs of the labs in `wanted`. An empty list stands for all labs."""
    used = [lab for lab in course.labs if lab.stages[0] in course.stages]
    labs = [lab.folder for lab in used if not wanted or lab.folder in wanted or lab in course.own_labs]
    if not labs:
        raise Problem(f"the course has no stage of {wanted[0]}/; its stages are {' '.join(course.stages)}.")
    extended = [lab.folder for lab in used if any(path.startswith(f"tests/{lab.folder}/") for path in course.files)]
    sources = course.with_index(_sources_of(course) | course.files, course.for_staff(with_folder=True))
    with _locked_folder(course.root, build) as courses:
        place = courses / sha256_of(str(course.folder))[:16]
        site = Site(place / "root", place / build.name, labs)
        _mirror(sources, site.root)
        if not with_programs:
            return site
        # Another command may be using the programs of the labs that this one does not build.
        programs: Programs = {path: None for lab in extended for path in _programs_of(lab)}
        if due := [lab for lab in extended if lab in labs]:
            _mirror({path: text for path, text in sources.items() if path != PUBLISHED}, courses / "workshop")
            programs |= _build(course, courses / "workshop", build.name, due)
        _gather(build, programs, site.build)
    return site


@contextmanager
def _locked_folder(root: Path, build: Path) -> Iterator[Path]:
    courses = build.parent / "courses"
    if not (build / "build.ninja").exists() or not os.access(build.parent, os.W_OK):  # an installed Raftlab
        courses = user_cache() / "courses" / sha256_of(str(root))[:16]
    courses.mkdir(parents=True, exist_ok=True)
    with open(courses / ".lock", "wb") as lock:
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            say("waiting for another command, which prepares a course.")
            fcntl.flock(lock, fcntl.LOCK_EX)
        yield courses.resolve()


def _sources_of(course: Course) -> Files:
    """The top CMakeLists.txt is that of a handout, so the build needs none of the staff's folders."""
    root = course.root
    top = without_marked("LAB_STAFF", "CMakeLists.txt", read_text(root / "CMakeLists.txt"))
    folders = ["cmake", "handout/skeletons", "grading/submissions/opaque", *re.findall(r"add_subdirectory\(([\w/]+)", top),
               *(lab.folder for lab in course.labs)]
    files = {"CMakeLists.txt": top, "CMakePresets.json": read_text(root / "CMakePresets.json")}
    files |= {path: read_text(root / path) for path in SHARED_MODULES}
    for folder in folders:
        files |= {path: read_text(root / path) for path in _paths_below(root, folder, ("known_bugs", "variants"))}
    return files


def _paths_below(root: Path, folder: str, skipped: tuple[str, ...]) -> Iterator[str]:
    for parent, folders, names in os.walk(root / folder):
        folders[:] = [name for name in folders if name not in skipped]
        paths = (os.path.join(parent, name) for name in names)
        yield from (os.path.relpath(path, root) for path in paths if os.path.isfile(path))


def _mirror(files: Files, folder: Path) -> None:
    """Unchanged files keep their dates, so ninja does not compile them again."""
    present = set(_paths_below(folder, "", ("build",)))
    for path in present - files.keys():
        (folder / path).unlink()
        with suppress(OSError):
            os.removedirs((folder / path).parent)  # only empty ones
    for path, text in files.items():
        if path not in present or read_text(folder / path) != text:
            write_whole(folder / path, bytes_of(text))


def _programs_of(lab: str) -> list[str]:
    return [f"tests/{lab}_tests", f"tests/{lab}_judge", f"{lab}/lib{lab}_server.so"]


def _build(course: Course, workshop: Path, preset: str, labs: list[str]) -> Programs:
    presets = [about["name"] for about in json.loads(read_text(workshop / "CMakePresets.json"))["configurePresets"]]
    preset = preset if preset in presets else "release"
    build = workshop / "build" / preset
    ninja = ["ninja", "-C", str(build), "--quiet", "-j", str(compiler_jobs())]
    refused = "CMake refuses the course's tests or labs"
    if not (build / "build.ninja").exists():
        _run(course, workshop, refused, ["cmake", "--preset", preset, "-DLAB_SOLUTION=ON"])
    _run(course, workshop, refused, [*ninja, "build.ninja"])
    # A mistake in one of the course's tests shows after seconds, before the framework is compiled.
    for path in course.files:
        if re.fullmatch(rf"tests/({'|'.join(labs)})/[^/]*_test\.cc", path):
            _run(course, workshop, f"{course.folder / path} does not compile", [*ninja, f"{workshop / path}^"])
    programs: Programs = {}
    for lab in labs:
        paths = _programs_of(lab)
        if not (build / paths[0]).exists():
            say(f"building {lab}/ with the course's tests; the first time takes some minutes.")
        _run(course, workshop, f"{lab}/ does not build with the course's files", [*ninja, *paths])
        programs |= {path: build / path for path in paths}
    return programs


def _run(course: Course, workshop: Path, failure: str, command: list[str]) -> None:
    code, output = run_with_progress("building the course's tests and labs", command, workshop)
    if code == 0:
        return
    # The line after "FAILED: " is the compiler's whole command.
    output = re.sub(r"^(FAILED: .*\n.*|ninja: (Entering|build stopped).*|-- .*)\n", "", output, flags=re.MULTILINE)
    output = re.sub(rf"{re.escape(str(workshop))}/([\w./+-]*)",
                    lambda path: str((course.folder if path[1] in course.files else course.root) / path[1]), output)
    raise Problem("\n".join([f"{failure}:", *output.splitlines()[:_MOST_LINES]]))


def _gather(build: Path, own: Programs, folder: Path) -> None:
    """The folder gets copies of the course's own programs, and links to all else in Raftlab's build folder."""
    folder.mkdir(exist_ok=True)
    tops = {path.partition("/")[0] for path in own}
    for name in tops | set(os.listdir(build) if build.is_dir() else []):
        target = folder / name
        if name in own:
            built = own[name]
            if built and (target.is_symlink() or not target.exists() or not filecmp.cmp(built, target)):
                os.replace(shutil.copy2(built, folder / ".part"), target)
        elif name in tops:
            if target.is_symlink():
                target.unlink()
            _gather(build / name, {path.partition("/")[2]: program for path, program in own.items()
                                   if path.startswith(f"{name}/")}, target)
        elif not target.is_symlink():
            shutil.rmtree(target, ignore_errors=True)
            target.unlink(missing_ok=True)
            target.symlink_to(build / name)
