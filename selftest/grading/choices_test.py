# Part of Raftlab, under the MIT License (see LICENSE).
"""A grades folder remembers its choices. The argument is the staff's tool.

The submission lacks files, so nothing is compiled, but its results still record the options.
"""

import json
import os
import shutil
import stat
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

TOOL = sys.argv.pop(1)


class ChoicesTest(unittest.TestCase):
    def setUp(self):
        self.work = Path(self.enterContext(tempfile.TemporaryDirectory()))
        (self.work / "class/ada/kvserver").mkdir(parents=True)
        (self.work / "class/ada/kvserver/server.cc").write_text("int unfinished;")
        (self.work / "own.key").write_text("the key of no real course\n")

    def tool(self, *words, code=0):
        done = subprocess.run([TOOL, *words], cwd=self.work, capture_output=True, text=True, check=False,
                              env=os.environ | {"RAFTLAB_REQUEST": '{"labs": ["kvserver", "kvraft"]}'})
        self.assertEqual(done.returncode, code, done.stdout[-2000:] + done.stderr)
        return done.stdout + done.stderr

    def grade(self, stages, *options, code=0, out="grades"):
        return self.tool("grade", "class", "--stages", stages, "--out", out, *options, code=code)

    def report(self, out="grades"):
        return json.loads((self.work / out / "submissions/ada/grade.json").read_text())

    def seeds(self, out="grades"):
        return {origin["stage"]: origin["seeds"] for origin in self.report(out)["origins"]}

    def write_course(self, top=""):
        (self.work / "course").mkdir(exist_ok=True)
        (self.work / "course/course.toml").write_text(f'name = "Systems"\n{top}\n[stages]\n1A = 50\n1B = 50\n')

    def test_without_stages_nothing_is_stored(self):
        self.assertIn("Add --stages", self.tool("grade", "class", "--out", "grades", code=2))
        self.assertFalse((self.work / "grades").exists())

    def test_each_stage_keeps_its_key_and_its_seeds(self):
        self.grade("1A,1B", "--seeds", "3", "--key", "own.key", out="expected")
        self.grade("1A", "--seeds", "3", "--key", "own.key")
        (self.work / "own.key").unlink()
        self.assertIn("keeps --seeds 3", self.grade("1A,1B"))
        self.assertEqual(self.seeds(), self.seeds("expected"))
        [copy] = (self.work / "grades/keys").iterdir()
        self.assertEqual(stat.S_IMODE(copy.stat().st_mode), 0o600)

        self.grade("1B", "--seeds", "4..5")
        self.grade("1A,1B")
        self.assertEqual(self.seeds(), self.seeds("expected") | {"1B": [4, 5]})
        for path in (self.work / "grades").rglob("*.key"):
            path.unlink()
        self.assertIn("pass that key once with --key", self.grade("1A", code=2))

    def test_a_named_key_serves_if_the_folders_own_is_no_key(self):
        for name, make in (("empty", Path.touch), ("folder", Path.mkdir)):
            with self.subTest(name):
                (self.work / name).mkdir()
                make(self.work / name / "course.key")
                self.grade("1A", "--seeds", "1", "--key", "own.key", out=name)
                self.assertEqual(len(list((self.work / name / "keys").iterdir())), 1)

    def races(self):
        """The choice of each stage's last run."""
        runs = sorted(self.work.glob("grades/received/ada/*/run-*.json"))
        return {run.parent.name[:2]: json.loads(run.read_text())["races"] for run in runs}

    def test_a_stage_keeps_the_warning_for_races_until_the_course_states_the_rule(self):
        self.write_course('races = "warning"')
        self.grade("1A", "--course", "course")
        self.write_course()
        self.assertIn('keeps races = "warning" for 1A.', self.grade("1A,1B"))
        self.assertEqual(self.races(), {"1A": "warning", "1B": "rule"})
        self.write_course('races = "rule"')
        self.assertNotIn("races", self.grade("1A,1B"))
        self.assertEqual(self.races(), {"1A": "rule", "1B": "rule"})

    def test_a_service_keeps_its_raft(self):
        self.grade("3A", "--raft", "reference", "--strategy", "random", "--seeds", "1")
        self.assertIn("keeps --raft reference, --seeds 1, --strategy random", self.grade("3A,3B"))
        self.assertEqual(self.report()["raft"], "reference")
        self.grade("3B", "--raft", "own")
        self.assertIn("grade them separately", self.grade("3A,3B", code=2))

    def test_a_course_chooses_the_raft(self):
        def write_course(top):
            (self.work / "course/course.toml").write_text(
                f'name = "Systems"\n{top}\n[stages]\n1A = 20\n2A = 20\n2B = 20\n2C = 20\n3A = 20\n')

        (self.work / "course").mkdir()
        write_course("")
        self.grade("3A", "--course", "course")
        self.assertEqual(self.report()["raft"], "own")
        write_course('raft = "ours"')
        self.assertNotIn("--raft", self.grade("3A"))
        self.assertEqual(self.report()["raft"], "reference")
        self.assertIn("Change it there", self.grade("3A", "--raft", "own", code=2))
        self.grade("1A")  # it has no service

    def commit(self, name, branch, text):
        """Commits to the branch, and leaves HEAD on main. Returns the commit."""
        folder = self.work / "class" / name

        def git(*words):
            return subprocess.check_output(["git", "-C", folder, "-c", "user.name=a", "-c", "user.email=a@example.edu",
                                            *words], text=True).strip()

        (folder / "kvserver").mkdir(parents=True, exist_ok=True)
        if not (folder / ".git").exists():
            (folder / "kvserver/server.cc").write_text("int unfinished;")
            git("init", "-qb", "main")
            git("add", ".")
            git("commit", "-qm", "begin")
        git("checkout", "-q", *([] if git("branch", "--list", branch) else ["-b"]), branch)
        (folder / "kvserver/server.cc").write_text(text)
        git("commit", "-qam", "work")
        git("checkout", "-q", "main")
        return git("rev-parse", branch)

    def assert_graded(self, name, commit):
        self.assertIn(commit, (self.work / "grades/submissions" / name / "report.html").read_text())

    def test_each_repository_keeps_its_branch_for_the_assignment(self):
        for name in ("ada", "bob", "cem", "dan"):
            self.commit(name, "lab1", "int first;")
        self.grade("1A", "--branch", "lab1")
        self.commit("cem", "own", "int own;")
        self.tool("grade", "class/cem", "--stages", "1A", "--branch", "own", "--out", "grades")
        branches = {"ada": "lab1", "cem": "own", "late": "lab1"}
        commits = {name: self.commit(name, branch, "int second;") for name, branch in branches.items()}
        self.assertIn("keep --branch lab1, --branch own", self.grade("1A"))
        for name, commit in commits.items():
            self.assert_graded(name, commit)
        self.assertIn("grade them separately", self.grade("1A,1B", code=2))
        self.assertNotIn("--branch lab1", self.grade("1B"))

    def test_one_students_branch_is_not_that_of_the_class(self):
        self.commit("ada", "dev", "int first;")
        self.commit("bob", "dev", "int first;")
        self.tool("grade", "class/bob", "--stages", "1A", "--branch", "dev", "--out", "grades")
        commit = self.commit("ada", "main", "int second;")
        self.grade("1A")
        self.assert_graded("ada", commit)

    def test_a_tag_stays_with_collected_and_goes_with_its_entry(self):
        self.commit("ada", "work", "int first;")
        subprocess.run(["git", "-C", self.work / "class/ada", "tag", "done", "work"], check=True)
        self.grade("1A", "--tag", "done", "--collected", "2026-10-01 12:00")
        self.assertIn("keep --tag done", self.grade("1A", "--collected", "2026-10-02 12:00"))
        for entry in "12":
            self.tool("grade", "--withdraw", entry, "--out", "grades")
        self.assertNotIn("--tag done", self.grade("1A"))

    def test_only_an_autograder_exports_a_grade_that_needs_review(self):
        self.grade("1A")
        self.assertIn('"1A":0', self.tool("export", "autolab", "grades"))
        shutil.copytree(self.work / "class/ada", self.work / "class/bob")
        self.grade("1A")
        formats = ("autolab", "github", "gradescope", "prairielearn")
        for name in (*formats, "classroom50"):
            self.assertIn('"ada,1A,ok"', self.tool("export", name, "grades", "--submission", "ada", code=2))
        (self.work / "grades/adjustments.csv").write_text("ada,1A,ok\n")
        for name in formats:
            self.tool("export", name, "grades", "--submission", "ada")

    def test_a_course_shares_the_key_of_its_first_folder_and_an_option_overrides_it(self):
        self.grade("1A", "--seeds", "2")
        before = self.seeds()
        self.write_course()
        self.tool("export", "csv", "grades", "--course", "course")
        self.assertTrue((self.work / "grades/course-link.json").exists())
        self.grade("1A")
        self.assertEqual(self.seeds(), before)
        self.assertEqual(stat.S_IMODE((self.work / "course/course.key").stat().st_mode), 0o600)
        shutil.rmtree(self.work / "grades")

        self.write_course("seeds = 1")
        self.grade("1A", "--seeds", "2", "--course", "course")
        self.grade("1A")
        self.assertEqual(self.seeds(), before)
        self.write_course("seeds = 3")
        self.grade("1A")
        self.assertEqual(len(self.seeds()["1A"]), 3)


if __name__ == "__main__":
    unittest.main()
