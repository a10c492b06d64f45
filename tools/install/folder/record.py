# Part of Raftlab, under the MIT License (see LICENSE).
"""raftlab.json: the file that marks a student's folder, and records all that the folder has received."""

from __future__ import annotations

import json
import os
import re
import shlex
import shutil
from pathlib import Path

from handout.course.published import LAB_FOLDER, PUBLISHED
from handout.files import read_text, write_files
from handout.labs import ROOT, Lab, load_labs
from handout.records import SKELETON_KIND, are_digests, has_shape, read_json
from handout.usage_error import UsageError

RECORD = "raftlab.json"
SCHEMA = "raftlab-folder-1"
_DRAFT = ".raftlab-draft.json"  # the record of a command that has not finished
_VERSION = re.compile(r"[0-9]{1,9}(\.[0-9]{1,9})*")
_SHAPE = {"version": _VERSION, "stage": str, "skeleton": SKELETON_KIND, "labs": {str: str},
          "kinds": {str: SKELETON_KIND}}
CLONE = (ROOT / ".clone").resolve() if (ROOT / ".clone").exists() else None  # see ../clone/__main__.py
PROGRAMS = ROOT.parent.parent / "lib/raftlab/programs"
STAFF_PACKAGE = ROOT.parent.parent / "lib/raftlab-staff"  # parents[1] fails for a clone in /
IS_PORTABLE = (ROOT.parent.parent / "libexec/raftlab").is_dir()  # see ../portable/
_INSTALLED = ROOT.parent.parent / "bin/raftlab"
_IS_IN_PATH = os.path.realpath(shutil.which("raftlab") or "/") == os.path.realpath(_INSTALLED)
# The command in messages, inside a student's folder and outside of it.
RAFTLAB = "raftlab" if _IS_IN_PATH and not IS_PORTABLE else "./lab"
RAFTLAB_OUTSIDE = RAFTLAB if CLONE or RAFTLAB == "raftlab" else shlex.quote(str(_INSTALLED))


class Record:
    def __init__(self, version: str, stage: str, skeleton: str, labs: dict[str, str] | None = None,
                 kinds: dict[str, str] | None = None, digests: dict[str, str] | None = None) -> None:
        self.version = version
        self.stage = stage  # the current one
        self.skeleton = skeleton  # guided or bare
        self.labs = {} if labs is None else labs  # the last received stage, by the lab's folder
        self.kinds = {} if kinds is None else kinds  # this field and the next are those of update.Receipt
        self.digests = {} if digests is None else digests

    def stages_of(self, lab: Lab) -> list[str]:
        """Returns the received stages. A course may have withdrawn the last ones of its own lab."""
        last = self.labs.get(lab.folder)
        if last is None:
            return []
        return lab.stages[:lab.stages.index(last) + 1] if last in lab.stages else lab.stages

    def write_draft(self, folder: Path) -> None:
        write_files(folder, {_DRAFT: json.dumps({"schema": SCHEMA} | vars(self), indent=1) + "\n"})

    def write(self, folder: Path) -> None:
        """One rename both removes the draft and replaces the record, so no interruption can separate the two."""
        self.write_draft(folder)
        os.replace(folder / _DRAFT, folder / RECORD)


def unfinished_stage(folder: Path) -> str:
    """Returns the stage that an interrupted command was adding, or ""."""
    draft = read_json(folder / _DRAFT, {"stage": str}) if (folder / _DRAFT).is_file() else None
    return str(draft["stage"] if draft else "")


def installed_version() -> str:
    return read_text(ROOT / "VERSION").strip()


def read_record(folder: Path) -> Record:
    """Accepts every version of Raftlab that writes this schema."""
    fields = read_json(folder / RECORD, {"schema": str}) or {}
    schema, version = fields.pop("schema", ""), fields.get("version")
    has_version = has_shape(version, _VERSION)
    is_whole = fields.keys() == {*_SHAPE, "digests"} and has_shape(fields, _SHAPE) and are_digests(fields["digests"])
    if schema == SCHEMA and is_whole and _has_known_stages(record := Record(**fields), folder):
        return record
    if has_version and _numbers_of(str(version)) > _numbers_of(installed_version()):
        raise _too_new(str(version))
    if schema != SCHEMA and re.fullmatch(r"raftlab-folder-\d+", schema):
        raise UsageError(f"{folder / RECORD} is from a later version of Raftlab; install that version.")
    raise UsageError(f"{folder / RECORD} is damaged; restore it with git, or delete it and copy your work into a new "
                     f"folder with `{RAFTLAB} start STAGE NEW --from THIS`.")


def _has_known_stages(record: Record, folder: Path) -> bool:
    """Each lab must have one of its own stages, and the current stage must be among the received ones."""
    stages = {lab.folder: lab.stages for lab in load_labs()}
    # The record is read without the course, which may be damaged, or may have withdrawn a lab of its own.
    names = {stage[0] for known in stages.values() for stage in known}
    for lab, last in record.labs.items():
        is_of_course = re.fullmatch("[0-9A-Z]{2}", last) and last[0] not in names and LAB_FOLDER.fullmatch(lab)
        if lab not in stages and is_of_course and ((folder / PUBLISHED).exists() or (folder / lab).is_dir()):
            stages[lab] = [record.stage, last] if re.fullmatch(f"{last[0]}[0-9A-Z]", record.stage) else [last]
    if not all(last in stages.get(lab, []) for lab, last in record.labs.items()):
        return False
    return any(record.stage in stages[lab][:stages[lab].index(last) + 1] for lab, last in record.labs.items())


def check_version(record: Record, may_be_older: bool = False) -> None:
    installed = installed_version()
    if _numbers_of(record.version) > _numbers_of(installed):
        raise _too_new(record.version)
    if record.version != installed and not may_be_older:
        raise UsageError(f"this folder was made for Raftlab {record.version}, and {installed} is installed. "
                         f"If your course uses {installed}, type `{RAFTLAB} upgrade`: it keeps all your edits. "
                         f"Otherwise install {record.version}, because tests may differ between versions.")


def _too_new(version: str) -> UsageError:
    return UsageError(f"this folder was made for Raftlab {version}, and {installed_version()} is installed. "
                      "Install the folder's version. Nothing was changed.")


def _numbers_of(version: str) -> list[int]:
    return [int(number) for number in version.split(".")]
