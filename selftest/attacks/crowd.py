#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""Grades a large class with one third hostile submissions. Checks its cost, and that no honest grade changes.

  crowd.py RAFTLAB TREE WORK [SIZE]

RAFTLAB is the tool's program, TREE is the source tree, and WORK is a new folder that all users may enter. SIZE is 300
by default. The class repeats the attacks on stage 2A and the submissions of the made-up class. Each kind of honest
submission is graded again without the hostile ones: all its copies must have that grade.
"""

import importlib
import itertools
import os
import random
import re
import subprocess
import sys
import time

import attacks
import made_up

made_up_class = importlib.import_module("class")
MOST_MEMORY = 2 << 30
MOST_ON_DISK = 200 << 20


def descendants(pid):
    pids = [pid]
    for one in pids:
        try:
            with open(f"/proc/{one}/task/{one}/children", encoding="ascii") as file:
                pids += map(int, file.read().split())
        except OSError:
            pass  # the process has ended
    return pids


def memory_of(pid):
    """Returns the private memory of the process and all its descendants, in bytes."""
    pages = 0
    for one in descendants(pid):
        try:
            with open(f"/proc/{one}/statm", encoding="ascii") as file:
                _, resident, shared = map(int, file.read().split()[:3])
                pages += resident - shared
        except (OSError, ValueError):
            pass
    return pages * os.sysconf("SC_PAGESIZE")


def repeated(folder, wanted, target):
    """Fills `target` with `wanted` submissions, by repeating those of `folder`."""
    os.makedirs(target, exist_ok=True)
    names = sorted(os.listdir(folder))
    random.Random(1).shuffle(names)  # so that a small class also has some of each kind
    for number, name in enumerate(itertools.islice(itertools.cycle(names), wanted)):
        source, to = os.path.join(folder, name), os.path.join(target, f"{os.path.basename(target)}{number // len(names)}.{name}")
        # Hard links keep fifos and sparse files unchanged, and copy no data.
        subprocess.run(["cp", "-al", source, to], check=True)


def grade(raftlab, tree, folders, key, out):
    command = [raftlab, "grade", *folders, "--stages", "2A", "--seeds", "1", "--key", key, "--out", out]
    began, most = time.monotonic(), 0
    with subprocess.Popen(command, cwd=tree, stdout=subprocess.DEVNULL) as process:
        while process.poll() is None:
            most = max(most, memory_of(process.pid))
            time.sleep(0.2)
    if process.returncode not in (0, 1, 3):
        raise SystemExit(f"the grading ended with exit code {process.returncode}")
    size = sum(os.path.getsize(os.path.join(path, name)) for path, _, names in os.walk(out) for name in names)
    count = len(os.listdir(os.path.join(out, "submissions")))
    print(f"{count} submissions in {time.monotonic() - began:.0f} s: at most {most >> 20} MiB of memory, "
          f"{size >> 20} MiB in the folder", flush=True)
    return most, size


def compare_copies(crowd, alone, expected):
    """Returns the differences between the grades of the honest copies in the crowd and those of their originals."""
    def as_original(text):
        return re.sub(r"honest\d+\.", "honest0.", text)

    copies = [name for name in made_up_class.names_in(crowd) if name.startswith("honest")]
    differ = [f"{len(copies)} honest grades, not {expected}"] * (len(copies) != expected)
    for name in copies:
        copy = made_up_class.without_times(made_up_class.grade_of(crowd, name))
        original = made_up_class.without_times(made_up_class.grade_of(alone, as_original(name)))
        # A server that takes all memory meets one of two limits first, so only its points are always the same.
        keys = ["sheet"] if name.endswith("memory_hog") else original
        differ += [f"{name}: {key} differs" for key in keys if as_original(repr(copy.get(key))) != repr(original[key])]
    return differ


def main():
    raftlab, tree, work = (os.path.abspath(path) for path in sys.argv[1:4])
    size = int(sys.argv[4]) if len(sys.argv) > 4 else 300
    place = attacks.Place(os.path.join(work, "attacks"), tree)
    for row in attacks.rows_of([]):
        if row["stage"] == "2A" and not row["options"] and row["made_of"] != "reference":
            attacks.make(row, place)
    made_up_class.make(tree, os.path.join(work, "class"), [])
    hostile, honest = os.path.join(work, "hostile"), os.path.join(work, "honest")
    repeated(place.submissions, size // 3, hostile)
    repeated(os.path.join(work, "class"), size - size // 3, honest)
    made_up.write({"key": "a course key for tests, of no value"}, work)
    key = os.path.join(work, "key")
    memory, disk = grade(raftlab, tree, [honest, hostile], key, os.path.join(work, "all"))
    for name in os.listdir(honest):
        if not name.startswith("honest0."):
            os.renames(os.path.join(honest, name), os.path.join(work, "copies", name))
    grade(raftlab, tree, [honest], key, os.path.join(work, "alone"))
    differ = compare_copies(os.path.join(work, "all"), os.path.join(work, "alone"), size - size // 3)
    wrong = [f"it took {memory >> 20} MiB of memory"] * (memory > MOST_MEMORY)
    wrong += [f"the folder has {disk >> 20} MiB"] * (disk > MOST_ON_DISK)
    print("\n".join(wrong + differ) or "nobody was touched")
    return 1 if wrong or differ else 0


if __name__ == "__main__":
    sys.exit(main())
