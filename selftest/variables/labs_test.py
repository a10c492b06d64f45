#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""The servers and clerks of each lab have variables, and the pictures for the public have none."""

import os
import subprocess
import tempfile
import unittest
from pathlib import Path

from handout.labs import load_labs
from handout.manual.runs import data_of, program_of
from handout.site.leaks import has_variables

BUILD = Path(os.environ["RAFTLAB_BUILD"])
LABS = load_labs()
# For each test: the beginning of a field's path, and the folder of a line that changes such a field.
ROOTS = {
    "Lock1C.OneClient": [("", "kvserver/server")],
    "Raft2D.FreesMemory": [("commit_index_", "raft/")],  # this test counts the bytes of the heap
    "Kv3B.SnapshotRPC": [("raft.", "raft/"), ("server.", "kvraft/"), ("clerk.", "kvraft/")],
    "Shard4C.TwoGroups": [("raft.", "raft/"), ("server.", "shardkv/"), ("clerk.", "shardkv/")],
    "Coord5D.Lock": [("server.", "coord/"), ("clerk.", "coord/"), ("lock.", "coord/")],
    "JobMA.OneWorker": [("", "mapreduce/")],
    "PaxosPA.OneProposer": [("", "paxos/")],
    "LogSA.Reopen": [("wal.", "storage/")],
}


class LabsTest(unittest.TestCase):
    def output(self, *command, code=0):
        done = subprocess.run(command, text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False)
        self.assertEqual(done.returncode, code, done.stdout[-1000:])
        self.assertNotIn("gives a different run", done.stdout[-1000:])
        return done.stdout

    def replay(self, test, *words):
        return self.output(*program_of(BUILD, LABS, test), "--replay", test, "--seed", "1", *words)

    def tool(self, *words, code=0):
        return self.output("env", 'RAFTLAB_REQUEST={"labs": ["raft"]}', BUILD / "runner/raftlab", "replay", *words, code=code)

    def test_each_root_has_changes_with_lines(self):
        for test, roots in ROOTS.items():
            with self.subTest(test):
                lines = self.replay(test, "--var", "_").splitlines()
                for path, folder in roots:
                    self.assertTrue(any(line.startswith(f"  {path}") and f" ({folder}" in line for line in lines), path)

    def test_the_commands_of_a_service_are_decoded(self):
        shown = self.replay("Kv3B.SnapshotRPC", "--var", "entries", "--node", "0", "--until", "1")
        self.assertRegex(shown, r"command: \w+\{kind: kPut")

    def test_each_change_has_its_cause(self):
        # Quotes raft: `role_`, `commit_index_`, `last_applied_`, `kFollower`, `kCandidate`, `kLeader`
        shown = self.tool("Raft2B.BasicAgree", "--seed", "1", "--var", "role_,commit_index_", "--var", "last_applied_")
        for pattern in (r'on the timer of "election timer"\n  role_: kFollower -> kCandidate +\w+ \(raft/election\.cc',
                        r"on the reply to RequestVote #\d+ from n\d\n  role_: kCandidate -> kLeader",
                        r"on AppendEntries #\d+ from n\d\n  commit_index_: 0 -> 1",
                        r'in "applier", after AppendEntries #\d+ from n\d\n  last_applied_: 0 -> 1'):
            self.assertRegex(shown, pattern)

    def test_a_slow_save_is_no_cause(self):
        shown = self.replay("Raft2C.Swarm", "--var", "commit_index_,role_")
        self.assertIn("on AppendEntries", shown)
        self.assertFalse('timer of "Raft.' in shown)

    def test_the_time_of_the_state_is_optional(self):
        run = ["Raft2B.BasicAgree", "--seed", "1", "--node", "n1"]
        self.assertIn("commit_index_ = 3 ", self.tool(*run, "--state"))
        self.assertIn("commit_index_ = 3 ", self.tool("--state", *run))
        self.assertIn("commit_index_ = 0 ", self.tool("--state", "0.1s", *run))
        self.assertIn("a time is in virtual seconds", self.tool(*run, "--state", "soon", code=2))
        self.assertIn("cannot look into isolated servers", self.tool(*run, "--state", "--isolated", code=2))

    def test_only_the_students_own_picture_has_variables(self):
        with tempfile.NamedTemporaryFile("r", encoding="utf-8") as page:
            self.tool("Raft2B.BasicAgree", "--seed", "1", "--html", page.name)
            self.assertTrue(has_variables(data_of(page.read())))
        with tempfile.NamedTemporaryFile("r", encoding="utf-8") as page:
            self.replay("Raft2B.BasicAgree", "--html", page.name)  # as the site and the exercises do
            data = data_of(page.read())
            self.assertIn("AppendEntries", data)
            self.assertFalse(has_variables(data) or "commit_index_" in data)


if __name__ == "__main__":
    unittest.main()
