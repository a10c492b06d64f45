#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""Measures how long a student with a wrong solution waits for the first report, and for the end of `./lab test`.

Each known bug goes into a finished core stage, in a student's folder without earlier results. The command runs in a
terminal, after the build. The figures are CPU seconds of the command and its descendants.
"""

import argparse
import contextlib
import os
import pty
import random
import signal
import subprocess
import sys
import tempfile
from dataclasses import dataclass
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))
from handout.labs import Files  # noqa: E402
from selftest.shortcuts.shortcut import finished  # noqa: E402
from selftest.student_folder import CORE, StudentFolder, bugs_of_first_seed  # noqa: E402

FIRST_REPORT_SECONDS = 5
TIMES_THE_REFERENCE = 2
END_OF_REPORT = b"Whole report: "
NEXT_BUILD = b"AddressSanitizer now looks"  # follows the results, and is not measured


@dataclass(frozen=True)
class Timing:
    first_report: float | None
    whole: float


def cpu_seconds(pid: int) -> float:
    """Includes the children that still run, and those that the process has waited for."""
    try:
        after_name = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
        children = Path(f"/proc/{pid}/task/{pid}/children").read_text().split()
    except OSError:  # it has just ended
        return 0
    ticks = sum(map(int, after_name[11:15]))  # utime, stime, cutime and cstime in proc(5)
    return ticks / os.sysconf("SC_CLK_TCK") + sum(cpu_seconds(int(child)) for child in children)


def measure(folder: StudentFolder, files: Files) -> Timing:
    folder.write(files)
    folder.lab("build", folder.stage)
    folder.forget_runs()
    ours, theirs = pty.openpty()
    with subprocess.Popen(["./lab", "test", "--jobs", "1"], cwd=folder.path, env=folder.environment,
                          stdin=theirs, stdout=theirs, stderr=theirs, start_new_session=True) as command:
        os.close(theirs)
        output = b""
        first_report = None
        # Linux ends the output of a terminal with an error.
        with open(ours, "rb", buffering=0) as terminal, contextlib.suppress(OSError):
            while NEXT_BUILD not in output and (part := terminal.read(1 << 16)):
                output += part
                if first_report is None and END_OF_REPORT in output:
                    first_report = cpu_seconds(command.pid)
        whole = cpu_seconds(command.pid)  # an ended process keeps its figures until somebody waits for it
        os.killpg(command.pid, signal.SIGTERM)
    return Timing(first_report, whole)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("stages", nargs="*", default=CORE, metavar="STAGE")
    parser.add_argument("--bugs", type=int, default=30, help="the size of the sample")
    parser.add_argument("--seed", type=int, default=1, help="draws the sample")
    options = parser.parse_args()
    bugs = {(stage, name): files for stage in options.stages for name, files in bugs_of_first_seed(stage).items()}
    sample = random.Random(options.seed).sample(sorted(bugs), min(options.bugs, len(bugs)))
    prompt = cheap = 0
    print(f"{'bug':52} {'first':>6} {'whole':>6} {'ratio':>6}")
    with tempfile.TemporaryDirectory() as work:
        folder = StudentFolder(Path(work))
        for stage in sorted({stage for stage, _ in sample}):
            folder.advance_to(stage)
            reference = measure(folder, finished(stage, stage)).whole
            print(f"{stage} {'the reference':49} {'':6} {reference:6.1f}", flush=True)
            for name in sorted(name for its_stage, name in sample if its_stage == stage):
                timing = measure(folder, bugs[stage, name])
                first = float("inf") if timing.first_report is None else timing.first_report
                prompt += first <= FIRST_REPORT_SECONDS
                cheap += timing.whole <= TIMES_THE_REFERENCE * reference
                print(f"{stage} {name:49} {first:6.1f} {timing.whole:6.1f} {timing.whole / reference:6.2f}", flush=True)
    print(f"Of {len(sample)} bugs, {prompt} have their first report within {FIRST_REPORT_SECONDS} s, "
          f"and {cheap} cost at most {TIMES_THE_REFERENCE} times as much as the reference.")


if __name__ == "__main__":
    main()
