#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""Compares the commands that people wait for, in this commit and in another one.

Each commit gets a fresh clone, and the two take turns. The figures are CPU seconds of the whole machine, because a sandbox
hides the time of its processes. So run nothing else meanwhile, and install the packages before.
"""

import argparse
import os
import re
import subprocess
import sys
import tempfile
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parents[1]
GRADED = ("2A", "2B", "2C", "2D", "3A", "3B", "4A", "4B")


@dataclass(frozen=True)
class Wait:
    command: str  # {first} and {tests} stand for the commands in the commit's README
    before: str = "true"  # not measured


def waits_with(seeds: int) -> dict[str, Wait]:
    grade = "./lab grade class --stages {} --seeds 1..{} --out grades-{}"
    submit = "mkdir -p class/ada && cp -r raft kvraft shardkv class/ada/"
    return {
        "first": Wait("{first}"),
        "selftest": Wait("{tests}", before="{first}"),
        "handout": Wait("cd handout-2A && ./lab build 2A", before="python3 -m handout tree . 2A handout-2A"),
        **{stage: Wait(f"./lab test {stage}", before=f"./lab build {stage}") for stage in ("3A", "4B")},
        **{f"grade-{stage}": Wait(grade.format(stage, seeds, stage), before=f"{submit} && ./lab build --isolated {stage} && "
                                  "ninja -C build/release raftlab_staff $(for m in */lab.json; do echo ${{m%/*}}_{{tests,judge,server}}; done)")
           for stage in GRADED},
    }


def machine_seconds() -> float:
    user, nice, system, _idle, _waiting, interrupts, soft_interrupts = map(int, Path("/proc/stat").read_text().split()[1:8])
    return (user + nice + system + interrupts + soft_interrupts) / os.sysconf("SC_CLK_TCK")


def type_in(clone: Path, line: str) -> None:
    readme = (clone / "README.md").read_text(encoding="utf-8")
    first, tests = (re.findall(rf"^\./lab {name}[^#\n]*", readme, re.MULTILINE)[0] for name in ("grade", "selftest"))
    done = subprocess.run(["bash", "-c", line.format(first=first, tests=tests)], cwd=clone, check=False, text=True,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT, env=os.environ | {"CCACHE_DISABLE": "1"})
    if done.returncode != 0:
        sys.exit(f"{done.stdout[-2000:]}\nThis command has failed in {clone}: {line}")


def measure(clone: Path, wait: Wait) -> float:
    type_in(clone, wait.before)
    before = machine_seconds()
    type_in(clone, wait.command)
    return machine_seconds() - before


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("other", metavar="COMMIT")
    parser.add_argument("names", nargs="*", metavar="WAIT", help=f"{', '.join(waits_with(1))} (default all)")
    parser.add_argument("--seeds", type=int, default=20, help="of the grader")
    options = parser.parse_args()
    waits = waits_with(options.seeds)
    if unknown := set(options.names) - waits.keys():
        parser.error(f"there is no wait called {min(unknown)}")
    with tempfile.TemporaryDirectory() as folder:
        os.chmod(folder, 0o755)  # for the grader's sandbox
        clones = {Path(folder, "other"): options.other, Path(folder, "this"): "HEAD"}
        for clone, commit in clones.items():
            subprocess.run(["git", "clone", "--quiet", ROOT, clone], check=True)
            subprocess.run(["git", "-C", clone, "checkout", "--quiet", commit], check=True)
        print(f"{'CPU seconds':12} {'other':>7} {'this':>7} {'ratio':>6}")
        for name, wait in waits.items():
            if name in (options.names or waits):
                theirs, ours = (measure(clone, wait) for clone in clones)
                print(f"{name:12} {theirs:7.1f} {ours:7.1f} {ours / theirs:6.2f}", flush=True)


if __name__ == "__main__":
    main()
