#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""Grades a small, realistic class, and prints the wall time, the CPU time and the cores in use.

The CPU time includes the sandboxed servers, which `time` misses because they end as orphans. Each further command
or number of jobs is compared with the first, and must give the same points. Run nothing else meanwhile.
"""

import argparse
import ctypes
import json
import os
import resource
import shlex
import shutil
import subprocess
import sys
import tempfile
import time
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parents[1]
PR_SET_CHILD_SUBREAPER = 36  # from linux/prctl.h


@dataclass(frozen=True)
class Student:
    name: str
    lab: str = "raft"
    change: str = ""  # a variant or a known bug, below tests/LAB/


CLASS = (
    Student("ada"),
    Student("bob", change="variants/polling_ticker"),
    Student("eve", change="known_bugs/A12_follower_applies_with_the_next_message.bug"),
    Student("kim", lab="kvraft", change="known_bugs/K09_new_number_for_each_try.bug"),
)


@dataclass(frozen=True)
class Measurement:
    wall: float
    cpu: float
    points: dict[str, list[float]]  # of each student's stages


def write_submission(student: Student, folder: Path) -> None:
    for lab in ("kvserver", "raft", "kvraft"):
        if lab == student.lab and student.change:
            change = f"tests/{lab}/{student.change}"
            write = [sys.executable, "-Bm", "grading.known_bugs", "write", "--unchecked", lab, change, str(folder)]
            subprocess.run(write, cwd=ROOT, check=True)
        else:
            shutil.copytree(ROOT / lab, folder / lab)


def cpu_of_descendants() -> float:
    with suppress(ChildProcessError):
        while True:
            os.wait()
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def measure(command: list[str], grades: Path) -> Measurement:
    cpu_before, began = cpu_of_descendants(), time.monotonic()
    done = subprocess.run([*command, "--out", str(grades)], capture_output=True, text=True, check=False)
    wall, cpu = time.monotonic() - began, cpu_of_descendants() - cpu_before
    if done.returncode != 0:
        sys.exit(f"{done.stderr[-2000:]}\nThis command failed: {shlex.join(command)}")
    points = {}
    for path in sorted(grades.glob("submissions/*/grade.json")):
        stages = json.loads(path.read_text(encoding="utf-8"))["sheet"]["stages"]
        points[path.parent.name] = [round(stage["points"], 3) for stage in stages]
    shutil.rmtree(grades)
    return Measurement(wall, cpu, points)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("labs", nargs="*", metavar="COMMAND", default=[str(ROOT / "lab")],
                        help="the ./lab of a built checkout, or an installed raftlab (default: this checkout)")
    parser.add_argument("--stages", default="2B,3A")
    parser.add_argument("--seeds", help="default: that of each command")
    parser.add_argument("--jobs", nargs="+", default=[str(len(os.sched_getaffinity(0)))])
    options = parser.parse_args()
    if ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0) != 0:
        sys.exit("This system does not let a process adopt orphans, so the servers' CPU time is unknown.")

    with tempfile.TemporaryDirectory() as work:
        for student in CLASS:
            write_submission(student, Path(work, "class", student.name))
        Path(work, "key").write_text("5eed" * 16 + "\n", encoding="ascii")
        grade = ["grade", f"{work}/class", "--stages", options.stages, "--key", f"{work}/key"]
        grade += ["--seeds", options.seeds] if options.seeds else []
        first = None
        print("jobs  wall s  ratio   CPU s  ratio  cores  command")
        for lab in options.labs:
            for jobs in options.jobs:
                this = measure([lab, *grade, "--jobs", jobs], Path(work, "grades"))
                first = first or this
                print(f"{jobs:>4} {this.wall:7.1f} {this.wall / first.wall:6.2f} {this.cpu:7.1f} "
                      f"{this.cpu / first.cpu:6.2f} {this.cpu / this.wall:6.2f}  {lab}", flush=True)
                if this.points != first.points:
                    sys.exit(f"The points differ: {this.points}, but first {first.points}")
        print("points:", this.points)


if __name__ == "__main__":
    main()
