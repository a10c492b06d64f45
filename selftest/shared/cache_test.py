# Part of Raftlab, under the MIT License (see LICENSE).
"""The checks' compiler cache gives the object and the messages that the compiler would give."""

import os
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

SOURCE = """#include "value.h"
const char* Place() { return __FILE__; }
int Value(bool* flag) { return *flag ? VALUE : 0; }
"""


class CacheTest(unittest.TestCase):
    def setUp(self):
        self.work = Path(self.enterContext(tempfile.TemporaryDirectory())).resolve()
        self.entries = self.work / "cache/entries"
        self.entries.mkdir(parents=True)
        shutil.copy(Path(__file__).with_name("cc1plus"), self.entries.parent)

    def folder(self, name):
        folder = self.work / name
        for part in ("first", "second"):
            (folder / part).mkdir(parents=True)
        (folder / "a.cc").write_text(SOURCE)
        (folder / "second/value.h").write_text("#define VALUE 1\n")
        return folder

    def compile(self, folder, *options, is_mapped=True):
        """Compiles with the cache and without it, expects the same results, and returns the number of entries."""
        maps = [f"-ffile-prefix-map={folder}=", f"-ffile-prefix-map={folder}/="] if is_mapped else []
        command = ["g++", "-g", "-Wall", "-fsanitize=bool", f"-I{folder}/first", f"-I{folder}/second", *maps, *options,
                   "-MD", "-c", folder / "a.cc", "-o", "a.o"]
        results = []
        for more in ({"COMPILER_PATH": str(self.entries.parent)}, {}):
            done = subprocess.run(command, cwd=folder, env={"PATH": os.environ["PATH"], **more}, capture_output=True)
            outputs = {path.name: path.read_bytes() for path in folder.glob("a.[od]")}
            results.append((done.returncode, done.stderr, outputs))
            for name in outputs:
                (folder / name).unlink()
        self.assertEqual(*results)
        return len(list(self.entries.iterdir()))

    def test_two_folders_share_an_entry_and_the_second_leaves_it_alone(self):
        self.assertEqual(self.compile(self.folder("one")), 1)
        [entry] = self.entries.iterdir()
        written = entry.stat().st_ino
        self.assertEqual(self.compile(self.folder("t o")), 1)  # g++ would align a longer path differently
        self.assertEqual(entry.stat().st_ino, written)

    def test_each_change_that_the_compiler_sees_makes_a_new_entry(self):
        folder = self.folder("one")
        self.assertEqual(self.compile(folder), 1)
        (folder / "second/value.h").write_text("#define VALUE 2\n")
        self.assertEqual(self.compile(folder), 2)
        (folder / "first/value.h").write_text("#define VALUE 3\n")  # it shadows the other
        self.assertEqual(self.compile(folder), 3)
        (folder / "a.cc").write_text(f"\n{SOURCE}")  # only the line numbers change
        self.assertEqual(self.compile(folder), 4)
        self.assertEqual(self.compile(folder, "-O1"), 5)

    def test_a_path_that_no_option_maps_is_part_of_the_key(self):
        self.assertEqual([self.compile(self.folder(name), is_mapped=False) for name in ("one", "two")], [1, 2])

    def test_a_folder_whose_name_needs_escapes_gets_its_own_object(self):
        for name in ("zähler", 'a "b"', "plain"):
            self.compile(self.folder(name))

    def test_warnings_and_errors_come_from_the_compiler_each_time(self):
        folder = self.folder("one")
        for line in ("static int unused;", "int broken = unknown;", '#include "missing.h"', "#warning note"):
            (folder / "a.cc").write_text(f"{SOURCE}{line}\n")
            self.assertEqual(self.compile(folder), 0, line)

    def test_a_warning_that_depends_on_a_comment_is_not_lost(self):
        folder = self.folder("one")
        for comment in ("fall through", "other words!"):
            cases = f"case 1: ++n;  // {comment}\ncase 2: ++n;"
            (folder / "a.cc").write_text(f"void F(int n) {{ switch (n) {{ {cases} }} }}\n")
            self.assertEqual(self.compile(folder, "-Wextra"), 1, comment)

    def test_a_file_that_changes_during_the_compilation_is_not_stored(self):
        folder = self.folder("one")
        real = subprocess.check_output(["g++", "-print-prog-name=cc1plus"], env={"PATH": os.environ["PATH"]}, text=True)
        # This driver names a compiler that edits the header before each run but the preprocessor's.
        editor = f'[ "$1" = -E ] || echo "#define VALUE 2" >second/value.h\nexec {real.strip()} "$@"'
        for name, code in (("driver", f"echo {folder}/editor"), ("editor", editor)):
            (folder / name).write_text(f"#!/bin/sh\n{code}\n")
            (folder / name).chmod(0o755)
        subprocess.run([self.entries.with_name("cc1plus"), "-quiet", "-I", "second", "a.cc", "-o", "a.s"], cwd=folder,
                       env={"COLLECT_GCC": folder / "driver"}, check=True)
        self.assertTrue((folder / "a.s").exists())
        self.assertEqual(list(self.entries.iterdir()), [])


if __name__ == "__main__":
    unittest.main()
