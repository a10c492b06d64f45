# Part of Raftlab, under the MIT License (see LICENSE).
"""The files behind a program or a script: by ninja's graph, and by includes and imports."""

import functools
import os
import re
import subprocess
from collections.abc import Callable, Collection, Iterable, Iterator
from pathlib import Path

from handout.layout import ELECTIVES
from tools.launcher.table import read_table

_INCLUDE = re.compile(r'^\s*#\s*include\s*"([^"]+)"', re.MULTILINE)
_IMPORT = re.compile(r"^\s*(?:import ([\w.]+)|from ([\w.]+) import (\([^)]*\)|.*))", re.MULTILINE)
_SOURCED = re.compile(r"^\s*# shellcheck source=(\S+)", re.MULTILINE)
_PROSE = re.compile(r'^\s*(?:#.*|"""(?s:.*?)""")|  # .*', re.MULTILINE)
_NAME = re.compile(r"""(?<=["'])[\w./-]+(?=["'])|[\w-]*[./][\w./-]+""")  # a quoted word, a path or a module
_COMMAND = re.compile(r"""(?:["']|lab"? (?:\d )?)([a-z-]+)(?=["'\s])""")  # a quoted word, or one after `lab`
_CXX = (".h", ".cc", ".inc")


class Inputs:
    """All paths begin at the root. `files` also has the deleted files, so that their users are still found."""

    def __init__(self, root: Path, build: Path, files: Collection[str]) -> None:
        self._root = root
        self._build = build
        self._files = frozenset(files)
        self.of_program = functools.cache(self._of_program)
        self._used_by = functools.cache(self._find_used)
        self._code_of = functools.cache(self._read_code)
        self._named_by = functools.cache(self._find_named)
        self._commands = functools.cache(lambda: read_table(root).commands)

    def of_check(self, scripts: Iterable[str], programs: Iterable[Path]) -> frozenset[str]:
        """Also follows the files and the commands of ./lab that the scripts name."""
        files = self._closure(scripts, self._named_by)
        code = "".join(self._code_of(path) for path in files if path.startswith("selftest/"))
        typed = set(_COMMAND.findall(code)) if "lab" in files else set()
        programs = set(programs)
        for name, row in self._commands().items():
            is_typed = name.split()[0] in typed
            if is_typed:
                module = re.split("[ :]", row.function or row.module)[0]
                files |= self._closure(self._files.intersection(_files_of_modules([module])), self._named_by)
            programs |= {self._build / path for path in row.program.split()[:1] if is_typed or path in code}
        return files.union(*map(self.of_program, programs))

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
        answer = subprocess.run(command, check=False, capture_output=True, text=True)
        if "unknown target" not in answer.stderr:  # a check's command also names the files that it writes
            answer.check_returncode()
        lines = answer.stdout.splitlines()
        inputs = [self._build / line.strip("'") for line in lines]  # ninja quotes as a shell does
        # ninja sees only the unit that CMake has written, and not the sources that the unit includes.
        units = [file for file in inputs if file.parent.name == "Unity" and file.suffix == ".cxx"]
        inputs += [Path(name) for unit in units for name in _INCLUDE.findall(unit.read_text())]
        return self._closure(self._files.intersection(os.path.relpath(file, self._root) for file in inputs))

    def _closure(self, paths: Iterable[str],
                 step: Callable[[str], frozenset[str]] | None = None) -> frozenset[str]:
        found = set(paths)
        unread = list(found)
        while unread:
            new = (step or self._used_by)(unread.pop()) - found
            found |= new
            unread += new
        return frozenset(found)

    def _find_used(self, path: str) -> frozenset[str]:
        file = self._root / path
        if not file.is_file():
            return frozenset()
        # A name may begin at the file's own folder, or at the root. C++ also includes the tools and electives without that folder.
        folders = [os.path.dirname(path), "", *(["tools", ELECTIVES] if path.endswith(_CXX) else [])]
        names = list(_names_in(path, file.read_text(errors="replace")))
        places = (os.path.normpath(os.path.join(folder, name)) for folder in folders for name in names)
        return self._files.intersection(places)

    def _read_code(self, path: str) -> str:
        """Returns a script without its comments, and nothing for other files."""
        file = self._root / path
        is_script = file.suffix in (".py", ".sh", "") and file.is_file()
        return _PROSE.sub("", file.read_text(errors="replace")) if is_script else ""

    def _find_named(self, path: str) -> frozenset[str]:
        """Returns a script's imports, the files and modules that it names, and the data in subfolders that it names."""
        # The path of "$root/lab" begins after the variable.
        names = {part for name in _NAME.findall(self._code_of(path)) for part in (name, name.partition("/")[2]) if part}
        beside = {os.path.normpath(os.path.join(os.path.dirname(path), name)) for name in names if name.strip("./")}
        folders = tuple(f"{place}/" for place in beside if "/" in path and (self._root / place).is_dir())
        data = [file for file in self._files if file.startswith(folders) and not file.endswith(".py")]
        # Elsewhere, the name of a script is mostly part of a message or of a list of files to copy.
        may_run = path == "lab" or path.startswith("selftest/")
        named = self._files.intersection([*names, *beside, *data, *_files_of_modules(names)])
        scripts = {file for file in named if file == "lab" or file.endswith(".py")}
        return self._used_by(path) | (named if may_run else named - scripts)


def _files_of_modules(modules: Iterable[str]) -> list[str]:
    return [module.replace(".", "/") + end for module in modules for end in (".py", "/__main__.py")]


def _names_in(path: str, text: str) -> Iterator[str]:
    """Yields each name of a file that the text may mean."""
    if path.endswith(_CXX):
        for name in _INCLUDE.findall(text):
            yield from (name, name.removesuffix(".h"))  # raftlab_embed makes page.css.h from page.css
        return
    yield from _SOURCED.findall(text)
    for plain, package, members in _IMPORT.findall(text):
        for module in [plain or package, *(f"{package}.{member}" for member in re.findall(r"\w+", members))]:
            yield from (module.replace(".", "/") + end for end in (".py", "/__init__.py"))
