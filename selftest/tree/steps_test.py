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

from handout.cut import skeleton_of, solution_of  # noqa: E402
from handout.labs import ROOT, lab_of, load_labs  # noqa: E402
from handout.layout import matching  # noqa: E402
from handout.pieces import pieces_of  # noqa: E402
from handout.step_solution import OUR_NAMES, listing_of, pieces_by_step, pieces_of_stage  # noqa: E402

PROGRAMS = Path(sys.argv.pop(1))
LABS = load_labs()
STEPS = {path.stem: json.loads(path.read_text()) for path in matching(ROOT, "handout/pages/steps/*.json")}


def rows_of(stage, *options):
    program = PROGRAMS / f"{lab_of(stage, LABS).folder}_tests"
    return [json.loads(line) for line in subprocess.check_output([program, *options], text=True).splitlines()]


class StepsTest(unittest.TestCase):
    def test_the_core_and_the_first_electives_have_steps(self):
        self.assertEqual(list(STEPS), "1A 1B 2A 2B 2C 2D 3A 3B 4A 4B MA MB PA SA".split())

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
            self.assertTrue(empty or stage in ("1B", "MB"), stage)
            self.assertEqual([name for name in empty if f"{name}()" not in text], [], stage)

    def test_each_stub_is_introduced_once_and_each_name_exists(self):
        for stage, steps in STEPS.items():
            lab = lab_of(stage, LABS)
            skeleton = skeleton_of(lab, stage)
            given = {piece.name: piece for path, text in skeleton.items() for piece in pieces_of(path, text)
                     if piece.kind == "definition"}
            stubs = [name for name, piece in given.items() if re.search(rf"Your code here \([^)]*{stage}", piece.text)]
            introduced = [name for step in steps for name in step.get("introduces", []) if name not in skeleton]
            # A constructor may stay empty in a finished step, so it cannot show that a step is untouched.
            changed = {name for step in steps for name in step.get("changes", [])}
            optional = {name for name in changed - set(introduced) if len(set(name.split("::"))) == 1}
            self.assertCountEqual(introduced, [name for name in stubs if name not in optional], stage)
            for name in (name for step in steps for name in step.get("introduces", []) if name.endswith(".h")):
                self.assertNotIn(";", re.sub("//.*", "", skeleton[name]), "an untouched header declares nothing")
            ours = {piece.name for path, text in solution_of(lab, stage).items() for piece in pieces_of(path, text)}
            for step in steps:
                self.assertLessEqual(set(step.get("changes", [])), given.keys() | skeleton.keys(), step["title"])
            our_names = json.loads((ROOT / OUR_NAMES).read_text()).get(stage, {})
            self.assertLessEqual(our_names.keys(), {step["title"] for step in steps}, stage)
            self.assertLessEqual({name for names in our_names.values() for name in names}, ours, stage)

    def test_the_steps_of_our_solution_add_up_to_its_stage(self):
        for stage in STEPS:
            lab = lab_of(stage, LABS)
            by_step = pieces_by_step(lab, stage)
            self.assertTrue(all(by_step), stage)
            self.assertEqual({piece for pieces in by_step for piece in pieces}, set(pieces_of_stage(lab, stage)), stage)

    def test_our_solution_of_a_stage_has_no_tag_and_no_later_function(self):
        for lab in LABS:
            for at, stage in enumerate(lab.stages):
                listing = listing_of(pieces_of_stage(lab, stage))
                self.assertNotRegex(listing, rf"\[({'|'.join(lab.stages)})\]|Your code here")
                known = {piece.name for files in (solution_of(lab, stage), skeleton_of(lab, stage))
                         for path, text in files.items() for piece in pieces_of(path, text)}
                later = {piece.name for name in lab.stages[at + 1:] for piece in pieces_of_stage(lab, name)} - known
                self.assertEqual([name for name in later if "::" in name and f"{name}(" in listing], [], stage)


if __name__ == "__main__":
    unittest.main()
