# Part of Raftlab, under the MIT License (see LICENSE).
"""What the lab.json of a lab says. tools/runner/labs.h explains the fields. Each handout has this module."""

from __future__ import annotations

import json
from collections.abc import Collection, Mapping, Sequence
from pathlib import Path
from typing import TYPE_CHECKING, NamedTuple

from handout.files import CXX_SUFFIXES, plain_text
from handout.layout import home_of, matching, place_of
from handout.own_files import code_in, with_included
from handout.usage_error import UsageError

if TYPE_CHECKING:  # `./lab --help` works with Python 3.9, which lacks it
    from typing import Self


class Manifest(NamedTuple):
    root: Path
    folder: str  # "raft"
    name: str  # "2"
    stages: list[str]
    builds_on: list[str]
    given: list[str]  # the names of the C++ files in the folder that are not part of a solution
    edited: dict[str, str]  # maps each file of the skeleton to the stage that brings it
    tracked: Collection[str] | None = None  # if set, all other files of the tree are ignored
    is_alone: bool = False  # the lab has handouts of its own
    needs: Mapping[str, list[str]] = {}  # by stage, as in the manifest
    core: Sequence[str] = ()  # the stages that are no electives
    titles: Mapping[str, str] = {}  # by stage; the lab's own title has the key ""
    given_only: Sequence[str] = ()  # it needs only the given files of these labs below it

    @classmethod
    def read(cls, folder: str, root: Path, tracked: Collection[str] | None = None) -> Self:
        return cls.parse(plain_text(place_of(root, f"{folder}/lab.json").read_bytes()), folder, root, tracked)

    @classmethod
    def parse(cls, text: str, folder: str, root: Path, tracked: Collection[str] | None = None) -> Self:
        try:
            fields = json.loads(text)
            stages = {stage["name"]: stage for stage in fields["stages"]}
            edited = {f"{folder}/{name}": stage for stage, about in stages.items() for name in about["edited"]}
            return cls(
                root=root, folder=folder, name=fields["lab"], stages=list(stages), builds_on=fields["builds_on"],
                given=fields["given"] if "given" in fields else _unedited_files(root, folder, edited, tracked),
                edited=edited, tracked=tracked, is_alone=fields.get("alone", False), core=fields.get("core", []),
                given_only=fields.get("given_only", []),
                needs={stage: about["needs"] for stage, about in stages.items() if "needs" in about},
                titles={stage: str(about.get("title", stage)) for stage, about in ({"": fields} | stages).items()})
        except KeyError as error:
            raise UsageError(f"{folder}/lab.json lacks the field {error}.") from error
        except (ValueError, TypeError, RecursionError) as error:
            raise UsageError(f"{folder}/lab.json is not a valid lab manifest: {error}.") from error

    @classmethod
    def read_all(cls, root: Path, tracked: Collection[str] | None = None) -> list[Self]:
        """Returns the labs of a tree in their order."""
        folders = [path.parent.name for path in matching(root, "*/lab.json")]
        folders = [folder for folder in folders if tracked is None or f"{folder}/lab.json" in tracked]
        return sorted((cls.read(folder, root, tracked) for folder in folders), key=lambda lab: lab.name)

    @property
    def home(self) -> Path:
        """The folder with LAB/, tests/LAB/ and the lab's part of handout/."""
        return home_of(self.root, f"{self.folder}/lab.json")

    def title(self, stage: str = "") -> str:
        """Returns the title of the lab, or of one of its stages."""
        return self.titles.get(stage, self.titles[""])

    def needs_of(self, stage: str) -> list[str]:
        """A stage needs the stage before it, unless the manifest names another stage of this lab."""
        named = self.needs.get(stage, [])
        return named if set(named) & set(self.stages) else self.stages[:self.stages.index(stage)][-1:] + named

    def builds_on_in(self, stage: str) -> list[str]:
        """A lab with handouts of its own uses other labs only from its first stage that needs one."""
        has_begun = any(name in self.needs for name in self.stages[:self.stages.index(stage) + 1])
        return [] if self.is_alone and self.needs and not has_begun else self.builds_on

    def runs_on_raft(self, stage: str) -> bool:
        """Whether the stage's servers use a solution of lab 2."""
        return "raft" in self.builds_on_in(stage) and "raft" not in self.given_only

    def own_files(self, top: Path) -> list[str]:
        """Returns the names of a student's code for this lab, in the tree at `top`."""
        top = home_of(top, f"{self.folder}/lab.json")
        code = [f"{self.folder}/{path}" for path in code_in(top / self.folder, self.given)]
        given = [f"{self.folder}/{name}" for name in self.given]
        return [path for path in with_included(top, code, [self.folder])
                if path not in given and path.partition("/")[0] not in self.builds_on]


def _unedited_files(root: Path, folder: str, edited: Collection[str], tracked: Collection[str] | None) -> list[str]:
    """A manifest without the list "given" gives each C++ file that no stage edits."""
    paths = [f"{folder}/{path.name}" for path in sorted(place_of(root, folder).glob("[!.]*")) if path.suffix in CXX_SUFFIXES]
    paths = [path for path in paths if path not in edited and (tracked is None or path in tracked)]
    return [path.removeprefix(f"{folder}/") for path in paths]
