# Part of Raftlab, under the MIT License (see LICENSE).
"""[limits] of course.toml: what a course may set, and that tests, grades and designs follow it."""

import json
import os
import re
import shutil
import subprocess
import unittest
from dataclasses import replace
from pathlib import Path
from unittest import mock

from course_case import CourseCase, hidden_test

from handout.course.adjustable import load_adjustable
from handout.course.judged_by import judged_by
from handout.course.publish import publication_of
from handout.course.published import parse_published
from handout.course.runs import run_tests
from handout.course.students_build import try_limits
from handout.labs import ROOT, load_labs
from handout.layout import matching
from handout.usage_error import UsageError
from tools.install.folder.course_news import news_between

RULES = load_adjustable(ROOT)
STAGES = [stage for lab in load_labs() for stage in lab.stages]
EVERYTHING = ";".join(f"{stage} = {100 / len(STAGES)}" for stage in STAGES)
ALL_OFF = ";".join(f'"{id_}" = false' for id_, it in RULES.items() if it.may_be_off)
LAB_1, LAB_2 = "1A = 40;1B = 30;1C = 30", "2A = 50;2B = 50"


def program_of(test):
    return Path(os.environ["RAFTLAB_BUILD"], test.program)


class LimitsCase(CourseCase):
    def limit(self, entries, stages=LAB_2, **more):
        self.settle(f"{stages};[limits];{entries}", **more)


class Entries(LimitsCase):
    def test_each_form_becomes_a_list_of_all_limits(self):
        self.limit('raft.idle-rpcs = 8;"raft.rpc-budget" = [30, 10];"raft.election" = "3000ms";raft.apply-each = false')
        expected = {"raft.idle-rpcs": [8], "raft.rpc-budget": [30, 10, 1000], "raft.election": ["3 s"],
                    "raft.apply-each": False}
        course = self.load()
        self.assertEqual(course.limits, expected)
        for text in (course.for_students(["2A"]), course.for_staff(with_folder=False), publication_of(course).text):
            self.assertEqual(parse_published(text.encode(), "it").fields["limits"], expected)

    def test_a_wrong_entry_gets_its_reason(self):
        self.write("tests/raft/raft_2b_own_test.cc", hidden_test("Raft2B", "Own", 'Check("cs.quiet");'))
        for entry, words in (
                ("raft.idle-rpc = 8", "there is no rule raft.idle-rpc .* the nearest is raft.idle-rpcs"),
                ("cs.quiet = 8", "a rule of your own, so change it in tests/raft/raft_2b_own_test.cc"),
                ('raft.idle-rpcs = "8"', 'needs a whole number, as in "raft.idle-rpcs" = 20, not \'8\''),
                ("raft.idle-rpcs = true", "needs a whole number, .* not true"),
                ("raft.idle-rpcs = 8.5", "needs a whole number"),
                ("raft.election = 3", 'needs a quoted time .* as in "raft.election" = "5 s"'),
                ('raft.apply-soon = "2.5 ms"', "whole ms"),
                ("raft.idle-rpcs = [8, 9]", "has 1 limit, not 2"),
                ("raft.idle-rpcs = []", "has 1 limit, not 0"),
                ("raft.idle-rpcs = 0", "only with values from 1 to 1,000, not 0; false turns the budget off"),
                ('raft.election = "500 s"', "only with values from 2 s to 15 s, not 500 s"),
                ("raft.one-vote = 2", "has no limit to set"),
                ("raft.one-vote = false", "is a safety rule, and only a budget can be turned off"),
                ("raft.election = false", "is a liveness rule"),
                ('"raft.log-size.never" = false', "cannot be turned off, because it is a stage's main task"),
                ("run.resources = false", "built into the simulator"),
                ("run.length = 500", "cannot be changed, because it is built into the simulator"),
                ("raft.fast-backup = [25, 50]", "limit of 100 in raft.fast-backup cannot be changed.* can change 25"),
                ("kv.speed = false", "belongs to 3A, which is not in"),
                ('raft.idle-rpcs = 8;"raft.idle-rpcs" = 9', "appears twice in .limits."),
                ("seeds = 3", "move it to the top of the file")):
            self.limit(entry)
            with self.subTest(entry), self.assertRaisesRegex(UsageError, words):
                self.load()

    def test_a_test_is_dropped_when_all_its_budgets_are_off(self):
        self.limit("raft.idle-rpcs = false;raft.command-rpcs = false", top='dropped = ["Raft2B.CountAfterElections"]')
        self.assertEqual(self.load().dropped, ["Raft2B.CountAfterElections"])
        self.limit("raft.idle-rpcs = false;raft.command-rpcs = false;raft.election-rpcs = false")
        self.assertCountEqual(self.load().dropped, ["Raft2B.Count", "Raft2B.CountAfterElections"])
        self.limit("raft.apply-each = false", points="Raft2B.NoLostWakeUp = 9")
        with self.assertRaisesRegex(UsageError, "Raft2B.NoLostWakeUp checks only a budget that is off"):
            self.load()

    def test_an_own_test_must_not_check_a_budget_that_is_off(self):
        self.write("tests/raft/raft_2b_own_test.cc", hidden_test("Raft2B", "Own", "Check(raft_rules::kIdleRpcs);"))
        self.limit("raft.idle-rpcs = false")
        with self.assertRaisesRegex(UsageError, "raft.idle-rpcs is off, but tests/raft/raft_2b_own_test.cc uses it"):
            self.load()
        self.limit("raft.idle-rpcs = false", top='dropped = ["Raft2B.Own"]')
        self.assertIn("Raft2B.Own", self.load().dropped)

    def test_a_limit_changes_only_the_digests_of_its_stages(self):
        def digests(entries):
            self.limit(entries, "1A = 20;2A = 20;2B = 20;2C = 20;3A = 20")
            return judged_by(self.load(), Path("build"))

        self.assertEqual(digests("raft.idle-rpcs = 20"), {})
        self.assertNotIn("limits", self.load().for_staff(with_folder=True))
        self.assertCountEqual(digests("raft.idle-rpcs = 8"), ["2B", "2C", "3A"])
        self.assertEqual(len({digests(f"raft.idle-rpcs = {value}")["2B"] for value in ("8", "9", "false")}), 3)
        self.assertEqual(digests('raft.idle-rpcs = 8;kv.speed = "50 ms"')["2B"], digests("raft.idle-rpcs = 8")["2B"])

    def test_a_published_file_tells_students_and_is_checked(self):
        def published(entries):
            self.limit(entries)
            return parse_published(publication_of(self.load()).text.encode(), "it")

        old, new = published("raft.bytes = false"), published("raft.idle-rpcs = 8;raft.fast-backup = false")
        with mock.patch("tools.install.folder.course_news.installed_version", return_value=new.fields["raftlab"]):
            news = news_between(mock.Mock(course=old, source=""), mock.Mock(course=new, source=""))
        self.assertIn("  The rule raft.bytes has Raftlab's limits again.\n  The rule raft.fast-backup is off.\n"
                      "  The rule raft.idle-rpcs has new limits: 8.\n", news)
        self.assertEqual(new.fields["schema"], "raftlab-course-4")
        for limits in ([], {"a.b": True}, {"a.b": []}, {"a.b": [1.5]}, {"a.b": ["soon"]}, {"a\n": [1]}):
            with self.subTest(limits), self.assertRaisesRegex(UsageError, "its field limits has an invalid value"):
                parse_published(json.dumps(json.loads(new.text) | {"limits": limits}).encode(), "it")

    def test_the_lists_agree_with_the_rules_and_the_tests(self):
        self.limit(ALL_OFF, EVERYTHING)
        self.assertCountEqual(self.load().dropped, {test for it in RULES.values() for test in it.tests})
        tables = "".join(path.read_text() for path in matching(ROOT, "tests/*/rules.h"))
        changeable = [id_ for id_, it in RULES.items() if it.ranges or it.may_be_off]
        self.assertCountEqual(re.findall(r'constinit \w+ \w+\{\s*"([^"]*)"', tables), changeable)
        for id_ in changeable:
            it = RULES[id_]
            self.assertIn(it.rule.verdict, ["budget"] if it.may_be_off else ["budget", "liveness"], id_)
            self.assertNotEqual(it.rule.kind, "main task", id_)
            for at, (least, most) in it.ranges.items():
                self.assertTrue(least <= it.defaults[at] <= most, id_)


class Runs(LimitsCase):
    def test_the_reference_must_keep_a_limit(self):
        self.limit("raft.idle-rpcs = 2")
        self.assertRegex(self.tool("course", self.folder, code=2),
                         r"the reference solution misses your limit of raft.idle-rpcs .* Expected at most 6\b")
        said = self.tool("replay", "Raft2B.Count", "--seed", "1", "--course", self.folder, code=1)
        self.assertIn("at most 2 x N RPCs", said)

    def test_a_site_checks_the_limits_of_a_begun_lab(self):
        self.limit("raft.idle-rpcs = 2", "1A = 20;2A = 40;2B = 40")
        try_limits(self.load(), may_build=True)
        self.limit("raft.idle-rpcs = 2")
        with self.assertRaisesRegex(UsageError, "nothing was published, .* misses your limit of raft.idle-rpcs"):
            try_limits(self.load(), may_build=True)

    def test_a_budget_that_is_off_ends_no_run(self):
        self.limit("raft.election-rpcs = 2")
        course = self.load()
        count = next(test for test in course.tests if test.name == "Raft2B.Count")
        for limits, verdict in ((course.limits, "budget"), ({"raft.election-rpcs": False}, "pass")):
            runs = run_tests(replace(course, limits=limits), program_of(count), [count.name], [1])
            self.assertEqual(runs[0].verdict, verdict)

    def test_grades_follow_the_course_and_not_the_environment(self):
        shutil.copytree(ROOT / "kvserver", self.work / "class/ada/kvserver")
        server = self.work / "class/ada/kvserver/server.cc"
        # Quotes kvserver/server.cc: `PutReply Server::Put(const PutArgs& args) {`
        put = "PutReply Server::Put(const PutArgs& args) {"
        server.write_text('#include "sim/sim.h"\n'
                          + server.read_text().replace(put, put + " sim::SleepFor(absl::Milliseconds(2));"))
        grade = ["grade", "class", "--stages", "1A", "--seeds", "1", "--out", "grades", "--course", self.folder]
        self.limit('kvserver.speed = "2 ms"', LAB_1)
        with mock.patch.dict(os.environ, RAFTLAB_LIMITS='{"kvserver.speed": false}'):
            self.tool(*grade)
        self.assertLess(float(self.exported()["ada"]["1A"]), 100)
        self.assertIn("A Put takes at most 2 ms", (self.work / "grades/submissions/ada/report.html").read_text())

        self.limit('kvserver.speed = "2 ms";kvserver.wait-in-peace = 200', LAB_1)
        self.assertNotIn("have changed", self.tool("export", "csv", "grades"))
        self.limit("kvserver.speed = false", LAB_1)
        self.assertIn("The tests have changed since the grading of 1A", self.tool("export", "csv", "grades"))
        self.assertRegex(self.tool("course", self.folder), r"kvserver.speed +3 ms +off\n(.|\n)*Kv1A.Speed")
        self.tool(*grade)
        self.assertEqual(float(self.exported()["ada"]["1A"]), 100)


class Long(LimitsCase):
    def test_the_reference_passes_with_all_budgets_off_and_with_the_largest_limits(self):
        def largest(it):
            values = [it.ranges[at][1] if at in it.ranges else default for at, default in enumerate(it.defaults)]
            return json.dumps([item if isinstance(item, int) else f"{item.total_seconds():g} s" for item in values])

        for entries in (ALL_OFF, ";".join(f'"{id_}" = {largest(it)}' for id_, it in RULES.items() if it.ranges)):
            self.limit(entries, EVERYTHING)
            course = self.load()
            runs = [run for program in set(map(program_of, course.tests)) for run in run_tests(
                course, program, [test.name for test in course.tests if program_of(test) == program], [1])]
            self.assertGreater(len(runs), 300)
            self.assertEqual([run for run in runs if run.verdict not in ("pass", "skip")], [])

    def test_a_test_that_is_stricter_than_the_page_is_named(self):
        body = """tests::Cluster cluster(world, {.servers = 3});
            cluster.AwaitOneLeader();
            tests::SleepMillis(1000);
            const int64_t before = cluster.TotalReceivedRpcs();
            tests::SleepMillis(1000);
            if (cluster.TotalReceivedRpcs() - before > 45) sim::Fail(sim::Verdict::kBudget, "too many");"""
        self.write("tests/raft/raft_2b_quiet_test.cc",
                   '#include "tests/raft/cluster.h"\n' + hidden_test("Raft2B", "Quiet", body))
        for limit, code, words in ((20, 1, "full_budgets fails with 2 of 2"), (15, 0, "designs pass")):
            self.limit(f"raft.idle-rpcs = {limit}")
            done = subprocess.run([ROOT / "lab", "course", "--fair", self.folder, "--seeds", "2"], check=False,
                                  capture_output=True, text=True)
            self.assertEqual(done.returncode, code, done.stdout + done.stderr)
            self.assertIn(words, done.stdout)


if __name__ == "__main__":
    unittest.main()
