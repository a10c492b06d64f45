#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""Records the last screen of `./lab test` for unfinished solutions, and the CPU time from an edit to that screen.

states.tar.xz has 21 snapshots of one Raft that a model wrote from the lab pages, most of them with several bugs.
The letter of a state's name is its stage: b3 belongs to 2B. To judge the reports, give a reader only OUT/NAME/, which
has the code and screen.txt, and ask whether the screen names the faulty function or variable of its failure.
"""

import argparse
import contextlib
import fcntl
import json
import os
import pty
import re
import shutil
import signal
import statistics
import struct
import subprocess
import sys
import tarfile
import tempfile
import termios
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))

from first_report import NEXT_BUILD, cpu_seconds  # noqa: E402
from handout.labs import ROOT  # noqa: E402

ROWS, COLUMNS = 35, 100
ESCAPE = re.compile(r"\x1b\[[0-9;?]*[A-Za-z]|\x1b\]8;.*?(\x07|\x1b\\)")  # colours, and the compiler's links


def last_screen(output: bytes) -> str:
    """Returns the rows that stay visible above the prompt. A carriage return overwrites its line."""
    text = ESCAPE.sub("", output.decode(errors="replace")).rstrip()
    lines = [line.rstrip("\r").rpartition("\r")[2] for line in text.split("\n")]
    rows = [line[start:start + COLUMNS] for line in lines for start in range(0, len(line) or 1, COLUMNS)]
    return "\n".join(rows[1 - ROWS:]) + "\n"


def test_in_terminal(folder: Path) -> tuple[str, float]:
    """Returns the last screen and the CPU seconds, which include the build."""
    ours, theirs = pty.openpty()
    fcntl.ioctl(theirs, termios.TIOCSWINSZ, struct.pack("HHHH", ROWS, COLUMNS, 0, 0))
    with subprocess.Popen(["./lab", "test", "--jobs", "1"], cwd=folder, stdin=theirs, stdout=theirs, stderr=theirs,
                          start_new_session=True) as command:
        os.close(theirs)
        output = b""
        # Linux ends the output of a terminal with an error.
        with open(ours, "rb", buffering=0) as terminal, contextlib.suppress(OSError):
            while NEXT_BUILD not in output and (part := terminal.read(1 << 16)):
                output += part
        seconds = cpu_seconds(command.pid)
        os.killpg(command.pid, signal.SIGTERM)
    return last_screen(output), seconds


def measure(raftlab: Path, state: Path, work: Path) -> tuple[str, float]:
    stage = f"2{state.name[0].upper()}"
    folder = work / stage
    if not folder.exists():  # a folder's first build is no part of the time after an edit
        work.mkdir(exist_ok=True)
        subprocess.run([raftlab, "start", stage, folder], check=True, stdin=subprocess.DEVNULL, capture_output=True)
        subprocess.run(["./lab", "test", "Raft2A.InitialElection", "--seed", "1"], cwd=folder, capture_output=True)
    for source in [*state.glob("*.h"), *state.glob("*.cc")]:
        target = folder / "raft" / source.name
        if not target.exists() or target.read_bytes() != source.read_bytes():
            shutil.copyfile(source, target)
    # No state is an arrival at a step, which would show the task in place of the failure (tools/runner/guide/step_progress.h).
    (folder / ".raftlab").mkdir(exist_ok=True)
    steps = json.loads((ROOT / f"handout/pages/steps/{stage}.json").read_text(encoding="utf-8"))
    (folder / f".raftlab/arrival-{stage}").write_text(f"{len(steps) + 1} -\n", encoding="utf-8")
    for memory in (f"passed-{stage}.json", "last.json"):  # nor has its step passed before
        (folder / ".raftlab" / memory).unlink(missing_ok=True)
    return test_in_terminal(folder)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("out", type=Path, help="the folder for the states and their screens")
    parser.add_argument("states", nargs="*", metavar="NAME", help="only these states")
    parser.add_argument("--raftlab", type=Path, default=ROOT / "lab", help="an installed raftlab, or a clone's lab")
    parser.add_argument("--against", type=Path, help="also time this command of another release, state by state")
    options = parser.parse_args()
    with tarfile.open(ROOT / "bench/states.tar.xz") as archive:
        known = sorted((item.name for item in archive if item.isdir()), key=lambda name: (name[0], int(name[1:])))
        if unknown := set(options.states) - set(known):
            parser.error(f"there is no state {min(unknown)}; the states are {', '.join(known)}")
        archive.extractall(options.out)

    ours, theirs = [], []
    with tempfile.TemporaryDirectory() as work:
        os.chmod(work, 0o755)  # for the sandbox of isolated servers
        os.environ.update(XDG_CACHE_HOME=f"{work}/cache", LAB_NO_INSTALL="1", TERM="xterm")
        for name in options.states or known:
            screen, seconds = measure(options.raftlab.absolute(), options.out / name, Path(work, "ours"))
            (options.out / name / "screen.txt").write_text(screen, encoding="utf-8")
            ours.append(seconds)
            if options.against:
                theirs.append(measure(options.against.absolute(), options.out / name, Path(work, "theirs"))[1])
            print(f"{name:4} {seconds:6.1f}", f"against {theirs[-1]:6.1f}" if theirs else "", flush=True)
    print(f"CPU seconds: median {statistics.median(ours):.1f}, maximum {max(ours):.1f}")
    if theirs:
        print(f"ratios: median {statistics.median(ours) / statistics.median(theirs):.2f}, "
              f"maximum {max(ours) / max(theirs):.2f}")


if __name__ == "__main__":
    main()
