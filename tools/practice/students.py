# Part of Raftlab, under the MIT License (see LICENSE).
"""The students of a folder of grades, and its course key."""

import base64
import hashlib
import re
from dataclasses import dataclass
from pathlib import Path

from handout.usage_error import Misuse
from tools.launcher.grades_folder import CLASS_SCHEMAS, homes_in, read_class


@dataclass(frozen=True)
class Student:
    id: str  # the name of the folder in submissions/
    name: str  # any text


class Grades:
    def __init__(self, folder: Path) -> None:
        self.folder = folder
        try:
            document = read_class(folder)
            if document["schema"] not in CLASS_SCHEMAS:
                raise Misuse(f"{folder} has the format {document['schema']}. If it is older, ./lab export all {folder} converts it.")
            self._commitment = document["seed_commitment"]
            self.students = [Student(_text_of(grade["submission"]), _text_of(grade["student"]["student"] or grade["submission"]))
                             for grade in document["grades"]]
        except (OSError, ValueError, KeyError, TypeError) as error:
            raise Misuse(f"{folder} has no readable grades.json; name the folder that ./lab grade --out has written.") from error
        if not self.students or any(not re.fullmatch(r"[^./][^/]*", student.id) for student in self.students):
            raise Misuse(f"{folder}/grades.json has no students, or a wrong one; ./lab export all {folder} rewrites it.")

    def home_of(self, student: Student) -> Path:
        return homes_in(self.folder) / student.id

    def key(self, path: Path) -> bytes:
        """Reads the course key as grading does. It must be the key of these grades."""
        try:
            key = path.read_bytes().rstrip(b" \t\r\n")
        except OSError as error:
            raise Misuse(f"cannot read the course key {path}: {error.strerror}. Name its file with --key.") from error
        if self._commitment and hashlib.sha256(key).hexdigest() != self._commitment:
            raise Misuse(f"{path} is not the course key with which {self.folder} was graded.")
        return key


def _text_of(value: str | dict[str, str]) -> str:
    """labgob/json.h writes bytes that are not UTF-8 in base 64."""
    return value if isinstance(value, str) else base64.b64decode(value["base64"]).decode(errors="replace")
