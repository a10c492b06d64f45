# Part of Raftlab, under the MIT License (see LICENSE).
"""The only parser of course.toml. It checks the form of each entry; load.py compares the entries with the labs."""

import difflib
import re
import tomllib
from collections.abc import Collection, Iterator
from dataclasses import dataclass
from pathlib import Path

from handout.files import plain_text

FILE = "course.toml"
_FORMAT = 1
_TABLES = ("stages", "points")
_KEYS = ("format", "name", "skeleton", "counting", "races", "released", "dropped", *_TABLES)
_SKELETONS = ("guided", "bare")
_COUNTINGS = ("by-share", "by-mistake", "strict")
_MOST_POINTS = 1_000_000

Table = dict[str, object]


class Mistake(Exception):
    """A wrong entry. Its argument is a sentence, without the name of the file."""


@dataclass(frozen=True)
class Settings:
    name: str
    skeleton: str
    released: str | None  # None stands for all stages
    shares: dict[str, float]  # in the order of the term
    points: dict[str, float]
    dropped: list[str]
    counting: str  # empty if the course does not say
    race_is_rule: bool


def nearest(word: str, valid: Collection[str]) -> str:
    """Returns the most similar valid word. The name of a test may lack its suite."""
    def likeness(other: str) -> float:
        forms = [other] if "." in word else [other, other.rpartition(".")[2]]
        return max(difflib.SequenceMatcher(None, word.lower(), form.lower()).ratio() for form in forms)

    return max(valid, key=likeness)


def read_settings(path: Path) -> Settings:
    table = _parse(path)
    _check_format(table.get("format"))
    for key in table:
        if key not in _KEYS:
            raise Mistake(f"there is no key {key}; the nearest is {nearest(key, _KEYS)}.")
    name, skeleton = _text(table, "name", ""), _text(table, "skeleton", _SKELETONS[0])
    if not name.strip() or re.search("[\0-\x1f\x7f]", name):
        raise Mistake('the course needs a name of one line, as in name = "Distributed Systems".')
    if skeleton not in _SKELETONS:
        raise Mistake(f"the skeleton is guided or bare, and not {skeleton}; the nearest is {nearest(skeleton, _SKELETONS)}.")
    counting = _text(table, "counting", "")
    if "counting" in table and counting not in _COUNTINGS:
        raise Mistake(f"the counting is {' or '.join(_COUNTINGS)}, and not {counting!r}.")
    races = _text(table, "races", "warning")
    if races not in ("warning", "rule"):
        raise Mistake(f"races are a warning or a rule, and not {races!r}.")
    return Settings(name=name.strip(), skeleton=skeleton, counting=counting, race_is_rule=races == "rule",
                    shares=_shares(table), points=_points(table),
                    released=_text(table, "released", "") if "released" in table else None, dropped=_dropped(table))


def _parse(path: Path) -> Table:
    text = plain_text(path.read_bytes()).replace("\N{NO-BREAK SPACE}", " ")  # as in text from a web page
    if undecoded := re.search("[\udc80-\udcff\0]", text):
        line = text.count("\n", 0, undecoded.start()) + 1
        raise Mistake(f"line {line} is not in the encoding UTF-8; save the file as UTF-8.")
    try:
        return tomllib.loads(text)
    except tomllib.TOMLDecodeError as error:
        raise Mistake(_about_syntax(text.rstrip("\n").split("\n"), error)) from error


def _about_syntax(lines: list[str], error: tomllib.TOMLDecodeError) -> str:
    def key_of(line: str) -> str:
        return re.sub("[\"' \t]", "", re.split("[=#]", line)[0])

    place = re.search(r"line (\d+)", str(error))  # before Python 3.14, the error has no field for it
    number = min(int(place[1]), len(lines)) if place else len(lines)
    line, earlier = lines[number - 1], [key_of(line) for line in lines[:number - 1]]
    if key_of(line) and key_of(line) in earlier:
        return f"{key_of(line)} is there twice, in lines {earlier.index(key_of(line)) + 1} and {number}; keep one."
    return (f"line {number} cannot be read: `{line.strip()}`; write KEY = VALUE, with a number such as 7.5, "
            'a "text" in straight quotes, or a ["list", "of texts"].')


def _check_format(number: object) -> None:
    if isinstance(number, int) and number > _FORMAT:
        raise Mistake(f"it has format {number}, and this version of Raftlab reads only format {_FORMAT}; "
                      "use a later version of Raftlab.")
    if number is not None and (number != _FORMAT or isinstance(number, bool)):
        raise Mistake(f"there is no format {number!r}; write format = {_FORMAT}.")


def _text(table: Table, key: str, default: str) -> str:
    value = table.get(key, default)
    if not isinstance(value, str):
        raise Mistake(f"{key} must be a text in quotes, and not {value}.")
    return value


def _entries(table: Table, prefix: str = "") -> Iterator[tuple[str, object]]:
    """TOML takes the dot in the name of a test for a table."""
    for key, value in table.items():
        if isinstance(value, dict) and value:
            yield from _entries(value, f"{prefix}{key}.")
        else:
            yield prefix + key, value


def _numbers(table: Table, key: str, example: str) -> dict[str, float]:
    inner = table.get(key, {})
    if not isinstance(inner, dict):
        raise Mistake(f"{key} is a table: write the line [{key}], and below it lines such as {example}.")
    numbers: dict[str, float] = {}
    for name, value in _entries(inner):
        if name in _KEYS:
            raise Mistake(f"{name} stands below [{key}], so it belongs to that table; move it to the top of the file.")
        if name in numbers:
            raise Mistake(f"{name} is twice in [{key}]; keep one.")
        if isinstance(value, bool) or not isinstance(value, int | float) or not abs(value) <= _MOST_POINTS:
            raise Mistake(f"{name} in [{key}] needs a number up to {_MOST_POINTS:,}, as in {example}, and not {value!r}.")
        numbers[name] = float(value)
    return numbers


def _shares(table: Table) -> dict[str, float]:
    shares = _numbers(table, "stages", "2A = 25")
    if not shares:
        raise Mistake("the course has no stage: write the line [stages], and below it lines such as 2A = 25.")
    for stage, share in shares.items():
        if share <= 0:
            raise Mistake(f"the share of {stage} is {share:g}, and must be more than 0.")
    return shares


def _points(table: Table) -> dict[str, float]:
    points = _numbers(table, "points", "Raft2A.ReElection = 12")
    for test, number in points.items():
        if number < 0:
            raise Mistake(f"{test} has {number:g} points, and points cannot be negative.")
    return points


def _dropped(table: Table) -> list[str]:
    dropped = table.get("dropped", [])
    if not isinstance(dropped, list) or not all(isinstance(test, str) for test in dropped):
        raise Mistake('dropped is a list of tests, as in dropped = ["Raft2B.Count"].')
    for test in dropped:
        if dropped.count(test) > 1:
            raise Mistake(f"{test} is twice in dropped; keep one.")
    return dropped
