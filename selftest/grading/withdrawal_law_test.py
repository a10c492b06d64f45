#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""withdrawal_law_test.py TOOL SEMESTERS

After a withdrawal, the gradebook is what it would be had that command never run. Each generated semester is graded
into two folders: one gets a mistaken command and its withdrawal, and the other gets neither.

Every upload lacks a file, so nothing is compiled. The versions differ in their digests, commits and times.
"""

import json
import os
import random
import shutil
import subprocess
import sys
import tempfile
import time
import unittest
import zipfile
from pathlib import Path
from typing import Any

TOOL, SEMESTERS = sys.argv[1], int(sys.argv[2])
STUDENTS = {"ada": 4001, "bob": 4002, "cyd": 4003}
DAYS = 3
DEADLINES = "what,submission,value\n1A,,2026-10-02\n1B,,2026-10-09\npercent a day,,10\nfree days,,1\n"


class Semester:
    """The work of a class. A subclass says how the work reaches the grader."""

    def __init__(self, top: Path, seed: int) -> None:
        self.top = top
        self.random = random.Random(seed)
        self.uploads = 100
        self.next_second: dict[str, int] = {}  # by folder
        (top / "class").mkdir()
        for folder in ("with", "without"):
            (top / folder).mkdir()
            roster = "".join(f"{login},{number}\n" for login, number in STUDENTS.items())
            (top / folder / "roster.csv").write_text("login,id\n" + roster)
            (top / folder / "deadlines.csv").write_text(DEADLINES)

    def hand_in(self, login: str, day: int) -> None:
        (self.top / "class" / login).mkdir(exist_ok=True)
        (self.top / "class" / login / "server.cc").write_text(f"int version{self.uploads};\n")

    def collect(self, day: int) -> list[str]:
        """Returns the arguments that name today's work: the same folder as ever, or a copy."""
        if self.random.random() < 0.6:
            return ["class"]
        shutil.copytree(self.top / "class", self.top / f"day{day}")
        return [f"day{day}"]

    def work(self, day: int) -> None:
        """Most work is unchanged from one day to the next, so the commands overlap."""
        for login in self.random.sample(list(STUDENTS), 2 if day == 1 else 1):
            self.uploads += 1
            self.hand_in(login, day)

    def grade(self, folder: str, words: list[str], seeds: str = "1..1") -> str:
        # The table has the digest of the version that was graded last, and results store that time in whole seconds.
        time.sleep(max(0, self.next_second.get(folder, 0) - time.time()))
        done = subprocess.run([TOOL, "grade", *words, "--seeds", seeds, "--jobs", "1", "--out", folder],
                              cwd=self.top, env=os.environ | {"RAFTLAB_LABS": "kvserver", "TZ": "UTC"},
                              stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)
        assert done.returncode == 0, f"{words}: {done.stdout}{done.stderr}"
        self.next_second[folder] = int(time.time()) + 1
        return done.stdout

    def gradebook(self, folder: str) -> dict[str, Any]:
        """The table of grades, and the version that counts for each student and stage."""
        keys = ("stage", "files", "commit", "handed_in", "late_days", "free_days")
        grades = json.loads((self.top / folder / "grades.json").read_text())["grades"]
        versions = {it["submission"]: [[origin[key] for key in keys] for origin in it["origins"]] for it in grades}
        return {"table": (self.top / folder / "grades.csv").read_text().splitlines(), "versions": versions}


class FolderSemester(Semester):
    def collect(self, day: int) -> list[str]:
        collected = ["--collected", f"2026-10-0{day} 20:00"] if self.random.random() < 0.4 else []
        return super().collect(day) + collected


class GitSemester(Semester):
    def hand_in(self, login: str, day: int) -> None:
        super().hand_in(login, day)
        date = f"2026-10-0{day} 12:00 +0000"
        git = ["git", "-C", str(self.top / "class" / login), "-c", "user.name=a", "-c", "user.email=a@example.edu"]
        for words in (["init", "-q"], ["add", "-A"], ["commit", "-qm", "work", "--date", date]):
            subprocess.run(git + words, env=os.environ | {"GIT_COMMITTER_DATE": date}, check=True)


class CanvasSemester(Semester):
    """Each download has everybody's last upload."""

    def hand_in(self, login: str, day: int) -> None:
        prefix = f"{login}_{STUDENTS[login]}"
        for old in (self.top / "class").glob(prefix + "_*"):
            old.unlink()
        # A student may upload the same file again.
        (self.top / "class" / f"{prefix}_{self.uploads}_server.cc").write_text(f"int v{self.random.randrange(2)};\n")

    def collect(self, day: int) -> list[str]:
        with zipfile.ZipFile(self.top / f"day{day}.zip", "w") as download:
            for upload in (self.top / "class").iterdir():
                download.write(upload, upload.name)
        return [f"day{day}.zip"]


class WithdrawalLaw(unittest.TestCase):
    maxDiff = 3000

    def begin(self, kind: type[Semester], seed: int) -> Semester:
        top = Path(self.enterContext(tempfile.TemporaryDirectory())).resolve()
        top.chmod(0o755)  # for the sandbox
        return kind(top, seed)

    def check_semester(self, semester: Semester) -> None:
        mistaken_day = semester.random.randint(1, DAYS)
        mistake: list[str] = []
        for day in range(1, DAYS + 1):
            semester.work(day)
            words = [*semester.collect(day), "--stages", semester.random.choice(["1A", "1A", "1A", "1A,1B"])]
            # A folder that has changed stands for its last grading, so the grader withdraws before the next one.
            if mistake and mistake[0] == words[0]:
                semester.grade("with", [*mistake, "--withdraw"])
                mistake = []
            semester.grade("with", words)
            if day == mistaken_day:
                mistake = words
            else:
                semester.grade("without", words)
        if mistake:
            semester.work(DAYS + 1)  # as `git pull` brings it
            semester.grade("with", [*mistake, "--withdraw"])
        self.assertEqual(semester.gradebook("with"), semester.gradebook("without"))

    def check_law(self, kind: type[Semester]) -> None:
        for seed in range(1, SEMESTERS + 1):
            with self.subTest(seed=seed):
                self.check_semester(self.begin(kind, seed))

    def test_downloads_that_overlap(self) -> None:
        self.check_law(CanvasSemester)

    def test_folders(self) -> None:
        self.check_law(FolderSemester)

    def test_repositories(self) -> None:
        self.check_law(GitSemester)

    def test_a_command_that_ran_twice_is_withdrawn_at_once(self) -> None:
        semester = self.begin(Semester, 1)
        words = ["class", "--stages", "1A"]
        semester.hand_in("ada", 1)
        semester.grade("with", words)
        before = semester.gradebook("with")
        semester.hand_in("bob", 2)
        for command in 2 * [words] + 2 * [[*words, "--withdraw"]]:
            semester.grade("with", command)
        self.assertEqual(semester.gradebook("with"), before)

    def test_an_upload_that_was_rerun_with_other_seeds_stays_and_is_named(self) -> None:
        semester = self.begin(Semester, 1)
        words = ["class", "--stages", "1A"]
        semester.hand_in("ada", 1)
        semester.grade("with", words)
        before = semester.gradebook("with")
        semester.grade("with", words, seeds="1..2")
        self.assertIn("results still count: ada.", semester.grade("with", [*words, "--withdraw"], seeds="1..2"))
        self.assertEqual(semester.gradebook("with"), before)

    def test_a_command_with_other_options_withdraws_nothing(self) -> None:
        semester = self.begin(Semester, 1)
        semester.hand_in("ada", 1)
        semester.grade("with", ["class", "--stages", "1A", "--collected", "2026-10-04 12:00"])
        before = semester.gradebook("with")
        with self.assertRaisesRegex(AssertionError, "nothing is withdrawn"):
            semester.grade("with", ["class", "--stages", "1A", "--withdraw"])
        self.assertEqual(semester.gradebook("with"), before)

    def test_a_grade_without_a_log_outlasts_a_later_command_with_the_same_time(self) -> None:
        semester = self.begin(Semester, 1)
        options = ["--stages", "1A", "--collected", "2026-10-04 12:00"]
        semester.hand_in("ada", 1)
        semester.grade("with", ["class", *options])
        before = semester.gradebook("with")
        (semester.top / "with/received/ada/gradings.json").unlink()
        shutil.copytree(semester.top / "class", semester.top / "copy")
        for last in ([], ["--withdraw"]):
            semester.grade("with", ["copy", *options, *last])
        self.assertEqual(semester.gradebook("with"), before)

    def test_an_upload_without_a_log_is_named_and_stays_until_the_grader_decides(self) -> None:
        semester = self.begin(CanvasSemester, 1)
        semester.hand_in("ada", 1)
        semester.grade("with", [*semester.collect(1), "--stages", "1A"])
        monday = semester.gradebook("with")
        semester.hand_in("bob", 2)
        mistake = [*semester.collect(2), "--stages", "1A"]
        semester.grade("with", mistake)
        wednesday = semester.gradebook("with")
        for log in semester.top.glob("with/received/*/gradings.json"):  # 0.21.0 wrote none
            log.unlink()
        self.assertRegex(semester.grade("with", [*mistake, "--withdraw"]), "still count.*: ada_4001, bob_4002")
        self.assertEqual(semester.gradebook("with"), wednesday)
        semester.grade("with", ["with/received/bob_4002", *mistake, "--withdraw"])
        self.assertEqual(semester.gradebook("with"), monday)


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1] + sys.argv[3:])
