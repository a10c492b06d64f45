#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""The autograder of an assignment at Classroom 50. It runs the public tests in the student's checkout, and writes result.json.

Everybody can read this file there, so it has no key, hidden test or solution. Students can change the tests in their
checkout, so its points are only feedback.
"""

import json
import os
import shutil
import subprocess
import sys
import tempfile
import time
from pathlib import Path
from typing import Any

STAGES = ["2A"]  # of the assignment
SEEDS = 5

_RESULT_CODES = (0, 1)  # of ./lab test
_BUILD_ERROR = "the build failed"  # its exit code is that of a fault of the machine


def run_tests() -> list[dict[str, Any]]:
    """Returns the tests as `./lab test --json` describes them. Empty if the code does not build."""
    # An upload through GitHub's web page, or a commit on Windows, drops the exec bit of ./lab.
    tool = ["bash", "./lab"] if Path("lab").exists() else ["raftlab"]
    with tempfile.TemporaryDirectory() as folder:
        report = Path(folder, "results.json")
        if shutil.which(tool[0]) is None:
            sys.exit(f"This machine cannot run {tool[0]}, so there are no points.")
        done = subprocess.run([*tool, "test", *STAGES, "--seeds", str(SEEDS), "--json", report],
                              check=False, stderr=subprocess.PIPE, text=True, errors="replace")
        sys.stderr.write(done.stderr)
        if done.returncode not in _RESULT_CODES and _BUILD_ERROR in done.stderr:
            return []
        if done.returncode not in _RESULT_CODES or not report.exists():
            sys.exit("The tests could not run on this machine, so there are no points.")
        tests: list[dict[str, Any]] = json.loads(report.read_text(encoding="utf-8"))["tests"]
        return tests


def row_of(name: str, passed: bool, output: str) -> dict[str, Any]:
    return {"test-name": name, "passed": passed, "score": int(passed), "max-score": 1, "output": output}


def main() -> None:
    rows = [row_of(test["test"], test["verdict"] == "pass", test["replay"]) for test in run_tests()]
    rows = rows or [row_of("build", False, "No test could run. The log of this job has the reason.")]
    # The runner of Classroom 50 adds the owner and the kind of the assignment, and takes the time from the commit.
    result = {
        "schema": "classroom50/result/v1",
        "classroom": os.environ["CLASSROOM"],
        "assignment": os.environ["ASSIGNMENT"],
        "submission": os.environ["SUBMISSION_TAG"],
        "commit": os.environ["COMMIT_URL"],
        "release": os.environ["RELEASE_URL"],
        "review": os.environ.get("REVIEW_URL") or os.environ["COMMIT_URL"],
        "datetime": time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime()),
        "score": sum(row["score"] for row in rows),
        "max-score": len(rows),
        "tests": rows,
    }
    Path("result.json").write_text(json.dumps(result, indent=1), encoding="utf-8")


if __name__ == "__main__":
    main()
