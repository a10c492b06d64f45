#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""usage: steps_test.py FOLDER_OF_THE_TEST_PROGRAMS

The tables of handout/pages/steps/ fit the tests and the skeletons.
"""

import json
import re
import subprocess
import sys
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2]))

from handout.cut import skeleton_of  # noqa: E402
from handout.labs import ROOT, lab_of, load_labs  # noqa: E402

PROGRAMS = Path(sys.argv.pop(1))
LABS = load_labs()
STEPS = {path.stem: json.loads(path.read_text()) for path in sorted(ROOT.glob("handout/pages/steps/*.json"))}


def rows_of(stage, *options):
    program = PROGRAMS / f"{lab_of(stage, LABS).folder}_tests"
    return [json.loads(line) for line in subprocess.check_output([program, *options], text=True).splitlines()]


class StepsTest(unittest.TestCase):
    def test_each_core_stage_has_steps(self):
        self.assertEqual(list(STEPS), "1A 1B 2A 2B 2C 2D 3A 3B 4A 4B".split())

    def test_each_step_has_checks_that_exist_and_each_step_check_is_used(self):
        for stage, steps in STEPS.items():
            graded = {test["name"] for test in rows_of(stage, "--list") if test["stage"] == stage and not test["hidden"]}
            ungraded = {test["name"] for test in rows_of(stage, "--list", "--step-checks")
                        if test["name"].startswith(f"Step{stage}.")}
            self.assertTrue(all(step["passes"] for step in steps), stage)
            self.assertEqual({name for step in steps for name in step["passes"]} - graded, ungraded)

    def test_each_step_names_files_of_the_skeleton(self):
        for stage, steps in STEPS.items():
            skeleton = skeleton_of(lab_of(stage, LABS), stage)
            for step in steps:
                files = re.findall(r"`([\w/]+\.(?:cc|h))`", " ".join(step["text"]))
                self.assertTrue(files, step["title"])
                self.assertEqual([path for path in files if path not in skeleton], [], stage)

    def test_each_empty_function_is_in_a_step(self):
        for stage, steps in STEPS.items():
            code = "".join(text for path, text in skeleton_of(lab_of(stage, LABS), stage).items() if path.endswith(".cc"))
            empty = [name for name, body in re.findall(r"^\w[^\n(]*?(\w+)\([^{;]*\{\n(.*?)^\}", code, re.DOTALL | re.MULTILINE)
                     if re.search(rf"Your code here \([^)]*{stage}", body)]
            text = " ".join(line for step in steps for line in step["text"])
            self.assertTrue(empty or stage == "1B", stage)
            self.assertEqual([name for name in empty if f"{name}()" not in text], [], stage)


if __name__ == "__main__":
    unittest.main()
