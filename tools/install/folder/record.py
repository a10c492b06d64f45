# Part of Raftlab, under the MIT License (see LICENSE).
"""raftlab.json: the file that marks a student's folder, and records all that the folder has received."""

from __future__ import annotations

import json
import os
import shlex
import shutil
from pathlib import Path

from handout.files import read_text, write_files
from handout.labs import ROOT
from handout.problem import Problem

RECORD = "raftlab.json"
SCHEMA = "raftlab-folder-1"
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

    def write(self, folder: Path) -> None:
        write_files(folder, {RECORD: json.dumps({"schema": SCHEMA} | vars(self), indent=1) + "\n"})


def installed_version() -> str:
    return read_text(ROOT / "VERSION").strip()


def read_record(folder: Path) -> Record:
    """Accepts every version of Raftlab that writes this schema."""
    damaged = Problem(f"{folder / RECORD} is damaged. Restore it with git. Or copy your work into a new folder: "
                      f"`{RAFTLAB} start STAGE NEW --from THIS`, after you have deleted the damaged file.")
    try:
        fields = json.loads((folder / RECORD).read_bytes())
        if fields.pop("schema") != SCHEMA:
            raise _too_new(str(fields.get("version", "of a later version")))
        record = Record(**fields)
        _numbers_of(record.version)
    except (ValueError, TypeError, KeyError, AttributeError) as error:
        raise damaged from error
    tables = (record.labs, record.kinds, record.digests)
    if not all(isinstance(table, dict) for table in tables) or not record.labs or not isinstance(record.stage, str):
        raise damaged
    return record


def check_version(record: Record, may_be_older: bool = False) -> None:
    installed = installed_version()
    if _numbers_of(record.version) > _numbers_of(installed):
        raise _too_new(record.version)
    if record.version != installed and not may_be_older:
        raise Problem(f"this folder was made for Raftlab {record.version}, and {installed} is installed. "
                      f"If your course uses {installed}, type `{RAFTLAB} upgrade`: it keeps all your edits. "
                      f"Otherwise install {record.version}, because tests may differ between versions.")


def _too_new(version: str) -> Problem:
    return Problem(f"this folder was made for Raftlab {version}, and {installed_version()} is installed. "
                   "Install the folder's version. Nothing was changed.")


def _numbers_of(version: str) -> list[int]:
    return [int(number) for number in version.split(".")]
