#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""changed_test.py BUILD: which files git calls changed, and which checks `./lab selftest --changed` chooses for them."""

import contextlib
import io
import subprocess
import sys
import tempfile
import unittest
from dataclasses import replace
from pathlib import Path
from unittest import mock

ROOT = Path(__file__).resolve().parents[2]
BUILD = Path(sys.argv.pop(1)).resolve()
sys.path.append(str(ROOT))
from handout.labs import load_labs  # noqa: E402
from handout.usage_error import UsageError  # noqa: E402
from tools.launcher.command_line import parse  # noqa: E402
from tools.launcher.table import read_table  # noqa: E402
from tools.upkeep.changes import Changes, changes_of, files_of  # noqa: E402
from tools.upkeep.checks import Check, matches, read_checks  # noqa: E402
from tools.upkeep.choice import choose, main  # noqa: E402
from tools.upkeep.costs import read_costs  # noqa: E402
from tools.upkeep.generate import may_run_differently  # noqa: E402
from tools.upkeep.inputs import Inputs  # noqa: E402
from tools.upkeep.plan import cheap_tier, describe, groups_of  # noqa: E402


class ChangesTest(unittest.TestCase):
    def setUp(self):
        self.tree = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def git(self, *words):
        subprocess.run(["git", "-c", "user.name=a", "-c", "user.email=a@example.org", *words], cwd=self.tree, check=True,
                       capture_output=True)

    def commit(self, *names):
        for name in names:
            (self.tree / name).write_text(name)
        self.git("add", "-A")
        self.git("commit", "-m", "x")

    def test_the_changes_are_those_that_the_upstream_lacks(self):
        self.git("init")
        self.commit("same", "edited", "old name")
        self.git("branch", "published")
        self.commit("committed")
        (self.tree / "edited").write_text("other")
        (self.tree / "new \u00e4").touch()
        self.git("mv", "old name", "new name")
        uncommitted = {"edited", "new \u00e4", "old name", "new name"}
        self.assertEqual(changes_of(self.tree, None).files, uncommitted)
        self.assertEqual(changes_of(self.tree, "HEAD~1").files, uncommitted | {"committed"})
        self.git("branch", "--set-upstream-to", "published")
        self.assertEqual(changes_of(self.tree, None).files, uncommitted | {"committed"})

    def test_a_wrong_commit_and_a_missing_repository_are_named(self):
        with self.assertRaisesRegex(UsageError, "not a repository"):
            changes_of(self.tree, None)
        self.git("init")
        self.commit("a")
        for since in ("typo", "--all", ""):
            with self.assertRaisesRegex(UsageError, "--since needs a commit"):
                changes_of(self.tree, since)


class PlanTest(unittest.TestCase):
    def setUp(self):
        self.tree = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def write(self, path, text):
        (self.tree / path).parent.mkdir(parents=True, exist_ok=True)
        (self.tree / path).write_text(text)

    def test_the_cheap_checks_come_first_and_graded_tests_are_one_entry(self):
        names = ["new", "slow", "fast", *(f"Raft2A.Test{number}" for number in range(100))]
        checks = [Check(name, 1, (), (Path("raft_tests"),), (), True, True) for name in names]
        groups = groups_of(checks, {"slow": 590, "fast": 2, "raft_tests": 0.08})
        self.assertEqual([group.name for group in cheap_tier(groups)], ["fast", "raft_tests"])
        self.assertRegex("\n".join(describe(groups, 200, only_cheap=False)),
                         r"(?s)\(10 s\):\n  fast 2 s, raft_tests \(100 tests\) 8 s\n.*slow 10 min\nNo cost.*\n  new\n"
                         r"Selected 103 of the 200 .*: 10 min")

    def test_the_costs_of_this_build_override_the_stored_ones(self):
        self.write("selftest/costs.csv", "check,seconds\nold,5\nrerun,5\n")
        self.write("build/check_costs.txt", "rerun  passed  30  7\n")
        self.write("build/Testing/Temporary/CTestCostData.txt", "rerun 1 30\nA.Ran 2 0.5\nA.Not 0 0\n---\nA.Not\n")
        self.assertEqual(read_costs(self.tree, self.tree / "build"), {"old": 5, "rerun": 7, "A.Ran": 0.5})

    def test_a_program_that_is_not_built_has_the_tests_of_its_lab(self):
        self.write("tests/raft/costs.csv", "test,rpcs\nRaft2A.One,1\nRaft2B.Two,2\n")
        self.write("build/checks_about.txt", "")
        self.write("build/CTestTestfile.cmake", "add_test(raft_tests_NOT_BUILT raft_tests_NOT_BUILT)\n" * 3)
        self.assertEqual([(check.name, check.group) for check in read_checks(self.tree, self.tree / "build")],
                         [("Raft2A.One", "raft_tests"), ("Raft2B.Two", "raft_tests")])

    def test_the_launcher_builds_nothing_before_the_selection(self):
        row = read_table(ROOT).commands["selftest"]
        for words in (["--changed"], ["--cheap"], ["--since", "HEAD", "--list"]):
            self.assertEqual(parse(row, words).command.targets, ["build.ninja"])
        self.assertEqual(parse(row, []).command.targets, ["all"])

    def select(self, *options):
        """Returns the standard output, and the description as it was at each build."""
        output, errors, builds = io.StringIO(), io.StringIO(), []
        checks = [Check(name, number, (), (), (), False, False) for number, name in enumerate(["one", "two"], 1)]
        workspace = mock.Mock(provide=lambda targets: builds.append(errors.getvalue()))
        with mock.patch.multiple("tools.upkeep.choice", open_tree=lambda *_: workspace, read_checks=lambda *_: checks,
                                 changes_of=lambda *_: Changes("HEAD", frozenset(["LICENSE"]), "HEAD"),
                                 read_costs=lambda *_: {"two": 1}), \
                mock.patch("sys.argv", ["choice", str(ROOT), str(BUILD), *options]), \
                contextlib.redirect_stdout(output), contextlib.redirect_stderr(errors):
            self.assertEqual(main(), 0)
        return output.getvalue(), builds

    def test_the_list_has_only_names_and_needs_no_build(self):
        self.assertEqual(self.select("--list"), ("one\ntwo\n", []))
        self.assertEqual(self.select("--list", "--cheap"), ("two\n", []))

    def test_a_run_describes_the_selection_before_it_builds(self):
        numbers, (description,) = self.select()
        self.assertEqual(numbers, "1,2\n")
        self.assertIn("two 1 s", description)


class ChoiceTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.files = files_of(ROOT)
        cls.checks = read_checks(ROOT, BUILD)
        cls.inputs = Inputs(ROOT, BUILD, cls.files)

    def expect(self, changed, runs=(), leaves_out=()):
        choice = choose(self.checks, self.inputs, [changed])
        self.assertEqual(set(runs) - {check.name for check in choice.chosen}, set(), changed)
        self.assertEqual(set(leaves_out) - {check.name for check in choice.left_out}, set(), changed)
        return choice

    def test_a_page_needs_no_test_program(self):
        self.expect("docs/deadlines.md", ["manual_pages", "handout", "gradebook_test"], ["sim_test", "Raft2A.ReElection"])

    def test_the_build_knows_the_users_of_a_source(self):
        self.expect("tests/kvraft/kv_3a_directed_test.cc", ["kvraft_isolated", "skeletons"], ["raft_isolated", "serve"])
        self.expect("tests/raft/support/cluster.cc", ["Raft2A.ReElection", "paxos_isolated"], ["kvserver_isolated"])

    def test_a_header_reaches_the_sources_that_include_it(self):
        self.expect("grading/reports/gradebook.cc", ["reports_test", "regrade"], ["sim_test"])
        self.expect("tests/raft/cluster.h", ["some_mutants", "paxos_isolated"], ["labgob_test"])
        self.expect("grading/reports/gradebook.h", ["reports_test", "regrade"])

    def test_a_check_runs_for_its_script_and_for_its_imports(self):
        self.expect("selftest/serve/data_test.py", ["serve_data"], ["serve_commands"])
        self.expect("selftest/course/course_case.py", ["course_folder", "course_grades"], ["serve_data"])

    def test_the_script_of_a_slow_check_starts_no_slow_check(self):
        choice = self.expect("selftest/package/packages_test.py", leaves_out=["folder"])
        self.assertNotIn("packages", [check.name for check in choice.chosen])

    def test_the_harness_and_the_solutions_reach_each_check_that_may_start_a_run(self):
        self.expect("sim/machine.cc", ["folder", "serve", "sim_test", "wrong_write"], ["labgob_test"])
        self.expect("raft/election.cc", ["Raft2A.ReElection", "some_mutants", "skeletons"], ["labgob_test", "sim_test"])

    def test_a_build_file_selects_everything(self):
        self.assertEqual(self.expect("tools/serve/CMakeLists.txt").left_out, [])

    def test_an_undeclared_file_selects_only_its_users(self):
        unrelated = ["sim_test", "serve", "regrade", "Raft2A.ReElection"]
        for path, users in [("LICENSE", ["handout"]), ("new/file.txt", []), ("sim/README.md", ["manual_pages"]),
                            ("tools/install/folder/course_news.py", ["folder", "layers"])]:
            self.expect(path, users, unrelated)

    def test_a_check_needs_no_declaration_for_the_files_behind_its_commands(self):
        self.checks = [replace(check, about=()) for check in self.checks]
        self.expect("tools/publish/templates/course.toml.in", ["course_published"], ["serve"])
        self.expect("tools/publish/new_course.py", ["course_published"], ["serve"])
        self.expect("grading/gradebook/store/store.cc", ["attacks", "stored_grades"], ["serve"])
        self.expect("grading/known_bugs/kill_matrix.css", ["reports_test"], ["labgob_test"])

    def test_a_declaration_hides_no_file_from_other_checks(self):
        self.checks = [*self.checks, replace(self.checks[0], name="greedy", about=("sim", "tools"))]
        self.expect("sim/machine.cc", ["folder"])
        self.expect("tools/install/folder/course_news.py", ["folder"])

    def test_generate_repeats_only_the_runs_that_a_file_can_change(self):
        def labs_of(path):
            return {lab.folder for lab in load_labs(ROOT) if may_run_differently(lab, BUILD, self.inputs, [path])}

        self.assertEqual(labs_of("tests/kvserver/kv_1a_test.cc"), {"kvserver"})
        self.assertLessEqual({"raft", "kvraft"}, labs_of("raft/election.cc"))
        self.assertEqual(labs_of("tools/runner/campaign.h"), set())

    def test_the_stored_costs_open(self):
        self.assertGreater(len(read_costs(ROOT, ROOT / "no build")), 100)

    def test_each_declared_path_exists(self):
        missing = [f"{check.name}: {subject}" for check in self.checks for subject in check.about
                   if not any(matches(file, subject) for file in self.files)]
        self.assertEqual(missing, [])


if __name__ == "__main__":
    if not (ROOT / ".git").exists() or not (BUILD / "build.ninja").exists() or not BUILD.is_relative_to(ROOT / "build"):
        print("skipped: --changed needs a clone, and the build of ./lab")
        sys.exit(77)
    unittest.main()
