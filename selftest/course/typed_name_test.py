# Part of Raftlab, under the MIT License (see LICENSE).
"""Each printed command runs as typed, wherever the user is and however Raftlab is installed."""

import os
import re
import shlex
import shutil
import subprocess
import unittest
from pathlib import Path
from unittest import mock

from course_case import CourseCase

from handout.cut import solution_of
from handout.files import read_text, write_files
from handout.labs import ROOT, lab_of, load_labs
from handout.usage_error import COMMAND, UsageError, Verbatim, with_typed_name

# These write to the terminal without Print(), Complain() or Say(). Each has no command, or calls WithTypedName().
DIRECT_WRITERS = {"grading/commands/export_command.cc", "grading/grade_class.cc", "grading/commands/lend_command.cc",
                  "grading/migrations/unrecorded_reports.cc", "tools/runner/system/generated_files.cc",
                  "grading/stage_build.cc", "grading/gradebook/store/folder_lock.cc", "tools/command_line/arguments.cc",
                  "tools/runner/commands/replay_command.cc", "tools/runner/results/terminal.cc",
                  "tools/runner/solution/local_build.cc", "tools/serve/command/banner.cc", "tools/serve/say.cc"}


class NameTest(CourseCase):
    def tree(self, place: str, marker: str) -> Path:
        """The file `lab`, with a Python that prints the name and the tree."""
        root = self.work / place
        write_files(root, {marker: "", ".tools/python3": f'#!/bin/sh\necho "${COMMAND}"; echo "{root}"\n'})
        (root / ".tools/python3").chmod(0o755)
        shutil.copy(ROOT / "lab", root)
        return root

    def shell(self, command: str, place: Path, path: str) -> list[str]:
        return subprocess.check_output(["bash", "-c", f"{command} list"], cwd=place, text=True,
                                       env={"PATH": path, COMMAND: "inherited"}).splitlines()

    def test_the_name_starts_the_same_raftlab(self):
        clone, package = self.tree("my clone", "CMakeLists.txt"), self.tree("my prefix/share/raftlab", "VERSION")
        installed, folder = self.work / "my prefix/bin/raftlab", self.work / "my folder"
        installed.parent.mkdir()
        installed.symlink_to(package / "lab")
        write_files(folder, {"raftlab.json": "", "raft/raft.h": "", ".raftlab/launcher": str(installed),
                             "lab": read_text(ROOT / "tools/install/folder/files/lab")})
        (folder / "lab").chmod(0o755)
        with_raftlab = f"{installed.parent}:{os.defpath}"
        for program, place, path, wanted in ((clone / "lab", clone, with_raftlab, "./lab"),
                                             (clone / "lab", folder, with_raftlab, clone / "lab"),
                                             (installed, self.work, with_raftlab, "raftlab"),
                                             (installed, clone, with_raftlab, "raftlab"),
                                             (installed, self.work, os.defpath, installed),
                                             (installed, folder, os.defpath, "./lab"),
                                             (folder / "lab", folder / "raft", os.defpath, folder / "lab")):
            with self.subTest(program=program, place=place, path=path):
                name, tree = self.shell(shlex.quote(str(program)), place, path)
                self.assertEqual(shlex.split(name), [str(wanted)])
                self.assertEqual(self.shell(name, place, path), [name, tree])

    def test_python_replaces_only_commands(self):
        self.enterContext(mock.patch.dict(os.environ, {COMMAND: r"my\ lab"}))
        self.assertEqual(with_typed_name("./lab a, `./lab b`, ../lab c, ./labrpc"),
                         r"my\ lab a, `my\ lab b`, ../lab c, ./labrpc")
        self.assertEqual(str(UsageError("./lab a", Verbatim("./lab b"))), "lab: my\\ lab a\nlab: ./lab b")

    def test_the_staff_can_paste_each_command_and_files_keep_their_name(self):
        tool = os.environ["RAFTLAB"]
        self.enterContext(mock.patch.dict(os.environ, {COMMAND: shlex.quote(tool)}))
        self.settle("1A = 100", points='[[assignments]];name = "Server";stages = ["1A"];'
                                       '[[assignments.parts]];name = "design";points = 20;')
        write_files(self.work / "class/ada", solution_of(lab_of("1A", load_labs()), "1A"))
        plan = self.tool("grade", "class", "--course", self.folder, "--seeds", "1", "--out", "my grades", "--plan")
        [part] = re.findall(r"(?m)^  (.*--part K.*?)    for each", plan)
        self.paste(part.replace("--part K", "--part 1"))
        merged = self.paste(plan.rpartition("and then ")[2])
        exported = self.tool("export", "all", "my grades")
        for said in (merged, exported):
            [marks] = re.findall("`(.* export marks.*)`", said)
            self.paste(marks)
        mistakes = [self.tool(*words, code=2) for words in (["grade"], ["grade", "--no"], ["export", "csv", "none"])]
        self.assertNotIn("./lab", "".join([plan, merged, exported, *mistakes]))
        self.assertNotIn(tool, self.tool("export", "github", "my grades", "--submission", "ada"))

    def paste(self, command: str) -> str:
        done = subprocess.run(command, shell=True, cwd=self.work, text=True, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT, check=False)
        self.assertEqual(done.returncode, 0, f"{command}\n{done.stdout[-3000:]}")
        return done.stdout

    def test_no_new_source_bypasses_the_printers(self):
        direct = re.compile(r"std::(cout|cerr|f?printf|f?puts)\b")
        writers = {str(path.relative_to(ROOT)) for top in ("grading", "tools") for path in (ROOT / top).rglob("*.cc")
                   if direct.search(read_text(path))}
        self.assertEqual(writers - DIRECT_WRITERS, set())


if __name__ == "__main__":
    unittest.main()
