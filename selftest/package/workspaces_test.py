# Part of Raftlab, under the MIT License (see LICENSE).
"""    workspaces_test.py [--slow]

Types each student's command of the table in each kind of workspace. A command without a row in TRIALS gets the first
example of its help, so a new one cannot be forgotten. With --slow, only the pairs that compile much run.
"""

import shlex
import signal
import subprocess
import sys
import unittest
from pathlib import Path
from typing import NamedTuple

from installed import BUILD, InstalledCase

from handout.files import write_files
from handout.labs import ROOT, lab_of, load_labs
from handout.tree import Edition, tree_of
from selftest.package.installation import install_package, prepare_clone
from selftest.serve.cluster import free_port
from tools.install.package.sources import Sources
from tools.launcher.table import LEARNER, STUDENT, read_table
from tools.launcher.workspace import Kind

IS_SLOW = "--slow" in sys.argv


class Trial(NamedTuple):
    words: str
    says: str = ""
    stage: str = "1B"  # of the workspace, which has our solution of it
    runs_on: bool = False  # the command must be interrupted


TRIALS = {
    "read": Trial("1A", "1A.html"),
    "test": Trial("1A --seeds 1", "1A: 100.0 of"),
    "report": Trial("", "istake"),  # in the checkout, another check may have left one
    "watch": Trial("1A --seeds 1", "Waiting for your next save", runs_on=True),
    "status": Trial("", "1B  Lost messages"),
    "hint": Trial("1A", "Hints for 1A"),
    "solution": Trial("1A 1", "Server::Get("),
    "replay": Trial("Kv1A.PutAndGet --seed 1", "Kv1A.PutAndGet"),
    "play": Trial("stale-read", "Open this page in your browser", stage="3A", runs_on=True),
    "explain": Trial("Kv1A.PutAndGet --seed 1", "passes"),
    "search": Trial("1A --deviations 1 --html {work}/search.html", "runs"),
    "practice": Trial("1A", "1A.html"),
    "list": Trial("1A", "Kv1A.PutAndGet"),
    "submit": Trial("1A --out {work}/handin.zip",
                    "100.0 points in `./lab test`.\nWith seed 1, isolated servers give the same points"),
    "linearize": Trial("{work}/history.txt", "linearizable"),
    "serve": Trial("--port {port} --fresh --data {work}/disks", "redis-cli", stage="3A", runs_on=True),
    "wordcount": Trial("{work}/history.txt", "1 model", stage="MA"),
    "build": Trial("1A"),
    "install": Trial(""),
    "doctor": Trial("", "Tests can run"),
    "completion": Trial("-- repl", "replay"),
    "start": Trial("1A {work}/new-{kind}", "has stage 1A"),
    "next": Trial("1B", "The current stage is 1B"),
    "upgrade": Trial("", "Your code has not changed"),
}
FOLDERS = (Kind.PACKAGE, Kind.CLONE)


def is_slow(command, kind):
    """Each of these compiles much. The everyday checks learner and own_files cover a clone's folder and `submit`."""
    if command.name == "doctor":  # the everyday check odd_machines has a clone's folder
        return kind is not Kind.HANDOUT
    if command.name in ("practice", "submit") or (kind in (Kind.HANDOUT, Kind.CLONE) and command.needs_compiler):
        return True
    return (kind, command.name) in {(Kind.PACKAGE, "wordcount"), (Kind.SOURCE, "play")}


def belongs(command, kind):
    """A handout has no solutions and no commands for folders, and only a folder can grow."""
    if command.name == "solution":
        return kind is not Kind.HANDOUT
    if command.audience == LEARNER:
        return kind in FOLDERS or (command.name == "start" and kind is not Kind.HANDOUT)
    return command.audience == STUDENT


class WorkspacesTest(InstalledCase):
    @classmethod
    def install(cls, prefix):
        install_package(BUILD, prefix, with_staff=True)
        prepare_clone()

    def setUp(self):
        self.environment["LAB_NO_INSTALL"] = "1"
        (self.work / "history.txt").write_text('model kv\n1 100 250 put x "1"\n')

    def workspace(self, kind, stage):
        """Returns the folder with the workspace's ./lab."""
        if kind is Kind.CHECKOUT:
            return ROOT
        if kind is Kind.SOURCE:
            return Path(self.raftlab(self.work, "source").strip())
        place = self.work / f"{kind.name} {stage}"
        if place.exists():
            return place
        if kind is Kind.HANDOUT:
            write_files(place, tree_of(Sources(ROOT), Edition(stage)))  # unlike a release, this needs no commit
            (place / "lab").chmod(0o755)
            if IS_SLOW:  # a release adds the exercises
                self.run_in(ROOT, "./lab", "practice", "1A", "--out", place / "handout/practice")
        else:
            below = ["--from", ROOT] if lab_of(stage, load_labs()).builds_on else []
            self.run_in(self.work, "raftlab" if kind is Kind.PACKAGE else ROOT / "lab", "start", stage, place, *below)
        if kind is Kind.HANDOUT and "raft" in lab_of(stage, load_labs()).builds_on:
            self.solve(place, "2H")
        self.solve(place, stage)
        return place

    def run_until(self, place, words, says):
        with subprocess.Popen(words, cwd=place, env=self.environment, text=True, stdin=subprocess.DEVNULL,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT) as process:
            said = ""
            while says not in said and (line := process.stdout.readline()):
                said += line
            process.send_signal(signal.SIGTERM)
            process.communicate()
        self.assertIn(says, said)

    def try_in(self, kind):
        commands = [command for command in read_table(ROOT).documented()
                    if belongs(command, kind) and is_slow(command, kind) == IS_SLOW]
        self.assertTrue(commands)
        for command in commands:
            trial = TRIALS.get(command.name) or Trial(next(iter(command.examples)), stage="2D")
            with self.subTest(command.name):
                place = self.workspace(kind, trial.stage)
                facts = {"work": self.work, "port": free_port(), "kind": kind.name}
                words = ["./lab", command.name, *(word.format(**facts) for word in shlex.split(trial.words))]
                if trial.runs_on:
                    self.run_until(place, words, trial.says)
                else:
                    self.run_in(place, *words, says=trial.says)

    def test_checkout(self):
        self.try_in(Kind.CHECKOUT)

    def test_handout(self):
        self.try_in(Kind.HANDOUT)
        if not IS_SLOW:
            self.assertFalse((self.workspace(Kind.HANDOUT, "1B") / "build/release").exists(), "a command has compiled")

    def test_source(self):
        self.try_in(Kind.SOURCE)

    def test_package(self):
        self.try_in(Kind.PACKAGE)

    def test_clone(self):
        self.try_in(Kind.CLONE)

    def test_each_kind_has_a_test_and_each_trial_a_command(self):
        self.assertEqual([kind for kind in Kind if not hasattr(self, f"test_{kind.name.lower()}")], [])
        self.assertLessEqual(TRIALS.keys(), read_table(ROOT).commands.keys())


if __name__ == "__main__":
    unittest.main(argv=[word for word in sys.argv if word != "--slow"])
