#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""Types the commands of README and of the manual's walkthroughs. A comment above a block of a page says what to do with it:

  <!-- run: WALK -->     each line must succeed; the blocks of one walk run in one folder, in the order of the manual
  <!-- file: PATH -->    the walk "writing" begins with this file

The walk "first" is part of the self-test. "grading" begins with the downloads of downloads.py. "writing" has a copy of the tree.
"course" needs the installed packages, so selftest/package/course_walk_test.py types it.
"""

import csv
import os
import re
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

from downloads import write_downloads
from handout.files import write_files
from handout.labs import ROOT
from handout.manual.contents import TITLES
from selftest.counted import at_least

PAGES = [(ROOT / path).read_text() for path in ["README.md", *TITLES] if (ROOT / path).exists()]
BLOCKS = [block for text in PAGES for block in re.findall(r"<!-- (run|file): (\S+) -->\n```\w+\n(.*?)```", text, re.DOTALL)]
# Other checks do the slow part of these commands.
CHEAPER = {r"--seeds \d+": "--seeds 2", r"'variant-\*'": "variant-polling_ticker", r"lab selftest( --quick)?$": "lab selftest --help",
           r"~/": "./",
           r"lab grade --reference$": r"\g<0> --stages 1A,2A", r"lab grade --reference.*": r"\g<0> --seeds 1",
           r"lab grade \w.*--stages.*": r"\g<0> --seeds 1",
           r"lab release \w+$": r"\g<0> --no-verify", r"lab site .*": r"\g<0> --no-runs"}


class Walk(unittest.TestCase):
    def setUp(self):
        self.work = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.work.chmod(0o755)
        self.shell = ["env", "-C", self.work, "bash", "-ec"]
        self.environment = {name: value for name, value in os.environ.items() if not name.startswith(("RAFTLAB_", "PYTHONPATH"))}
        self.environment |= {"LAB_NO_INSTALL": "1", "LAB_PRESET": "release"}

    def link_tree(self):
        for name in ("lab", "examples"):
            (self.work / name).symlink_to(ROOT / name)

    def type(self, line):
        line = line.split("  #")[0].strip()
        for slow, cheap in CHEAPER.items():
            line = re.sub(slow, cheap, line)
        done = subprocess.run([*self.shell, line], env=self.environment, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT, text=True, errors="replace", check=False)
        self.assertEqual(done.returncode, 0, f"{line}\n{done.stdout[-3000:]}")
        return done.stdout

    def walk(self, name):
        return "".join(self.type(line) for kind, walk, text in BLOCKS if (kind, walk) == ("run", name) for line in text.splitlines())


class FirstCommands(Walk):
    def test_each_marker_has_a_walk(self):
        self.assertEqual(len(BLOCKS), len(re.findall("^<!-- (?:run|file)", "".join(PAGES), re.MULTILINE)))
        self.assertEqual({walk for kind, walk, _ in BLOCKS if kind == "run"}, {"first", "grading", "writing", "course"})

    def test_readme(self):
        self.link_tree()
        self.assertIn("lab 2: 100.0%", self.walk("first"))


class Grading(Walk):
    def test_from_the_downloads_to_the_gradebooks(self):
        self.link_tree()
        write_downloads(self.work)
        self.walk("grading")
        # Eve's skeleton needs review, so only the staff's table has her 0.
        for name, column, full, zeros in [("canvas.csv", "Lab 2A (501)", 20, []), ("filled.csv", "Grade", 20, []),
                                          ("points.csv", "2A", 100, [0])]:
            with self.subTest(name), open(self.work / name, encoding="utf-8-sig", newline="") as table:
                rows = [row for row in csv.DictReader(table) if row.get("Student") != "Points Possible"]
                *eve, bob, ada = sorted(float(row[column]) for row in rows)
                self.assertTrue(eve == zeros and 0 < bob < ada == full, (eve, bob, ada))
        # README's commands that stand in a sentence or a table. serve and play would not end.
        for line in at_least(2, re.findall(r"`(\./lab (?!serve|play)\w[^`]*)`", PAGES[0])):
            self.type(line)


class Writing(Walk):
    def test_tests_and_a_lab(self):
        """The copy is mounted at the place of the tree, so its build stays valid."""
        tree = self.work / "tree"
        shutil.copytree(ROOT, tree, symlinks=True, ignore=lambda folder, names: [
            name for name in names if Path(folder) == ROOT and (name in (".git", "out", "site") or name.startswith("build"))])
        (tree / "build/release").mkdir(parents=True)
        # Other checks work in the remaining folders, and may delete a file meanwhile.
        built = [path for path in (ROOT / "build/release").iterdir()
                 if path.is_file() or any((ROOT / top / path.name).is_dir() for top in (".", "tools"))
                 or path.name in ("CMakeFiles", "embedded")]
        subprocess.run(["cp", "-a", "--reflink=auto", *built, tree / "build/release"], check=False)
        write_files(tree, {path: text for kind, path, text in BLOCKS if kind == "file"})
        self.shell = ["bwrap", "--dev-bind", "/", "/", "--bind", tree, ROOT, "--chdir", ROOT, "bash", "-ec"]
        self.type("g++ -std=c++20 -fsyntax-only -I. -x c++ world_example.h")
        self.assertRegex(self.walk("writing"), r"E08\w+ .* killed +Raft2A\.VoteFromThePast")


if __name__ == "__main__":
    unittest.main()
