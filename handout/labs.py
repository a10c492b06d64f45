# Part of Raftlab, under the MIT License (see LICENSE).
"""The labs of a tree, from their manifests. runner/labs.h explains the fields."""

import json
from dataclasses import dataclass
from pathlib import Path

from handout.problem import Problem

ROOT = Path(__file__).resolve().parents[1]
CXX_SUFFIXES = (".h", ".hpp", ".inc", ".cc", ".cpp")

# The texts of source files, by their paths in the tree: {"raft/raft.h": ...}.
Files = dict[str, str]


@dataclass(frozen=True)
class Lab:
    root: Path
    folder: str  # "raft"
    name: str  # "2"
    stages: list[str]
    builds_on: list[str]
    given: list[str]  # the names of the C++ files in the folder that are no part of a solution
    edited: dict[str, str]  # maps each file of the skeleton to the stage that brings it

    def reference(self) -> Files:
        return self.solution_in(self.root / self.folder)

    def skeleton(self) -> Files:
        """Returns the guided skeleton of all stages, with its tags and marks."""
        return self.solution_in(self.root / "handout" / "skeletons" / self.folder)

    def has_guide(self) -> bool:
        """True if a bare skeleton leaves something out."""
        return any("LAB_GUIDE" in text for text in self.skeleton().values())

    def given_files(self) -> Files:
        return {f"{self.folder}/{path.name}": path.read_text(encoding="utf-8")
                for path in _cxx_files(self.root / self.folder) if path.name in self.given}

    def solution_in(self, folder: Path) -> Files:
        """Returns the C++ files in the folder, except the given ones."""
        return {f"{self.folder}/{path.name}": path.read_text(encoding="utf-8")
                for path in _cxx_files(folder) if path.name not in self.given}


def load_labs(root: Path = ROOT) -> list[Lab]:
    """Returns the labs in their order."""
    return sorted((_load_lab(path.parent) for path in root.glob("*/lab.json")), key=lambda lab: lab.name)


def lab_in(folder: str, root: Path = ROOT) -> Lab:
    return _load_lab(root / folder)


def lab_of(stage: str, labs: list[Lab]) -> Lab:
    for lab in labs:
        if stage in lab.stages:
            return lab
    raise Problem(f"no stage is called {stage}; there are {' '.join(name for lab in labs for name in lab.stages)}.")


def _cxx_files(folder: Path) -> list[Path]:
    return sorted(path for path in folder.glob("[!.]*") if path.suffix in CXX_SUFFIXES)


def _load_lab(folder: Path) -> Lab:
    manifest = json.loads((folder / "lab.json").read_text(encoding="utf-8"))
    edited = [name for stage in manifest["stages"] for name in stage["edited"]]
    others = [path.name for path in _cxx_files(folder) if path.name not in edited]
    return Lab(root=folder.parent, folder=folder.name, name=manifest["lab"],
               stages=[stage["name"] for stage in manifest["stages"]], builds_on=manifest["builds_on"],
               given=manifest.get("given", others),
               edited={f"{folder.name}/{name}": stage["name"]
                       for stage in manifest["stages"] for name in stage["edited"]})
