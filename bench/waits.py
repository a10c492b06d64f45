#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""Compares the commands that people wait for, in this checkout and in another one.

A first build gets a fresh clone of each. The figures are CPU seconds of the whole machine, because a sandbox hides the time of its
processes. So run nothing else meanwhile, and install the packages before.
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
GRADED = ("1A", "1B", "2A", "2B", "2C", "2D", "3A", "3B", "4A", "4B")


@dataclass(frozen=True)
class Wait:
    command: str  # {first} and {tests} stand for the commands in the checkout's README, and $work for an empty folder
    before: str = "true"  # not measured
    is_fresh: bool = False


def grading(*commands: str, change: str = "") -> Wait:
    """Each command grades these stages of the reference into one folder. `change` is a variant of its Raft."""
    submit = "mkdir -p $work/class/ada && cp -r kvserver raft kvraft shardkv $work/class/ada"
    if change:
        submit = f"mkdir $work/class && python3 -Bm grading.known_bugs write --unchecked raft tests/raft/{change} $work/class/ada"
    return Wait(" && ".join(f"./lab grade $work/class --stages {stages} --out $work/grades" for stages in commands),
                before=f"{submit} && ./lab build --staff --isolated 1 2 3 4")


WAITS = {
    "first": Wait("{first}", is_fresh=True),
    "selftest": Wait("{tests}", before="{first}", is_fresh=True),
    # The skeleton fails its tests, which is exit code 1.
    "folder": Wait("cd $work/my && { ./lab test 2A; [ $? = 1 ]; }", before="./lab start 2A $work/my", is_fresh=True),
    "handout": Wait("$work/handout/lab build 2A", before="python3 -Bm handout tree . 2A $work/handout"),
    **{stage: Wait(f"./lab test {stage} --all", before=f"./lab build {stage}") for stage in ("3A", "4B")},
    "semester": grading(*GRADED),
    "polling": grading("2A", "2B", "2C", "2D", change="variants/polling_ticker"),
}


def machine_seconds() -> float:
    user, nice, system, _idle, _waiting, interrupts, soft_interrupts = map(int, Path("/proc/stat").read_text().split()[1:8])
    return (user + nice + system + interrupts + soft_interrupts) / os.sysconf("SC_CLK_TCK")


def type_in(checkout: Path, line: str, work: str) -> None:
    readme = (checkout / "README.md").read_text(encoding="utf-8")
    first, tests = (re.findall(rf"^\./lab {name}[^#\n]*", readme, re.MULTILINE)[0] for name in ("grade", "selftest"))
    done = subprocess.run(["bash", "-c", line.format(first=first, tests=tests)], cwd=checkout, check=False, text=True,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT, env=os.environ | {"CCACHE_DISABLE": "1", "work": work})
    if done.returncode != 0:
        sys.exit(f"{done.stdout[-2000:]}\nThis command has failed in {checkout}: {line}")


def measure(checkout: Path, wait: Wait) -> float:
    with tempfile.TemporaryDirectory() as work:
        os.chmod(work, 0o755)  # for the grader's sandbox
        if wait.is_fresh:
            type_in(checkout, "git clone --quiet . $work/clone", work)
            checkout = Path(work, "clone")
        type_in(checkout, wait.before, work)
        before = machine_seconds()
        type_in(checkout, wait.command, work)
        return machine_seconds() - before


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("other", type=Path, metavar="OTHER", help="the root of the other checkout")
    parser.add_argument("names", nargs="*", metavar="WAIT", help=f"{', '.join(WAITS)} (default all)")
    options = parser.parse_args()
    if unknown := set(options.names) - WAITS.keys():
        parser.error(f"there is no wait called {min(unknown)}")
    print(f"{'CPU seconds':12} {'other':>7} {'this':>7} {'ratio':>6}")
    for name in options.names or WAITS:
        theirs, ours = (measure(checkout, WAITS[name]) for checkout in (options.other.resolve(), ROOT))
        print(f"{name:12} {theirs:7.1f} {ours:7.1f} {ours / theirs:6.2f}", flush=True)


if __name__ == "__main__":
    main()
