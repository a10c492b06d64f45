#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""`./lab generate` names what fails, continues, and keeps its work. Small scripts stand in for the programs."""

import contextlib
import io
import runpy
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path
from unittest import mock

ROOT = Path(__file__).resolve().parents[2]
sys.path.append(str(ROOT))
from handout.manual.__main__ import right_texts  # noqa: E402
from handout.manual.failures import Failures  # noqa: E402
from tools.upkeep import generate  # noqa: E402
from tools.upkeep.changes import changes_of  # noqa: E402
from tools.upkeep.renames import renamed_bugs  # noqa: E402

FIGURES = runpy.run_path(str(ROOT / "handout/pages/make_figures"))
FIGURES["Maker"].find.__globals__["MOST_SEEDS"] = 3

# Only seed 2 fails, and so has a report.
TESTS = """#!/bin/sh
echo "$2" >>"$0.runs"
[ "$2" != Raft2A.Unknown ] || exit 2
[ "$4" != 2 ] || echo "n1 voted twice"
"""


def report(words, command="./lab replay Raft2A.ReElection --seed 1", bug=""):
    return f"<!-- report{bug}: {words} -->`{command}`<!-- end -->\n"


class FolderTest(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.errors = self.enterContext(contextlib.redirect_stderr(io.StringIO()))

    def write(self, path, text):
        file = self.folder / path
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text(text)
        file.chmod(0o755)
        return file


class PagesTest(FolderTest):
    def setUp(self):
        super().setUp()
        self.write("tests/raft_tests", TESTS)
        self.write("grading/raftlab_staff", "#!/bin/sh\nexit 2\n")

    def make(self, *pages, **options):
        """Returns the tests that have run."""
        runs = self.write("tests/raft_tests.runs", "")
        FIGURES["Maker"](self.folder, resumes=True, **options).make(pages)
        return set(runs.read_text().split())

    def test_each_failing_part_is_named_and_all_other_parts_are_written(self):
        failing = {
            report("reworded"): "does not print: reworded",
            report("voted", "no command"): "needs a command",
            report("voted", "./lab replay Raft2A.Unknown --seed 1"): "exit code 2",
            report("voted", "./lab replay Raft9Z.Test --seed 1"): "9Z",
            report("voted", bug=" E99_broken"): "cannot build the known bug E99_broken",
            "<!-- figure -->./lab replay Raft2A.Test --seed 1<!-- end -->\n": "needs an image",
            "<!-- step: 2A 99 --><!-- end -->\n": "",
            "<!-- lines: 2A --> prose " + report("voted"): "no <!-- end -->",
        }
        first = self.write("first.md", "".join(failing) + report("voted twice"))
        second = self.write("second.md", report("voted twice"))
        self.make(first, self.folder / "missing.md", second)
        for line, reason in enumerate(failing.values(), 1):
            self.assertRegex(self.errors.getvalue(), f"first.md:{line}: .*{reason}")
        self.assertIn("missing.md: ", self.errors.getvalue())
        self.assertRegex(second.read_text(), "(?s)n1 voted twice.*--seed 2")
        self.assertEqual(first.read_text(), "".join(failing) + second.read_text())

    def test_a_rerun_repeats_only_what_has_failed_or_changed(self):
        page = self.write("page.md", report("voted") + report("other", "./lab replay Raft2A.Failing --seed 1"))
        both = {"Raft2A.ReElection", "Raft2A.Failing"}
        self.assertEqual(self.make(page), both)
        self.assertEqual(self.make(page), {"Raft2A.Failing"})
        self.assertEqual(self.make(page, is_check=True), both)
        page.write_text(page.read_text().replace("n1 voted", "edited by hand"))
        self.assertEqual(self.make(page), both)
        self.write("tests/raft_tests", TESTS.replace("n1", "n2"))
        self.assertEqual(self.make(page), both)
        self.assertIn("n2 voted twice", page.read_text())

    def test_a_failing_table_does_not_stop_the_other_pages(self):
        self.write("README.md", "broken")
        page = self.write("docs/page.md", "old")
        tables = mock.Mock(filled=lambda text: {"old": "new"}[text])
        with mock.patch.multiple("handout.manual.__main__", ROOT=self.folder, Tables=lambda: tables,
                                 stale_pages=dict):
            self.assertEqual(right_texts(Failures()), {page: "new"})
        self.assertRegex(self.errors.getvalue(), "README.md: KeyError")


class StepsTest(FolderTest):
    def generate(self, failing):
        """Returns the programs that have started, and whether the tree was built."""
        call, started = mock.MagicMock(), []
        call.workspace.root, call.workspace.preset = ROOT, "release"

        def succeeds(_root, *command):
            started.extend(word for word in command if word in ("check", "handout.manual"))
            return failing not in command

        with mock.patch.multiple(generate, _succeeds=succeeds, changes_of=mock.DEFAULT, _write_tables=mock.DEFAULT,
                                 _run_changed_bugs=lambda *_: False, _write_examples=mock.DEFAULT):
            self.assertEqual(generate.generate(call), 1)
        return started, call.workspace.provide.called

    def test_an_edit_that_does_not_fit_stops_the_command_before_the_build(self):
        self.assertEqual(self.generate(failing="check"), (["check"], False))

    def test_a_failing_step_is_named_and_the_later_steps_run(self):
        self.assertEqual(self.generate(failing=None), (["check", "handout.manual"], True))
        self.assertIn("the witnesses and kill rates of known bugs", self.errors.getvalue())


class RenamesTest(FolderTest):
    def test_only_a_bug_that_follows_a_rename_keeps_its_witness(self):
        old = "Stage: 2A\n\nIn: Count\n- votes_ += 1;\n+ votes_ += term_;\n"
        renamed = old.replace("votes_", "ballots_")
        edited = {"renamed": renamed, "other_field": renamed.replace("term_", "index_"),
                  "other_sign": renamed.replace("\n+", "\n "), "other_stage": renamed.replace("2A", "2B"),
                  "longer": renamed + "+ return;\n"}
        self.write("raft/raft.h", "int votes_, term_, index_;")
        for name in edited:
            self.write(f"tests/raft/known_bugs/{name}.bug", old)
        for words in (["init"], ["add", "."], ["-c", "user.name=a", "-c", "user.email=a@example.org", "commit", "-mx"]):
            subprocess.run(["git", *words], cwd=self.folder, check=True, capture_output=True)
        self.write("raft/raft.h", "int ballots_, term_, index_;  // formerly votes_")
        for name, text in {**edited, "new": renamed}.items():
            self.write(f"tests/raft/known_bugs/{name}.bug", text)
        changes = changes_of(self.folder, None)
        bugs = [path for path in changes.files if path.endswith(".bug")]
        self.assertEqual(renamed_bugs(self.folder, changes, bugs), ["tests/raft/known_bugs/renamed.bug"])


if __name__ == "__main__":
    unittest.main()
