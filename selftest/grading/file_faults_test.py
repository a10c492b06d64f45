#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""file_faults_test.py TOOL LIBRARY [TEST...]: makes each file operation of a grading and an export fail in turn.

Each time, the command must fail clearly or be right, and the next command must give the right grades. LIBRARY is built
from failing_files.cc.
"""

import csv
import fcntl
import json
import os
import re
import shutil
import stat
import subprocess
import sys
import tempfile
import unittest
import zipfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
TOOL, LIBRARY = sys.argv[1:3]
GRADE = ["--stages", "1A", "--seeds", "1", "--jobs", "1", "--out", "grades"]
READS = ("fopen", "fopen64", "read", "opendir", "readdir")
# A command reads these only to see whether it may replace them.
REPLACED = (".raftlab-written", "report.html", "grader.html", "grades.html", "tests.html", "grades.csv", "canvas.csv",
            "moodle.csv", "junit.xml")


def files_in(folder):
    """Leaves out the lock, which each command creates before it reads anything."""
    return {str(path.relative_to(folder)): path.read_bytes() for path in folder.rglob("*")
            if path.is_file() and path.name != ".lock"}


class FaultCase(unittest.TestCase):
    """Ada's solution is graded once. Bob's lacks a file, so no later grading compiles anything."""

    maxDiff = 4000

    @classmethod
    def setUpClass(cls):
        cls.top = Path(cls.enterClassContext(tempfile.TemporaryDirectory())).resolve()
        cls.top.chmod(0o755)  # for the sandbox
        cls.work, cls.start, cls.log = cls.top / "work", cls.top / "start", cls.top / "log"
        (cls.work / "grades").mkdir(parents=True)
        (cls.work / "grades").chmod(0o2775)
        for name in ("server.h", "server.cc", "clerk.h", "clerk.cc"):
            cls.write(f"class/ada/kvserver/{name}", (ROOT / "kvserver" / name).read_text())
        cls.write("grades/roster.csv", "login,id\nada,1\nbob,2\n")
        cls.write("grades/deadlines.csv", "what,submission,value\n1A,,2026-10-01\npercent a day,,10\n"
                  "handed in 1A,ada,2026-10-01 12:00\n")
        cls.write("grades/adjustments.csv", "submission,stage,points\nada,1A,-10\n")
        first = cls.tool(["grade", "class", *GRADE])
        assert first.returncode == 0, first.stderr
        cls.write("class/bob/kvserver/clerk.cc", "// Not begun.\n")
        shutil.copytree(cls.work, cls.start)

    def setUp(self):
        self.restore(self.start)

    @classmethod
    def write(cls, path, text):
        (cls.work / path).parent.mkdir(parents=True, exist_ok=True)
        (cls.work / path).write_text(text)

    @classmethod
    def tool(cls, words, fails_at=None, stdout=subprocess.PIPE):
        faults = {"LD_PRELOAD": LIBRARY, "FAULT_FOLDER": f"{cls.work}/", "FAULT_LOG": str(cls.log),
                  "FAULT_AT": str(fails_at)}
        cls.log.write_text("")
        return subprocess.run([TOOL, *words], cwd=cls.work, stdin=subprocess.DEVNULL, stdout=stdout, umask=0o002,
                              stderr=subprocess.PIPE, text=True, check=False,
                              env=os.environ | {"RAFTLAB_REQUEST": '{"labs": ["kvserver"]}'} | ({} if fails_at is None else faults))

    def restore(self, state):
        shutil.rmtree(self.work)
        shutil.copytree(state, self.work)

    def outcome(self):
        """All that a grader or a student can get from the folder, without the times of the commands."""
        files = {path: text for path, text in files_in(self.work).items() if not path.endswith(".tmp")}
        reports = {path: json.loads(text) for path, text in files.items()
                   if re.fullmatch(r"grades/submissions/\w+/grade\.json", path)}
        # The run that reports a fault stays stored, like any run that no longer counts.
        return {"names": sorted(path for path in files if not re.match(r"grades/downloads/|.*-none/run-", path)),
                "tables": {path: text for path, text in files.items() if path.endswith(".csv")},
                "files": {path: text for path, text in files.items() if "/files/" in path},
                "history": {path: [(past["stage"], past["points"]) for past in report["history"]]
                            for path, report in reports.items()}}

    def sweep(self, words, fewest, step=1):
        """Takes one of each `step` operations. More than `fewest` must end the command. Returns the right grades."""
        state = Path(self.enterContext(tempfile.TemporaryDirectory())) / "state"
        shutil.copytree(self.work, state)
        before = files_in(self.work)
        clean = self.tool(words, fails_at=0)
        self.assertEqual(clean.returncode, 0, clean.stderr)
        right, rows = self.outcome(), list(csv.DictReader((self.work / "grades/grades.csv").read_text().splitlines()))
        failures = 0
        for number in range(1, len(self.log.read_text().splitlines()) + 1, step):
            self.restore(state)
            done = self.tool(words, fails_at=number)
            operations = self.log.read_text().splitlines()
            with self.subTest(number=number, operation=operations[number - 1:number]):
                if done.returncode == 0:
                    self.assertEqual(self.outcome(), right)
                    continue
                failures += 1
                self.assertEqual(done.returncode, 3, done.stderr)
                self.assertRegex(done.stdout + done.stderr, r"(grades|class|out|download)\S*.*: Input/output error")
                kind, path = operations[number - 1].split(" ", 1)
                if files_in(self.work) == before:
                    continue  # so the next command is the one without a fault, which was right
                is_input = kind in READS and "/files" not in path and Path(path).name not in REPLACED
                is_conversion = (self.work / "grades/originals").exists()
                self.assertFalse(words[0] == "export" and is_input and not is_conversion, "it has written already")
                again = self.tool(words)
                self.assertEqual(again.returncode, 0, again.stderr)
                self.assertEqual(self.outcome(), right)
        self.assertGreater(failures, fewest)
        return {row["submission"]: (row["status"], row.get("1A")) for row in rows}


class Everyday(FaultCase):
    def test_some_operations_of_a_grading(self):
        self.assertEqual(self.sweep(["grade", "class", *GRADE], 8, step=29),
                         {"ada": ("graded", "90"), "bob": ("needs a look", "0")})

    def test_an_export_of_all(self):
        self.write("grades/adjustments.csv", "submission,stage,points\nada,1A,-20\n")
        self.assertEqual(self.sweep(["export", "all", "grades"], 50, step=3)["ada"], ("graded", "80"))

    def test_a_failed_export_has_printed_its_changes(self):
        self.write("grades/adjustments.csv", "submission,stage,points\nada,1A,-20\n")
        (self.work / "grades/grades.csv").unlink()
        self.write("grades/grades.csv/busy", "")
        done = self.tool(["export", "all", "grades", "--leaderboard"])
        self.assertNotEqual(done.returncode, 0)
        self.assertIn("ada 1A: from 90 to 80", done.stderr)
        self.assertIn("--leaderboard has no effect", done.stderr)

    def test_a_command_waits_for_the_lock_of_a_regular_file(self):
        with open(self.work / "grades/.lock", "w") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            with subprocess.Popen([TOOL, "export", "all", "grades"], cwd=self.work, stderr=subprocess.PIPE, text=True,
                                  env=os.environ | {"RAFTLAB_REQUEST": '{"labs": ["kvserver"]}'}) as command:
                said = command.stderr.readline()
                command.kill()
        self.assertIn("another command is using grades", said)

    def test_lost_output_is_an_error(self):
        with open("/dev/full", "w") as full:
            for words in (["export", "csv", "grades"], ["grade", "class", *GRADE]):
                done = self.tool(words, stdout=full)
                self.assertEqual(done.returncode, 3)
                self.assertIn("cannot write to standard output: No space left on device.", done.stderr)

    def test_the_group_can_use_all_that_a_grader_has_written(self):
        paths = [path for path in (self.work / "grades").rglob("*") if path.parent.name != "grades" or path.is_dir()]
        self.assertGreater(len(paths), 10)
        for path in [*paths, self.work / "grades/grades.json"]:
            self.assertEqual(path.stat().st_mode & 0o060, 0o060, path)
        self.assertEqual(stat.S_IMODE((self.work / "grades/course.key").stat().st_mode), 0o640)


class Long(FaultCase):
    def test_a_grading(self):
        self.sweep(["grade", "class", *GRADE], 250)

    def test_an_export_of_all(self):
        self.write("grades/adjustments.csv", "submission,stage,points\nada,1A,-20\n")
        self.assertEqual(self.sweep(["export", "all", "grades"], 150)["ada"], ("graded", "80"))

    def test_an_export_to_a_file(self):
        self.sweep(["export", "canvas", "grades", "--out", "out.csv"], 30)

    def test_a_first_grading_of_a_download(self):
        with zipfile.ZipFile(self.work / "work.zip", "w") as archive:
            archive.writestr("kvserver/clerk.cc", "// Not begun.\n")
        with zipfile.ZipFile(self.work / "download.zip", "w") as archive:
            archive.write(self.work / "work.zip", "reedbob_2_9001_work.zip")
            archive.writestr("mosscy_3_9002_clerk.cc", "// Not begun.\n")
        shutil.rmtree(self.work / "grades")
        self.sweep(["grade", "download.zip", *GRADE], 150)

    def test_a_withdrawn_submission(self):
        shutil.rmtree(self.work / "grades/received/ada")
        self.sweep(["export", "all", "grades"], 50)

    def test_a_conversion(self):
        shutil.rmtree(self.work / "grades")
        shutil.unpack_archive(ROOT / "selftest/releases/samples/grades-3.tar.xz", self.work / "old")
        next((self.work / "old").rglob("grades.json")).parent.rename(self.work / "grades")
        self.sweep(["export", "all", "grades"], 150)


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1] + sys.argv[3:])
