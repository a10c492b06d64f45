#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""Adds to offered.txt, the list of promises. Run it before each release. It never removes an entry.

Commands, known bugs and the names in a promised header are added by themselves, except for names under a comment
"// Internal." A new header, target, script or flag of the test programs is added only if --promise names it.
releases/README.md says what may be deleted.
"""

import argparse
import json
import os
import re
import subprocess
import sys
import textwrap
from collections.abc import Collection, Iterator
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2]))

from public_names import is_internal, names_in, names_through  # noqa: E402
from tools.launcher.table import LEARNER, read_table  # noqa: E402

Offers = dict[str, set[str]]  # "command test" has "--seeds", and so on
LIST = Path(__file__).resolve().parents[2] / "releases/offered.txt"
_HEAD = "# All that the releases have offered to programs. offers.py adds entries, and none may go (README.md).\n"
_FLAG = r"--[a-z][\w-]*"
_HEADER = "header "
_PATHS = "include paths"  # of the headers whose names are not promised
_ONLY_ON_PURPOSE = (_PATHS, "CMake targets", "scripts", "python3 -m", "flags of test programs")
_FOR_TESTS = ("labgob", "labrpc", "linearizability", "sim", "tests", "viewer")
_FOR_COMMANDS = ("cmake", "grading", "tools")  # no solution or test links this code
HEADER_FOLDERS = (*_FOR_TESTS, *_FOR_COMMANDS)


def offers_of(root: Path, build: Path, with_included: bool = False) -> Offers:
    """`build` is a configured build folder of the tree. It needs no compiled program.

    `with_included` gives all that a program can use, and not only what a release should promise.
    """
    headers = [header for header in _headers(root) if with_included or not is_internal(root / header)]
    installed = _found(r"^\w.*", root / "cmake/installed_headers.txt")
    offers: Offers = {_PATHS: set(), "installed headers": set(installed).intersection(headers)}
    for header in headers:
        if not _has_promised_names(root, header):
            offers[_PATHS].add(header)
        elif with_included:
            offers[_HEADER + header] = set(names_through(root / header, root))
        else:
            offers[_HEADER + header] = set(names_in(root / header, with_internal=False))
    for subject, entries in (*_cmake(root, build), *_commands(root), *_scripts(root), *_served(root), *_known_bugs(root)):
        offers.setdefault(subject, set()).update(entries)
    return offers


def parse_list(text: str) -> Offers:
    blocks = re.findall(r"^(\w.*)\n((?:  .*\n)*)", text, re.MULTILINE)
    return {subject: set(entries.split()) for subject, entries in blocks}


def read_list() -> Offers:
    return parse_list(LIST.read_text())


def headers_in(offers: Offers) -> set[str]:
    with_names = {subject.removeprefix(_HEADER) for subject in offers if subject.startswith(_HEADER)}
    return with_names | offers.get(_PATHS, set())


def undecided_headers(root: Path) -> list[str]:
    """Returns the headers that are neither marked as internal nor listed."""
    listed = headers_in(read_list())
    return [header for header in _headers(root) if header not in listed and not is_internal(root / header)]


def lost_entries(before: Offers, now: Offers) -> list[str]:
    lost = []
    for subject, entries in before.items():
        lost += [f"{subject}: {entry}" for entry in sorted(entries - now[subject])] if subject in now else [subject]
    return lost


def gone_from(root: Path, build: Path) -> list[str]:
    """Returns a line for each entry of the list that the tree lacks."""
    return lost_entries(read_list(), offers_of(root, build, with_included=True))


def with_new_promises(listed: Offers, offers: Offers, promised: Collection[str]) -> Offers:
    """Raises ValueError if a name in `promised` is no part of the tree."""
    if unknown := set(promised) - _optional_names(offers):
        raise ValueError(f"the tree has no public header, target, script or flag called {', '.join(sorted(unknown))}")
    result = dict(listed)
    for subject, entries in offers.items():
        if subject.startswith(_HEADER) and subject not in listed and subject.removeprefix(_HEADER) not in promised:
            continue
        new = entries.intersection(promised) if subject in _ONLY_ON_PURPOSE else entries
        result[subject] = listed.get(subject, set()) | new
    return result


def _optional_names(offers: Offers) -> set[str]:
    """Returns the names that only --promise adds."""
    return headers_in(offers).union(*(offers.get(subject, set()) for subject in _ONLY_ON_PURPOSE))


def _found(pattern: str, *files: Path) -> list[str]:
    return [found for file in files for found in re.findall(pattern, file.read_text(), re.MULTILINE)]


def _headers(root: Path) -> list[str]:
    """Leaves out the headers of solutions, which students replace."""
    given = [lab.parent / name for lab in root.glob("*/lab.json")
             for name in json.loads(lab.read_text()).get("given", []) if name.endswith(".h")]
    others = [path for folder in HEADER_FOLDERS for path in (root / folder).rglob("*.h")]
    headers = (str(path.relative_to(root)) for path in (*given, *others) if path.is_file())
    return sorted(header for header in headers if "/variants/" not in header)


def _has_promised_names(root: Path, header: str) -> bool:
    is_kept_for_old_programs = "\n// A released " in (root / header).read_text()
    return is_kept_for_old_programs or header.partition("/")[0] not in _FOR_COMMANDS


def _cmake(root: Path, build: Path) -> Iterator[tuple[str, list[str]]]:
    folders = [Path(line) for line in _found(r".+", build / "CMakeFiles/TargetDirectories.txt")]
    yield "CMake targets", [folder.stem for folder in folders if folder.relative_to(build).parts[0] not in ("selftest", "bench")]
    yield "CMake targets", _found(r"^add_library\((\S+)", *build.glob("CMakeFiles/Export/*/raftlabTargets.cmake"))
    yield "CMake presets", _found(r'"name": "(\w+)", "inherits"', root / "CMakePresets.json")


def _commands(root: Path) -> Iterator[tuple[str, list[str]]]:
    """selftest/manual/options_test.py shows that the programs read their rows."""
    for command in read_table(root).commands.values():
        options = [argument.name for argument in command.arguments if argument.is_option and argument.meaning]
        if command.examples:
            yield f"command {command.name.replace(' ', '')}", options
        if command.audience == LEARNER:
            yield "commands of a student's folder", [command.name, *options]
    yield "formats of export", _found(r'^ +\{"(\w+)",', root / "grading/export_command.cc")
    yield "formats of export", _found(r'format == "(\w+)"', root / "grading/export_folder.cc")
    yield "flags of test programs", _found(rf'"({_FLAG})"', *root.glob("tests/harness/*.cc"))


def _scripts(root: Path) -> Iterator[tuple[str, list[str]]]:
    scripts = [path for folder in (".ci", "bench", "grading", "handout", "tests") for path in (root / folder).rglob("*")]
    yield "scripts", [str(path.relative_to(root)) for path in scripts if path.is_file() and os.access(path, os.X_OK)]
    for module in ("handout", "grading.known_bugs"):
        for command in re.findall(r"^    (\w+)", _help_of(root, module), re.MULTILINE):
            yield f"python3 -m {module} {command}", re.findall(rf"^  ({_FLAG})", _help_of(root, module, command), re.MULTILINE)
    yield "python3 -m", [".".join(path.relative_to(root).parent.parts) for path in root.glob("handout/**/__main__.py")]


def _help_of(root: Path, *words: str) -> str:
    return subprocess.run([sys.executable, "-Bm", *words, "--help"], cwd=root, stdout=subprocess.PIPE, text=True, check=True).stdout


def _served(root: Path) -> Iterator[tuple[str, list[str]]]:
    for source in (root / "tools/serve").rglob("*.cc"):
        if names := _found(r'\b[aA]dd\w*\(\s*\{?"([A-Z]+(?: [A-Z]+)?)[ "]', source):
            yield f"serve {source.stem}" if source.parent.name == "labs" else "serve", [name.replace(" ", "-") for name in names]


def _known_bugs(root: Path) -> Iterator[tuple[str, list[str]]]:
    for folder in root.glob("tests/*/known_bugs"):
        yield f"known bugs of {folder.parent.name}", _found(r"^(?:Number|Formerly): *(\S+)", *folder.glob("*.bug"))
    archives = [*root.glob("tests/*/known_bugs/*.tar.xz"), *root.glob("tests/*/variants/retired/*/*.tar.xz")]
    yield "archives", [str(path.relative_to(root)) for path in archives if path.is_file()]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("tree", nargs="?", type=Path, default=LIST.parents[1], help="with a configured build/release")
    parser.add_argument("--promise", action="append", default=[], metavar="NAME", help="as in sim/sim.h, or --promise=--seed")
    arguments = parser.parse_args()
    root = arguments.tree.resolve()
    if not (root / "build/release/CMakeCache.txt").is_file():
        parser.error(f"type `cmake --preset release` in {root} first")
    offers = offers_of(root, root / "build/release")
    try:
        promises = with_new_promises(read_list(), offers, arguments.promise)
    except ValueError as error:
        parser.error(str(error))
    lines = []
    for subject, entries in sorted(promises.items()):
        lines += [subject, *(f"  {line}" for line in _wrapped(entries))]
    LIST.write_text(_HEAD + "\n".join(lines) + "\n")
    unlisted = _optional_names(offers) - _optional_names(promises)
    print("These are not listed:", *_wrapped(unlisted) or ["nothing"], sep="\n  ")


def _wrapped(names: Collection[str]) -> list[str]:
    return textwrap.wrap(" ".join(sorted(names)), 138, break_on_hyphens=False)


if __name__ == "__main__":
    main()
