# Part of Raftlab, under the MIT License (see LICENSE).
"""Which changes make the launcher build anew, on a project whose only step copies a file."""

import contextlib
import io
import os
import shutil
import tempfile
import time
import unittest
from pathlib import Path
from unittest import mock

from handout.files import write_files
from handout.labs import ROOT
from handout.usage_error import Fault
from tools.launcher.build import BuildFailed, build_targets

PROJECT = """cmake_minimum_required(VERSION 3.25)
project(small NONE)
set(CMAKE_CXX_COMPILER ${CMAKE_SOURCE_DIR}/../compiler CACHE FILEPATH "")
add_custom_command(OUTPUT object COMMAND ${CMAKE_CXX_COMPILER} ${CMAKE_SOURCE_DIR}/source object DEPENDS source)
add_custom_target(program DEPENDS object)
"""
TOMORROW = time.time() + 24 * 3600


class StaleBuildsTest(unittest.TestCase):
    def setUp(self):
        self.work = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.root = self.work / "tree"
        write_files(self.root, {"CMakeLists.txt": PROJECT, "source": "first"})
        shutil.copy(ROOT / "CMakePresets.json", self.root)
        self.use_compiler('cp "$@"')
        self.assertIn("building program", self.build())

    def use_compiler(self, script):
        (self.work / "compiler").write_text(f"#!/bin/sh\n{script}\n")
        (self.work / "compiler").chmod(0o755)

    def build(self, installation="one"):
        with contextlib.redirect_stderr(io.StringIO()) as said:
            folder = build_targets(self.root, "release", ["program"], is_handout=False, installation=installation)
        self.assertEqual((folder / "object").read_text(), (self.root / "source").read_text())
        return said.getvalue()

    def test_only_another_package_or_compiler_builds_anew(self):
        self.assertEqual(self.build(), "")
        self.assertIn("rebuilding from scratch", self.build("two"))
        self.use_compiler('cp -- "$@"')
        self.assertIn("rebuilding from scratch", self.build("two"))
        self.assertEqual(self.build("two"), "")

    def test_a_copy_of_the_tree_builds_its_own_sources(self):
        self.root = shutil.copytree(self.root, self.work / "copy")
        (self.root / "source").write_text("second")
        self.assertIn(f"was made in {self.work}/tree", self.build())

    def test_each_deleted_part_is_made_again(self):
        for part in ("build/release/CMakeFiles", "build/release/CMakeCache.txt", "build/release/build.ninja", "build"):
            with self.subTest(part):
                (shutil.rmtree if (self.root / part).is_dir() else os.remove)(self.root / part)
                (self.root / "source").write_text(part)
                self.build()

    def test_an_edit_counts_after_the_clock_was_set_back(self):
        for path in self.root.rglob("*"):
            os.utime(path, (TOMORROW, TOMORROW))
        (self.root / "source").write_text("second")
        self.assertIn("building program", self.build())
        self.assertEqual(self.build(), "")

    def test_a_fast_clock_costs_only_the_outputs_from_the_future(self):
        folder = self.root / "build/release"
        os.utime(folder / ".ninja_log", (TOMORROW, TOMORROW))
        self.assertEqual(self.build(), "")
        (folder / "cached").touch()
        for name in (".ninja_log", "object", "cached"):
            os.utime(folder / name, (TOMORROW, TOMORROW))
        (self.root / "source").write_text("second")
        self.assertNotIn("configuring", self.build())
        self.assertTrue((folder / "cached").exists())

    def test_diagnostics_are_coloured_only_in_a_terminal(self):
        plain = "a.cc:1:2: warning: no error: x"
        coloured = "\x1b[1ma.cc:1:2: \x1b[35mwarning:\x1b[0m no error: x"
        self.use_compiler(f"echo '{plain}'; exit 1")
        for is_terminal, no_colour, line in ((True, "", coloured), (True, "1", plain), (False, "", plain)):
            said = io.StringIO()
            said.isatty = lambda: is_terminal
            with contextlib.redirect_stderr(said), mock.patch.dict(os.environ, NO_COLOR=no_colour):
                self.assertRaises(BuildFailed, build_targets, self.root, "release", ["program"], is_handout=False)
            self.assertIn(line, said.getvalue())

    def test_only_the_sources_lose_a_date_in_the_future(self):
        write_files(self.root, {"raft/lab.json": "", "raft/raft.cc": "", "class/ada/raft.cc": "", "ada.zip": ""})
        paths = [self.root / path for path in ("raft/raft.cc", "class/ada/raft.cc", "ada.zip")]
        for path in paths:
            os.utime(path, (TOMORROW, TOMORROW))
        self.build()
        self.assertEqual([path.stat().st_mtime > TOMORROW - 1 for path in paths], [False, True, True])

    def test_a_package_from_the_future_is_named(self):
        installed = (self.root / "CMakeLists.txt").rename(self.work / "CMakeLists.txt")
        (self.root / "CMakeLists.txt").symlink_to(installed)
        os.utime(installed, (TOMORROW, TOMORROW))
        self.assertRaisesRegex(Fault, "Set the clock", self.build)

    def test_a_compiler_that_the_machine_stops_is_no_error_in_the_code(self):
        for complaint, kind, sentence in (("fatal error: Killed signal terminated program cc1plus", Fault, "memory"),
                                          ("virtual memory exhausted: Cannot allocate memory", Fault, "memory"),
                                          ("fatal error: error writing to a.s: No space left on device", Fault, "disk"),
                                          ("cannot create a.o: Read-only file system", Fault, "read-only"),
                                          ("    1 | // out of memory", BuildFailed, "first error above"),
                                          ("a.cc:1: error: expected ;", BuildFailed, "first error:\na.cc:1: error")):
            self.use_compiler(f"echo '{complaint}'; exit 1")
            with self.assertRaisesRegex(Fault, sentence) as raised:
                self.build()
            self.assertIs(type(raised.exception), kind)


if __name__ == "__main__":
    unittest.main()
