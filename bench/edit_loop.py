#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""Compares the cost of a student's edits with this checkout and with another Raftlab.

  bench/edit_loop.py OTHER [--rounds 3]

OTHER is a checkout with a complete release build, or the prefix of an installed package. Each Raftlab gets a student's
folder with the whole references of labs 2 and 4. The figures are the CPU seconds of `raftlab test` with all its processes: the
median over the rounds. The two take turns, because the speed of a machine changes.
"""

import argparse
import os
import resource
import statistics
import subprocess
import sys
import tempfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[1]
sys.path.insert(0, str(ROOT))

from handout.files import write_files  # noqa: E402
from handout.labs import lab_in  # noqa: E402

ONE_TEST = ["Raft2A.InitialElection", "--seed", "1"]
TEST_OF_4B = ["Shard4B.StaticShards", "--seed", "1"]
# The steps of a round: the file to edit, and the arguments of `test`. In each round, the last edit is of another source.
STEPS = {"no edit": ("", ONE_TEST),
         "edit of a source": ("raft/election.cc", ONE_TEST),
         "edit of raft.h": ("raft/raft.h", ONE_TEST),
         "then that source again": ("raft/election.cc", ONE_TEST),
         "then another source": ("raft/{other}.cc", ONE_TEST),
         "all of 2B, no edit": ("", ["2B"]),
         "4B after those edits": ("", TEST_OF_4B),
         "4B, edit of a source": ("shardkv/shard_server.cc", TEST_OF_4B),
         "all of 4B, no edit": ("", ["4B", "--all"])}
OTHER_SOURCES = ("replication", "commit", "snapshot", "raft")


def children_seconds() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


class Student:
    def __init__(self, raftlab: Path, work: Path) -> None:
        self._folder = work / "my-raft"
        self._environment = os.environ | {"XDG_CACHE_HOME": str(work / "cache"), "LAB_NO_PRACTICE": "1"}
        self._command = raftlab / "bin/raftlab"
        if not self._command.exists():
            self._command = work / "prefix/bin/raftlab"
            for component in ("raftlab", "student"):
                self._run(raftlab, "cmake", "--install", "build/release", "--prefix", work / "prefix", "--component", component)
        self._run(raftlab, self._command, "start", "2H", self._folder)
        self._run(self._folder, self._command, "next", "4B")
        write_files(self._folder, lab_in("raft").reference() | lab_in("shardkv").reference())
        self._edits = 0

    def seconds_of(self, edited: str, words: list[str]) -> float:
        if edited:
            self._edits += 1
            with open(self._folder / edited, "a", encoding="utf-8") as file:
                file.write(f"// Edit {self._edits}.\n")
        before = children_seconds()
        self._run(self._folder, self._command, "test", *words)
        return children_seconds() - before

    def _run(self, folder: Path, *words: str | Path) -> None:
        done = subprocess.run(words, cwd=folder, env=self._environment, stdin=subprocess.DEVNULL, capture_output=True,
                              text=True, check=False)
        if done.returncode != 0:
            sys.exit(f"{' '.join(map(str, words))} has failed:\n{done.stdout}{done.stderr}")


def print_row(step: str, ours: float, theirs: float) -> None:
    print(f"{step:24}{ours:8.2f}{theirs:8.2f}{ours / theirs:8.2f}", flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("other", type=Path)
    parser.add_argument("--rounds", type=int, default=3)
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as work:
        students = [Student(ROOT, Path(work, "this")), Student(options.other.resolve(), Path(work, "other"))]
        print(f"{'':24}{'this':>8}{'other':>8}{'ratio':>8}")
        print_row("first build", *(student.seconds_of("", ONE_TEST) for student in students))
        seconds: dict[str, tuple[list[float], list[float]]] = {step: ([], []) for step in STEPS}
        for number in range(options.rounds):
            for step, (edited, words) in STEPS.items():
                path = edited.format(other=OTHER_SOURCES[number % len(OTHER_SOURCES)])
                for student, figures in zip(students, seconds[step]):
                    figures.append(student.seconds_of(path, words))
        for step, (ours, theirs) in seconds.items():
            print_row(step, statistics.median(ours), statistics.median(theirs))


if __name__ == "__main__":
    main()
