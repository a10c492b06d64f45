#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""Includes and imports follow the project's layers (ARCHITECTURE.md), and the code of the labs uses no banned names."""

import ast
import re
import subprocess
import sys
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2]))

from handout.cxx import tokens_of  # noqa: E402
from handout.files import read_text  # noqa: E402
from handout.labs import ROOT, load_labs  # noqa: E402
from handout.layout import name_of, place_of  # noqa: E402

# Each folder may use those before it. A row of the drawing begins with its title, and LAB stands for the labs in their order.
DRAWING = re.search(r"(?s)## Layers\n.*?```text\n(.*?)```", read_text(ROOT / "ARCHITECTURE.md"))[1]
LAYERS = [layer for row in DRAWING.splitlines() for layer in re.split(" {2,}", row)[1:]][::-1]
# The servers of a lab also run outside the judge, with only these folders and earlier labs.
UNDER_SERVERS = ("labgob", "labrpc", "sim")
BANNED = {"std::thread": "sim::Go", "std::mutex": "sim::Mutex", "absl::Mutex": "sim::Mutex",
          "absl::BitGen": "sim::Random", "std::random_device": "sim::Random", "rand(": "sim::Random"}
_SUBRANGE_ALGORITHMS = "equal_range|find_end|partition|stable_partition|remove|remove_if|rotate|search|search_n|unique"
RETURNS_SUBRANGE = re.compile(rf"\b(ranges::(?:{_SUBRANGE_ALGORITHMS}))\(")
# tools/ and report/ are include roots, too.
_FULL_PATHS = {"runner": "tools/", "serve": "tools/", "wordcount": "tools/", "viewer": "report/"}


def includes_in(text):
    """Yields line and path."""
    for token in tokens_of(text):
        if found := re.match(r'# ?include ?["<]([^">]+)', token.text):
            yield text.count("\n", 0, token.begin) + 1, _FULL_PATHS.get(found[1].partition("/")[0], "") + found[1]


def imports_in(text):
    for node in ast.walk(ast.parse(text)):
        if isinstance(node, (ast.Import, ast.ImportFrom)):
            start = "." * node.level + (node.module or "").replace(".", "/") + "/" if isinstance(node, ast.ImportFrom) else ""
            yield from ((node.lineno, f"{start}{name.name.replace('.', '/')}/") for name in node.names)


def banned_in(text):
    tokens = tokens_of(text)
    for at, token in enumerate(tokens):
        for word in {"".join(each.text for each in tokens[at:at + length]) for length in (2, 3, 4)} & BANNED.keys():
            yield text.count("\n", 0, token.begin) + 1, word


class Layers:
    def __init__(self, labs):
        self.labs = labs
        layers = [name.replace("LAB", lab) for name in LAYERS for lab in (labs if "LAB" in name else [""])]
        # The height of each folder. Folders that need each other share a layer.
        self.folders = {folder: height for height, layer in enumerate(layers) for folder in layer.split(" + ")}

    def folder_of(self, path):
        return max((folder for folder in self.folders if path.startswith(f"{folder}/")), key=len, default=None)

    def objection(self, file, used):
        own, other = self.folder_of(file), self.folder_of(used)
        is_source_of_sim = self.folders[own] == self.folders["sim"] and file.endswith(".cc")
        if used.startswith(("boost/fiber", "boost/context")) and not is_source_of_sim:
            return "only sim/*.cc may include Boost.Fiber, because it is slow to compile"
        if used == "ranges":
            return "clang 14 cannot compile the views of <ranges>; <algorithm> has the algorithms of std::ranges"
        if used.startswith("."):
            return "paths begin at the project's root"
        if other and self.folders[other] > self.folders[own]:
            return f"{own}/ may not use {other}/, which is above it in the drawing of ARCHITECTURE.md"
        if other and own in self.labs and other not in (*self.labs, *UNDER_SERVERS):
            return f"a lab may use only {', '.join(UNDER_SERVERS)} and earlier labs"
        return None

    def complaints(self, file, text):
        own = self.folder_of(file)
        if not own:
            return [f"{file} is in no folder of the drawing in ARCHITECTURE.md"]
        uses = imports_in(text) if file.endswith(".py") else includes_in(text)
        found = [f"{file}:{line}: {why}" for line, used in uses if (why := self.objection(file, used))]
        if not file.endswith(".py"):
            found += [f"{file}:{line}: clang 14 cannot compile the subrange that {name} returns; use iterators"
                      for line, code in enumerate(text.splitlines(), 1) for name in RETURNS_SUBRANGE.findall(code)]
        if own in (*self.labs, "labrpc"):
            found += [f"{file}:{line}: use {BANNED[word]} in place of {word}" for line, word in banned_in(text)]
        return found


class LayersTest(unittest.TestCase):
    def test_the_project_follows_its_layers(self):
        layers = Layers([lab.folder for lab in load_labs()])
        listed = subprocess.run(["git", "ls-files", "-co", "--exclude-standard", "*.h", "*.cc", "*.py", ":!*__init__.py", ":!.vscode"],
                                cwd=ROOT, stdout=subprocess.PIPE, text=True, check=True).stdout.splitlines()
        self.assertIn("sim/world/world.h", listed)
        self.assertEqual([complaint for file in listed if (ROOT / file).exists()
                          for complaint in layers.complaints(name_of(file), read_text(ROOT / file))], [])

    def test_each_folder_of_the_drawing_exists(self):
        self.assertEqual([folder for folder in Layers(["raft"]).folders if not place_of(ROOT, folder).is_dir()], [])

    def test_allowed_code_passes(self):
        for file, text in (
                ("kvraft/clerk.cc", '#include "raft/raft.h"\n#include "sim/sim.h"\n#include <vector>\n#include "absl/time/time.h"'),
                ("sim/scheduler.cc", "#include <boost/fiber/all.hpp>\nunsigned int std::random_device::_M_getval() {}"),
                ("tools/publish/release.py", "import os\nfrom handout.labs import ROOT\nfrom tools.practice import pages"),
                ("raft/raft.cc", '// std::thread\n/* absl::Mutex */ auto a = "std::mutex \\" rand()", b = R"(std::thread)";\n'
                                 "int operand(int); std::thread_local_thing no;")):
            self.assertEqual(Layers(["raft", "kvraft"]).complaints(file, text), [])

    def test_each_mistake_is_named_with_its_place(self):
        for file, text, complaint in (
                ("labrpc/network.cc", '#include <map>\n\n  #include "raft/messages.h"', ":3: labrpc/ may not use raft/"),
                ("sim/clock.h", '#include "sim/world/world.h"', ":1: sim/ may not use sim/world/"),
                ("raft/raft.cc", '#include "kvraft/clerk.h"', ":1: raft/ may not use kvraft/"),
                ("raft/raft.cc", '#include "sim/world/world.h"', ":1: a lab may use only labgob, labrpc, sim and earlier labs"),
                ("tests/harness/main.cc", '#include "runner/pool.h"', ":1: tests/harness/ may not use tools/runner/"),
                ("labrpc/network.cc", '#include "../raft/messages.h"', ":1: paths begin at the project's root"),
                ("extras/new.h", "int x;", " is in no folder"),
                ("sim/fiber.h", "#include <boost/fiber/fiber.hpp>", ":1: only sim/*.cc may"),
                ("grading/commands/main.cc", "#include <ranges>", ":1: clang 14 cannot"),
                ("sim/world/world.cc", "\nstd::ranges::rotate(all, first);", ":2: clang 14 cannot"),
                ("raft/raft.cc", "\nint r = std::rand();", ":2: use sim::Random in place of rand("),
                ("labrpc/labrpc.cc", "std::mutex mu;", ":1: use sim::Mutex in place of std::mutex"),
                ("handout/release.py", "from tools.practice.pages import pages_of", ":1: handout/ may not use tools/practice/"),
                ("handout/tree.py", "def late():\n    import tools.practice", ":2: handout/ may not use tools/practice/"),
                ("handout/tree.py", "from . import files", ":1: paths begin at the project's root")):
            [found] = Layers(["raft", "kvraft"]).complaints(file, text)
            self.assertIn(file + complaint, found)


if __name__ == "__main__":
    unittest.main()
