#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""Writes the output that a student would get for each bug.

The script puts a bug into the reference, and types `./lab test STAGE --coverage`. It tries the later stages until one
fails. A bug that fails no test gets no file. Run it in a spare checkout, because it edits the references for a moment.
"""

import argparse
import re
import subprocess
import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parent.parent))

from grading.known_bugs.solutions import solution_of, write_files  # noqa: E402
from handout.labs import Lab, lab_in  # noqa: E402


def first_failure(lab: Lab, first_stage: str, seeds: int) -> str | None:
    for stage in lab.stages[lab.stages.index(first_stage):]:
        # The tool is started directly, because ./lab may follow a failure with a build for AddressSanitizer.
        command = [str(lab.root / "build/release/runner/raftlab"), "test", stage, "--coverage", "--seeds", str(seeds)]
        done = subprocess.run(["env", f'RAFTLAB_REQUEST={{"labs": ["{lab.folder}"]}}', *command], capture_output=True, text=True)
        if done.returncode == 1:
            return done.stdout
        done.check_returncode()
    return None


def output_for(bug: Path, seeds: int) -> str | None:
    lab = lab_in(bug.parent.parent.name)
    solution = solution_of(bug, lab, lab.reference())
    changed = {path: text for path, text in solution.files.items() if text != solution.base[path]}
    try:
        write_files(changed, lab.home)
        # The output quotes lines, and an odd layout would give the edit away.
        subprocess.run(["clang-format", "-i", *changed], cwd=lab.home, check=True)
        subprocess.run(["ninja", "-C", lab.root / "build/release", f"{lab.folder}_tests_covered"], check=True, capture_output=True)
        return first_failure(lab, re.findall(r"^Stage: (\w+)", bug.read_text(), re.MULTILINE)[0], seeds)
    finally:
        write_files({path: solution.base[path] for path in changed}, lab.home)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("out", type=Path, help="the folder for NAME.txt")
    parser.add_argument("bugs", type=Path, nargs="+", help="files such as LAB/known_bugs/NAME.bug; type ./lab build first")
    parser.add_argument("--seeds", type=int, default=2)
    arguments = parser.parse_args()
    arguments.out.mkdir(parents=True, exist_ok=True)
    for bug in arguments.bugs:
        try:
            output = output_for(bug.resolve(), arguments.seeds)
        except subprocess.CalledProcessError as error:
            print(bug.stem, error, flush=True)
            continue
        if output is not None:
            (arguments.out / f"{bug.stem}.txt").write_text(output)
        print(bug.stem, "passes" if output is None else "fails", flush=True)


if __name__ == "__main__":
    main()
