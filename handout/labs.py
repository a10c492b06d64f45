# Part of Raftlab, under the MIT License (see LICENSE).
"""The labs of a tree, with their references and skeletons, and the order of their stages."""

from __future__ import annotations

import subprocess
from collections.abc import Collection
from pathlib import Path

from handout.files import CXX_SUFFIXES as CXX_SUFFIXES
from handout.files import Files as Files
from handout.files import plain_text
from handout.manifest import Manifest
from handout.marks import has_sides, one_side
from handout.usage_error import UsageError

ROOT = Path(__file__).resolve().parents[1]


class Lab(Manifest):
    """A lab in a tree of the staff, with its reference and its skeleton."""

    def is_one_source(self) -> bool:
        """True if the lab has no folder for its skeleton, but both sides of `#if LAB_SOLUTION` in its own files."""
        return not self._skeleton_folder().is_dir()

    def reference(self, stage: str = "") -> Files:
        """With a stage, each `#if LAB_SOLUTION` whose skeleton begins in a later stage gives its skeleton."""
        later = self.stages[self.stages.index(stage) + 1:] if stage else []

        def is_solved(skeleton: str) -> bool:
            return next((name for name in self.stages if name in skeleton), "") not in later

        return {path: one_side(path, text, is_solved)
                for path, text in self.solution_in(self.home / self.folder).items()}

    def skeleton(self) -> Files:
        """Returns the guided skeleton of all stages, with its tags and marks."""
        if not self.is_one_source():
            return self.solution_in(self._skeleton_folder())
        files = {path: text for path, text in self.solution_in(self.home / self.folder).items() if path in self.edited}
        if not any(map(has_sides, files.values())):
            raise UsageError(f"{self.folder}/ has no skeleton: write it into handout/skeletons/{self.folder}/.")
        return {path: one_side(path, text, lambda _: False) for path, text in files.items()}

    def has_guide(self) -> bool:
        """True if a bare skeleton leaves something out."""
        return any("LAB_GUIDE" in text for text in (self.skeleton() | self.given_files()).values())

    def given_files(self) -> Files:
        return {f"{self.folder}/{path.name}": _read_source(path)
                for path in self._files_in(self.home / self.folder) if path.name in self.given}

    def solution_in(self, folder: Path) -> Files:
        """Returns the files of one of the staff's solutions, which have no subfolders."""
        return {f"{self.folder}/{path.name}": _read_source(path)
                for path in self._files_in(folder) if self.is_solution(f"{self.folder}/{path.name}")}

    def is_solution(self, path: str) -> bool:
        folder, _, name = path.rpartition("/")
        return path in self.edited or (folder == self.folder and name.endswith(CXX_SUFFIXES) and name not in self.given)

    def _skeleton_folder(self) -> Path:
        return self.home / "handout" / "skeletons" / self.folder

    def _files_in(self, folder: Path) -> list[Path]:
        return sorted(path for path in folder.glob("[!.]*")
                      if self.tracked is None or str(path.relative_to(self.home)) in self.tracked)


def version_of(root: Path) -> str:
    return subprocess.check_output(["bash", root / "lab", "--version"], text=True).split()[-1]


def load_labs(root: Path = ROOT, tracked: Collection[str] | None = None) -> list[Lab]:
    """Returns the labs in their order."""
    return Lab.read_all(root, tracked)


def lab_in(folder: str, root: Path = ROOT, tracked: Collection[str] | None = None) -> Lab:
    return Lab.read(folder, root, tracked)


def lab_of(stage: str, labs: list[Lab]) -> Lab:
    for lab in labs:
        if stage in lab.stages:
            return lab
    raise UsageError(f"no stage is called {stage}; there are {' '.join(stages_of(labs))}.")


def stages_of(labs: list[Lab]) -> list[str]:
    return [stage for lab in labs for stage in lab.stages]


def labs_until(stage: str, labs: list[Lab]) -> list[tuple[Lab, str]]:
    """Returns the labs in the handout of the stage, each with its last stage there."""
    last = lab_of(stage, labs)
    earlier = [lab for lab in labs[:labs.index(last)]
               if lab.folder in last.builds_on_in(stage) or not (lab.is_alone or last.is_alone)]
    return [(lab, lab.stages[-1]) for lab in earlier] + [(last, stage)]


def stages_until(stage: str, labs: list[Lab]) -> list[str]:
    """Returns the stages in the handout of the stage."""
    stages = stages_of([lab for lab, _ in labs_until(stage, labs)])
    return stages[:stages.index(stage) + 1]


def _read_source(path: Path) -> str:
    return plain_text(path.read_bytes())
