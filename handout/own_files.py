# Part of Raftlab, under the MIT License (see LICENSE).
"""A student's code, for the commands that copy, merge or watch it without a compiler.

These commands may take more files than the solution has. The build decides which of them count
(tools/runner/solution/plan.h).
"""

import os
import posixpath
import re
from collections.abc import Collection, Iterator
from pathlib import Path

from handout.files import CXX_SUFFIXES, plain_text

_DEEPEST_SUBFOLDER = 8
_TOOL_FOLDER = re.compile(r"\..*|CMakeFiles|_deps|node_modules")  # no student has written their files
_BUILD_FOLDER = re.compile(r"_?build|cmake-build-.*|solution-.[A-Z]")
_FRAMEWORK = Path(__file__).resolve().parents[1]
_FRAMEWORK_FOLDERS = ("sim", "labgob", "labrpc", "cmake")
_INCLUDE = re.compile(r'^[ \t]*#[ \t]*(?:include|define[ \t]+\w+)[ \t]*["<]([^">\n]+)', re.MULTILINE)


def code_in(folder: Path, given: Collection[str]) -> list[str]:
    """Returns the paths of the C++ files below a lab's folder, those in subfolders last. `given` has names."""
    paths = [path for path in files_below(folder) if path.endswith(CXX_SUFFIXES) and path not in given
             and not any(map(_BUILD_FOLDER.fullmatch, path.split("/")[:-1]))]
    return sorted(paths, key=lambda path: ("/" in path, path))


def with_included(top: Path, paths: Collection[str], labs: Collection[str]) -> list[str]:
    """Adds each file of the tree that the files include, whatever its name. All paths are relative to `top`."""
    found = list(paths)
    folders: dict[str, dict[str, str]] = {}
    for path in found:  # the list grows
        try:
            text = plain_text((top / path).read_bytes())
        except OSError:  # an editor may be replacing the file; whoever needs its text reports the error
            continue
        for name in _INCLUDE.findall(text):
            for start in (posixpath.dirname(path), "", *labs):
                place = _as_on_disk(top, posixpath.normpath(posixpath.join(start, name)), folders)
                top_folder = place.partition("/")[0]
                is_given = top_folder in _FRAMEWORK_FOLDERS and (_FRAMEWORK / place).exists()
                is_students = top_folder not in ("", "given") and not is_given
                if is_students and place not in found and os.path.isfile(top / place):
                    found.append(place)
    return found


def _as_on_disk(top: Path, path: str, folders: dict[str, dict[str, str]]) -> str:
    """Repairs the letter case, as the build does. Returns "" if the tree has no such path. `folders` is a cache."""
    place = ""
    for part in path.split("/"):
        if place not in folders:
            names = sorted(entry.name for entry in (top / place).glob("*"))
            folders[place] = {name.lower(): name for name in names} | {name: name for name in names}
        name = folders[place].get(part) or folders[place].get(part.lower())
        if name is None:
            return ""
        place = posixpath.join(place, name)
    return place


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
        # Links may form a circle.
        elif os.path.isdir(entry) and depth <= _DEEPEST_SUBFOLDER and not _TOOL_FOLDER.fullmatch(entry.name):
            yield from (f"{entry.name}/{path}" for path in files_below(Path(entry), depth + 1))
