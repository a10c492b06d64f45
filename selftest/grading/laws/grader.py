# Part of Raftlab, under the MIT License (see LICENSE).
"""Runs Raftlab's commands in a work folder, as a grader does, and can return that folder to an earlier state."""

import contextlib
import ctypes
import itertools
import os
import shlex
import shutil
import signal
import subprocess
import sys
from dataclasses import dataclass
from datetime import datetime
from pathlib import Path

from platforms import PLATFORMS
from semester import END, Grading
from solutions import Files

Done = subprocess.CompletedProcess[str]
_PR_SET_CHILD_SUBREAPER = 36
_WRITES = ("write", "rename", "link", "mkdir", "remove", "unlink", "unlinkat")


@dataclass(frozen=True)
class Programs:
    tool: str
    compiler: str       # the one that has built the tool
    failing_files: str  # the libraries for LD_PRELOAD
    stopped_clock: str


@dataclass(frozen=True)
class Stop:
    """Ends a command just before one of its file operations."""

    operation: int
    signal: signal.Signals


class Grader:
    def __init__(self, programs: Programs, top: Path) -> None:
        self.work = top / "work"
        self.grades = self.work / "grades"
        self.time = END
        self.history: list[str] = []  # for the message of a failure
        self._programs = programs
        self._top = top
        self._gradings = 0
        self._saved = itertools.count()
        self._environment = os.environ | self._make_toolchain() | {"RAFTLAB_REQUEST": '{"labs": ["kvserver"]}', "TZ": "UTC"}
        # Adopts the children of a killed command, so that they are gone before the next command.
        ctypes.CDLL(None).prctl(_PR_SET_CHILD_SUBREAPER, ctypes.c_ulong(1))

    def _make_toolchain(self) -> dict[str, str]:
        """Names a compiler with a cache, as the portable archive names its own. Only without the sandbox can that
        compiler fill its cache, so this machine has no bubblewrap."""
        tools, cache, scratch = self._top / "toolchain/bin", self._top / "toolchain/cache", self._top / "scratch"
        for folder in (tools, cache, scratch):
            folder.mkdir(parents=True, exist_ok=True)
            folder.chmod(0o777)  # for the user who runs the students' code
        for folder in (self._top, tools.parent):
            folder.chmod(0o755)
        wrapper = shutil.copy(Path(__file__).with_name("caching_compiler.sh"), tools)
        compiler = self._programs.compiler
        for name, code in {Path(compiler).name: f'exec {shlex.join(["sh", wrapper, compiler, str(cache)])} "$@"',
                           "bwrap": "exit 1", "python3": f'exec {shlex.quote(sys.executable)} "$@"'}.items():
            (tools / name).write_text(f"#!/bin/sh\n{code}\n")
        for tool in tools.iterdir():
            tool.chmod(0o755)
        # A killed command cannot remove its scratch folders.
        return {"RAFTLAB_TOOLCHAIN": str(tools), "PATH": f"{tools}:{os.environ['PATH']}", "TMPDIR": str(scratch)}

    def begin(self, tables: Files) -> None:
        shutil.rmtree(self.work, ignore_errors=True)
        self.write({f"grades/{name}": text for name, text in tables.items()})
        self.history = []

    def write(self, files: Files) -> None:
        for path, text in files.items():
            (self.work / path).parent.mkdir(parents=True, exist_ok=True)
            (self.work / path).write_text(text)

    def save(self) -> "State":
        copy = self._top / f"saved/{next(self._saved)}"
        shutil.copytree(self.work, copy, symlinks=True)
        return State(copy, self.time, tuple(self.history))

    def restore(self, state: "State") -> None:
        shutil.rmtree(self.work)
        shutil.copytree(state.copy, self.work, symlinks=True)
        self.time, self.history = state.time, list(state.history)

    def add_row(self, table: str, row: str) -> None:
        self.history.append(f"echo {shlex.quote(row)} >> grades/{table}")
        with open(self.grades / table, "a", encoding="utf-8") as file:
            print(row, file=file)

    def prepare(self, grading: Grading) -> list[str]:
        """Edits the tables and downloads the uploads. Returns the command."""
        self.time = grading.time
        for table, row in grading.rows:
            self.add_row(table, row)
        paths = ["grades/received"]
        if grading.platform:
            (self.work / grading.folder).mkdir(exist_ok=True)
            names = PLATFORMS[grading.platform](self.work / grading.folder, grading.uploads)
            paths = [f"{grading.folder}/{name}" for name in names]
            self.history.append(f"# {grading.platform}: " + "; ".join(
                f"{it.student.login} {it.solution} {it.time:%m-%d %H:%M:%S}" for it in grading.uploads))
        options = ["--collected", f"{grading.collected:%Y-%m-%d %H:%M:%S}"] if grading.collected else []
        options += ["--seeds", grading.seeds] if grading.seeds else []
        return ["grade", *paths, "--stages", grading.stages, *options, "--out", "grades"]

    def attempt(self, words: list[str], stop: Stop | None = None) -> Done:
        ending = f", {stop.signal.name} at operation {stop.operation}" if stop else ""
        self.history.append(f"./lab {shlex.join(words)}  # {self.time:%m-%d %H:%M:%S}{ending}")
        self._gradings += words[0] == "grade"  # so the clock advances within a second
        microseconds = int(self.time.timestamp()) * 10**6 + self._gradings
        preloaded = {"LD_PRELOAD": f"{self._programs.stopped_clock}:{self._programs.failing_files}",
                     "STOPPED_CLOCK": str(microseconds), "FAULT_FOLDER": f"{self.grades}/",
                     "FAULT_LOG": str(self._top / "operations"), "FAULT_AT": str(stop.operation if stop else 0),
                     "FAULT_SIGNAL": str(int(stop.signal) if stop else 0)}
        options = ["--no-sandbox", "--jobs", "1"] if words[0] == "grade" else []
        done = subprocess.run([self._programs.tool, *words, *options], cwd=self.work, stdin=subprocess.DEVNULL,
                              env=self._environment | preloaded, capture_output=True, text=True, check=False)
        with contextlib.suppress(ChildProcessError):
            while True:
                os.wait()
        return done

    def run(self, words: list[str]) -> Done:
        done = self.attempt(words)
        if done.returncode != 0:
            raise AssertionError(f"the last command exited with {done.returncode}:\n{done.stdout}{done.stderr}")
        return done

    def export_all(self) -> None:
        self.run(["export", "all", "grades"])

    def last_writes(self) -> dict[int, str]:
        """The operations of the last command that changed the grades folder, by their numbers for Stop."""
        operations = (self._top / "operations").read_text().replace(f"{self.grades}/", "").splitlines()
        return {number: text for number, text in enumerate(operations, 1) if text.split()[0] in _WRITES}


@dataclass(frozen=True)
class State:
    copy: Path
    time: datetime
    history: tuple[str, ...]
