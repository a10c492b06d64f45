# Part of Raftlab, under the MIT License (see LICENSE).
"""The one rule for a student's files: which files of a lab's folder belong to the solution, and how each is built.

The build, `watch`, `status`, `submit`, `next` and `--from` all ask find_own_files(). The grader applies the same rule
to the paths of an archive or a commit, in tools/runner/own_files.h.

CMake and `submit` start this module as a program. It prints a line "ROLE PATH" for each file, and a line
"unused SENTENCE" for each C++ file that the rule leaves out:

    python3 -m handout.own_files LAB FOLDER GIVEN,NAMES LISTED,NAMES
"""

import os
import re
import sys
from collections.abc import Collection, Iterator
from enum import Enum
from pathlib import Path
from typing import NamedTuple

from handout.files import CXX_SUFFIXES, HEADER_SUFFIXES, bytes_of, plain_text

_DEEPEST_SUBFOLDER = 8
_LONGEST_PATH = 200  # bytes
# Control characters, bytes that are no UTF-8, and characters that a list of CMake or an #include line cannot hold.
_UNUSABLE = re.compile('[\0-\x1f\x7f-\x9f\udc80-\udcff;"\\\\]')
_BUILD_FOLDER = re.compile(r"_?build|cmake-build-.*|solution-.[A-Z]")
_TOOL_FOLDER = re.compile(r"\..*|CMakeFiles|_deps|node_modules")  # no student has written their files
# For a source in raft/, a file raft/sim/sim.h would hide the framework's "sim/sim.h".
_FRAMEWORK_FOLDERS = ("sim", "labgob", "labrpc", "cmake", "absl", "boost")
# Early releases compiled only these. A forgotten old.cxx must not break a solution that has always built.
_STRICT_SUFFIXES = (".cc", ".cpp")
_MAIN = re.compile(r"^[ \t]*(int|auto)\s+main\s*\(", re.MULTILINE)
_TEST = re.compile(r"LAB_TEST\(|^[ \t]*(TYPED_)?TEST(_F|_P)? *\(", re.MULTILINE)


class Role(Enum):
    HEADER = "header"
    SOURCE = "source"  # it must compile
    # A stray program, or a source in a subfolder. The build goes on without it if it does not compile, as the grader's.
    OPTIONAL = "optional"
    TEST = "test"  # a test of the student's own, which no server links


class OwnFiles(NamedTuple):
    """All paths are relative to the lab's folder, as "util/log.h" is."""

    roles: dict[str, Role]  # in the order in which the linker prefers the sources
    unused: list[str]  # a sentence for each C++ file that the rule leaves out, other than a given file

    def paths(self, *roles: Role) -> list[str]:
        return [path for path, role in self.roles.items() if role in roles]


def find_own_files(lab: str, folder: Path, given: Collection[str], listed: Collection[str] = ()) -> OwnFiles:
    """`lab` is the usual name of the folder, such as "raft". `given` and `listed` are the names from its lab.json."""
    paths = [path for path in files_below(folder) if path.endswith(CXX_SUFFIXES) and path not in given]
    # The skeleton's names come first, so that the linker prefers raft.cc to a copy of it.
    paths.sort(key=lambda path: (path not in listed, "/" in path, path))
    own = OwnFiles({}, [])
    for path in paths:
        if reason := _why_unused(lab, path, paths):
            own.unused.append(f"{lab}/{_UNUSABLE.sub('?', path)} is no part of your solution: {reason}.")
        else:
            own.roles[path] = _role_of(folder, path, listed)
    return own


def files_below(folder: Path, depth: int = 0) -> Iterator[str]:
    """Yields the relative paths of all files, except hidden ones and those of tools. Follows links."""
    try:
        entries = list(os.scandir(folder))
    except OSError:
        return
    for entry in entries:
        if entry.name.startswith("."):
            continue
        if os.path.isfile(entry):
            yield entry.name
        # One level more than the rule allows, so that it can name such files. Links may form a circle.
        elif os.path.isdir(entry) and depth <= _DEEPEST_SUBFOLDER and not _TOOL_FOLDER.fullmatch(entry.name):
            yield from (f"{entry.name}/{path}" for path in files_below(Path(entry), depth + 1))


def is_test(text: str) -> bool:
    return bool(_TEST.search(text))


def _why_unused(lab: str, path: str, all_paths: Collection[str]) -> str:
    *folders, name = path.split("/")
    if _UNUSABLE.search(path) or len(bytes_of(path)) > _LONGEST_PATH:
        return "a grader cannot take its name, so choose a shorter or plainer one"
    if not folders:
        return ""
    if len(folders) > _DEEPEST_SUBFOLDER:
        return f"it lies in more than {_DEEPEST_SUBFOLDER} subfolders"
    if any(_BUILD_FOLDER.fullmatch(folder) for folder in folders):
        return "a grader does not read the folder of a build or of a published solution"
    if folders[0].lower() in (lab.lower(), *_FRAMEWORK_FOLDERS):
        return f"a subfolder {folders[0]}/ would hide Raftlab's headers, so rename it"
    if name in all_paths and not name.endswith(HEADER_SUFFIXES):
        return f"it counts as an old copy of {lab}/{name}, so rename it if you need it"
    return ""


def _role_of(folder: Path, path: str, listed: Collection[str]) -> Role:
    if path.endswith(HEADER_SUFFIXES):
        return Role.HEADER
    if path in listed:
        return Role.SOURCE
    if "/" in path or not path.endswith(_STRICT_SUFFIXES):
        return Role.OPTIONAL
    text = plain_text((folder / path).read_bytes())
    if is_test(text):
        return Role.TEST
    return Role.OPTIONAL if _MAIN.search(text) else Role.SOURCE


def main(lab: str, folder: str, given: str, listed: str) -> None:
    own = find_own_files(lab, Path(folder), given.split(","), listed.split(","))
    lines = [f"{role.value} {path}" for path, role in own.roles.items()] + [f"unused {text}" for text in own.unused]
    sys.stdout.buffer.write(bytes_of("".join(f"{line}\n" for line in lines)))


if __name__ == "__main__":
    main(*sys.argv[1:])
