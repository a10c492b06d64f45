# Part of Raftlab, under the MIT License (see LICENSE).
"""A course that changes the labs, with the packages: its site, a student's folder, `grade` and the autograder agree.

The course has a stricter limit, a budget that is off, a public test with its own rule, and the lab of docs/own-lab.md.
"""

import csv
import html
import json
import os
import re
import shutil
import sys
import unittest
from pathlib import Path
from typing import NamedTuple

from course_server import CourseServer
from course_walk_test import cpu_seconds
from installed import BUILD, InstalledCase, contents_of

from handout.files import read_text, text_of, write_files
from handout.labs import ROOT
from handout.site.leaks import unpacked
from selftest.package.installation import install_package

SETTINGS = """name = "Raft with batching"
released = "6A"
seeds = 2
[stages]
2A = 30
2B = 45
6A = 25
[limits]
"raft.idle-rpcs" = 10
"raft.apply-soon" = false
[[assignments]]
name = "Batching"
stages = ["2B", "6A"]
"""
QUIET_TEST = """#include "tests/harness/registry.h"
#include "tests/raft/cluster.h"
constexpr sim::Conduct kQuiet{"cs.quiet", sim::Verdict::kBudget, "2B", "this course",
    "A disconnected leader sends at most {0} RPCs per second.", {24}};
LAB_TEST(Raft2B, Quiet, 5, "A lonely leader is quiet") {
  tests::Cluster cluster(world, {.servers = 3});
  const int leader = cluster.AwaitOneLeader();
  cluster.Disconnect(leader);
  const int64_t before = cluster.network().sent(cluster.NodeOf(leader));
  tests::SleepMillis(1000);
  if (cluster.network().sent(cluster.NodeOf(leader)) - before > kQuiet.count()) cluster.Fail(kQuiet, "too many RPCs");
}
"""
# The student's Raft sends 36 idle RPCs per second, where Raftlab allows 60 and the course 30. It applies entries
# after 45 ms, where raft.apply-soon allows 30.
# Quotes raft/constants.h: `Milliseconds(110)`
# Quotes raft/commit.cc: `ApplyMsg next;`
EDITS = {"raft/constants.h": ("Milliseconds(110)", "Milliseconds(55)"),
         "raft/commit.cc": ("ApplyMsg next;", """ApplyMsg next;
    bool was_idle = false;
    {
      sim::MutexLock lock(&mu_);
      for (; commit_index_ <= last_applied_; was_idle = true) commit_advanced_.Wait(&mu_);
    }
    if (was_idle) sim::SleepFor(absl::Milliseconds(45));""")}

STAGES = ("2B", "6A")
STRICTER = "An idle cluster of N servers sends at most 10 x N RPCs per second"
OWN_RULE = "A disconnected leader sends at most 24 RPCs per second"
FAILURES = {"Raft2B.Count": "raft.idle-rpcs", "Raft2B.CountAfterElections": "raft.idle-rpcs", "Raft2B.Quiet": "cs.quiet"}
OF_THE_BUDGET = {"Raft2B.AppliesSoon", "Raft2B.AppliesSoonAfterFaults"}
HIDDEN = "LonelyProposer|batch_6a_hidden|without a majority executes nothing"
SOLUTION = "open_batch_|ProposeAfterWindow|ExecuteBatches"

# At this path, it shares objects with the autograder of selftest/course/receivers_test.py in the compiler's cache.
AUTOGRADER = BUILD / "handout-test/autograder"


class Outcome(NamedTuple):
    points: dict[str, float]  # by stage, with one decimal
    tests: set[str]  # the public ones
    failures: dict[str, str]  # the violated rule, by test


def failures_in(runs):
    return {run["test"]: run["rule"]["id"] for run in runs if run["verdict"] not in ("pass", "skip")}


def points_in(text):
    return {stage: round(float(points), 1) for stage, points in re.findall(r"(?m)^ *(\d[A-Z]): ([\d.]+) of \d", text)}


class LabOfCourse(InstalledCase):
    maxDiff = 4000

    @classmethod
    def install(cls, prefix):
        install_package(BUILD, prefix, with_staff=True)

    def setUp(self):
        self.environment |= {"CCACHE_DISABLE": "1"}

    def set_up_the_course(self):
        self.course = shutil.copytree(ROOT / "examples/batching", self.work / "batching")
        write_files(self.course, {"course.toml": SETTINGS, "course.key": "the key of no real course\n",
                                  "tests/raft/raft_2b_quiet_test.cc": QUIET_TEST})
        self.home = self.work / "home"  # all that the student has: a package without the staff's, a cache, a folder
        self.folder = self.home / "my-labs"
        install_package(BUILD, self.home / "package")
        self.server = CourseServer(self.work / "site/downloads")
        self.addCleanup(self.server.stop)

    def timed(self, folder, program, *words, **expected):
        before = cpu_seconds()
        said = self.run_in(folder, *program, *words, **expected)
        print(f"{cpu_seconds() - before:6.1f} CPU seconds: {Path(program[-1]).name} {' '.join(words)}", flush=True)
        return said

    def staff(self, *words, **expected):
        return self.timed(self.work, ["raftlab"], *words, **expected)

    def student(self, *words, **expected):
        program = ["env", f"XDG_CACHE_HOME={self.home}/cache", f"PATH={self.home}/package/bin:{os.environ['PATH']}",
                   "raftlab"]
        return self.timed(self.folder if self.folder.exists() else self.home, program, *words, **expected)

    def assert_lacks(self, secrets, folder):
        """Also searches programs, and the packed data of pictures."""
        files = contents_of(folder)
        self.assertTrue(files)
        words = secrets.encode().split(b"|")
        files |= {path: unpacked(text_of(data)).encode(errors="replace") for path, data in files.items()
                  if path.endswith((".html", ".js"))}
        self.assertEqual([(path, word) for path, data in files.items() for word in words
                          if word in data or word in os.fsencode(path)], [])

    def listed_on(self, pages):
        """Checks the rules on the pages of a site or a book, and returns the tests that they list."""
        text = html.unescape("".join(read_text(pages / f"handout/pages/{stage}.html") for stage in STAGES))
        rules = dict(re.findall(r"<td>([a-z]+\.[a-z.-]+)</td>\s*<td>(.*?)</td>", text))
        self.assertIn(STRICTER, rules["raft.idle-rpcs"])
        self.assertIn(OWN_RULE, rules["cs.quiet"])
        self.assertIn("turned this rule off", rules["raft.apply-soon"])
        self.assertIn("at most 25 entries for 100 commands", rules["batch.entries"])
        self.assertNotIn("20 x N RPCs per second", text)
        return set(re.findall(r"<td><code>(\w+\.\w+)</code></td>", text))

    def begin_the_own_lab(self):
        self.student("start", "2B", "my-labs", "--course", self.server.address)
        self.solve(self.folder, "2B")
        for path, (old, new) in EDITS.items():
            text = read_text(self.folder / path)
            self.assertEqual(text.count(old), 1, path)
            write_files(self.folder, {path: text.replace(old, new)})
        self.student("next", says="The current stage is 6A")
        self.student("test", code=1, says="batch.executes")
        self.student("replay", code=1, says="batch.executes")
        self.student("read", says="6A.html")

    def solve_the_own_lab(self):
        # A report leaves the given files out of the student's lines.
        solution = {path: read_text(self.course / path) for path in ("batch/batcher.h", "batch/batcher.cc")}
        crashing = solution["batch/batcher.cc"].replace("open_batch_.push_back(command)", "open_batch_[7] = command")
        write_files(self.folder, solution | {"batch/batcher.cc": crashing})
        self.assertNotIn("batch/program.cc:", self.student("test", code=1, says="batch/batcher.cc:"))
        write_files(self.folder, solution)

    def outcome_in_folder(self):
        said = self.student("test", *STAGES, "--all", "--seeds", "2", "--json", "../runs.json", code=1)
        results = json.loads(read_text(self.home / "runs.json"))
        sentences = " ".join(run["rule"]["sentence"] for run in results["runs"])
        self.assertIn(STRICTER, sentences)
        self.assertIn(OWN_RULE, sentences)
        return Outcome(points_in(said), {test["test"] for test in results["tests"]}, failures_in(results["runs"]))

    def outcome_in_grades(self, name):
        grade = json.loads(read_text(self.work / name / "submissions/ada/grade.json"))
        results = grade["results"]["tests"]
        self.staff("export", "csv", name, "--out", f"{name}.csv")
        with open(self.work / f"{name}.csv", encoding="utf-8-sig", newline="") as table:
            [row] = csv.DictReader(table)
        self.assertEqual(row["status"], "graded")
        return Outcome({stage: round(float(row[stage]), 1) for stage in STAGES if row.get(stage)},
                       {it["test"]["name"] for it in results if not it["test"]["hidden"]},
                       failures_in(run for it in results for run in it["runs"]))

    def outcome_at_gradescope(self):
        shutil.rmtree(AUTOGRADER, ignore_errors=True)
        AUTOGRADER.mkdir(parents=True)
        self.addCleanup(shutil.rmtree, AUTOGRADER)
        self.staff("gradescope", "--stages", ",".join(STAGES), "--course", "batching", "--visibility", "visible")
        self.run_in(AUTOGRADER, "unzip", "-q", self.work / "autograder.zip", "-d", "source")
        self.assert_lacks(SOLUTION, AUTOGRADER / "source/raftlab/batch")
        self.run_in(AUTOGRADER, "unzip", "-q", self.work / "class/ada.zip", "-d", "submission")
        write_files(AUTOGRADER, {"submission_metadata.json": "{}"})
        env = ["env", "-u", "CCACHE_DISABLE", "LAB_NO_INSTALL=1", f"RAFTLAB_AUTOGRADER={AUTOGRADER}",
               f"CCACHE_DIR={os.environ.get('CCACHE_DIR', AUTOGRADER.with_name('ccache'))}",
               f"CMAKE_CXX_COMPILER_LAUNCHER={'ccache' if shutil.which('ccache') else ''}"]
        self.timed(AUTOGRADER, [*env, "source/setup.sh"])
        self.timed(AUTOGRADER, [*env, "source/run_autograder"], says="run_autograder: graded in")
        self.assert_lacks(HIDDEN, AUTOGRADER / "results")
        results = json.loads(read_text(AUTOGRADER / "results/results.json"))
        tests = {it["name"].partition(":")[0]: it for it in results["tests"] if re.match(r"\w+\.\w+:", it["name"])}
        points = points_in(results["output"])
        percent = (45 * points["2B"] + 25 * points["6A"]) / 70  # as in the gradebook
        self.assertAlmostEqual(results["score"], len(STAGES) * percent, delta=0.1)
        return Outcome(points, set(tests), {name: "".join(re.findall(r"rule:? ([a-z]+\.[a-z-]+)", it["output"])[:1])
                                            for name, it in tests.items() if it["status"] != "passed"})

    def test_an_autograder_of_raft_builds_no_own_lab(self):
        course, cache = shutil.copytree(ROOT / "examples/batching", self.work / "example"), self.work / "other cache"
        self.timed(course, ["env", f"XDG_CACHE_HOME={cache}", "raftlab"], "gradescope", "2B", "--course", ".",
                   "--out", "../2B.zip", says="stages 2A,2B")
        self.assertEqual(list(cache.rglob("batch_*.o")), [])

    def test_all_agree_with_the_page(self):
        self.set_up_the_course()
        self.staff("site", "--course", "batching", "--out", "site")
        listed = self.listed_on(self.work / "site")
        self.assertLessEqual({*FAILURES, "Batch6A.Burst"}, listed)
        self.assertEqual(listed & OF_THE_BUDGET, set())
        self.assert_lacks(f"{HIDDEN}|{SOLUTION}", self.work / "site")

        self.begin_the_own_lab()
        self.assertEqual(self.listed_on(self.folder / "raftlab-pages"), listed)
        self.assert_lacks(f"{HIDDEN}|{SOLUTION}", self.home)
        self.solve_the_own_lab()
        at_home = self.outcome_in_folder()
        points = at_home.points["2B"]
        self.assertTrue(50 < points < 0.95 * 0.95 * 100, points)  # each of the two rules costs 5% and its tests
        self.assertEqual(at_home, Outcome({"2B": points, "6A": 75}, listed, FAILURES))

        (self.work / "class").mkdir()
        said = self.student("submit", "Batching", "--out", f"{self.work}/class/ada.zip", says="hidden tests give 25.0")
        self.assertEqual([float(it) for it in re.findall(r"Your files earn ([\d.]+) points", said)], [points, 75])

        graded = Outcome({"2B": points, "6A": 100}, listed, FAILURES)
        self.staff("grade", "class", "--stages", ",".join(STAGES), "--out", "grades", "--course", "batching")
        self.assertEqual(self.outcome_in_grades("grades"), graded)
        reports = self.work / "grades/submissions/ada"
        self.assertIn("LonelyProposer", read_text(reports / "grader.html"))
        self.assertNotRegex(unpacked(read_text(reports / "report.html")), HIDDEN)
        self.assertIn(STRICTER, read_text(reports / "report.html"))
        self.assertEqual(self.outcome_at_gradescope(), graded)
        self.assertEqual(list(self.work.glob("cache/raftlab/courses/*/workshop")), [])  # no framework was compiled

        # Under Raftlab's own limits, the same files violate only the budget that the course has turned off.
        self.staff("grade", "class", "--stages", "2B", "--seeds", "1..1", "--out", "plain")
        self.assertEqual(set(self.outcome_in_grades("plain").failures.values()), {"raft.apply-soon"})

        write_files(self.course, {"handout/skeletons/batch/batcher.cc": "nonsense\n"})
        self.staff("course", "batching", "--publish", "broken.json", code=2, says="nonsense")
        self.assertFalse((self.work / "broken.json").exists())


if __name__ == "__main__":
    if os.geteuid() != 0:
        print("skipped: Gradescope runs an autograder as root, and this is not root")
        sys.exit(77)
    unittest.main()
