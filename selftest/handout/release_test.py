#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""The contents of released archives, and the mistakes that a release finds without a build."""

import json
import os
import re
import shutil
import tempfile
import unittest
from pathlib import Path

from handout.commit import Commit
from handout.cut import solution_of
from handout.labs import lab_in, load_labs, stages_of
from handout.leaks import problems_of_pages, solution_lines
from handout.tree import Edition, tree_of
from repository import (HIDDEN_TEST, REPOSITORY, STUDENT, WORK, RepositoryCase, append, commit, git,
                        write_toy_in_one_source)


class ReleaseTest(RepositoryCase):
    def assert_paths(self, files, has, lacks):
        self.assertEqual([path for path in has.split() if path not in files], [])
        self.assertEqual([path for path in files if path.startswith(tuple(lacks.split()))], [])

    def assert_formatted(self):
        if shutil.which("clang-format-14"):
            self.unpack(fresh=True)
            skeleton = [path for lab in load_labs(STUDENT) for path in lab.solution_in(STUDENT / lab.folder)]
            self.expect(0, "clang-format-14", "--dry-run", "-Werror", *skeleton, cwd=STUDENT)

    def test_a_new_lab_consists_of_new_files(self):
        files = self.released("--without-explain", "0A")
        self.assert_paths(files, "lab toy/sum.cc toy/program.cc tests/toy/toy_0a_test.cc handout/pages/0A.md",
                          "raft/ tests/explain/ tests/oracles/")
        self.assertNotRegex(files["README.md"] + files[".vscode/tasks.json"] + files[".vscode/launch.json"], "2A|raft/")
        self.unpack(fresh=True)
        self.assertNotIn("lab explain", files["README.md"] + self.lab("--help"))

    def test_handout_of_2a(self):
        for untracked in ("notes.txt", "raft/notes.cc", "handout/skeletons/raft/notes.cc"):
            (REPOSITORY / untracked).write_text("mine\n")
        files = self.released("2A")
        self.assert_paths(
            files, "README.md lab raft/raft.cc raft/raft.h tests/explain/explain.cc tests/raft/2a/raft_2a_test.cc "
            ".vscode/launch.json .devcontainer/devcontainer.json .clang-format tests/raft/costs.csv docs/world.md docs/points.md",
            "tests/raft/2b/ tests/raft/raft_2b tests/raft/raft_2a_hidden tests/raft/known_bugs tests/raft/variants grading/ selftest/ "
            "handout/skeletons handout/release handout/pages/2B ARCHITECTURE.md docs/grading docs/sandbox notes raft/notes kvraft/ tests/kvraft/")
        self.assertNotRegex("".join(files.values()), r"(?im)^#if LAB_SOLUTION|SecretBallot|selftest|clang-tidy|persistent_\.")
        self.assertNotIn("2B", files["raft/lab.json"] + files["tests/raft/costs.csv"] + files[".vscode/tasks.json"])
        skeleton = "".join(text for path, text in files.items()
                           if path.startswith("raft/") and path not in files["MANIFEST.sha256"])
        self.assertNotRegex(skeleton + files["handout/received.json"], r"MergeEntries|Persist\b|InstallSnapshot|PreVote")
        self.assertNotIn("raft/raft.cc", files["MANIFEST.sha256"])
        self.assertIn("raft/program.cc", files["MANIFEST.sha256"])
        self.unpack(fresh=True)
        self.expect(0, "sha256sum", "--check", "--quiet", "MANIFEST.sha256", cwd=STUDENT)
        version = self.lab("--version").strip()
        self.assertRegex(version, r"^Raftlab \d+\.\d+\.\d+$")
        self.assertIn(version, files["README.md"])
        self.assertIn(version, files["MANIFEST.sha256"])
        self.assertNotRegex(self.lab("--help"), "grade|release")
        self.assert_formatted()

    def test_a_release_says_how_to_unpack_without_a_mess(self):
        command = self.release("--no-verify", "1A", out="a handout.tar.gz").rpartition("a new one: ")[2]
        place = Path(self.enterContext(tempfile.TemporaryDirectory()))
        shutil.move(WORK / "a handout.tar.gz", place)
        self.expect(0, "sh", "-ec", f"{command.strip()} && ./lab --version", cwd=place)
        self.assertEqual({path.name for path in place.iterdir()}, {"a handout.tar.gz", "my-labs"})

    def test_a_later_handout_has_the_earlier_labs(self):
        self.assert_paths(self.released("4A"),
                          "tests/raft/2d/raft_2d_test.cc tests/kvraft/kv_3b_test.cc kvraft/kv_server.cc "
                          "tests/shardkv/4a/shard_4a_test.cc shardkv/config.cc shardkv/ctrl_server.cc tools/serve/labs/raft.cc",
                          "tests/shardkv/4b/ tests/shardkv/shard_4b shardkv/shard_server selftest/ coord/ tools/serve/labs/coord")
        self.assert_formatted()

    def test_mapreduce_comes_alone(self):
        today = Commit(REPOSITORY)
        self.assert_paths(tree_of(today, Edition("MA")), "mapreduce/worker.cc tests/mapreduce/job_ma_test.cc tools/wordcount/main.cc",
                          "raft/ kvserver/ tests/raft/ tests/oracles/ tools/serve/ tests/mapreduce/job_mb tests/mapreduce/known_bugs")
        self.assert_paths(tree_of(today, Edition("PA")), "paxos/paxos.cc", "mapreduce/ tests/mapreduce/ tools/wordcount/")

    def test_each_page_fits_the_handout_of_its_stage(self):
        today = Commit(REPOSITORY)
        editions = [Edition(stage, kind) for stage in stages_of(today.labs) for kind in ("guided", "bare")]
        self.assertEqual({problem: edition for edition in editions[::-1]
                          for problem in problems_of_pages(tree_of(today, edition))}, {})

    def test_solution_into_a_pipe_leaves_the_pipe(self):
        pipe = Path(self.enterContext(tempfile.TemporaryDirectory()), "pipe")
        os.mkfifo(pipe)
        with open(os.open(pipe, os.O_RDONLY | os.O_NONBLOCK), "rb") as reader:  # the small archive fits into its buffer
            self.expect(0, REPOSITORY / "lab", "release", "--solution", "1A", "--no-verify", "--out", pipe)
            self.assertTrue(pipe.is_fifo())
            self.assertEqual(reader.read(2), b"\x1f\x8b")

    def test_the_same_commit_gives_the_same_bytes(self):
        self.release("--no-verify", "--update", "2B")
        git("clone", "--quiet", ".", "build/a clone")
        self.expect(0, REPOSITORY / "build/a clone/lab", "release", "--no-verify", "--update", "2B",
                    "--out", "again.tar.gz")
        self.assertTrue((WORK / "again.tar.gz").read_bytes() == (WORK / "made.tar.gz").read_bytes())

    def test_bare_skeleton(self):
        self.assertIn("1A has no bare skeleton", self.release("--skeleton", "bare", "1A", code=1))
        files = self.released("--skeleton", "bare", "4B", out="bare.tar.gz")
        # A failure's screen may name our function, before its place.
        guided = r"\b(StepDown|ApplyCommitted)\b(?! \(raft/)|## Hints|Your code here \([^)]*\)\. "
        self.assertEqual([path for path, text in files.items() if re.search(guided, text)
                          and re.match("raft/|kvraft/|tests/|handout/pages/[2-4]", path)], [])
        shutil.copy(WORK / "bare.tar.gz", WORK / "made.tar.gz")
        self.assert_formatted()
        update = self.released("--update", "--previous", "bare.tar.gz", "4C")
        self.assertEqual(json.loads(update[".update/4C.json"])["kind"], "bare")
        self.assertNotRegex(update["handout/pages/2B.md"], "Hints|## Step")

    def test_an_update_has_no_path_that_students_edit(self):
        files = self.released("--update", "3A")
        labs = Commit(REPOSITORY).labs
        self.assertEqual([path for path in files if any(lab.is_solution(path) for lab in labs)], [])
        self.assert_paths(files, "lab kvraft/program.cc .update/3A.json",
                          "handout/received.json README.md .gitignore .vscode/settings.json")
        (WORK / "none.tar.gz").write_text("no archive\n")
        self.assertIn("is not a handout", self.release("--update", "--previous", "none.tar.gz", "2B", code=1))

    def test_solution(self):
        files = self.released("--solution", "2B")
        self.assertEqual(sorted(files), sorted(f"solution-2B/{path}" for path in [
            "README.md", *solution_of(lab_in("raft", REPOSITORY), "2B")]))
        # Quotes raft: `MergeEntries(args)`, `StartPreVote`, `StepDown`, `ApplyCommitted`, `persistent_`
        self.assertIn("MergeEntries(args)", "".join(files.values()))
        self.assertNotRegex("".join(files.values()), r"\bLAB_|  Persist\(|InstallSnapshotArgs args|persister_->Save")

    def test_a_lab_in_one_source(self):
        wanted = [self.released("0A")["toy/sum.cc"], self.released("--solution", "0A")["solution-0A/toy/sum.cc"]]
        write_toy_in_one_source()
        files = self.released("0A")
        self.assertEqual([files["toy/sum.cc"], self.released("--solution", "0A")["solution-0A/toy/sum.cc"]], wanted)
        self.assertEqual(json.loads(files["toy/lab.json"])["given"], ["program.cc", "sum.h"])

    def test_a_line_of_the_solution_is_refused(self):
        line, place = next(item for item in solution_lines(Commit(REPOSITORY).labs).items() if "voted_for = " in item[0])
        number = append(REPOSITORY / "handout/student_README.md", f"   //  {line}")
        self.assert_refused(f"README.md:{number} has a line of the solution: {line} ({place})")

    def test_mistakes_in_files_are_refused_with_their_place(self):
        readme = "handout/student_README.md"
        mistakes = [
            ("sim/world/world.h", "// #if LAB_SOLUTION", "world.h:@ has a marker for staff-only text"),
            ("sim/CMakeLists.txt", "# LAB_STAFF begin", "CMakeLists.txt has no LAB_STAFF end for the begin in line @"),
            ("labrpc/labrpc.cc", "#if LAB_SOLUTION\n#endif", "labrpc/labrpc.cc holds a part of the solution"),
            ("tests/toy/toy_0a_secret_test.cc", HIDDEN_TEST, "toy_0a_secret_test.cc:2 names a hidden test"),
            (readme, "Beware of Raft2A.SecretBallot.", "README.md:@ names a hidden test: Beware"),
            (readme, "[Next](9Z.md#hints), [paper](https://raft.github.io)", "README.md:@ links to 9Z.md#hints, which"),
            (readme, "Call `Raft::NoSuchFunction()`.", "README.md:@ names a function that is not in this handout"),
            ("sim/world/world.h", f"// see {REPOSITORY}/raft", "world.h:@ contains a local path: // see"),
            ("sim/blob.bin", "a\0b", "sim/blob.bin is not plain text"),
            ("toy/sum.txx", "int answer;", "toy/sum.txx may be a part of the solution"),
            ("handout/skeletons/toy/sum.cc", "int x;  // [0B]", "skeletons/toy/sum.cc:@: the tag [0B] names no stage"),
        ]
        for path, text, sentence in mistakes:
            with self.subTest(sentence):
                self.assert_refused(sentence.replace("@", str(append(REPOSITORY / path, text))))
        (REPOSITORY / "sim/link.h").symlink_to("world.h")
        self.assert_refused("sim/link.h is not a plain file")
        shutil.rmtree(REPOSITORY / "handout/skeletons/toy")
        self.assert_refused("toy/ has no skeleton")
        append(REPOSITORY / "raft/raft.cc", "// StartPreVote is simple.")
        self.assert_refused("mentions StartPreVote, which comes later", "--solution", "2B")

    def assert_refused(self, sentence, *words):
        commit()
        try:
            self.assertIn(sentence, self.release("--no-verify", *(words or ["0A"]), code=1))
        finally:
            self.tearDown()

    def test_a_release_needs_a_stage_and_a_commit(self):
        for words, sentence in (
                ("", "name a stage"), ("2a", "no stage is called 2a; the nearest is 2A."), ("--update 0A", "0A is the first stage"),
                ("2A --previous x", "add --update"), ("2A --skeleton none", "--skeleton none: choose guided or bare"),
                ("--solution 2B --skeleton bare", "with handout options"), ("--solution 2B --update", "with handout options"),
                ("--update 2B --previous absent", "cannot read --previous"), ("2A --out .", "it is a folder"),
                ("2A --out no/such/file", "its folder is missing"), ("2A --quick", "lab release --help` shows all")):
            self.assertIn(sentence, self.expect(2, REPOSITORY / "lab", "release", *words.split()))
        self.assertFalse((REPOSITORY / "build/release").exists(), "the command needs no build")
        append(REPOSITORY / "raft/raft.cc", "// changed")
        self.assertIn("tracked files differ from it (raft/raft.cc): commit them", self.release("2A", code=1))
        (REPOSITORY / ".git").rename(REPOSITORY / "no-git")
        try:
            self.assertIn("is not committed to a git repository", self.release("2A", code=1))
        finally:
            (REPOSITORY / "no-git").rename(REPOSITORY / ".git")


if __name__ == "__main__":
    unittest.main()
