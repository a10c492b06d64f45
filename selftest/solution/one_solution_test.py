# Part of Raftlab, under the MIT License (see LICENSE).
"""A solution runs the same functions at home, from the zip of `submit`, from its folder and from git."""

import csv
import json
import re
import shutil
import unittest

from installed import BUILD, InstalledCase

from handout.cut import solution_of
from handout.files import write_files
from selftest.package.installation import install_package
from selftest.solution.drawn_trees import LAB, SERVER, TAG, draw_tree

GIT = ["git", "-c", "user.name=a", "-c", "user.email=a@example.edu"]
FORMS = ("zip", "folder", "git")


class SolutionCase(InstalledCase):
    """All tests share one folder. So each also shows that no object of the solution before it stays in use."""

    @classmethod
    def install(cls, prefix):
        install_package(BUILD, prefix)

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
        said = self.run_in(self.work, "env", 'RAFTLAB_REQUEST={"labs": ["kvserver"]}', BUILD / "grading/raftlab_staff", "grade", place,
                           "--stages", "1A", "--seeds", "1..1", "--out", grades)
        return said, {row["submission"]: row for row in csv.DictReader((grades / "grades.csv").read_text().splitlines())}

    def check_draw(self, seed):
        tree, place, grades = draw_tree(seed), self.work / f"class{seed}", self.work / f"grades{seed}"
        self.use(tree.files)
        if tree.unreachable:
            self.assertIn(f"error: A grader will not have {tree.unreachable}: ", self.at_home(code=3))
            self.raftlab(self.folder, "submit", "--no-tests", code=2, says="nothing was packed")
            return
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
            [result] = grades.glob(f"received/{form}/1A-*/run-1.json")
            grade = json.loads(result.read_text())
            ran[form] = set(re.findall(TAG, json.dumps(grade["runs"])))
        self.assertEqual(ran, dict.fromkeys(("home", *FORMS), tree.tags))

    def check_draws(self, seeds):
        for seed in seeds:
            with self.subTest(seed=seed, habits=sorted(draw_tree(seed).habits)):
                self.check_draw(seed)


class Everyday(SolutionCase):
    def test_drawn_trees(self):
        self.check_draws([1])

    def use_assertion(self, condition):
        """The server's constructor asserts the condition. Returns the place of the assertion."""
        files = solution_of(LAB, "1A")
        # Quotes kvserver/server.cc: `Server::Server() {`
        before, head, after = files[SERVER].partition("Server::Server() {")
        self.use(files | {SERVER: f"{before}{head} assert({condition});{after}"})
        line = before.count("\n") + 1
        return f"{SERVER}:{line}"

    def grade_folder(self, name):
        """Returns the row of grades.csv, and the stored result."""
        place, grades = self.work / name, self.work / f"{name}-grades"
        shutil.copytree(self.folder / "kvserver", place / "ada/kvserver")
        _, rows = self.grade(place, grades)
        [result] = grades.glob("received/ada/1A-*/run-1.json")
        return rows["ada"], json.loads(result.read_text())

    def test_an_assertion_that_does_not_compile_is_a_compile_error_everywhere(self):
        error = re.escape(self.use_assertion("renamed > 0")) + r":\d+: error: .*renamed"
        self.assertRegex(self.at_home(code=3), error)
        archive = self.work / "unbuilt.zip"
        self.assertRegex(self.raftlab(self.folder, "submit", "--no-tests", "--out", archive, code=2), error)
        self.assertFalse(archive.exists())
        row, result = self.grade_folder("unbuilt")
        self.assertEqual((row["1A"], result["build"]["ok"]), ("0", False))
        self.assertRegex(result["build"]["output"], error)

    def test_a_failed_assertion_is_a_warning_everywhere(self):
        warning = f"assert(1 > 2) at {self.use_assertion('1 > 2')} was false"
        said = self.at_home()
        self.assertIn("1A: 100.0 of", said)
        self.assertIn(f"warning: failed assertion: {warning}", said)
        self.raftlab(self.folder, "submit", "--out", self.work / "warned.zip", says="earn 100.0 points")
        row, result = self.grade_folder("warned")
        self.assertEqual((row["1A"], row["look"]), ("100", ""))
        self.assertIn(warning, json.dumps(result["runs"]))

    def test_a_helper_of_an_own_test_must_compile(self):
        own = {"tests/kvserver/mine_test.cc": '#include "gtest/gtest.h"\nTEST(Mine, Empty) {}\n',
               "tests/kvserver/checks.cc": "void Check() { assert(renamed); }\n"}
        self.use(solution_of(LAB, "1A") | own)
        self.assertRegex(self.at_home(code=3), r"tests/kvserver/checks\.cc:1:\d+: error: .*renamed")

    def test_home_fails_with_each_file_that_would_not_arrive(self):
        files = solution_of(LAB, "1A") | {f"kvserver/all/part{number}.h": "" for number in range(64)}
        write_files(self.work, {"outside.h": ""})
        includes = ["../../outside.h", "report/text/wrap.h", *filter(lambda path: "part" in path, files)]
        files[SERVER] = "".join(f'#include "{path}"\n' for path in includes) + files[SERVER]
        self.use(files)
        for _ in range(2):  # the second build compiles nothing
            said = self.at_home(code=3)
            for error in (r"error: A grader will not have \S*.*outside\.h: it is outside your folder",
                          r"error: A grader will not have report/text/wrap\.h: it is a part of Raftlab",
                          r"kvserver/ has 6\d C\+\+ files that are not given, and the limit is 64"):
                self.assertRegex(said, error)

    def test_home_names_each_file_that_only_a_zip_would_have(self):
        files = solution_of(LAB, "1A")
        write_files(self.work, {"linked.h": ""})
        files[SERVER] = '#include "../local.h"\n#include "link.h"\n' + files[SERVER]
        self.use(files | {"local.h": "", ".gitignore": "local.h\n"})
        (self.folder / "kvserver/link.h").symlink_to(self.work / "linked.h")
        self.run_in(self.folder, *GIT, "init", "-q")
        said = self.at_home()
        for remark in (r"No commit will have local\.h, because git ignores it",
                       r"No commit will have kvserver/link\.h, because kvserver/link\.h is a symbolic link",
                       "1A: 100.0 of"):
            self.assertRegex(said, remark)

    def test_home_fails_with_a_header_that_the_search_for_a_macro_skips(self):
        files = solution_of(LAB, "1A")
        for header in ("build/mine.h", "third_party/a/b/c/d/e/f/g/h/i/mine.h"):
            with self.subTest(header):
                path = f"kvserver/{header}"
                include = f'#define MINE "{header}"\n#include MINE\n'
                self.use(files | {SERVER: include + files[SERVER], path: ""})
                self.assertRegex(self.at_home(code=3), rf"A grader will not have {path}: its #include has .* a macro")

    def test_a_cache_inside_the_folder_is_no_part_of_the_solution(self):
        folder = self.start("1A")
        write_files(folder, solution_of(LAB, "1A"))
        self.run_in(folder, "env", f"XDG_CACHE_HOME={folder}/.cache", "raftlab", "test", "--seeds", "1", says="1A: 100.0 of")

    def test_a_drawn_tree_with_a_header_that_the_plan_misses(self):
        self.check_draws([next(seed for seed in range(100) if draw_tree(seed).unreachable)])

    def test_each_path_in_an_error_opens(self):
        files = solution_of(LAB, "1A")
        self.use(files | {SERVER: files[SERVER] + "auto bytes = labgob::Encode(std::vector<int*>());\n"})
        said = self.raftlab(self.folder, "test", "1A", code=3, says="labgob/encodable.h:")
        paths = re.findall(r"^(?:.* from )?([^:|\n]+):\d+[:,]", said, re.MULTILINE)
        self.assertEqual({(self.folder / path).is_file() for path in paths}, {True}, said)

    def test_a_build_that_fails_says_why(self):
        files = solution_of(LAB, "1A")
        needs = 'extern "C" int archive_version_number();\nint (*volatile g_need)() = archive_version_number;\n'
        self.use(files | {SERVER: files[SERVER] + needs})
        self.assertIn("error: the code needs archive_version_number, which is in no library of a server", self.at_home(code=3))

        needs = '#include "../common/log.h"\nvoid Need() { Log(); }\n'
        self.use(files | {SERVER: files[SERVER] + needs, "common/log.h": "void Log();\n", "common/log.cc": "void Log() {}\n"})
        said = self.at_home(code=3)
        line = len((files[SERVER] + needs).splitlines())
        self.assertIn(f"error: no file defines Log(). It is used at {SERVER}:{line}.", said)
        self.assertIn("common/log.cc is not part of your solution: only the sources in kvserver/ are compiled.", said)


class Long(SolutionCase):
    def test_drawn_trees(self):
        seeds = range(3, 20)
        self.assertEqual(len(set().union(*(draw_tree(seed).habits for seed in seeds))), 12)
        self.check_draws(seeds)

    def use_store(self, more):
        """The server calls Store(), which only the files in `more` define."""
        files = solution_of(LAB, "1A")
        # Quotes kvserver/server.cc: `Server() {`
        files[SERVER] = '#include "store.h"\n' + files[SERVER].replace("Server() {\n", "Server() {\n  Store();\n")
        self.use(files | {f"kvserver/{name}": text for name, text in ({"store.h": "void Store();\n"} | more).items()})

    def test_a_backup_never_stands_in_for_its_source(self):
        work, old = "void Store() {}\n", "void Store() { __builtin_trap(); }\n"
        submit = (self.folder, "submit", "--no-tests", "--out", self.work / "store.zip")
        for source, backup in (("store.cc", "backup.cc"), ("table.cc", "table copy.cc"), ("a.cc", "b.cc")):
            with self.subTest(backup=backup):
                self.use_store({source: work, backup: old})
                for said in (self.at_home(), self.raftlab(*submit)):
                    self.assertIn(f"kvserver/{source} was used, and not kvserver/{backup}.", said[-300:])
                self.use_store({source: "void Store() { return }\n", backup: work})
                for said in (self.at_home(code=3), self.at_home(code=3)):
                    self.assertIn(f"kvserver/{source}:1:", said)
                    self.assertNotIn("no file defines", said)
        self.use_store({"store.cc": work, "store_old.cc": "void Store() { return }\n"})
        said = self.at_home()
        self.assertIn("store_old.cc does not compile. The other files build without it", said)
        self.assertIn("store.cc was used, and not kvserver/store_old.cc", said[-300:])

    def test_a_backup_with_a_better_path_is_noticed(self):
        self.use_store({"src/store.cc": "void Store() { return }\n", "store_old.cc": "void Store() {}\n"})
        self.assertIn("kvserver/src/store.cc:1:", self.at_home(code=3))
        self.use_store({"store.cc": "void Store(int) {}\n", "store_old.cc": "void Store() {}\n"})
        self.assertIn("store_old.cc was used, and not kvserver/store.cc", self.at_home()[-300:])

    def test_a_similar_name_is_no_backup(self):
        self.use_store({"store.cc": '#include "store.h"\n', "store_handlers.cc": "void Store() {}\n"})
        self.assertNotIn("backup", self.at_home())

    def test_a_function_in_a_header_gets_advice(self):
        self.use_store({"store.h": "void Store();\nint One() { return 1; }\n",
                        "store.cc": '#include "store.h"\nvoid Store() {}\n'})
        self.assertRegex(self.at_home(code=3), r"One\(\) is defined at kvserver/store\.h:2, .* `inline`")

    def test_submit_builds_the_files_that_it_packs(self):
        """No plan knows that the build needs flag.h."""
        probe = '#if 0\n#include "flag.h"\n#endif\n#define FLAG "flag.h"\n#if __has_include(FLAG)\n'
        self.use_store({"store.cc": probe + "void Store() {}\n#endif\n", "flag.h": ""})
        self.raftlab(self.folder, "submit", "--no-tests", code=2, says="nothing was packed: no file defines Store()")

    def test_an_own_test_has_the_layout_of_the_solution(self):
        files = solution_of(LAB, "1A")
        files["kvserver/size.h"] = "struct Sized {\n#ifndef NDEBUG\n  int history[9];\n#endif\n};\nint SizeOfSized();\n"
        files["kvserver/size.cc"] = '#include "kvserver/size.h"\nint SizeOfSized() { return sizeof(Sized); }\n'
        files["tests/kvserver/size_test.cc"] = ('#include "gtest/gtest.h"\n#include "kvserver/size.h"\n'
                                                "TEST(Mine, Size) { EXPECT_EQ(SizeOfSized(), int{sizeof(Sized)}); }\n")
        self.use(files)
        self.raftlab(self.folder, "test", "own", "--seeds", "1", says="Mine.Size")


if __name__ == "__main__":
    unittest.main()
