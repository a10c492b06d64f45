# Part of Raftlab, under the MIT License (see LICENSE).
"""Draws solutions of stage 1A with the habits of real students.

Each drawn function reports its own tag as a warning of the run. So a test sees which definitions have run.
"""

import posixpath
import random
from collections.abc import Callable
from dataclasses import dataclass, field

from handout.cut import skeleton_of, solution_of
from handout.files import Files
from handout.labs import lab_in

LAB = lab_in("kvserver")
SERVER = "kvserver/server.cc"
TAG = r"ran-[\w-]+"
_SOURCE_FOLDERS = ["kvserver", "kvserver", "kvserver/src", "kvserver/my tools/deep"]
_SOURCE_SUFFIXES = [".cc", ".cpp", ".cxx", ".c++"]
# The search for a header that only a macro names skips build folders and very deep ones.
_UNSEARCHED_FOLDERS = ["kvserver/build", "kvserver/third_party/a/b/c/d/e/f/g/h/i"]
_HEADER_FOLDERS = ["common", "", "tools", "tests/kvserver", ".config", "kvserver/sim", "kvserver/kvserver",
                   "my headers/zähler", "build-notes", *_UNSEARCHED_FOLDERS]
_HEADER_NAMES = ["debug{}.h", "table{}.def", "messages ({}).h", "Math{}", "notes{}.txt", "impl{}.cc", ".hidden{}.h"]


@dataclass
class Tree:
    files: Files
    tags: set[str] = field(default_factory=set)  # of the functions that must run, and no others
    habits: set[str] = field(default_factory=set)
    remarks: list[str] = field(default_factory=list)  # regular expressions for the output of `test`
    unreachable: str = ""  # a header that the build plan misses, so `test` and `submit` must fail


def report(tag: str) -> str:
    return f'sim::NoteFailedAssert("ran-{tag}", "ran-{tag}", 0);'


class Drawing:
    def __init__(self, seed: int) -> None:
        self._random = random.Random(seed)
        self._count = 0
        self.tree = Tree(solution_of(LAB, "1A"))

    def draw(self) -> Tree:
        kinds: list[tuple[int, list[Callable[[], None]]]] = [
            (1, [self.added_source, self.needed_source_with_main]),
            (2, [self.stray_program, self.stray_that_does_not_compile, self.stray_initialiser, self.stray_with_needs]),
            (1, [self.backup_in_subfolder, self.copy_of_listed_source, self.work_beside_stubs]),
            (2, [self.chain_of_headers, self.header_by_macro, self.large_library])]
        for count, habits in kinds:
            for habit in self._random.sample(habits, count):
                self.tree.habits.add(habit.__name__)
                habit()
        self._call(f"\n#ifndef NDEBUG\n{report('debugging')}\n#endif\n")
        self.tree.tags.add("ran-debugging")
        return self.tree

    # ---- Added and stray sources. ----

    def added_source(self) -> None:
        self._define_needed(self._source_path(_SOURCE_FOLDERS))

    def needed_source_with_main(self) -> None:
        path = self._source_path(_SOURCE_FOLDERS)
        self._define_needed(path)
        self.tree.files[path] += "int main() { return 1; }\n"

    def stray_program(self) -> None:
        self.tree.files[self._source_path(_SOURCE_FOLDERS)] = '#include <cstdio>\nint main() { std::puts("mine"); }\n'

    def stray_that_does_not_compile(self) -> None:
        self.tree.files[self._source_path(_SOURCE_FOLDERS)] = "int Half() { return not_ready; }\n"
        self.tree.remarks.append("does not compile. The other files build without it")

    def stray_initialiser(self) -> None:
        self.tree.files[self._source_path(_SOURCE_FOLDERS)] = "static const int trap = (__builtin_trap(), 0);\n"

    def stray_with_needs(self) -> None:
        self.tree.files[self._source_path(_SOURCE_FOLDERS)] = "void Gone();\nvoid Unused() { Gone(); }\n"

    # ---- Rival definitions. ----

    def backup_in_subfolder(self) -> None:
        name = self._define_needed(self._source_path(["kvserver"]))
        self.tree.files[self._source_path(["kvserver/backup"])] = f"\nvoid {name}() {{ {report('backup')} }}\n"
        self.tree.remarks.append(rf"{name}\(\) has two definitions, at kvserver/\S+:1 and at kvserver/backup/\S+:2\.")

    def copy_of_listed_source(self) -> None:
        # Quotes kvserver/clerk.cc: `Get(const std::string& key) {`
        old = self.tree.files["kvserver/clerk.cc"].replace("& key) {", f"& key) {{ {report('old-copy')}")
        self.tree.files[f"kvserver/{self._random.choice(['a_copy.cc', 'clerk (1).cc', 'clerk.cpp'])}"] = old
        self.tree.remarks.append(r"has two definitions, at kvserver/clerk\.cc:\d+ and at kvserver/")

    def work_beside_stubs(self) -> None:
        files = self.tree.files
        work = files["kvserver/clerk.cc"].replace("Get(const std::string& key) {",
                                                  f"Get(const std::string& key) {{ {report('work')}")
        files[self._source_path(_SOURCE_FOLDERS)] = work
        files["kvserver/clerk.cc"] = skeleton_of(LAB, "1A")["kvserver/clerk.cc"]
        self.tree.tags.add("ran-work")
        self.tree.remarks.append(r"has two definitions, at kvserver/.+:\d+ and at kvserver/clerk\.cc:\d+\. The first")

    # ---- Includes of any name and place. ----

    def chain_of_headers(self) -> None:
        includer = SERVER
        for _ in range(self._random.randint(2, 4)):
            header = self._header(_HEADER_FOLDERS)
            self._include(includer, self._spelling(header, includer))
            includer = header

    def header_by_macro(self) -> None:
        header = self._header(_HEADER_FOLDERS)
        if posixpath.dirname(header) in _UNSEARCHED_FOLDERS:
            self.tree.unreachable = header
        self.tree.files[SERVER] = f'#define MY_HEADER "{header}"\n#include MY_HEADER\n' + self.tree.files[SERVER]

    def large_library(self) -> None:
        folder = self._random.choice(["kvserver/third_party/mini", "vendor/mini"])
        self.tree.files |= {f"{folder}/part{number}.h": f"inline int part{number};\n" for number in range(70)}
        self.tree.files[f"{folder}/mini.h"] = '#include "part0.h"\n'
        self._include(SERVER, f'"{folder}/mini.h"')
        self._call("++part0;")

    # ---- The parts of a habit. ----

    def _number(self) -> int:
        self._count += 1
        return self._count

    def _source_path(self, folders: list[str]) -> str:
        return f"{self._random.choice(folders)}/part{self._number()}{self._random.choice(_SOURCE_SUFFIXES)}"

    def _call(self, statement: str) -> None:
        """The server's constructor runs the statement."""
        # Quotes kvserver/server.cc: `Server::Server() {`
        head = "Server::Server() {\n"
        self.tree.files[SERVER] = self.tree.files[SERVER].replace(head, f"{head}  {statement}\n")

    def _define(self, path: str, prefix: str = "") -> str:
        name = f"Function{self._number()}"
        self.tree.files[path] = f"{prefix}void {name}() {{ {report(name)} }}\n"
        self.tree.tags.add(f"ran-{name}")
        self._call(f"{name}();")
        return name

    def _define_needed(self, path: str) -> str:
        name = self._define(path)
        self.tree.files[SERVER] = f"void {name}();\n" + self.tree.files[SERVER]
        return name

    def _header(self, folders: list[str]) -> str:
        name = self._random.choice(_HEADER_NAMES).format(self._number())
        path = posixpath.join(self._random.choice(folders), name)
        self._define(path, prefix="inline ")
        return path

    def _spelling(self, header: str, includer: str) -> str:
        relative = posixpath.relpath(header, posixpath.dirname(includer) or ".")
        return self._random.choice([f'"{relative}"', f'"{relative}"', f'"{header}"', f"<{header}>"])

    def _include(self, includer: str, spelling: str) -> None:
        self.tree.files[includer] = f"#include {spelling}\n" + self.tree.files[includer]


def draw_tree(seed: int) -> Tree:
    return Drawing(seed).draw()
