# Part of Raftlab, under the MIT License (see LICENSE).
"""The ways in which uploads reach a grader.

Each function gets all uploads so far, oldest first. It writes them below `folder`, replacing an earlier download, and
returns the paths that `grade` needs, relative to that folder.
"""

import io
import json
import os
import shutil
import subprocess
import zipfile
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from datetime import datetime
from pathlib import Path

from solutions import SOLUTIONS


@dataclass(frozen=True)
class Student:
    first: str
    last: str
    id: int

    @property
    def login(self) -> str:
        return self.first.lower()

    @property
    def name(self) -> str:
        return f"{self.first} {self.last}"

    @property
    def email(self) -> str:
        return f"{self.login}@example.edu"


@dataclass(frozen=True)
class Upload:
    number: int
    student: Student
    solution: str
    stage: str  # of its assignment
    time: datetime
    is_late: bool
    is_draft: bool  # only Moodle has drafts


def _latest(uploads: list[Upload]) -> list[Upload]:
    return list({upload.student: upload for upload in uploads}.values())


def _zip_of(files: Mapping[str, str | bytes], time: datetime) -> bytes:
    packed = io.BytesIO()
    with zipfile.ZipFile(packed, "w") as archive:
        for path, data in files.items():
            archive.writestr(zipfile.ZipInfo(path, time.timetuple()[:6]), data)
    return packed.getvalue()


def _packed(upload: Upload) -> bytes:
    return _zip_of(SOLUTIONS[upload.solution], upload.time)


def _write_solution(folder: Path, upload: Upload) -> None:
    shutil.rmtree(folder / "kvserver", ignore_errors=True)
    (folder / "kvserver").mkdir(parents=True)
    for path, text in SOLUTIONS[upload.solution].items():
        (folder / path).write_text(text)


def _folders(folder: Path, uploads: list[Upload]) -> list[str]:
    shutil.rmtree(folder / "class", ignore_errors=True)
    for upload in _latest(uploads):
        _write_solution(folder / "class" / upload.student.login, upload)
    return ["class"]


def _repositories(folder: Path, uploads: list[Upload]) -> list[str]:
    """The same uploads give the same commits, so a later download looks like `git pull`."""
    shutil.rmtree(folder / "repositories", ignore_errors=True)
    for upload in uploads:
        repository = folder / "repositories" / upload.student.login
        _write_solution(repository, upload)
        identity = {f"GIT_{role}_{field}": value for role in ("AUTHOR", "COMMITTER") for field, value in
                    {"NAME": upload.student.name, "EMAIL": upload.student.email, "DATE": str(upload.time)}.items()}
        environment = os.environ | identity | {"GIT_CONFIG_GLOBAL": os.devnull}
        for words in (["-c", "init.defaultBranch=main", "init", "-q", "--template="], ["add", "-A"],
                      ["commit", "-q", "--allow-empty", "-m", f"Upload {upload.number}"]):
            subprocess.run(["git", *words], cwd=repository, env=environment, check=True)
    return ["repositories"]


def _canvas(folder: Path, uploads: list[Upload]) -> list[str]:
    files = {}
    for upload in _latest(uploads):
        student, flag = upload.student, "_LATE" if upload.is_late else ""
        files[f"{student.last.lower()}{student.login}{flag}_{student.id}_{upload.number}_handin.zip"] = _packed(upload)
    (folder / "submissions.zip").write_bytes(_zip_of(files, uploads[-1].time))
    return ["submissions.zip"]


def _participant(upload: Upload) -> str:
    """Moodle numbers the students anew for each assignment."""
    return f"{int(upload.stage, 16)}{upload.student.id}"


def worksheet_of(uploads: list[Upload]) -> str:
    rows = ["Identifier,Full name,Email address,Status,Grade,Maximum Grade,Last modified (submission),"
            "Feedback comments"]
    for upload in _latest(uploads):
        status = "Draft (not submitted)" if upload.is_draft else "Submitted for grading"
        rows.append(f"Participant {_participant(upload)},{upload.student.name},{upload.student.email},{status},,20.00,"
                    f'"{upload.time:%A, %d %B %Y, %I:%M %p}",')
    return "\n".join(rows) + "\n"


def _moodle(folder: Path, uploads: list[Upload]) -> list[str]:
    files = {f"{upload.student.name}_{_participant(upload)}_assignsubmission_file/handin.zip": _packed(upload)
             for upload in _latest(uploads)}
    (folder / "download.zip").write_bytes(_zip_of(files, uploads[-1].time))
    (folder / "worksheet.csv").write_text(worksheet_of(uploads))
    return ["download.zip", "worksheet.csv"]


def _gradescope(folder: Path, uploads: list[Upload]) -> list[str]:
    files, metadata = {}, {}
    for upload in _latest(uploads):
        entry, student = f"submission_{upload.number}", upload.student
        files.update({f"{entry}/{path}": text for path, text in SOLUTIONS[upload.solution].items()})
        metadata[entry] = {":submitters": [{":name": student.name, ":email": student.email, ":sid": f"00{student.id}"}],
                           ":created_at": f"{upload.time:%Y-%m-%d %H:%M:%S}.000000000 Z"}
    files["submission_metadata.yml"] = json.dumps(metadata)
    (folder / "export.zip").write_bytes(_zip_of(files, uploads[-1].time))
    return ["export.zip"]


PLATFORMS: dict[str, Callable[[Path, list[Upload]], list[str]]] = {
    "folders": _folders, "git": _repositories, "Canvas": _canvas, "Moodle": _moodle, "Gradescope": _gradescope}
