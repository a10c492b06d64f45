#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""Two students take lab 2 from its first handout through the updates. One has our layout, and one has another.

CourseTest has the first updates, and WholeCourseTest has all.
"""

import re
import unittest

from handout.cut import solution_of
from handout.files import read_text, write_files
from handout.labs import lab_in
from repository import STUDENT, WORK, RepositoryCase, append

RAFT = lab_in("raft")


def own_layout(solution):
    """Moves the class to node.h, renames the sources, and saves them as an editor on Windows does."""
    files = {"raft/raft.h": '#include "raft/node.h"\n'}
    for path, text in solution.items():
        path = path.replace("raft/raft.h", "raft/node.h").replace(".cc", "_of_ada.cpp")
        files[path] = "\ufeff" + text.replace("\n", "\r\n") + "// Jos\udce9 helped.\r\n"
    return files


def own_files():
    return {f"raft/{path.name}": read_text(path) for path in (STUDENT / "raft").iterdir()
            if RAFT.is_solution(f"raft/{path.name}")}


class Student(RepositoryCase):
    def replace_own_files(self, files):
        for path in own_files().keys() - files.keys():
            (STUDENT / path).unlink()
        write_files(STUDENT, dict(files.items() - own_files().items()))

    def take_update(self, stage, earlier):
        before = own_files()
        self.unpack(f"update-{stage}.tar.gz")
        said = self.lab("test", earlier, "--seeds", "1")
        self.assertIn(f"the update to {stage} has ", said)
        self.assertNotRegex(said, "leaves the following to you|warning:")
        self.assertNotIn("sim/CMakeFiles", said, "unchanged files were compiled again")
        for path, text in before.items():
            code = iter(re.sub("//.*", "", read_text(STUDENT / path)).split())
            words = re.sub(r"(?s)//[^\n]*|BOOST_DESCRIBE.*?\)\)", "", text).split()
            lost = [word for word in words if word not in code]
            self.assertEqual(lost[:9], [], f"the update has changed the code in {path}")
        self.expect(0, "sha256sum", "--check", "--quiet", "MANIFEST.sha256", cwd=STUDENT)
        self.assertFalse((STUDENT / ".update").exists())

    def take_course(self, kind, layout, last):
        self.released("--skeleton", kind, "2A")
        self.unpack(fresh=True)
        for earlier, stage in zip(["", *RAFT.stages], RAFT.stages[:RAFT.stages.index(last) + 1]):
            if earlier:
                self.released("--skeleton", kind, "--update", stage, out=f"update-{stage}.tar.gz")
                self.take_update(stage, earlier)
            self.replace_own_files(layout(solution_of(RAFT, stage)))
            self.lab("test", stage, "--seeds", "2")
        self.lab("test", "2", "--seeds", "1")


class WholeCourseTest(Student):
    def test_our_layout(self):
        self.take_course("guided", lambda solution: solution, "2H")

    def test_own_layout(self):
        self.take_course("bare", own_layout, "2H")
        self.lab("submit", "2H")

    def test_a_service_on_the_published_raft(self):
        self.released("3A")
        self.unpack(fresh=True)
        write_files(STUDENT, solution_of(lab_in("kvraft"), "3A"))
        append(STUDENT / "raft/raft.h", "#error mine")
        self.assertIn("solution-2D.tar.gz", self.lab("--preset", "our_raft", "test", "3A", code=3))
        self.released("--solution", "2D")
        self.unpack()
        self.lab("--preset", "our_raft", "test", "3A", "--seeds", "1")


class CourseTest(Student):
    def test_our_layout(self):
        self.take_course("guided", lambda solution: solution, "2D")

    def test_own_layout(self):
        self.take_course("bare", own_layout, "2B")
        self.lab("submit", "2B")

    def test_commands_of_a_student(self):
        self.released("2A")
        self.unpack(fresh=True)
        self.assertNotIn("Raft2B", self.lab("list", "2"))
        self.assertIn("there is no command grade", self.lab("grade", "--reference", code=2))
        # An update restores a given file, and the build notices it.
        append(STUDENT / "raft/persister.cc", 'static const int kExit = (exit(7), 0);')
        self.lab("build", "2")
        self.released("--update", "2B")
        self.unpack()
        self.assertIn("Raft2B.Backup", self.lab("list", "2"))
        # The README of a solution says how to try it, and how to return.
        (STUDENT / "raft/mine.cc").write_text("#error mine\n")
        mine = own_files()
        self.released("--solution", "2B")
        self.unpack()
        commands = re.findall(r"(?s)```sh\n(.*?)```", read_text(STUDENT / "solution-2B/README.md"))[-1]
        (WORK / "try.sh").write_text("git init -q; git config user.name Ada; git config user.email ada@example.edu\n"
                                     + commands.replace("test 2B", "test 2B --seeds 1"))
        self.expect(0, "sh", "-e", WORK / "try.sh", cwd=STUDENT)
        self.assertEqual(own_files(), mine)


if __name__ == "__main__":
    unittest.main()
