#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""The command lines in the README of each release still work.

Each line of samples/command-lines-RELEASE.txt begins with its kind:

  run      Must succeed. "--seeds N" becomes one seed. Words after "|" are added to make it cheaper.
  options  Takes too long, or needs a terminal. ./lab must know the command, all options, and the preset.
  exists   A script or program for developers. It must be at its path, as must the programs that the line names.
"""

import json
import os
import re
import shlex
import shutil
import subprocess
import unittest
import zipfile

from sample_case import SAMPLES, SampleCase, releases_with
from selftest.counted import at_least
from tree_copy import copy_tree

UNKNOWN = "--no-such-option"


def lines_of(release):
    """Yields the kind, the variables, the words and the additional words of each line."""
    for line in at_least(5, (SAMPLES / f"command-lines-{release}.txt").read_text().splitlines()):
        typed, _, added = line.partition("|")
        kind, *words = shlex.split(typed)
        assert kind in ("run", "options", "exists"), line
        variables = dict([words.pop(0).split("=")]) if "=" in words[0] else {}
        yield kind, variables, words, added.split()


class OptionsTest(SampleCase):
    def assert_known(self, tree, words):
        """A wrong command line is reported by its first unknown word, so that must be the one that we add."""
        done = subprocess.run([*words, UNKNOWN], cwd=tree, env=self.environment, stdin=subprocess.DEVNULL,
                              capture_output=True, text=True, check=False)
        self.assertNotEqual(done.returncode, 0)
        # ./lab serve lists all unknown words.
        self.assertRegex(done.stderr, rf"(no option|not|with|was not expected:) {UNKNOWN}")

    def test_every_word_is_known(self):
        tree = copy_tree(self)
        presets = [preset["name"] for preset in json.loads((tree / "CMakePresets.json").read_text())["configurePresets"]]
        for release in releases_with("command-lines"):
            for kind, variables, words, _ in lines_of(release):
                with self.subTest(" ".join(words), release=release):
                    self.assertIn(variables.get("LAB_PRESET", "release"), presets)
                    for program in [words[0], *(word for word in words if word.startswith("build/"))]:
                        self.assertTrue(os.access(tree / program, os.X_OK), f"{program} is not there")
                    if kind != "exists" and words[0] == "./lab" and words[-1] not in ("./lab", "--help"):
                        self.assert_known(tree, words)


class RunsTest(SampleCase):
    def run_lines(self, release, student):
        tree = copy_tree(self)
        self.unpack(f"solution-{release}", f"raftlab/submissions/{student}")
        shutil.copy(self.unpack("histories-1") / "kv-legal.jsonl", tree / "history.jsonl")
        (tree / "course.key").write_text("the key of no real course\n")
        (tree / "roster.csv").write_text("submission,student,id,sis_user_id,sis_login_id,section,email\n"
                                         f"{student},A Student,1,s1,{student},A,{student}@example.edu\n")
        self.work = tree
        for kind, _, words, added in lines_of(release):
            if kind != "run":
                continue
            with self.subTest(" ".join(words)):
                self.expect(0, *shlex.split(re.sub(r"--seeds \d+", "--seeds 1", shlex.join(words))), *added)
                if "--out" in words:
                    self.assertTrue((tree / words[words.index("--out") + 1]).exists())
        # The samples have solutions, and an autograder must have none.
        with zipfile.ZipFile(tree / "autograder.zip") as autograder:
            self.assertEqual([name for name in autograder.namelist() if name.startswith("raftlab/releases/") or name.endswith(".tar.xz") and "/bench/" not in name], [])

    def test_62a7c7d(self):
        self.run_lines("62a7c7d", "alice")

    def test_0218729(self):
        self.run_lines("0218729", "ada")


if __name__ == "__main__":
    unittest.main()
