# Part of Raftlab, under the MIT License (see LICENSE).
"""Which helper sources each source of a course needs, according to the symbols of their object files.

students_build.py compiles the objects. The result is cached under a hash of the sources, so a command that compiles
nothing gets the same answer until a source changes.
"""

import json
import subprocess
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

from handout.course.folder import PAGES, is_secret
from handout.course.model import Course
from handout.course.tests import SUPPORT, helpers_in
from handout.files import bytes_of, sha256_of, write_whole
from handout.labs import version_of
from handout.machine import user_cache
from handout.private import make_cache_folder
from handout.usage_error import UsageError

Needs = dict[str, list[str]]  # the helpers that a source uses directly; no entry if the source does not compile

_UNDEFINED = "U"
_WEAK_REFERENCES = ("w", "v")  # a linker loads no member of an archive for these
_results: dict[Path, Needs] = {}  # of this process, by their files in the cache, which may be read-only


@dataclass(frozen=True)
class _Symbols:
    defined: set[str]
    undefined: set[str]


def helpers_of(course: Course) -> list[str]:
    """Returns the sources without tests. Every build puts them into an archive, so an unused one has no effect."""
    return helpers_in(course.files, idle=[])


def needs_in(objects: dict[str, Path]) -> Needs:
    """`objects` maps each source to its object file, in the order of the archive."""
    symbols = {source: _symbols_in(file) for source, file in objects.items()}
    return {source: _helpers_for(source, symbols) for source in symbols}


def known_needs(course: Course) -> Needs | None:
    """Returns None unless the current sources have been compiled."""
    if not helpers_of(course):
        return {}
    cache = _cache_of(course)
    if cache not in _results:
        with suppress(OSError, ValueError):
            _results[cache] = json.loads(cache.read_bytes())
    return _results.get(cache)


def remember_needs(course: Course, needs: Needs) -> None:
    cache = _cache_of(course)
    _results[cache] = needs
    with suppress(OSError):
        make_cache_folder(cache.parent)
        write_whole(cache, bytes_of(json.dumps(needs)))


def _cache_of(course: Course) -> Path:
    sources = {path: text for path, text in course.files.items() if not path.startswith(PAGES)}
    key = json.dumps([version_of(course.root), course.skeleton, course.stages, sources])
    return user_cache() / "courses/needs" / f"{sha256_of(key)}.json"


def _symbols_in(file: Path) -> _Symbols:
    done = subprocess.run(["nm", "--portability", "--extern-only", file], capture_output=True, encoding="utf-8",
                          errors="replace", check=False)
    if done.returncode != 0:
        raise UsageError(f"nm cannot read {file}: {done.stderr.strip()}")
    rows = [line.split()[:2] for line in done.stdout.splitlines()]
    return _Symbols(defined={name for name, kind in rows if kind not in (_UNDEFINED, *_WEAK_REFERENCES)},
                    undefined={name for name, kind in rows if kind == _UNDEFINED})


def _helpers_for(source: str, symbols: dict[str, _Symbols]) -> list[str]:
    """Several helpers may define a symbol, such as an instance of a template. One of them is enough."""
    lab = source.split("/")[1]
    helpers = sorted(filter(SUPPORT.fullmatch, symbols), key=lambda path: (is_secret(path), path.split("/")[1] != lab))
    choices = [[path for path in helpers if name in symbols[path].defined]
               for name in sorted(symbols[source].undefined)]
    needed: set[str] = set()
    for definers in sorted(choices, key=len):
        if definers and needed.isdisjoint(definers):
            needed.add(definers[0])
    return sorted(needed)
