# Part of Raftlab, under the MIT License (see LICENSE).
"""course.json: the form of a course that programs read. tools/runner/course.h explains the fields."""

import json
from dataclasses import dataclass
from pathlib import Path

from handout.files import plain_text
from handout.problem import Problem

PUBLISHED = "course.json"
SCHEMA = "raftlab-course-1"


@dataclass(frozen=True)
class Published:
    name: str
    skeleton: str
    stages: list[str]  # in the order of the term
    text: str  # the whole file


def read_published(path: Path) -> Published:
    """Reads a course.json, or that of a folder."""
    path = path / PUBLISHED if path.is_dir() else path
    try:
        text = plain_text(path.read_bytes())
        course = json.loads(text)
        if course["schema"] != SCHEMA:
            raise Problem(f"{path} has the format {course['schema']}, and this version of Raftlab reads {SCHEMA}.")
        return Published(course["name"], course["skeleton"], [stage["name"] for stage in course["stages"]], text)
    except (OSError, ValueError, KeyError, TypeError) as error:
        raise Problem(f"{path} is not the {PUBLISHED} of a course. "
                      f"An instructor writes it with `./lab course FOLDER --publish {PUBLISHED}`.") from error
