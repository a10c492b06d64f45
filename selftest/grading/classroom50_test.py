#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""The autograder for Classroom 50 turns the results of ./lab test into result.json."""

import json
import os
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path
from typing import Any

AUTOGRADER = Path(__file__).resolve().parents[2] / "grading/classroom50/autograder.py"
NAMES = dict.fromkeys(("CLASSROOM", "ASSIGNMENT", "SUBMISSION_TAG", "COMMIT_URL", "RELEASE_URL"), "submit/x")
TESTS = json.dumps({"tests": [{"test": "A", "verdict": "pass", "replay": ""}, {"test": "B", "verdict": "safety", "replay": "r"}]})


def result_after(script: str, mode: int = 0o755) -> Any:
    """Runs the autograder in a checkout whose ./lab is this script. Returns None without a result."""
    with tempfile.TemporaryDirectory() as folder:
        lab, result = Path(folder, "lab"), Path(folder, "result.json")
        lab.write_text(f"#!/bin/bash\n{script}\n", encoding="utf-8")
        lab.chmod(mode)
        done = subprocess.run([sys.executable, AUTOGRADER], cwd=folder, env=os.environ | NAMES, check=False)
        assert (done.returncode == 0) == result.exists()
        return json.loads(result.read_text(encoding="utf-8")) if result.exists() else None


class AutograderTest(unittest.TestCase):
    def test_each_test_has_one_point(self) -> None:
        result = result_after(f"echo '{TESTS}' >\"${{@: -1}}\"; exit 1")
        self.assertEqual((result["score"], result["max-score"]), (1, 2))
        self.assertEqual([(test["test-name"], test["passed"]) for test in result["tests"]], [("A", True), ("B", False)])

    def test_a_lab_without_its_exec_bit_is_run(self) -> None:
        self.assertEqual(result_after(f"echo '{TESTS}' >\"${{@: -1}}\"; exit 1", mode=0o644)["score"], 1)

    def test_the_students_image_has_the_programs_of_the_runner(self) -> None:
        recipe = (AUTOGRADER.parents[2] / ".devcontainer/student/Dockerfile").read_text(encoding="utf-8")
        installed = recipe.partition("apt-get install")[2].partition("&&")[0].split()
        self.assertLessEqual({"ca-certificates", "curl", "gh", "git"}, set(installed))

    def test_a_failed_build_is_no_pass(self) -> None:
        result = result_after("echo lab: the build failed >&2; exit 3")
        self.assertEqual((result["score"], result["max-score"]), (0, 1))

    def test_a_machine_without_raftlab_gives_no_points(self) -> None:
        self.assertIsNone(result_after("exit 3"))

    def test_a_fault_of_the_framework_gives_no_points(self) -> None:
        self.assertIsNone(result_after(f"echo '{TESTS}' >\"${{@: -1}}\"; exit 3"))


if __name__ == "__main__":
    unittest.main()
