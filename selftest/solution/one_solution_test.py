# Part of Raftlab, under the MIT License (see LICENSE).
"""A solution runs the same functions at home, from the zip of `submit`, from its folder and from git."""

import csv
import json
import re
import shutil
import subprocess
import unittest

from installed import BUILD, InstalledCase

from handout.cut import solution_of
from handout.files import write_files
from selftest.solution.drawn_trees import LAB, SERVER, TAG, draw_tree

GIT = ["git", "-c", "user.name=a", "-c", "user.email=a@example.edu"]
FORMS = ("zip", "folder", "git")


class SolutionCase(InstalledCase):
    """All tests share one folder. So each also shows that no object of the solution before it stays in use."""

    @classmethod
    def install(cls, prefix):
        for component in ("raftlab", "student"):
            subprocess.run(["cmake", "--install", BUILD, "--prefix", prefix, "--component", component], check=True,
                           stdout=subprocess.DEVNULL)

    def setUp(self):
        self.folder = self.work / "my folder"
        if not self.folder.exists():
            self.start("1A", name=self.folder.name)

    def use(self, files):
        for path in self.folder.iterdir():
            if path.name in ("lab", "raftlab.json") or path.name in ("given", "build") and path.is_symlink():
                continue
            shutil.rmtree(path) if path.is_dir() and not path.is_symlink() else path.unlink()
        write_files(self.folder, files)

    def at_home(self, code=0):
        """Returns the output in one line."""
        said = self.raftlab(self.folder, "test", "1A", "--seeds", "1", "--json", self.work / "home.json", code=code)
        return " ".join(said.split())

    def hand_in(self, place):
        place.mkdir()
        self.raftlab(self.folder, "submit", "--no-tests", "--out", place / "zip.zip")
        for form in ("folder", "git"):
            shutil.copytree(self.folder, place / form, symlinks=True)
            for link in ("given", "build"):
                (place / form / link).unlink()
        for words in (["init", "-q"], ["add", "-A"], ["commit", "-qm", "work"]):
            self.run_in(place / "git", *GIT, *words)

    def grade(self, place, grades):
        said = self.run_in(self.work, "env", "RAFTLAB_LABS=kvserver", BUILD / "grading/raftlab_staff", "grade", place,
                           "--stages", "1A", "--seeds", "1..1", "--out", grades)
        return said, {row["submission"]: row for row in csv.DictReader((grades / "grades.csv").read_text().splitlines())}

    def check_draw(self, seed):
        tree, place, grades = draw_tree(seed), self.work / f"class{seed}", self.work / f"grades{seed}"
        self.use(tree.files)
        said = self.at_home()
        self.assertIn("1A: 100.0 of", said)
        for remark in tree.remarks:
            self.assertRegex(said, remark)
        self.assertNotIn("will not have", said)
        ran = {"home": set(re.findall(TAG, (self.work / "home.json").read_text()))}

        self.hand_in(place)
        said, rows = self.grade(place, grades)
        self.assertEqual({form: (rows[form]["1A"], rows[form]["look"]) for form in FORMS},
                         dict.fromkeys(FORMS, ("100", "")), said)
        for form in FORMS:
            [result] = grades.glob(f"received/{form}/1A-*/grade.json")
            grade = json.loads(result.read_text())
            ran[form] = set(re.findall(TAG, json.dumps(grade["results"])))
            kinds = [finding["kind"] for finding in grade["findings"]]
            self.assertEqual("assertions" not in kinds, tree.has_assertions, form)
        self.assertEqual(ran, dict.fromkeys(("home", *FORMS), tree.tags))

    def check_draws(self, seeds):
        for seed in seeds:
            with self.subTest(seed=seed, habits=sorted(draw_tree(seed).habits)):
                self.check_draw(seed)


class Everyday(SolutionCase):
    def test_drawn_trees(self):
        self.check_draws([1])

    def test_home_names_each_file_that_would_not_arrive(self):
        files = solution_of(LAB, "1A") | {f"kvserver/all/part{number}.h": "" for number in range(64)}
        write_files(self.work, {"outside.h": "", "linked.h": ""})
        includes = ["../../outside.h", "../local.h", "link.h", "sim/world/wrap.h", *filter(lambda path: "part" in path, files)]
        files[SERVER] = "".join(f'#include "{path}"\n' for path in includes) + files[SERVER]
        self.use(files | {"local.h": "", ".gitignore": "local.h\n"})
        (self.folder / "kvserver/link.h").symlink_to(self.work / "linked.h")
        self.run_in(self.folder, *GIT, "init", "-q")
        said = self.at_home()
        for remark in (r"A grader will not have \S*.*outside\.h: it lies outside of your folder",
                       r"A grader will not have sim/world/wrap\.h: it is a part of Raftlab",
                       r"No commit will have local\.h, because git ignores it",
                       r"No commit will have kvserver/link\.h, because kvserver/link\.h is a symbolic link",
                       r"kvserver/ has 7\d C\+\+ files that are not given, and the limit is 64", "1A: 100.0 of"):
            self.assertRegex(said, remark)

    def test_a_build_that_fails_says_why(self):
        files = solution_of(LAB, "1A")
        needs = 'extern "C" int archive_version_number();\nint (*volatile g_need)() = archive_version_number;\n'
        self.use(files | {SERVER: files[SERVER] + needs})
        self.assertIn("error: the code needs archive_version_number, which is in no library of a server", self.at_home(code=3))

        needs = '#include "../common/log.h"\nvoid (*volatile g_need)() = Log;\n'
        self.use(files | {SERVER: files[SERVER] + needs, "common/log.h": "void Log();\n", "common/log.cc": "void Log() {}\n"})
        said = self.at_home(code=3)
        self.assertIn("error: no file defines Log().", said)
        self.assertIn("common/log.cc is no part of your solution: only the sources in kvserver/ are compiled.", said)


class Long(SolutionCase):
    def test_drawn_trees(self):
        seeds = range(3, 20)
        self.assertEqual(len(set().union(*(draw_tree(seed).habits for seed in seeds))), 17)
        self.check_draws(seeds)

    def test_an_own_test_has_the_layout_of_the_solution(self):
        files = solution_of(LAB, "1A")
        files["kvserver/size.h"] = "struct Sized {\n#ifndef NDEBUG\n  int history[9];\n#endif\n};\nint SizeOfSized();\n"
        files["kvserver/size.cc"] = '#include "kvserver/size.h"\nint SizeOfSized() { return sizeof(Sized); }\n'
        files["tests/kvserver/size_test.cc"] = ('#include "gtest/gtest.h"\n#include "kvserver/size.h"\n'
                                                "TEST(Mine, Size) { EXPECT_EQ(SizeOfSized(), int{sizeof(Sized)}); }\n")
        for assertion in ("true", "renamed_long_ago"):
            self.use(files | {SERVER: files[SERVER] + f"void Check() {{ assert({assertion}); }}\n"})
            self.raftlab(self.folder, "test", "own", "--seeds", "1", says="Mine.Size")


if __name__ == "__main__":
    unittest.main()
