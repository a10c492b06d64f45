# Part of Raftlab, under the MIT License (see LICENSE).
"""The handouts of lab S have a Raft only when they need one, and never the disk of `./lab serve`."""

import json
import sys
import tempfile
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2]))

from handout.course.load import load_course  # noqa: E402
from handout.labs import ROOT  # noqa: E402
from handout.leaks import problems_of_pages  # noqa: E402
from handout.tree import Edition, tree_of  # noqa: E402
from tools.install.package.sources import Sources  # noqa: E402

RAFT = ("raft/", "tests/raft/", "tests/oracles/")
SOLUTION = ("tools/serve/disk/", "storage/record")


def handout(stage, course=""):
    """The course is a list of ten stages."""
    sources = Sources(ROOT)
    if course:
        with tempfile.TemporaryDirectory() as folder:
            shares = "".join(f"{name} = 10\n" for name in course.split())
            Path(folder, "course.toml").write_text(f'name = "Systems"\n[stages]\n{shares}')
            sources.course = load_course(Path(folder))
    return tree_of(sources, Edition(stage))


def paths_in(files, beginnings):
    return [path for path in files if path.startswith(beginnings)]


class HandoutsTest(unittest.TestCase):
    def test_the_first_stages_have_no_raft(self):
        for stage in ("SA", "SB"):
            files = handout(stage)
            self.assertEqual(paths_in(files, RAFT + SOLUTION), [])
            self.assertEqual(json.loads(files["storage/lab.json"])["builds_on"], [])
            self.assertNotIn("raft/", files["storage/program.cc"])

    def test_the_last_stage_has_the_skeleton_of_raft(self):
        files = handout("SC")
        self.assertEqual({path for path in files if path.endswith("/lab.json")}, {"raft/lab.json", "storage/lab.json"})
        self.assertIn("Your code here", files["raft/election.cc"])
        self.assertEqual(paths_in(files, (*SOLUTION, "raft/log.cc")), [])

    def test_a_course_may_begin_with_this_lab(self):
        course = "SA SB 2A 2B 2C 2D SC 3A 3B 4A"
        self.assertEqual(paths_in(handout("SB", course), RAFT + SOLUTION), [])
        self.assertLessEqual({"raft/snapshot.cc", "tests/storage/storage_sc_raft_test.cc"}, handout("SC", course).keys())

    def test_a_course_gets_the_disk_of_serve_only_after_this_lab(self):
        course = "1A 1B 2A 2B 2C 2D 3A SA SB 3B"
        for stage in ("3A", "SB"):
            files = handout(stage, course)
            self.assertEqual(paths_in(files, SOLUTION), [])
            self.assertEqual(list(problems_of_pages(files)), [])
        self.assertIn("tools/serve/disk/format.cc", handout("3B", course))


if __name__ == "__main__":
    unittest.main()
