# Part of Raftlab, under the MIT License (see LICENSE).
"""    same_files_test.py INTAKE_LIST

Draws students' trees from seeds. Each must give the same files at home, after `--from`, from a zip and from git.
"""

import contextlib
import io
import os
import random
import subprocess
import sys
import tempfile
import unittest
import zipfile
from pathlib import Path

from handout.cut import skeleton_of
from handout.files import HEADER_SUFFIXES, SOURCE_SUFFIXES, write_files
from handout.labs import lab_in
from handout.own_files import Role, files_below
from tools.install.folder.growth import take_over
from tools.install.folder.record import Record

INTAKE_LIST = sys.argv.pop(1)
TREES = 40
RAFT, KVRAFT = lab_in("raft"), lab_in("kvraft")
SKELETON = skeleton_of(RAFT, "2D") | skeleton_of(KVRAFT, "3A")
# Most names resemble a listed or a given file, because that is where a grader may be tempted to guess.
STEMS = ["election", "Election", "raft", "raft_log", "raft (1)", "raft_old", "messages", "messages-1", "commit",
         "snapshot2", "clerk", "kv_server", "apply", "options", "program", "timer", "main", "my log", "zähler", "a;b",
         ".hidden", "x" * 200]
FOLDERS = ["", "", "", "", "timers/", "src/", "include/", "util/deep/", "old/", "my tools/", "build/", "sim/", "raft/",
           "kvraft/", ".git-old/", "cmake-build-debug/", "CMakeFiles/", "node_modules/", "a/b/c/d/e/f/g/h/",
           "a/b/c/d/e/f/g/h/i/"]
TEXTS = ["int Helper{}() {{ return 0; }}\n", "int main() {{ return {}; }}\n", "TEST(Mine, Case{}) {{}}\n"]
SUFFIXES = [*SOURCE_SUFFIXES, *HEADER_SUFFIXES, ".cc", ".cpp", ".h", ".md", ".cc~", ".cc.bak", ".o"]
REQUIRED = {"raft/raft.h", "raft/raft.cc", "kvraft/clerk.h", "kvraft/kv_server.h", "kvraft/kv_server.cc"}


def draw_tree(seed):
    """Returns a student's files. Each has other code, because the grader takes an exact copy only once."""
    chance = random.Random(seed)
    files = {}
    for number, (path, text) in enumerate(SKELETON.items()):
        fate = "edited" if path in REQUIRED else chance.choice(["edited", "edited", "untouched", "moved"])
        if fate == "edited":
            text += f"int edit_{number};\n"
        elif fate == "moved" and path.endswith(".cc"):
            lab, name = path.split("/")
            path = f"{lab}/{chance.choice(['src/', ''])}{Path(name).stem}{chance.choice(['.cpp', '.cxx'])}"
        files[path] = text
    for number in range(chance.randrange(1, 14)):
        top = chance.choice(["raft/", "raft/", "raft/", "kvraft/", "", "notes/", "backup/raft/"])
        text = chance.choice(TEXTS).format(number)
        files.setdefault(top + chance.choice(FOLDERS) + chance.choice(STEMS) + chance.choice(SUFFIXES), text)
    if chance.random() < 0.3:
        files[f"raft/{chance.choice(['old', 'timers'])}/raft.cc"] = "void OldCopy() {}\n"
    return files


def files_at_home(folder):
    return sorted(f"{lab.folder}/{path}" for lab in (RAFT, KVRAFT) for path in lab.own_files(folder / lab.folder).roles)


def pack(folder, paths, archive):
    with zipfile.ZipFile(archive, "w") as packed:
        for path in paths:
            packed.write(folder / path, path)


def commit(folder):
    environment = os.environ | {"GIT_CONFIG_GLOBAL": os.devnull}
    git = ["git", "-c", "user.name=a", "-c", "user.email=a@example.edu"]
    for words in (["init", "-q"], ["add", "-A"], ["commit", "-qm", "work"]):
        subprocess.run([*git, *words], cwd=folder, env=environment, check=True)


def intakes_of(submissions):
    """Returns the lines that the grader's intake prints for each submission."""
    printed = subprocess.check_output([INTAKE_LIST, "3A", *submissions], encoding="utf-8")
    return [part.splitlines() for part in printed.split("end\n")[:-1]]


class SameFilesTest(unittest.TestCase):
    maxDiff = None

    def setUp(self):
        self.work = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.work.chmod(0o755)

    def write_tree(self, seed):
        folder = self.work / f"tree{seed}"
        write_files(folder, draw_tree(seed) | {"raftlab.json": "{}"})
        return folder

    def test_the_grader_takes_the_files_of_home(self):
        folders = [self.write_tree(seed) for seed in range(TREES)]
        for folder in folders:
            pack(folder, files_at_home(folder), f"{folder}-submit.zip")
            pack(folder, files_below(folder), f"{folder}-whole.zip")
            commit(folder)
        for form in ("-submit.zip", "-whole.zip", ""):
            intakes = intakes_of([f"{folder}{form}" for folder in folders])
            self.assertEqual(len(intakes), TREES)
            for folder, intake in zip(folders, intakes):
                with self.subTest(f"{folder.name}{form or ' in git'}"):
                    self.assertEqual(sorted(intake), [f"file {path}" for path in files_at_home(folder)])

    def test_from_copies_the_files_of_home_and_names_the_rest(self):
        for seed in range(TREES):
            folder, copy = self.write_tree(seed), self.work / f"copy{seed}"
            (folder / "raftlab.json").unlink()
            with self.subTest(seed=seed), contextlib.redirect_stderr(io.StringIO()) as said:
                write_files(copy, take_over(folder, KVRAFT, "3A", Record("0.0.0", "3A", "guided")))
                self.assertEqual(files_at_home(copy), files_at_home(folder))
                for lab in (RAFT, KVRAFT):
                    self.assertEqual(lab.own_files(copy / lab.folder).roles, lab.own_files(folder / lab.folder).roles)
                    left = set(files_below(folder / lab.folder)) - set(files_below(copy / lab.folder)) - set(lab.given)
                    self.assertEqual([path for path in left if path not in said.getvalue()], [])

    def test_the_draws_have_each_role_and_each_reason(self):
        owns = [RAFT.own_files(self.write_tree(seed) / "raft") for seed in range(TREES)]
        self.assertEqual({role for own in owns for role in own.roles.values()}, set(Role))
        reasons = " ".join(sentence for own in owns for sentence in own.unused)
        for reason in ("old copy", "folder of a build", "would hide", "plainer", "more than 8"):
            self.assertIn(reason, reasons)


if __name__ == "__main__":
    unittest.main()
