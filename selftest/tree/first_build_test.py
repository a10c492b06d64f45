# Part of Raftlab, under the MIT License (see LICENSE).
"""first_build_test.py BUILD: guards the cost of README's main job without a clock, by the sources that it compiles."""

import sys
import unittest
from pathlib import Path

from tools.launcher.table import read_table
from tools.upkeep.inputs import Inputs

ROOT = Path(__file__).resolve().parents[2]
BUILD = Path(sys.argv.pop(1))
# Raise this figure only for code that the main job runs. Other code belongs in a target that is built on demand.
RECORDED_LINES = 71463
TOLERANCE = 0.05

FILES = {str(path.relative_to(ROOT)) for folder in ROOT.iterdir() if folder.name not in ("build", ".git")
         for pattern in ("*.cc", "*.h") for path in folder.rglob(pattern)}


def sources_of(*targets):
    inputs = Inputs(ROOT, BUILD, FILES)
    return {path for target in targets for path in inputs.of_program(BUILD / target)}


def sources_of_main_job():
    row = read_table(ROOT).commands["grade --reference"]
    reference = {path for path in FILES if path.startswith("raft/")}  # ninja does not compile these itself
    return reference | sources_of(row.program.split()[0], *(target.format(lab="raft") for target in row.targets))


def compiled_in(sources, *folders):
    return sorted(path for path in sources if path.endswith(".cc") and path.startswith(folders))


class FirstBuildTest(unittest.TestCase):
    def test_the_main_job_stays_near_its_recorded_size(self):
        lines = sum((ROOT / path).read_bytes().count(b"\n") for path in sources_of_main_job())
        self.assertLessEqual(lines, RECORDED_LINES * (1 + TOLERANCE), "the main job has grown")
        self.assertGreaterEqual(lines, RECORDED_LINES * (1 - TOLERANCE), "it has shrunk: record the new figure")

    def test_the_main_job_builds_no_part_of_another_command(self):
        others = ("sim/variables/", "sim/isolation/", "linearizability/", "tests/play/", "grading/gradebook/")
        self.assertEqual(compiled_in(sources_of_main_job(), *others), [])

    def test_only_a_folder_with_a_service_waits_for_the_history_checker(self):
        self.assertEqual(compiled_in(sources_of("raft_for_folder"), "linearizability/"), [])
        self.assertNotEqual(compiled_in(sources_of("kvraft_for_folder"), "linearizability/"), [])

    def test_the_quick_checks_build_only_core_labs(self):
        labs = {path.split("/")[1] for path in sources_of("quick_checks")
                if path.startswith("tests/") and path.endswith("_test.cc")}
        self.assertEqual(labs - {"harness"}, {"kvserver", "raft", "kvraft", "shardkv"})


if __name__ == "__main__":
    unittest.main()
