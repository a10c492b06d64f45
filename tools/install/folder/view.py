# Part of Raftlab, under the MIT License (see LICENSE).
"""The view of a student's folder: a tree of links in the user's cache, with the shape of a handout.

It joins the installed files and the student's files. So ./lab and its tool work there as in any handout, and the
student's folder stays small. A view can be deleted at any time.
"""

from __future__ import annotations

import contextlib
import hashlib
import json
import os
import re
import shutil
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import Union

from tools.install.folder.labs import PublishedLab, course_in, labs_of, sources_in_stage, text_of_file
from tools.install.folder.record import CLONE, PROGRAMS, Record
from handout.files import (CXX_SUFFIXES, MANIFEST, RECEIVED_SKELETONS, SHARED_MODULES, SOURCE_SUFFIXES, locked,
                           read_text, write_changed, write_files)
from handout.labs import ROOT, Lab, lab_of
from handout.machine import user_cache
from handout.own_files import code_in
from handout.own_tests import OwnTests
from handout.private import make_cache_folder
from handout.usage_error import Fault, say
from tools.launcher.clangd import header_options
from tools.launcher.progress import PROGRESS, keep_progress
from tools.launcher.stale_builds import compiler_of_package

HERE = ROOT / "tools/install/folder"
COURSE = "course.json"
_OWNER = ".folder"  # a link from the view to the student's folder
_VIEW = re.compile(r".*/[0-9a-f]{12}(/build)?", re.DOTALL)  # see _make_place()
_LAUNCHER = CLONE / "tools/install/clone/raftlab" if CLONE else ROOT / "lab"

# By path in the view: the target of a link, or the text of a file.
Entries = dict[str, Union[Path, str]]  # Python 3.9 cannot evaluate Path | str


@contextlib.contextmanager
def view_of(folder: Path) -> Iterator[Path]:
    """Returns the view's place. Other commands in this folder wait meanwhile."""
    view = _make_place(folder)
    with locked(view / ".lock"):
        yield view


def refresh(view: Path, folder: Path, record: Record) -> None:
    """Changes only the entries that differ, so that nothing is built again without need."""
    course = course_in(folder)
    labs = labs_of(course)
    _remove_dead_links(view)
    _keep_own_data(view, folder)
    entries, variables = _framework(record, labs), _variables_for_cmake(view, folder, record, labs)
    if course:
        from tools.install.folder import course_view  # a folder without a course must not wait for it

        entries |= course_view.entries_of(course, view, _pages_of(record), record)
        if record.skeleton == "bare":  # the steps are those of the guided skeleton
            entries = {path: it for path, it in entries.items() if not path.startswith("course/handout/pages/steps/")}
        variables |= course_view.variables_for_cmake(course, record, labs)
    entries["folder.cmake"] = "".join(f"set({name}{''.join(f' [=[{word}]=]' for word in words)})\n"
                                      for name, words in variables.items())
    for lab in labs:
        entries |= _entries_of(lab, view, folder, record)
    entries["build/compile_commands.json"] = _commands_for_editors(view, folder, record, labs)
    # The view may still have a lab that the course has withdrawn.
    places = {*(view / lab.folder for lab in labs), *(path.parent for path in view.glob("[!.]*/lab.json"))}
    for old in [view / COURSE, *(path for place in places if not place.is_symlink() for path in place.glob("*"))]:
        if str(old.relative_to(view)) not in entries:
            old.unlink(missing_ok=True)
    _remove_old_files_of_course(view, entries)
    for path, entry in entries.items():
        if isinstance(entry, Path):
            _link(view / path, entry)
        elif (view / path).is_symlink() or not (view / path).is_file() or read_text(view / path) != entry:
            (view / path).unlink(missing_ok=True)  # a link must not pass the text on to the installed file
            write_files(view, {path: entry})
    for name, target in (("given", view), ("build", view / "build")):
        with contextlib.suppress(OSError):  # some disks have no links, and only people and editors need these two
            if not (folder / name).exists() or _VIEW.fullmatch(os.readlink(folder / name)):  # else it is the user's
                _link(folder / name, target)


def warn_of_unused_files(folder: Path, record: Record, labs: list[Lab]) -> None:
    for lab in labs:
        for path in _files_in(folder / lab.folder):
            if path.name in lab.given and not _is_given_text(path, lab):
                say(f"{lab.folder}/{path.name} has no effect: it is a given file, and Raftlab uses its own version.")
    for path in OwnTests(folder).misplaced():
        say(f"{path.relative_to(folder)} has no effect: move it into tests/{lab_of(record.stage, labs).folder}/.")


def _is_given_text(path: Path, lab: Lab) -> bool:
    """A copy from a handout may be that of any stage."""
    originals = [text_of_file(lab, path.name),
                 *(text for stage in lab.stages for text in sources_in_stage(lab, stage).values())]
    return read_text(path).split() in [original.split() for original in originals]


def _make_place(folder: Path) -> Path:
    name = hashlib.sha256(bytes(folder)).hexdigest()[:12]
    failure = None
    for views in (user_cache() / "folders", folder / ".cache"):
        try:
            if not (views / name).is_dir():
                _remove_orphans(views)
            make_cache_folder(views / name)
            (views / name / "build").mkdir(exist_ok=True)
            _link(views / name / _OWNER, folder)
            if os.access(views / name, os.W_OK):
                return (views / name).resolve()
        except OSError as error:
            failure = error
    raise Fault(f"cannot write to {user_cache().parent}, nor to {folder}. "
                "Set XDG_CACHE_HOME to a writable folder.") from failure


def _remove_orphans(views: Path) -> None:
    """Removes the views of folders that were moved or deleted."""
    for view in views.glob("*"):
        if (view / _OWNER).is_symlink() and not (view / _OWNER).exists():
            shutil.rmtree(view, ignore_errors=True)


def _remove_dead_links(view: Path) -> None:
    """Another installation may have had other folders."""
    for link in view.iterdir():
        if link.is_symlink() and not link.exists():
            link.unlink()


def _remove_old_files_of_course(view: Path, entries: Entries) -> None:
    """A file also goes if a link takes its place, because _link() replaces no file."""
    for place, _, names in os.walk(view / "course"):
        for path in (Path(place, name) for name in names):
            entry = entries.get(str(path.relative_to(view)))
            if entry is None or (isinstance(entry, Path) and not path.is_symlink()):
                path.unlink()


def _keep_own_data(view: Path, folder: Path) -> None:
    """The folder itself has all that must survive the loss of the cache: the progress, and the way to its Raftlab."""
    keep_progress(folder, view)
    with contextlib.suppress(OSError):  # the folder is read-only
        write_changed(folder / PROGRESS, {"launcher": str(_LAUNCHER)})  # for the folder's own ./lab
    if os.access(folder / PROGRESS, os.W_OK):
        _link(view / PROGRESS, folder / PROGRESS)


def _pages_of(record: Record) -> Path:
    return ROOT / "handout" / ("bare_pages" if record.skeleton == "bare" else "pages")


def _framework(record: Record, labs: list[Lab]) -> Entries:
    apart = {"handout", "lab", "VERSION", "DIGEST", *(lab.folder for lab in labs)}
    entries: Entries = {path.name: path for path in ROOT.glob("[!.]*") if path.name not in apart}
    entries |= {path: ROOT / path for path in SHARED_MODULES}
    skeletons = {path: text for lab in labs if isinstance(lab, PublishedLab) for path, text in lab.skeleton().items()}
    entries |= {RECEIVED_SKELETONS: json.dumps(json.loads(read_text(ROOT / RECEIVED_SKELETONS)) | skeletons),
                "CMakeLists.txt": HERE / "CMakeLists.txt",
                "build/raftlab": _LAUNCHER,
                "handout/practice": ROOT / "handout/practice",
                "handout/pages": _pages_of(record),
                MANIFEST: ""}  # tells the tool that this is a students' tree
    return entries


def _entries_of(lab: Lab, view: Path, folder: Path, record: Record) -> Entries:
    """A lab that the student has not begun has no stages. Other labs may still need its given files."""
    manifest = json.loads(text_of_file(lab, "lab.json"))
    received = record.stages_of(lab)
    stage = received[-1] if received else lab.stages[0]
    manifest["stages"] = manifest["stages"][:len(received)]
    manifest["builds_on"] = lab.builds_on_in(stage)
    own = list((folder / lab.folder).glob("[!.]*")) if received else []
    given = [view / lab.root / lab.folder / name for name in lab.given]
    entries: Entries = {f"{lab.folder}/{path.name}": path for path in own + given}
    return entries | sources_in_stage(lab, stage) | {f"{lab.folder}/lab.json": json.dumps(manifest, indent=2) + "\n"}


def _variables_for_cmake(view: Path, folder: Path, record: Record, labs: list[Lab]) -> dict[str, Sequence[str | Path]]:
    """CMakeLists.txt explains the variables."""
    if re.search(r'[][;"\\$#|:\n]', str(folder)):  # CMake or ninja cannot take these characters in a path
        folder = view / _OWNER
    published = sorted(folder.glob("solution-2[D-Z]"))[-1:]
    values: dict[str, Sequence[str | Path]] = {
        "share": [ROOT], "folder": [folder], "labs": [lab.folder for lab in labs if lab.folder in record.labs],
        "published": published, "all_labs": [lab.folder for lab in labs]}
    for lab in labs:
        values |= {f"{lab.folder}_root": [view / lab.root], f"{lab.folder}_builds_on": lab.builds_on,
                   f"{lab.folder}_given": lab.given}
    return values | {f"{lab.folder}_own_tests": OwnTests(folder).sources(lab) for lab in labs}


def _commands_for_editors(view: Path, folder: Path, record: Record, labs: list[Lab]) -> str:
    """Editors get the list before any build, and without the options that only g++ knows."""
    compiler = compiler_of_package(PROGRAMS) or "c++"
    # g++ rejects -Wthread-safety, so that option is in .clangd.
    warnings = ["-Wall", "-Wextra", "-Wshadow", "-Wno-missing-field-initializers", "-Wno-unused-parameter"]
    roots = [f"-I{root}" for root in dict.fromkeys([ROOT, *(view / lab.root for lab in labs), folder])]
    return json.dumps([
        {"directory": str(folder), "file": str(path),
         "arguments": [compiler, "-std=c++20", *warnings, *header_options(compiler), *roots,
                       f"-iquote{view / lab.root / lab.folder}", f"-idirafter{folder / lab.folder}",
                       "-include", str(ROOT / "cmake/precompiled.h"), "-c", str(path)]}
        for lab in labs if lab.folder in record.labs
        for path in _sources_of(folder, lab)], indent=1) + "\n"


def _sources_of(folder: Path, lab: Lab) -> list[Path]:
    code = [folder / lab.folder / path for path in code_in(folder / lab.folder, lab.given)]
    return sorted({*(path for path in code if path.suffix in SOURCE_SUFFIXES), *OwnTests(folder).sources(lab)})


def _files_in(place: Path) -> list[Path]:
    return sorted(path for path in place.glob("[!.]*") if path.suffix in CXX_SUFFIXES and path.is_file())


def _link(path: Path, target: Path) -> None:
    """Replaces only a link: a real file with this name is the user's."""
    if path.is_symlink():
        if path.readlink() == target:
            return
        path.unlink()
    if not path.exists():
        path.parent.mkdir(parents=True, exist_ok=True)
        path.symlink_to(target)
