# Part of Raftlab, under the MIT License (see LICENSE).
"""The labs that a folder can receive: those of the package, and those that come with its course."""

from __future__ import annotations

from pathlib import Path

from handout.course.published import PUBLISHED, RESERVED_FOLDERS, Published, labs_among, read_published
from handout.files import SOURCE_SUFFIXES, Files, read_text
from handout.labs import ROOT, Lab, load_labs
from handout.usage_error import UsageError

COURSE_ROOT = Path("course")  # in a folder's view; `view / lab.root` is the place of any lab
_SKELETONS = "handout/skeletons/"


class PublishedLab(Lab):
    """A lab in a course.json. It has no reference, and is known before its files are on the disk."""

    files: Files  # all of the course

    def is_one_source(self) -> bool:
        return False

    def skeleton(self) -> Files:
        return {path.removeprefix(_SKELETONS): text for path, text in self.files.items()
                if path.startswith(f"{_SKELETONS}{self.folder}/")}

    def given_files(self) -> Files:
        paths = [f"{self.folder}/{name}" for name in self.given]
        return {path: self.files[path] for path in paths if path in self.files}


def course_in(folder: Path) -> Published | None:
    return read_published(folder) if (folder / PUBLISHED).exists() else None


def labs_of(course: Published | None) -> list[Lab]:
    """Returns the labs in the order of their names."""
    labs = load_labs()
    files = course.files if course else {}
    for folder in labs_among(files):
        own = PublishedLab.parse(files[f"{folder}/lab.json"], folder, COURSE_ROOT)
        own.files = files
        is_taken = folder in RESERVED_FOLDERS or (ROOT / folder).exists() or (ROOT / "tests" / folder).exists()
        if is_taken or any(other.name == own.name for other in labs):
            raise UsageError(f"the lab {own.name} in {PUBLISHED} has a name or a folder ({folder}/) that this version of "
                             "Raftlab uses itself; install the version that your course uses.")
        labs.append(own)
    for lab in labs:
        if lacking := set(lab.builds_on) - {other.folder for other in labs}:
            raise UsageError(f"the lab {lab.name} in {PUBLISHED} builds on {min(lacking)}/, which this version of Raftlab "
                             "lacks; install the version that your course uses.")
    return sorted(labs, key=lambda lab: lab.name)


def text_of_file(lab: Lab, name: str) -> str:
    """Returns the manifest or a given file, with all stages."""
    if isinstance(lab, PublishedLab):
        return lab.files.get(f"{lab.folder}/{name}", "")
    return read_text(lab.root / lab.folder / name)


def sources_in_stage(lab: Lab, stage: str) -> Files:
    """Returns the given sources that depend on the stage: they call only the code that a student has by then."""
    if not isinstance(lab, PublishedLab):  # the package has them ready, which saves each command some time
        return {f"{lab.folder}/program.cc": read_text(Path(__file__).with_name("programs") / f"{stage}.cc")}
    from handout.cut import given_of

    cut = given_of(lab, stage)
    return {path: cut.get(path, "") for path in lab.given_files() if path.endswith(SOURCE_SUFFIXES)}
