# Part of Raftlab, under the MIT License (see LICENSE).
"""    same_files_test.py INTAKE_LIST

Draws students' trees from seeds. The grader must get each file that the compiler may read at home, from a zip and from
git, and `--from` must copy these files. selftest/solution/ builds such trees.
"""

import contextlib
import io
import os
import random
import re
import shutil
import subprocess
import sys
import tempfile
import unittest
import zipfile
from pathlib import Path

from handout.cut import skeleton_of
from handout.files import HEADER_SUFFIXES, SOURCE_SUFFIXES, write_files
from handout.labs import lab_in, load_labs
from handout.own_files import files_below
from tools.install.folder.earlier_work import take_over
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
# A path that matches one of these patterns is not the student's own file, unless another file includes it.
EXCLUSIONS = {
    "unusable name": r";|x{200}",
    "hidden": r"/\.",
    "build folder": r"/(build|cmake-build-debug|CMakeFiles|node_modules)/",
    "would hide a header": r"^(\w+)/(sim|\1)/",
    "too deep": r"/h/i/",
}


def draw_tree(seed: int) -> dict[str, str]:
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
        path = top + chance.choice(FOLDERS) + chance.choice(STEMS) + chance.choice(SUFFIXES)
        files.setdefault(path, text)
        if chance.random() < 0.5 and not re.search(r"\.git|CMakeFiles|node_modules|;", path):
            files["raft/raft.cc"] += f'#include "../{path}"\n'
    if chance.random() < 0.3:
        files[f"raft/{chance.choice(['old', 'timers'])}/raft.cc"] = "void OldCopy() {}\n"
    return files


def own_headers(seed: int) -> set[str]:
    """Returns the headers that the grader takes even if no file includes them."""
    given = {f"{lab.folder}/{name}" for lab in (RAFT, KVRAFT) for name in lab.given}
    headers = {path for path in paths_in_labs(seed) - given if path.endswith(HEADER_SUFFIXES)}
    return {path for path in headers if not any(re.search(pattern, path) for pattern in EXCLUSIONS.values())}


def paths_in_labs(seed: int) -> set[str]:
    return {path for path in draw_tree(seed) if path.startswith(("raft/", "kvraft/"))}


def paths_in(lines, kind):
    return {line.removeprefix(f"{kind} ") for line in lines if line.startswith(f"{kind} ")}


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
        homes = [paths_in(intake, "home") for intake in intakes_of(folders)]
        self.assertGreater(sum(not path.startswith(("raft/", "kvraft/")) for home in homes for path in home), 10)
        for folder in folders:
            pack(folder, [path.relative_to(folder) for path in folder.rglob("*")], f"{folder}.zip")
            shutil.copytree(folder, f"{folder}-git")
            commit(f"{folder}-git")
        for form in ("", ".zip", "-git"):
            intakes = intakes_of([f"{folder}{form}" for folder in folders])
            self.assertEqual(len(intakes), TREES)
            for seed, (folder, home, intake) in enumerate(zip(folders, homes, intakes)):
                with self.subTest(f"{folder.name}{form}"):
                    self.assertEqual(paths_in(intake, "file"), home | own_headers(seed))
                    self.assertEqual(paths_in(intake, "warning"), set())

    def test_from_copies_the_files_of_home_and_names_the_rest(self):
        folders = [self.write_tree(seed) for seed in range(TREES)]
        for folder, intake in zip(folders, intakes_of(folders)):
            copy = self.work / f"copy of {folder.name}"
            (folder / "raftlab.json").unlink()
            with self.subTest(folder.name), contextlib.redirect_stderr(io.StringIO()) as said:
                files = take_over(folder, KVRAFT, "3A", Record("0.0.0", "3A", "guided"), load_labs())
                write_files(copy, files)
                self.assertEqual(paths_in(intakes_of([copy])[0], "home"), paths_in(intake, "home"))
                for lab in (RAFT, KVRAFT):
                    left = set(files_below(folder / lab.folder)) - set(files_below(copy / lab.folder)) - set(lab.given)
                    self.assertEqual([path for path in left if path not in said.getvalue()], [])

    def test_the_draws_reach_each_reason_to_exclude_a_file(self) -> None:
        paths = [path for seed in range(TREES) for path in paths_in_labs(seed)]
        code = [path for path in paths if path.endswith(SOURCE_SUFFIXES + HEADER_SUFFIXES)]
        for reason, pattern in (EXCLUSIONS | {"old copy": r"^raft/old/raft\.cc$"}).items():
            self.assertTrue(any(re.search(pattern, path) for path in code), reason)


if __name__ == "__main__":
    unittest.main()
