# Part of Raftlab, under the MIT License (see LICENSE).
"""course.json: the form of a course that programs read. tools/runner/course.h explains the fields of a tree's file.

The file for students with the package (publish.py) has these fields more:

    raftlab         the version that has written it
    published       the Unix time at which it was written, so that a folder can recognise an older file
    public_tests    the name and the points of each public test of the released stages, also of Raftlab's
    files           the course's pages, public tests and labs: each has its `path`, and its `text` or bytes in `base64`

A lab consists of LAB/lab.json, its given files beside that manifest, and its skeleton in handout/skeletons/LAB/.

Such a file may come from the network, so all of it is checked before anything is written. The shapes below must
accept nothing that ReadCourse() in tools/runner/course.cc refuses, such as an unknown key.
"""

from __future__ import annotations

import base64
import json
import re
import time
from pathlib import Path
from typing import Any, NamedTuple

from handout.course.top_files import TOP_PATH, obstacle_of, top_files_in
from handout.files import Files, plain_text, text_of
from handout.labs import load_labs
from handout.usage_error import UsageError

PUBLISHED = "course.json"
_SCHEMA = "raftlab-course-4"
TREE_SCHEMA = "raftlab-course-1"  # up to 0.14.0, also that of a published file
MOST_BYTES = 16 << 20
MOST_FILES = 500
LOGIN_HINT = "If the file needs a login, download it in your browser, and pass the file with --course."
# Only the last part has a dot, and not at its beginning. So no path leaves its folder, and no file is another's folder.
# top_files.py has its own rules for folder/.
_FILE_NAME = re.compile(r"[\w+-][\w.+-]*\.\w+", re.ASCII)
LAB_FOLDER = re.compile("[a-z][a-z0-9]*")
PLACE = re.compile(rf"(?=.{{,200}}\Z)({TOP_PATH}|((tests/[a-z0-9]+|handout/pages)(/[\w+-]+)*"
                   rf"|(handout/skeletons/)?(?P<lab>{LAB_FOLDER.pattern}))/{_FILE_NAME.pattern})", re.ASCII)
# A course or a student's folder uses these names, so no lab's folder may have them.
RESERVED_FOLDERS = ("build", "course", "disks", "folder", "given")

_NUMBER = (int, float)
_STAGE = re.compile("[0-9A-Z]{2}")
_TEST = re.compile(r"\w+\.\w+", re.ASCII)
_RULE = re.compile(r"[a-z0-9.-]{1,100}")
_TIME = re.compile(r"[0-9.]{1,20} m?s")
_POINTS = [{"test": _TEST, "points": _NUMBER}]
_ASSIGNMENT = {"name": str, "stages": [_STAGE], "due": int, "last_day": int, "time_zone": str, "weight": _NUMBER,
               "is_of_course": bool}
_RUBRIC_ITEM = {"name": str, "points": _NUMBER, "text": str}
_PART = {"name": str, "points": _NUMBER, "rubric": [_RUBRIC_ITEM]}
_MARKING = {"assignment": str, "stages": [_STAGE], "documents": [str], "parts": [_PART]}
# As ReadManifest() in tools/runner/labs.cc.
_MANIFEST = {"lab": re.compile("[0-9A-Z]"), "title": str, "builds_on": [LAB_FOLDER], "given_only?": [LAB_FOLDER],
             "given": [_FILE_NAME], "optional": [_FILE_NAME], "core?": [_STAGE], "alone?": bool,
             "stages": [{"name": _STAGE, "title": str, "share": _NUMBER, "edited": [_FILE_NAME], "needs?": [_STAGE]}]}
_SHAPE_OF_TREE = {
    "schema": str, "name": str, "skeleton": re.compile("guided|bare"), "folder": str,
    "stages": [{"name": _STAGE, "share": _NUMBER, "percent": _NUMBER, "hidden_points": _NUMBER}],
    "points": _POINTS, "dropped": [_TEST], "counting?": str, "raft?": re.compile("reference|own"),
    "race_is_rule?": bool,
    "limits?": dict,
    "grading?": {"assignments": [_ASSIGNMENT], "late": [{"what": str, "value": _NUMBER}], "time_zone": str,
                 "seeds": range(1 << 31), "key": str, "free_days_order?": str},
    "markings?": [_MARKING]}
_SHAPE = _SHAPE_OF_TREE | {"folder": re.compile(""), "raftlab": re.compile(r"[0-9.]{1,20}"), "public_tests": _POINTS,
                           "files": [{"path": PLACE, "text?": str, "base64?": str}]}
_SHAPES = {TREE_SCHEMA: _SHAPE_OF_TREE, "raftlab-course-2": _SHAPE,
           **dict.fromkeys(["raftlab-course-3", _SCHEMA], _SHAPE | {"published": _NUMBER})}


class LaterFormat(UsageError):
    """The file is not damaged, so it must not be replaced."""


class Published(NamedTuple):
    name: str
    skeleton: str
    stages: list[str]  # in the order of the semester
    text: str  # the whole file
    fields: dict[str, Any]  # all of the file as JSON, except its time
    files: Files
    time: float  # of its publication; 0 in the earlier formats

    @property
    def public_tests(self) -> dict[str, float]:
        """The points by test. Empty in the earlier format."""
        return {entry["test"]: entry["points"] for entry in self.fields.get("public_tests", [])}


def stamp() -> dict[str, object]:
    """Returns the fields that identify a file which is published now."""
    return {"schema": _SCHEMA, "published": round(time.time(), 3)}


def read_published(path: Path) -> Published:
    """Reads a course.json, or that of a folder."""
    path = path / PUBLISHED if path.is_dir() else path
    try:
        with path.open("rb") as file:
            return parse_published(file.read(MOST_BYTES + 1), str(path))
    except OSError as error:
        raise UsageError(f"cannot read {path}: {error.strerror}.") from error


def parse_published(data: bytes, origin: str) -> Published:
    if len(data) > MOST_BYTES:
        raise UsageError(f"{origin} has more than {MOST_BYTES >> 20} MiB, which is the limit of a {PUBLISHED}.")
    text = plain_text(data)
    try:
        fields = json.loads(text, parse_constant=int)  # int() refuses NaN and Infinity
        json.dumps(fields, ensure_ascii=False, allow_nan=False).encode()  # refuses 1e999, and half of a surrogate pair
        schema = fields["schema"]
        if schema not in _SHAPES and re.fullmatch(r"raftlab-course-\d{1,9}", schema):
            raise LaterFormat(f"{origin} has the format {schema}, and this version of Raftlab reads {_SCHEMA}; "
                              "install the version that your course uses.")
        _check_shape(origin, "", fields, _SHAPES[schema])
        stages = [stage["name"] for stage in fields["stages"]]
        if not stages or len(set(stages)) < len(stages):
            raise _damaged(origin, "stages")
        if not all(_RULE.fullmatch(rule) and _are_limits(entry) for rule, entry in fields.get("limits", {}).items()):
            raise _damaged(origin, "limits")
        files = _files_in(origin, fields.get("files", []))
    except (ValueError, KeyError, TypeError, RecursionError) as error:
        hint = f"An instructor writes it with `./lab course FOLDER --publish {PUBLISHED}`."
        if text.lstrip().startswith("<"):
            hint = f"It is a web page; use the direct URL of the file. {LOGIN_HINT}"
        raise UsageError(f"{origin} is not the {PUBLISHED} of a course. {hint}") from error
    return Published(fields["name"], fields["skeleton"], stages, text, fields, files, fields.pop("published", 0))


def _are_limits(entry: Any) -> bool:
    def is_limit(value: Any) -> bool:
        return bool(_TIME.fullmatch(value)) if isinstance(value, str) else type(value) is int and 0 <= value < 1 << 31

    return entry is False or (isinstance(entry, list) and 1 <= len(entry) <= 4 and all(map(is_limit, entry)))


def _files_in(origin: str, entries: list[dict[str, Any]]) -> Files:
    if len(entries) > MOST_FILES:
        raise UsageError(f"{origin} has {len(entries):,} files, and the limit is {MOST_FILES}.")
    files = {entry["path"]: entry["text"] if "text" in entry else text_of(base64.b64decode(entry["base64"]))
             for entry in entries}
    if len(files) < len(entries):
        raise _damaged(origin, "files")
    at_top = top_files_in(files)
    labs = [*(lab.folder for lab in load_labs()), *labs_among(files)] if at_top else []
    for name in at_top:
        if why := obstacle_of(name, at_top, labs):
            raise UsageError(f"{origin} has a file {name} that cannot go into your folder, because {why}.")
    for folder in labs_among(files):
        if f"{folder}/lab.json" not in files:
            raise _damaged(origin, "files.path")
        check_manifest(f"{folder}/lab.json in {origin}", files[f"{folder}/lab.json"])
    return files


def labs_among(files: Files) -> list[str]:
    """Returns the folders of the labs that have a manifest, a given file or a skeleton among these files."""
    return sorted({place["lab"] for place in map(PLACE.fullmatch, files) if place and place["lab"]})


def check_manifest(origin: str, text: str) -> None:
    manifest = json.loads(text, parse_constant=int)
    _check_shape(origin, "", manifest, _MANIFEST)
    stages = [stage["name"] for stage in manifest["stages"]]
    if not stages or len(set(stages)) < len(stages) or any(stage[0] != manifest["lab"] for stage in stages):
        raise _damaged(origin, "stages")


def _check_shape(origin: str, field: str, value: Any, shape: Any) -> None:
    """A shape is a type, a pattern, a range, a list with the shape of all items, or a dict with those of all keys.

    A key that ends with "?" is optional.
    """
    if isinstance(shape, dict) and isinstance(value, dict):
        if unknown := value.keys() - {key.rstrip("?") for key in shape}:
            raise UsageError(f"{origin} has a field {min(unknown)[:40]!r}, which this version of Raftlab cannot read.")
        for key, inner in shape.items():
            name = key.rstrip("?")
            if name in value or name == key:
                _check_shape(origin, f"{field}.{name}".lstrip("."), value.get(name), inner)
    elif isinstance(shape, list) and isinstance(value, list):
        for item in value:
            _check_shape(origin, field, item, shape[0])
    elif isinstance(shape, re.Pattern):
        if not isinstance(value, str) or not shape.fullmatch(value):
            raise _damaged(origin, field)
    elif isinstance(shape, range):
        if type(value) is not int or value not in shape:
            raise _damaged(origin, field)
    elif isinstance(shape, (dict, list)) or isinstance(value, bool) != (shape is bool) or not isinstance(value, shape):
        raise _damaged(origin, field)
    elif not isinstance(value, (str, dict)) and not 0 <= value < 1e11:  # also a date, in seconds
        raise _damaged(origin, field)


def _damaged(origin: str, field: str) -> UsageError:
    return UsageError(f"{origin} is damaged: its field {field} has an invalid value.")
