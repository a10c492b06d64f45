# Part of Raftlab, under the MIT License (see LICENSE).
"""A student on a bare Debian 11 has only a course's website. The grader then has this system's compiler."""

import base64
import csv
import platform
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

from course_server import CourseServer

from handout.files import write_files
from handout.labs import ROOT
from handout.site.installers import archive_name
from selftest.manual.chromium import await_text

FIRST_COMMANDS = "document.readyState === 'complete' && document.querySelector('pre > code').textContent"


class FirstDay(unittest.TestCase):
    def setUp(self):
        self.work = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def output_of(self, *command):
        done = subprocess.run(command, cwd=self.work, stdout=subprocess.PIPE, text=True, check=False)
        self.assertEqual(done.returncode, 0, done.stdout)
        return done.stdout

    def serve_site(self):
        self.output_of(ROOT / "lab", "package", "--portable")
        archive = ROOT / "build/packages" / archive_name(platform.machine())
        self.assertLess(archive.stat().st_size, 60 * 10**6)
        write_files(self.work, {"course/course.toml": 'name = "C"\nreleased = "2B"\n[stages]\n2A = 50\n2B = 50\n'})
        shutil.copy(archive, self.work / "course")
        self.output_of(ROOT / "lab", "site", "--course", "course", "--no-runs")
        server = CourseServer(self.work / "site")
        self.addCleanup(server.stop)
        return server.top

    def test_from_the_first_page_to_a_grade(self):
        commands = await_text(self.serve_site(), FIRST_COMMANDS, self.work / "profile")
        self.assertLessEqual(len(commands.strip().splitlines()), 4)
        write_files(self.work, {"commands.sh": commands})
        self.output_of("python3", "-Bm", "handout", "solution", "2A", "solution")
        self.output_of("tar", "-C", "solution", "-cf", "solution.tar", "raft")
        script = shutil.copy(Path(__file__).with_name("first_day.sh"), self.work)
        files = [script, "commands.sh", "solution.tar", "/etc/ssl/certs/ca-certificates.crt"]
        said = self.output_of(ROOT / ".ci/on-debian", *(word for file in files for word in ("--with", file)), "11",
                              "bash", script, self.work)
        times, _, handed_in = said.partition("zip: ")
        print(commands, times, sep="\n")

        (self.work / "ada.zip").write_bytes(base64.b64decode(handed_in))
        self.output_of(ROOT / "lab", "grade", "ada.zip", "--stages", "2A", "--course", "course", "--out", "grades")
        [row] = csv.DictReader((self.work / "grades/grades.csv").read_text().splitlines())
        self.assertEqual((row["status"], row["2A"]), ("graded", "100"))


if __name__ == "__main__":
    unittest.main()
