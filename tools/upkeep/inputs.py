# Part of Raftlab, under the MIT License (see LICENSE).
"""The files behind a program or a script: by ninja's graph, and by includes and imports."""

import functools
import os
import re
import subprocess
from collections.abc import Collection, Iterable, Iterator
from pathlib import Path

_INCLUDE = re.compile(r'^\s*#\s*include\s*"([^"]+)"', re.MULTILINE)
_IMPORT = re.compile(r"^\s*(?:import ([\w.]+)|from ([\w.]+) import (\([^)]*\)|.*))", re.MULTILINE)
_SOURCED = re.compile(r"^\s*# shellcheck source=(\S+)", re.MULTILINE)
_CXX = (".h", ".cc", ".inc")


class Inputs:
    """All paths begin at the root. `files` also has the deleted files, so that their users are still found."""

    def __init__(self, root: Path, build: Path, files: Collection[str]) -> None:
        self._root = root
        self._build = build
        self._files = frozenset(files)
        self.of_program = functools.cache(self._of_program)
        self._used_by = functools.cache(self._find_used)

    def of_script(self, path: str) -> frozenset[str]:
        """Returns the script, and all that it imports or reads with `source`."""
        return self._closure([path])

    def with_includers(self, paths: Collection[str]) -> frozenset[str]:
        """Adds each C++ file that includes one of these files, directly or not."""
        if not any(path.endswith(_CXX) for path in paths):
            return frozenset(paths)
        sources = [file for file in self._files if file.endswith(_CXX)]
        return frozenset(paths).union(file for file in sources if not self._closure([file]).isdisjoint(paths))

    def _of_program(self, program: Path) -> frozenset[str]:
        """Returns the sources and headers of a file in the build folder, and those of the programs that make it."""
        command = ["ninja", "-C", str(self._build), "-t", "inputs", str(program.relative_to(self._build))]
        lines = subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True).stdout.splitlines()
        inputs = [self._build / line.strip("'") for line in lines]  # ninja quotes as a shell does
        # ninja sees only the unit that CMake has written, and not the sources that the unit includes.
        units = [file for file in inputs if file.parent.name == "Unity" and file.suffix == ".cxx"]
        inputs += [Path(name) for unit in units for name in _INCLUDE.findall(unit.read_text())]
        return self._closure(self._files.intersection(os.path.relpath(file, self._root) for file in inputs))

    def _closure(self, paths: Iterable[str]) -> frozenset[str]:
        found = set(paths)
        unread = list(found)
        while unread:
            new = self._used_by(unread.pop()) - found
            found |= new
            unread += new
        return frozenset(found)

    def _find_used(self, path: str) -> frozenset[str]:
        file = self._root / path
        if not file.is_file():
            return frozenset()
        # A name may begin at the file's own folder, or at the root. C++ also includes the tools without "tools/".
        folders = [os.path.dirname(path), "", *(["tools"] if path.endswith(_CXX) else [])]
        names = list(_names_in(path, file.read_text(errors="replace")))
        places = (os.path.normpath(os.path.join(folder, name)) for folder in folders for name in names)
        return self._files.intersection(places)


def _names_in(path: str, text: str) -> Iterator[str]:
    """Yields each name of a file that the text may mean."""
    if path.endswith(_CXX):
        yield from _INCLUDE.findall(text)
        return
    yield from _SOURCED.findall(text)
    for plain, package, members in _IMPORT.findall(text):
        for module in [plain or package, *(f"{package}.{member}" for member in re.findall(r"\w+", members))]:
            yield from (module.replace(".", "/") + end for end in (".py", "/__init__.py"))
