# Part of Raftlab, under the MIT License (see LICENSE).
"""The archives of a course have its stages, its pages, and nothing hidden."""

import json
import unittest
import zipfile

from course_case import hidden_test
from repository_case import REPOSITORY, CourseInRepository


class HandoutsTest(CourseInRepository):
    def test_a_handout_has_only_the_stages_that_came_before(self):
        self.copy_example()
        self.write("tests/raft/hidden_steps.h", "// For the hidden tests.\n")
        self.write("handout/pages/3B-notes.md", "# Notes\n")
        for name in ("raft_2a_first_test", "raft_2d_later_test", "raft_2a_secret_hidden_test"):
            self.write(f"tests/raft/{name}.play", "elect n0\n")
        files = self.handout("3A")
        self.assertEqual(files["tests/course_sources.txt"], "raft/raft_2a_first_scenario_test.cc\n")
        course = json.loads(files["course.json"])
        self.assertEqual([stage["name"] for stage in course["stages"]], "1A 1B 2A 2B 2C 3A".split())
        self.assertEqual(course["stages"][3]["hidden_points"], 10)
        self.assertEqual([path for path in files if any(word in path for word in (
            "hidden", "_1c_", "_2d_", "_2e_", "1C.md", "2E.md", "3B", "raft/snapshot.cc", "kvserver/lock.cc", "course.toml"))], [])
        self.assertNotIn("EachServerAwayOnce", "".join(files.values()))
        self.assertIn("| 7 and 8 | Linearizability | [3A](3A.md) |\n| 9 | Snapshots | 2D |", files["handout/pages/weeks.md"])
        self.assertIn("Your course does not use `Raft2B.BackupWithinTerm`.", files["handout/pages/2B.md"])
        self.assertNotIn("| `Raft2B.BackupWithinTerm` |", files["handout/pages/2B.md"])
        self.assertRegex(files["handout/pages/2D.md"], r"\A# From the page of 2D\n\n### What a service may assume\n")

    def test_an_update_follows_the_order_and_the_skeleton_of_the_course(self):
        self.add_toy_lab()
        self.settle("2A = 50;0A = 50", top='skeleton = "bare"')
        files = self.handout("--update", "0A")
        plan = json.loads(files[".update/0A.json"])
        self.assertEqual((plan["stages"], plan["kind"]), (["2A", "0A"], "bare"))
        self.assertIn("Your code here", plan["skeleton"]["toy/sum.cc"])
        self.assertIn("tests/toy/toy_0a_test.cc", files)
        self.assertIn("no stage 2B; the nearest is 2A", self.release(f"--course={self.folder}", "2B", code=2))
        self.assertIn("has the bare skeleton", self.release(f"--course={self.folder}", "--skeleton=guided", "2A", code=2))

    def test_our_test_does_not_run_in_place_of_a_hidden_one_that_replaces_it(self):
        self.settle()
        self.write("known-tests.txt", "# raftlab-known-tests-1\n")
        self.write("tests/raft/raft_2a_hidden_test.cc", hidden_test("Raft2A", "SingleServer"))
        self.assertEqual(json.loads(self.handout("2A")["course.json"])["dropped"], ["Raft2A.SingleServer"])

    def test_a_course_may_leave_out_2g(self):
        self.settle("2A = 40;2B = 10;2C = 10;2D = 10;2E = 10;2F = 10;2H = 10")
        files = self.handout("2H")
        self.assertEqual([stage["name"] for stage in json.loads(files["course.json"])["stages"]][-2:], ["2F", "2H"])
        self.assertEqual({"handout/pages/2G.md", "handout/pages/2H.md"} & files.keys(), {"handout/pages/2H.md"})

    def test_a_lab_that_is_only_needed_to_compile_is_in_no_solution(self):
        self.settle("PA = 50;2A = 50")
        self.assertEqual({path.split("/")[1] for path in self.handout("--solution", "PA")}, {"README.md", "paxos"})

    def test_the_autograder_has_the_hidden_tests_and_no_reference(self):
        self.add_toy_lab()
        self.write("tests/toy/toy_hidden_test.cc", hidden_test("Toy0A", "Secret"))
        self.settle("0A = 100", points="Toy0A.Secret = 9")
        self.write("key", "a key")
        self.expect(0, "env", f"PYTHONPATH={REPOSITORY}", "python3", "-BPm", "handout", "autograder",
                    f"--course={self.folder}", "0A", "2", "10", "hidden",
                    self.folder / "key", self.work / "autograder.zip")
        with zipfile.ZipFile(self.work / "autograder.zip") as archive:
            course = json.loads(archive.read("raftlab/course.json"))
            self.assertIn(b"Secret", archive.read("raftlab/tests/toy/toy_hidden_test.cc"))
            self.assertIn(b"Your code here", archive.read("raftlab/toy/sum.cc"))
        self.assertEqual((course["points"], course["folder"]), ([{"test": "Toy0A.Secret", "points": 9}], ""))

    def test_only_the_autograder_of_a_service_has_our_raft(self):
        self.settle("2A = 25;2B = 25;2C = 25;3A = 25", top='raft = "ours"')
        self.write("key", "a key")
        for stages, solved in (("2C", []), ("3A", ["raft/election.cc"])):
            self.expect(0, "env", f"PYTHONPATH={REPOSITORY}", "python3", "-BPm", "handout", "autograder",
                        f"--course={self.folder}", stages, "2", "10", "hidden", self.folder / "key",
                        self.work / "a.zip")
            with zipfile.ZipFile(self.work / "a.zip") as archive:
                self.assertEqual(json.loads(archive.read("raftlab/course.json"))["raft"], "reference")
                self.assertEqual([path for path in ("raft/election.cc", "kvraft/kv_server.cc")
                                  if b"Your code here" not in archive.read(f"raftlab/{path}")], solved)


if __name__ == "__main__":
    unittest.main()
