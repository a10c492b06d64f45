# Part of Raftlab, under the MIT License (see LICENSE).
"""Uses the outputs of the sample course as their receivers do. Each class is a separate check."""

import json
import os
import shutil
import sys
import unittest
import zipfile
from pathlib import Path

from sample_course import DOCUMENT, PART, PUBLIC_TESTS, SampleCourse, copy_without_own_lab, read_folder, solution

from handout.files import read_text, write_files
from selftest.handout.repository import REPOSITORY, WORK
from selftest.package.installation import install_package

AUTOGRADER = WORK / "autograder"
# The handout is built at the same path as the autograder's tree, so that they share objects in the compiler's cache.
TREE = AUTOGRADER / "source/raftlab"


class Receiver(SampleCourse):
    def setUp(self):
        super().setUp()
        shutil.rmtree(AUTOGRADER, ignore_errors=True)
        TREE.mkdir(parents=True)
        self.addCleanup(shutil.rmtree, AUTOGRADER)

    def type(self, folder, *words):
        """A receiver does not have our build."""
        return self.expect(0, "env", "-u", "RAFTLAB_BUILD", "-u", "RAFTLAB_ROOT", f"XDG_CACHE_HOME={self.work}/cache",
                           *words, cwd=folder)

    def solve_and_test(self, folder):
        write_files(folder, solution())
        said = self.type(folder, "./lab", "test", "--seeds", "1", "--json", self.work / "runs.json")
        verdicts = {run["test"]: run["verdict"] for run in json.loads(read_text(self.work / "runs.json"))["runs"]}
        self.assertEqual([verdicts.get(test) for test in PUBLIC_TESTS], ["pass", "pass"])
        self.assertNotIn("Raft2A.Swarm", verdicts)  # the course has dropped it
        self.assertIn("hidden tests give", said)
        status = self.type(folder, "./lab", "status")
        self.assert_mentions(status, DOCUMENT, PART)
        self.assert_nothing_private({"./lab test": said, "./lab status": status})


class Handout(Receiver):
    def test_it_builds_and_runs_the_tests_of_the_course(self):
        self.handout("2A")
        self.type(TREE, "tar", "-xzf", WORK / "made.tar.gz")
        self.solve_and_test(TREE)


class Folder(Receiver):
    def test_a_student_with_the_package_tests_and_submits(self):
        prefix, folder = self.work / "package", self.work / "my-labs"
        install_package(Path(os.environ["RAFTLAB_BUILD"]), prefix)
        self.type(self.work, prefix / "bin/raftlab", "start", "2A", folder, "--course", self.publish())
        self.solve_and_test(folder)
        write_files(folder, {DOCUMENT: "My rationale."})
        self.type(folder, "./lab", "submit", "Election", "--out", self.work / "ada.zip")
        with zipfile.ZipFile(self.work / "ada.zip") as archive:
            self.assertLessEqual({DOCUMENT, "raft/raft.cc"}, set(archive.namelist()))
        self.assert_nothing_private(read_folder(folder))


class Autograder(Receiver):
    def test_it_is_set_up_and_grades_a_submission_without_its_document(self):
        course = copy_without_own_lab(self.folder, WORK / "autograded-course")
        archive = self.work / "autograder.zip"
        self.expect(0, "env", f"RAFTLAB_ROOT={REPOSITORY}", os.environ["RAFTLAB"], "gradescope", "2A", "--out", archive,
                    "--course", course, "--visibility", "after_due_date")
        self.type(AUTOGRADER, "unzip", "-q", archive, "-d", "source")
        self.type(AUTOGRADER, f"RAFTLAB_AUTOGRADER={AUTOGRADER}", "source/setup.sh")
        write_files(AUTOGRADER / "submission", solution())
        write_files(AUTOGRADER, {"submission_metadata.json": "{}"})
        log = self.type(AUTOGRADER, f"RAFTLAB_AUTOGRADER={AUTOGRADER}", "source/run_autograder")
        self.assertIn("run_autograder: graded in", log)

        path = AUTOGRADER / "results/results.json"
        print(log, read_text(path))
        self.assert_nothing_private({path.name: read_text(path)})
        results = json.loads(read_text(path))
        self.assertEqual(results["stdout_visibility"], "hidden")  # the log may name hidden tests
        for name in PUBLIC_TESTS:
            self.assertEqual([test["status"] for test in results["tests"] if name in test["name"]], ["passed"])
        [hidden] = [test for test in results["tests"] if "hidden" in test["name"].lower()]
        self.assertEqual(hidden["visibility"], "after_due_date")
        self.assertTrue(0 < hidden["score"] < hidden["max_score"], hidden)  # one passes, and two fail
        self.assertTrue(0 < results["score"] <= 0.8 * sum(test["score"] for test in results["tests"]))  # 20 by hand
        self.assert_mentions(results["output"], DOCUMENT, PART)
        self.assertNotRegex(results["output"], r"hidden.*-\d|\d of 100 points")


if __name__ == "__main__":
    if "Autograder" in sys.argv and os.geteuid() != 0:
        print("skipped: Gradescope runs an autograder as root, and this is not root")
        sys.exit(77)
    unittest.main()
