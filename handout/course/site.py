# Part of Raftlab, under the MIT License (see LICENSE).
"""Joins Raftlab and a course into a site, on which the staff's tool works. Neither of the two folders changes.

    COURSES/KEY/root/         a copy of Raftlab's sources with those of one course, and its course.json
    COURSES/KEY/linked/       the build of the course's tests and labs, against the framework's archives (linking.py)
    COURSES/workshop/         for other presets: the whole build of the last such course (workshop.py)
    COURSES/KEY/PRESET/       the programs: links to Raftlab's own, and copies from one of these two builds
    COURSES/KEY/students/     the same folders for the files as students get them (students_build.py)
"""

import filecmp
import os
import re
import shutil
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path

from handout.course.judged_by import judged_by
from handout.course.linking import Archives, Linker, can_link, programs_of
from handout.course.model import Course
from handout.course.published import PUBLISHED
from handout.course.workshop import build_in_workshop
from handout.files import SHARED_MODULES, Files, locked, read_text, sha256_of, write_changed
from handout.layout import ELECTIVES
from handout.machine import user_cache
from handout.marks import without_marked
from handout.private import make_cache_folder
from handout.usage_error import UsageError

Programs = dict[str, Path | None]  # the built files, by their paths in a build folder; None if a file is not built


@dataclass(frozen=True)
class Site:
    root: Path
    build: Path
    labs: list[str]  # the folders of the labs that have programs


def make_site(course: Course, build: Path, wanted: list[str], with_programs: bool, for_students: bool = False) -> Site:
    """`build` has Raftlab's programs of the labs in `wanted`. An empty list stands for all labs."""
    # In doubt, the launcher names all labs that it knows. It may not know the course.
    wants_all = not wanted or all(lab.folder in wanted or lab in course.own_labs for lab in course.labs)
    used = [lab for lab in course.labs if lab.stages[0] in course.stages]
    labs = [lab.folder for lab in used if wants_all or lab.folder in wanted]
    if not labs:
        raise UsageError(f"the course has no stage of {wanted[0]}/; its stages are {' '.join(course.stages)}.")
    extended = [lab.folder for lab in used if course.test_sources(lab.folder)]
    due = [lab for lab in extended if lab in labs]
    sources = course.with_index(sources_of(course) | course.files, course.for_staff(with_folder=True))
    with locked_folder(course.root, build) as courses:
        place = _place_of(course, courses, for_students)
        site = Site(place / "root", place / build.name, labs)
        _mirror(sources, site.root)
        _mirror(judged_by(course, build), site.build / "judged_by")
        if not with_programs:
            return site
        # Another command may be using the programs of the labs that this one does not build.
        programs: Programs = {path: None for lab in extended for path in programs_of(lab, course)}
        archives = Archives.of_build(build)
        if due and archives and can_link(course, due):
            programs |= Linker(course, archives, site.root, for_students).link_tests(due)
        elif due:
            _mirror({path: text for path, text in sources.items() if path != PUBLISHED}, courses / "workshop")
            programs |= build_in_workshop(course, courses / "workshop", build.name, due)
        _gather(build, programs, site.build)
    return site


@contextmanager
def compiled_for_students(course: Course, build: Path, sources: list[str]) -> Iterator[dict[str, Path]]:
    """Yields the object file of each source that compiles. The framework need not be built."""
    with locked_folder(course.root, build) as courses:
        tree = _place_of(course, courses, for_students=True) / "root"
        _mirror(sources_of(course) | course.files, tree)
        yield Linker(course, Archives.of_build(build), tree, for_students=True).compile(sources)


@contextmanager
def locked_folder(root: Path, build: Path) -> Iterator[Path]:
    courses = build.parent / "courses"
    is_installed = not (build / "build.ninja").exists()
    # In a clone that several users share, the folder is private to the one who came first.
    if is_installed or not os.access(courses if courses.exists() else build.parent, os.W_OK):
        courses = user_cache() / "courses" / sha256_of(str(root))[:16]
    make_cache_folder(courses)
    with locked(courses / ".lock", "another command, which prepares a course"):
        yield courses.resolve()


def sources_of(course: Course) -> Files:
    """The top CMakeLists.txt is that of a handout, so the build needs none of the staff's folders."""
    root = course.root
    top = without_marked("LAB_STAFF", "CMakeLists.txt", read_text(root / "CMakeLists.txt"))
    folders = ["cmake", "handout/skeletons", "grading/submissions/opaque", *re.findall(r"add_subdirectory\(([\w/]+)", top),
               *(lab.folder for lab in course.labs)]
    files = {"CMakeLists.txt": top, "CMakePresets.json": read_text(root / "CMakePresets.json")}
    files |= {path: read_text(root / path) for path in SHARED_MODULES}
    for folder in folders:
        for home in (root, root / ELECTIVES):
            files |= {path: read_text(home / path) for path in _paths_below(home, folder, ("known_bugs", "variants"))}
    return files


def _place_of(course: Course, courses: Path, for_students: bool) -> Path:
    place = courses / sha256_of(str(course.folder))[:16]
    return place / "students" if for_students else place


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
    write_changed(folder, files)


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
