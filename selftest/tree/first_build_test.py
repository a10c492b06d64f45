# Part of Raftlab, under the MIT License (see LICENSE).
"""first_build_test.py BUILD: README's commands, and a student's first test, compile no part that they do not run."""

import sys
import unittest
from pathlib import Path

from tools.launcher.table import read_table
from tools.upkeep.inputs import Inputs

ROOT = Path(__file__).resolve().parents[2]
BUILD = Path(sys.argv.pop(1))

FILES = {str(path.relative_to(ROOT)) for folder in ROOT.iterdir() if folder.name not in ("build", ".git")
         for pattern in ("*.cc", "*.h") for path in folder.rglob(pattern)}


def sources_of(*targets):
    inputs = Inputs(ROOT, BUILD, FILES)
    return {path for target in targets for path in inputs.of_program(BUILD / target)}


def sources_of_main_job():
    row = read_table(ROOT).commands["grade --reference"]
    return sources_of(row.program.split()[0], *(target.format(lab="raft") for target in row.targets))


def compiled_in(sources, *folders):
    return sorted(path for path in sources if path.endswith(".cc") and path.startswith(folders))


class FirstBuildTest(unittest.TestCase):
    def test_the_main_job_builds_no_part_of_another_command(self):
        others = ("sim/variables/", "sim/isolation/", "linearizability/", "tests/play/", "grading/gradebook/")
        sources = sources_of_main_job()
        self.assertNotEqual(compiled_in(sources, "tests/raft/"), [])
        self.assertEqual(compiled_in(sources, *others), [])

    def test_only_a_folder_with_a_service_waits_for_the_history_checker(self):
        self.assertEqual(compiled_in(sources_of("raft_for_folder"), "linearizability/"), [])
        self.assertNotEqual(compiled_in(sources_of("kvraft_for_folder"), "linearizability/"), [])

    def test_the_quick_checks_build_only_core_labs(self):
        labs = {path.split("/")[1] for path in sources_of("quick_checks")
                if path.startswith("tests/") and path.endswith("_test.cc")}
        self.assertEqual(labs - {"harness"}, {"kvserver", "raft", "kvraft", "shardkv"})


if __name__ == "__main__":
    unittest.main()
