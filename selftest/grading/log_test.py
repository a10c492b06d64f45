#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""log_test.py TOOL [TEST...]: the entries of the log, and the ways to name one for a withdrawal.

Every upload lacks a file, so nothing is compiled. The versions differ in their digests, commits and seeds.
"""

import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

TOOL = sys.argv[1]


class LogTest(unittest.TestCase):
    def setUp(self):
        self.top = Path(self.enterContext(tempfile.TemporaryDirectory())).resolve()
        self.top.chmod(0o755)  # for the sandbox
        self.grades = self.top / "grades"

    def tool(self, *words, code=0):
        done = subprocess.run([TOOL, *words], cwd=self.top, env=os.environ | {"RAFTLAB_REQUEST": '{"labs": ["kvserver"]}', "TZ": "UTC"},
                              stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def grade(self, *words, stages="1A", seeds="1..1", code=0):
        return self.tool("grade", *words, "--stages", stages, "--seeds", seeds, "--out", "grades", code=code)

    def withdraw(self, number, code=0):
        return self.tool("grade", "--withdraw", str(number), "--out", "grades", code=code)

    def hand_in(self, folder, version):
        (self.top / folder).mkdir(parents=True, exist_ok=True)
        (self.top / folder / "server.cc").write_text(f"int version{version};\n")

    def commit(self, folder, day):
        self.hand_in(folder, day)
        date = f"2026-10-0{day} 12:00 +0000"
        git = ["git", "-C", str(self.top / folder), "-c", "user.name=a", "-c", "user.email=a@example.edu"]
        for words in (["init", "-q"], ["add", "-A"], ["commit", "-qm", "work", "--date", date]):
            subprocess.run(git + words, env=os.environ | {"GIT_COMMITTER_DATE": date}, check=True)

    def students(self):
        return {it["submission"]: it for it in json.loads((self.grades / "grades.json").read_text())["grades"]}

    def versions(self):
        return {name: [(it["stage"], it["files"], it["commit"], it["seeds"]) for it in grade["origins"]]
                for name, grade in self.students().items()}

    def stored(self):
        return {path: path.read_bytes() for path in self.grades.glob("received/*/**/*") if path.is_file()}

    def page(self):
        return (self.grades / "grades.html").read_text()

    def test_a_withdrawn_regrade_brings_the_earlier_runs_back(self):
        self.hand_in("class/ada", 1)
        self.assertIn("entry 1 ", self.grade("class"))
        before = self.versions()
        for number, path in ((2, "class"), (3, "grades/received")):
            self.assertIn(f"entry {number} ", self.grade(path, seeds="1..2"))
            self.assertNotEqual(self.versions(), before)
            stored = self.stored()
            self.withdraw(number)
            self.assertEqual(self.versions(), before)
            self.assertEqual(self.stored(), stored)
        self.assertEqual(len(list(self.grades.glob("received/ada/1A-*/run-*.json"))), 2)

    def test_a_repeated_regrade_outlasts_the_first_one(self):
        self.hand_in("class/ada", 1)
        self.grade("class")
        for _ in range(2):
            self.grade("grades/received", seeds="1..2")
        regraded = self.versions()
        self.withdraw(2)
        self.assertEqual(self.versions(), regraded)

    def test_an_earlier_commit_outlasts_the_entry_that_graded_it_first(self):
        self.grades.mkdir()
        (self.grades / "deadlines.csv").write_text("what,submission,value\n1A,,2026-10-02\npercent a day,,10\n")
        for day in (1, 4):
            self.commit("class/ada", day)
        self.grade("class")
        before = self.versions(), self.students()["ada"]["findings"]
        self.grade("class")
        self.withdraw(1)
        self.assertEqual((self.versions(), self.students()["ada"]["findings"]), before)

    def test_a_command_that_ran_twice_on_the_same_files_is_withdrawn_at_once(self):
        self.hand_in("class/ada", 1)
        for _ in range(2):
            self.grade("class")
        self.assertEqual(len(json.loads((self.grades / "received/ada/receipts.json").read_text())["records"]), 1)
        for _ in range(2):
            self.grade("class", "--withdraw")
            self.assertEqual(self.versions(), {})
        self.grade("class")
        self.assertEqual(list(self.versions()), ["ada"])

    def test_a_withdrawal_that_is_unclear_lists_the_entries_and_changes_nothing(self):
        for version in (1, 2):
            self.hand_in("class/ada", version)
            self.grade("class")
        log = (self.grades / "received/log.json").read_bytes()
        for said in (self.grade("class", "--withdraw", code=2), self.grade("class", "--withdraw", stages="1B", code=2),
                     self.withdraw(3, code=2), self.tool("grade", "--withdraw", "--out", "grades", code=2)):
            self.assertRegex(said, r"nothing is withdrawn.*\n  entry 1: .*\n  entry 2: .*class --stages 1A")
        self.assertEqual((self.grades / "received/log.json").read_bytes(), log)

    def test_one_submission_of_a_folder_is_withdrawn_alone(self):
        for name in ("ada", "bob"):
            self.hand_in(f"class/{name}", 1)
        self.grade("class")
        self.grade("class/bob", "--withdraw")
        self.assertEqual(list(self.versions()), ["ada"])
        self.assertIn("withdrawn for bob", self.page())

    def test_an_unfinished_entry_is_resumed_or_withdrawn(self):
        self.hand_in("class/ada", 1)
        self.hand_in("mistake/bob", 1)
        self.grade("class", "--plan")
        self.assertRegex(self.tool("export", "csv", "grades"), "Entry 1 .* is not finished")
        self.assertIn("entry 1 ", self.grade("class"))
        self.grade("mistake", "--plan")
        self.withdraw(2)
        self.assertIn("no longer counts", self.tool("grade", "--part", "1", "--out", "grades", code=2))
        self.assertNotRegex(self.tool("export", "all", "grades") + self.page(), "not finished|mistake --stages")
        self.assertIn("<td>./lab grade class --stages 1A --seeds 1..1 --out grades</td>", self.page())

    def test_the_advice_for_a_replaced_plan_finishes_it(self):
        self.hand_in("first/ada", 1)
        self.hand_in("second/bob", 1)
        for folder, replaced, current in (("first", None, 1), ("second", 1, 2), ("first", 2, 1)):
            self.grade(folder, "--plan")
            said = self.tool("export", "csv", "grades")
            self.assertRegex(said, f"Entry {current} .* grade its parts")
            if replaced:
                self.assertRegex(said, f"Entry {replaced} .* run its command again")
        self.tool("grade", "--part", "1", "--out", "grades")
        self.assertNotIn("Entry 1 ", self.tool("grade", "--merge", "--out", "grades"))

    def test_a_regrade_notices_another_plan_of_a_doubtful_upload(self):
        self.hand_in("class/ada", 1)
        self.assertIn("needs review", self.grade("class"))
        self.grade("grades/received")
        [run] = self.grades.glob("received/ada/*/run-*.json")
        # As with another compiler, or after a change of `races` in course.toml.
        run.write_text(json.dumps(json.loads(run.read_text()) | {"plan": "another"}))
        for _ in range(2):
            self.grade("grades/received")
            self.assertEqual(len(list(self.grades.glob("received/ada/*/run-*.json"))), 2)

    def test_a_regrade_drops_the_doubts_about_the_earlier_runs(self):
        self.hand_in("class/ada", 1)
        self.grade("class")
        [path] = self.grades.glob("received/ada/*/run-1.json")
        run = json.loads(path.read_text())
        run["findings"].append(run["findings"][0] | {"kind": "lost-by-refusal", "text": "A call was refused."})
        path.write_text(json.dumps(run))
        for seeds, stays in (("1..1", True), ("1..2", False)):
            self.grade("grades/received", seeds=seeds)
            self.assertEqual("lost-by-refusal" in [it["kind"] for it in self.students()["ada"]["findings"]], stays)

    def test_the_digest_is_that_of_the_last_stage(self):
        self.hand_in("first/ada", 1)
        self.hand_in("second/ada", 2)
        self.grade("second", stages="1B")
        digest = self.students()["ada"]["digest"]
        self.grade("first")
        self.assertEqual(self.students()["ada"]["digest"], digest)

    def test_a_submission_may_be_called_like_one_of_our_files(self):
        for name in ("settings.json", "log.json", "log"):
            self.hand_in(f"class/{name}", 1)
        self.grade("class")
        self.assertEqual(sorted(self.versions()), ["log", "log.json_", "settings.json_"])

    def test_a_submission_is_moved_out_and_back(self):
        self.hand_in("class/ada", 1)
        self.grade("class")
        before = self.versions()
        for source, target, versions in ((self.grades / "received", self.top, {}),
                                         (self.top, self.grades / "received", before)):
            shutil.move(source / "ada", target)
            self.tool("export", "all", "grades")
            self.assertEqual(self.versions(), versions)

    def test_a_lost_or_unknown_file_is_an_error(self):
        self.hand_in("class/ada", 1)
        self.grade("class")
        [run] = self.grades.glob("received/ada/*/run-1.json")
        for path in (self.grades / "received/log.json", self.grades / "received/ada/receipts.json", run):
            text = path.read_text()
            path.write_text(re.sub(r'-\d"', '-99"', text, count=1))
            self.assertIn("use the Raftlab that wrote it", self.grade("class", code=2))
            self.assertIn('-99"', path.read_text())
            path.write_text(text)
        (self.grades / "received/log.json").unlink()
        self.assertIn("log.json lacks", self.tool("export", "all", "grades", code=2))

    def test_only_the_temporary_files_of_dead_processes_are_removed(self):
        self.hand_in("class/ada", 1)
        self.grade("class")
        dead = int(Path("/proc/sys/kernel/pid_max").read_text())
        alive = self.grades / f"points.csv.{os.getpid()}.tmp"
        alive.touch()
        for folder in ("", "received", "received/ada", "submissions/ada"):
            (self.grades / folder / f"some.json.{dead}.tmp").touch()
        self.tool("export", "all", "grades")
        self.assertEqual(list(self.grades.rglob("*.tmp")), [alive])


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1] + sys.argv[2:])
