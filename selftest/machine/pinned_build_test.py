# Part of Raftlab, under the MIT License (see LICENSE).
"""A command reports on one version of the files. The launcher is real, and scripts replace ninja and the tool."""

import os
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path
from unittest import mock

from handout.files import write_files
from handout.labs import ROOT
from tools.launcher.call import Call
from tools.launcher.command_line import parse
from tools.launcher.own_code import digest_of_code
from tools.launcher.pinned_build import PinnedBuild
from tools.launcher.table import read_table
from tools.launcher.watch import Saved, Watch
from tools.launcher.workspace import open_tree
from tools.play.replay import Engine
from tools.play.session import Opening, Session

# A hook runs once, and stands for what the student does at that moment.
SCRIPT = """#!/bin/sh
cd "$TREE"
hook() { if [ -e $1 ]; then mv $1 $1.done; sh $1.done >$1.log 2>&1; fi; }
"""
NINJA = SCRIPT + """hook before_compiler
for output in tests/raft_tests tests/raft_tests_play raft/libraft_server.so; do
  cp --remove-destination raft/raft.cc "$2/$output"
done
hook after_compiler
! grep -q broken "$2/tests/raft_tests"
"""
TOOL = SCRIPT + """hook during_run
echo "$RAFTLAB_REQUEST" | sed -E 's/.*"raft": "([0-9]*)".*/\\1/' >digest
cd "$RAFTLAB_BUILD" && eval "cat ${SHOWN:-tests/raft_tests raft/libraft_server.so}"
"""
CHANGED = "your files have changed since the build (raft/raft.cc)"


class PinnedBuildTest(unittest.TestCase):
    def setUp(self) -> None:
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory()))
        for pattern in ("lab", "CMake*.*", "tools/*.py", "tools/launcher/*.*", "handout/*.py", "handout/course/*.py",
                        "cmake/conda.sh", "cmake/*.ini", "raft/lab.json"):
            self.write({str(path.relative_to(ROOT)): path.read_text() for path in ROOT.glob(pattern)})
        scripts = {"bin/ninja": NINJA, "build/release/runner/raftlab": TOOL}
        self.write(scripts | {"raft/raft.cc": "old\n", "build/release/build.ninja": ""})
        for script in scripts:
            (self.root / script).chmod(0o755)
        for folder in ("build/release/tests", "build/release/raft", "tests/raft/play"):
            (self.root / folder).mkdir(parents=True)
        self.enterContext(mock.patch.dict(os.environ, TREE=str(self.root), LAB_NO_INSTALL="1", LAB_PRESET="",
                                          PATH=f"{self.root}/bin:{os.environ['PATH']}"))
        self.workspace = open_tree(self.root)

    def write(self, files: dict[str, str]) -> None:
        write_files(self.root, files)

    def lab(self, words: str, shown: str = "") -> subprocess.CompletedProcess[str]:
        done = subprocess.run(["bash", "lab", *words.split()], cwd=self.root, env=os.environ | {"SHOWN": shown},
                              capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done

    def test_a_rebuild_neither_waits_for_a_running_command_nor_changes_it(self) -> None:
        for words in ("test 2A", "replay Raft2B.Backup", "explain Raft2B.Backup", "search 2A", "submit 2A"):
            with self.subTest(words):
                self.write({"raft/raft.cc": "old\n", "during_run": "echo new >raft/raft.cc; bash lab test 2A"})
                done = self.lab(words)
                self.assertEqual(done.stdout, "old\nold\n")
                self.assertIn(CHANGED, done.stderr)
                self.assertTrue((self.root / "during_run.log").read_text().endswith("new\nnew\n"))
                self.assertEqual(list(self.root.glob("build/running/*/*")), [])

    def test_the_recorded_digest_is_that_of_the_tested_code(self) -> None:
        self.write({"after_compiler": "echo new >raft/raft.cc", "during_run": "echo later >raft/raft.cc"})
        self.assertEqual(self.lab("test 2A").stdout, "new\nnew\n")
        self.write({"raft/raft.cc": "new\n"})
        self.assertEqual((self.root / "digest").read_text().strip(), digest_of_code(self.workspace, "raft"))

    def test_an_edit_that_is_undone_during_the_build_leaves_no_trace(self) -> None:
        for text in ("other", "broken"):
            self.write({"before_compiler": f"cp -p raft/raft.cc kept; echo {text} >raft/raft.cc",
                        "after_compiler": "cp -p kept raft/raft.cc", "during_run": "touch raft/raft.cc"})
            done = self.lab("test 2A")
            self.assertEqual(done.stdout, "old\nold\n")
            self.assertNotIn("changed", done.stderr)

    def test_scenarios_and_the_sources_for_coverage_are_copies(self) -> None:
        self.write({"tests/my.play": "lab 2A\n", "during_run": "echo new | tee raft/raft.cc tests/my.play"})
        done = self.lab("test 2A --coverage", shown='sources/raft/raft.cc "${RAFTLAB_SCENARIOS_raft#*=}"')
        self.assertEqual(done.stdout, "old\nlab 2A\n")
        self.assertIn("(raft/raft.cc and 1 more)", done.stderr)

    def test_a_file_that_is_restored_with_its_old_date_outdates_the_own_tests(self) -> None:
        compiled = "build/release/tests/CMakeFiles/raft_own.dir/raft/my_test.cc.o"
        self.write({"backup": "new\n", compiled: ""})
        self.lab("test 2A")
        self.assertTrue((self.root / compiled).exists())
        shutil.copy2(self.root / "backup", self.root / "raft/raft.cc")
        self.lab("test 2A")
        self.assertFalse((self.root / compiled).exists())

    def test_the_mirror_of_a_killed_command_is_removed(self) -> None:
        self.write({"build/running/0/release/tests/raft_tests": "stale\n"})
        self.assertEqual(self.lab("test 2A").stdout, "old\nold\n")
        self.assertFalse((self.root / "build/running/0").exists())

    def test_play_runs_the_current_code_after_another_command_has_built_other_code(self) -> None:
        line = parse(read_table(ROOT).commands["play"], [])
        pinned = self.enterContext(PinnedBuild(self.workspace, line, []))
        session = Session(Call(self.workspace, line, [], [], pinned), Opening(self.workspace.labs[0], "2A", 1))
        with mock.patch("os.link", side_effect=OSError):  # a disk without hard links
            session.build()
        self.write({"raft/raft.cc": "other\n"})
        self.lab("build")
        with mock.patch.object(Engine, "play", lambda engine, *_: (engine.build / "tests/raft_tests_play").read_text()):
            for text in ("old\n", "new\n"):
                self.write({"raft/raft.cc": text})
                self.assertEqual(session.replay(""), text)

    def test_watch_sees_each_kind_of_save(self) -> None:
        self.write({"raft/raft.h": '#include "Shared/Log.h"\n', "shared/log.h": "one\n", "other": "new\n"})
        shutil.copystat(self.root / "raft/raft.cc", self.root / "other")
        watch = Watch(self.workspace)
        for save in ("cp -p other raft/raft.cc", "echo two >shared/log.h", "mv raft/raft.cc raft/core.cc",
                     "touch tests/raft/my_test.cc", "rm raft/core.cc"):
            with self.subTest(save):
                watch._look()
                subprocess.run(save, shell=True, cwd=self.root, check=True)
                self.assertRaises(Saved, watch._look)


if __name__ == "__main__":
    unittest.main()
