#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""Today's update fits the tree of a student who began with an earlier release."""

import difflib
import gzip
import lzma
import os
import shutil
import unittest

from handout.labs import lab_in
from handout.update import RECEIPT
from sample_case import SAMPLES, SampleCase, files_of
from tree_copy import copy_tree

NEW_LINES = {"62a7c7d": ['+ #include "raft/options.h"', "+   const Options options_;"], "0218729": []}


def sources_of(tree):
    return {path: text for path, text in files_of(tree).items() if not path.startswith("build/")}


class TreesTest(SampleCase):
    def release(self, today, *options):
        self.expect(0, today / "lab", "release", "2B", "--no-verify", "--out", "made.tar.gz", *options)

    def work_in(self, tree):
        """Edits the tree as a student does, and returns the changed and the new files."""
        edits = {path: (tree / path).read_bytes() + b"// Ada's work.\n"
                 for path in ("raft/raft.h", "raft/raft.cc", "raft/messages.h")}
        edits["notes.txt"] = b"Ada's notes.\n"
        for path, text in edits.items():
            (tree / path).write_bytes(text)
        return edits

    def test_update(self):
        today = copy_tree(self)
        self.release(today)
        (self.work / "fresh").mkdir()
        self.expect(0, "tar", "-xzf", "made.tar.gz", "-C", "fresh")
        fresh = sources_of(self.work / "fresh")
        for release in NEW_LINES:
            with self.subTest(release):
                tree = self.unpack(f"tree-{release}")
                edits = self.work_in(tree)
                # Files of lab 1 belong to the student too, so the update must not replace them.
                owned = {path: text for path, text in sources_of(tree).items()
                         if path != "MANIFEST.sha256" and f"  {path}\n" not in (tree / "MANIFEST.sha256").read_text()}
                handout = lzma.decompress((SAMPLES / f"tree-{release}.tar.xz").read_bytes())
                (self.work / "previous.tar.gz").write_bytes(gzip.compress(handout))
                self.release(today, "--update", "--previous", "previous.tar.gz")
                self.expect(0, "tar", "-xzf", "made.tar.gz", "-C", tree)
                self.assertNotIn("Paste this", self.expect(0, tree / "lab", "build"))  # completes the update
                now = sources_of(tree)
                added = [line for path, text in owned.items() for line in difflib.ndiff(
                    text.decode().splitlines(), now[path].decode().splitlines()) if not line.startswith(" ")]
                self.assertEqual(added, NEW_LINES[release])
                labs = [lab_in(folder, tree) for folder in ("kvserver", "raft")]
                others = [path for path in sorted((now | fresh).keys() - edits.keys() - {RECEIPT, "update-2B.txt"})
                          if not any(lab.is_solution(path) for lab in labs)]
                self.assertEqual([path for path in others if now.get(path) != fresh.get(path)], [])
                # The rest is a fresh handout, which other tests build.
                self.assertEqual([path for path in now if labs[1].is_solution(path) and path not in owned], [])
                self.expect(0, os.environ["CXX"], "-std=c++20", "-fsyntax-only", "-I", tree, "-include",
                            tree / "raft/raft.cc", tree / "raft/program.cc")

    def test_only_unedited_settings_are_replaced(self):
        today = copy_tree(self)
        self.expect(0, today / "lab", "release", "2F", "--update", "--no-verify", "--out", "made.tar.gz")
        for sample in sorted(SAMPLES.glob("tree-*")):
            with self.subTest(sample.name):
                tree = self.unpack(sample.name.removesuffix(".tar.xz"))
                if not (tree / RECEIPT).exists():  # the first build of those releases made this copy
                    (tree / "build/release").mkdir(parents=True)
                    shutil.copy(tree / "MANIFEST.sha256", tree / "build/release")
                edits = dict.fromkeys([".gitignore", ".vscode/settings.json", ".devcontainer/Dockerfile"], b"# Ada's\n")
                for path, text in edits.items():
                    (tree / path).write_bytes(text)
                self.expect(0, "tar", "-xzf", "made.tar.gz", "-C", tree)
                self.expect(0, "env", "-C", tree / ".update", "python3", "-Bm", "handout.update", tree)
                self.assertEqual({path: (tree / path).read_bytes() for path in edits}, edits)
                self.assertIn("./lab test 2F", (tree / "README.md").read_text())
                self.assertTrue(os.access(tree / ".vscode/show_picture.py", os.X_OK))

    def test_update_of_7d3ec6a7(self):
        self.update_to_2b("tree-7d3ec6a7")

    def test_update_of_229f2654(self):
        self.update_to_2b("tree-229f2654")

    def test_update_of_976fb4c4(self):
        self.update_to_2b("tree-976fb4c4")

    def test_update_of_fc0ba328(self):
        self.update_to_2b("tree-fc0ba328")

    def test_update_of_47b1ae58(self):
        self.update_to_2b("tree-47b1ae58")

    def test_update_of_772a2dc6(self):
        self.update_to_2b("tree-772a2dc6")

    def test_update_of_de837617(self):
        self.update_to_2b("tree-de837617")

    def test_update_of_2ac824e0(self):
        self.update_to_2b("tree-2ac824e0")

    def test_update_of_f45411af(self):
        self.update_to_2b("tree-f45411af")

    def update_to_2b(self, sample):
        today, tree = copy_tree(self), self.unpack(sample)
        edits = self.work_in(tree)
        self.release(today, "--update")
        self.expect(0, "tar", "-xzf", "made.tar.gz", "-C", tree)
        self.assertNotIn("Paste this", self.expect(0, "env", "-C", tree / ".update", "python3", "-Bm", "handout.update", tree))
        self.assertTrue(all(b"Ada's" in (tree / path).read_bytes() for path in edits))
        self.expect(0, os.environ["CXX"], "-std=c++20", "-fsyntax-only", "-I", tree, "-include", tree / "raft/commit.cc",
                    tree / "raft/program.cc")

    def test_update_of_a_guided_tree_with_its_tools_at_the_top(self):
        today, tree = copy_tree(self), self.unpack("tree-3cfb6420")
        edits = self.work_in(tree)
        self.expect(0, today / "lab", "release", "2F", "--update", "--no-verify", "--out", "made.tar.gz")
        self.expect(0, "tar", "-xzf", "made.tar.gz", "-C", tree)
        self.assertNotIn("Paste this", self.expect(0, "env", "-C", tree / ".update", "python3", "-Bm", "handout.update", tree))
        self.assertEqual([(tree / folder).exists() for folder in ("runner", "tools/runner")], [False, True])
        self.assertTrue(all(b"Ada's" in (tree / path).read_bytes() for path in edits))
        self.assertIn("class Membership", (tree / "raft/raft.h").read_text())
        self.expect(0, os.environ["CXX"], "-std=c++20", "-fsyntax-only", "-I", tree, "-include", tree / "raft/membership.cc",
                    tree / "raft/program.cc")


if __name__ == "__main__":
    unittest.main()
