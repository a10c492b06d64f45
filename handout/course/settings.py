# Part of Raftlab, under the MIT License (see LICENSE).
"""The only parser of course.toml. It checks the form of each entry; load.py compares the entries with the labs."""

import re
import tomllib
from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

from handout.course.entries import Mistake, Table, nearest, text_in
from handout.course.schedule import Schedule, read_schedule
from handout.files import plain_text

FILE = "course.toml"
_FORMAT = 1
_TABLES = ("stages", "points", "limits", "late", "assignments")
_KEYS = ("format", "name", "skeleton", "counting", "races", "released", "dropped", "time_zone", "seeds", "key",
         "archives", "raft", *_TABLES)
_SKELETONS = ("guided", "bare")
_COUNTINGS = ("by-share", "by-mistake", "strict")
# A student's shell gets this address between double quotes, so it has no character that is special there.
_ARCHIVE = re.compile(r"(https://[\w.:-]+/(?:[\w.~%+@=-]+/)*)raftlab-linux-(?:x86_64|aarch64)\.tar\.gz", re.ASCII)
_RAFTS = {"ours": "reference", "own": "own"}  # with their names at `grade --raft`
_MOST_POINTS = 1_000_000
_MOST_SEEDS = 100_000
_MOST_BYTES = 256 << 10
_MOST_DOTS = 1000


@dataclass(frozen=True)
class Settings:
    name: str
    skeleton: str
    released: str | None  # None stands for the first stage
    shares: dict[str, float]  # in the order of the semester
    points: dict[str, float]
    dropped: list[str]
    limits: Table  # by the rule's id; limits.py checks the values
    counting: str  # empty if the course does not say
    race_is_rule: bool | None  # None if the course does not say
    schedule: Schedule
    seeds: int  # of each test in a grading; 0 if the course does not say
    key: str  # the path of the course key, from the course's folder; empty if the course names none
    archives: list[str]  # the addresses of the students' portable archives
    raft: str  # on which services are graded: "reference" or "own"; empty if the course does not say


def read_settings(path: Path) -> Settings:
    try:
        return _settings_in(_parse(path))
    except RecursionError as error:
        raise Mistake("its lists or tables are nested too deeply.") from error
    except ValueError as error:  # Python neither reads nor prints a number with thousands of digits
        raise Mistake("one of its numbers has too many digits.") from error


def _settings_in(table: Table) -> Settings:
    _check_format(table.get("format"))
    for key in table:
        if key not in _KEYS:
            raise Mistake(f"there is no key {key}; the nearest is {nearest(key, _KEYS)}.")
    name, skeleton = text_in(table, "name", ""), text_in(table, "skeleton", _SKELETONS[0])
    if not name.strip() or re.search("[\0-\x1f\x7f]", name):
        raise Mistake('the course needs a single-line name, as in name = "Distributed Systems".')
    if skeleton not in _SKELETONS:
        raise Mistake(f"skeleton must be guided or bare, not {skeleton}; "
                      f"the nearest is {nearest(skeleton, _SKELETONS)}.")
    counting = text_in(table, "counting", "")
    if "counting" in table and counting not in _COUNTINGS:
        raise Mistake(f"counting must be {' or '.join(_COUNTINGS)}, not {counting!r}.")
    races = text_in(table, "races", "rule")
    if races not in ("warning", "rule"):
        raise Mistake(f"races must be 'warning' or 'rule', not {races!r}.")
    shares = _shares(table)
    return Settings(name=name.strip(), skeleton=skeleton, counting=counting,
                    race_is_rule=races == "rule" if "races" in table else None,
                    shares=shares, points=_points(table), schedule=read_schedule(table, shares, _KEYS),
                    limits=_table_in(table, "limits", '"raft.idle-rpcs" = 8'),
                    seeds=_seeds(table), key=text_in(table, "key", ""), archives=_archives(table), raft=_raft(table),
                    released=text_in(table, "released", "") if "released" in table else None, dropped=_dropped(table))


def _parse(path: Path) -> Table:
    with path.open("rb") as file:
        data = file.read(_MOST_BYTES + 1)
    if len(data) > _MOST_BYTES:
        raise Mistake(f"it has more than {_MOST_BYTES >> 10} KiB, which no course needs.")
    text = plain_text(data).replace("\N{NO-BREAK SPACE}", " ")  # as in text from a web page
    # tomllib needs quadratic time and memory for the parts of a dotted key.
    if any(line.count(".") > _MOST_DOTS and not line.lstrip().startswith("#") for line in text.split("\n")):
        raise Mistake(f"one of its lines has more than {_MOST_DOTS:,} dots; divide a long list into several lines.")
    if undecoded := re.search("[\udc80-\udcff\0]", text):
        line = text.count("\n", 0, undecoded.start()) + 1
        raise Mistake(f"line {line} is not valid UTF-8; save the file as UTF-8.")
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
    # Each assignment has the same keys, so only the lines of the last one can be repeated.
    start = max((at + 1 for at, key in enumerate(earlier) if key.startswith("[[")), default=0)
    if not key_of(line).startswith("[") or key_of(line).startswith("[["):
        earlier[:start] = [""] * start
    if key_of(line) and key_of(line) in earlier:
        return f"{key_of(line)} appears twice, in lines {earlier.index(key_of(line)) + 1} and {number}; keep one."
    if key_of(line) in ("due", "last_day"):
        return f'line {number} cannot be read: `{line.strip()}`; write it as in {key_of(line)} = "2026-10-01 23:59".'
    return (f"line {number} cannot be read: `{line.strip()}`; write KEY = VALUE, with a number such as 7.5, "
            'a "text" in straight quotes, or a ["list", "of texts"].')


def _check_format(number: object) -> None:
    if isinstance(number, int) and number > _FORMAT:
        raise Mistake(f"it has format {number}, and this version of Raftlab reads only format {_FORMAT}; "
                      "use a later version of Raftlab.")
    if number is not None and (number != _FORMAT or isinstance(number, bool)):
        raise Mistake(f"there is no format {number!r}; write format = {_FORMAT}.")


def _seeds(table: Table) -> int:
    seeds = table.get("seeds")
    if seeds is None:
        return 0
    if isinstance(seeds, bool) or not isinstance(seeds, int) or not 1 <= seeds <= _MOST_SEEDS:
        raise Mistake(f"seeds must be a whole number from 1 to {_MOST_SEEDS:,}, as in seeds = 20, not {seeds!r}.")
    return seeds


def _raft(table: Table) -> str:
    word = text_in(table, "raft", "")
    if "raft" in table and word not in _RAFTS:
        raise Mistake(f"raft must be 'ours', for Raftlab's, or 'own', for each student's, not {word!r}.")
    return _RAFTS.get(word, "")


def _archives(table: Table) -> list[str]:
    addresses = table.get("archives", [])
    found = [_ARCHIVE.fullmatch(str(address)) for address in addresses] if isinstance(addresses, list) else [None]
    if not all(found):
        raise Mistake("archives must list https addresses that end with the name of a portable archive, as in "
                      'archives = ["https://example.edu/raftlab-linux-x86_64.tar.gz"].')
    if len({match[1] for match in found if match}) > 1:
        raise Mistake("the addresses in archives may differ only in the name of the file.")
    return list(dict.fromkeys(match[0] for match in found if match))


def _entries(table: Table, prefix: str = "") -> Iterator[tuple[str, object]]:
    """TOML takes the dot in the name of a test or a rule for a table."""
    for key, value in table.items():
        if isinstance(value, dict) and value:
            yield from _entries(value, f"{prefix}{key}.")
        else:
            yield prefix + key, value


def _table_in(table: Table, key: str, example: str) -> Table:
    inner = table.get(key, {})
    if not isinstance(inner, dict):
        raise Mistake(f"{key} must be a table: write [{key}], followed by lines such as {example}.")
    entries: Table = {}
    for name, value in _entries(inner):
        if name in _KEYS:
            raise Mistake(f"{name} appears below [{key}], so it belongs to that table; move it to the top of the file.")
        if name in entries:
            raise Mistake(f"{name} appears twice in [{key}]; keep one.")
        entries[name] = value
    return entries


def _numbers(table: Table, key: str, example: str) -> dict[str, float]:
    numbers: dict[str, float] = {}
    for name, value in _table_in(table, key, example).items():
        if isinstance(value, bool) or not isinstance(value, int | float) or not abs(value) <= _MOST_POINTS:
            raise Mistake(f"{name} in [{key}] needs a number up to {_MOST_POINTS:,}, as in {example}, not {value!r}.")
        numbers[name] = float(value)
    return numbers


def _shares(table: Table) -> dict[str, float]:
    shares = _numbers(table, "stages", "2A = 25")
    if not shares:
        raise Mistake("the course has no stage: write [stages], followed by lines such as 2A = 25.")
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
        raise Mistake('dropped must be a list of tests, as in dropped = ["Raft2B.Count"].')
    for test, count in Counter(dropped).items():
        if count > 1:
            raise Mistake(f"{test} appears twice in dropped; keep one.")
    return dropped
