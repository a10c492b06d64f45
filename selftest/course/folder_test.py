# Part of Raftlab, under the MIT License (see LICENSE).
"""The reading of a course: each mistake gets its sentence, and a new version reports its changes."""

import json
import os
import subprocess
import unittest

from course_case import CourseCase, hidden_test

from handout.course.changes import accept
from handout.course.link import LINK, course_of, remember
from handout.course.published import read_published
from handout.course.record import RECORD
from handout.labs import load_labs
from handout.usage_error import UsageError

# The arguments of settle(), and a part of the sentence.
ONE = '[[assignments]];stages = ["2A"]'
ZONE = 'time_zone = "Europe/Berlin"'
WRONG_ENTRIES = [
    ({"top": 'time_zone = "Berlin"'}, "the nearest is Europe/Berlin."),
    ({"top": 'time_zone = "../x"'}, "no time zone '../x'"),
    ({"top": 'time_zone = "PST"'}, 'such as "America/Los_Angeles"'),
    ({"top": "seeds = 0"}, "seeds must be a whole number"),
    ({"points": '[assignments];stages = ["2A"]'}, "in double brackets"),
    ({"points": '[[assignments]];name = "Raft"'}, "needs its stages"),
    ({"points": '[[assignments]];stages = ["2B"]'}, "2B, which is not in [stages]"),
    ({"points": f"{ONE};{ONE}"}, "a stage can be in only one"),
    ({"points": f"{ONE};weight = 3"}, "weighs as much as its stages"),
    ({"points": f"{ONE};{ZONE}"}, "move it to the top"),
    ({"points": f"{ONE};due = 2026-10-01"}, "due of 2A has no time zone"),
    ({"top": ZONE, "points": f'{ONE};due = "1.10.26"'}, 'write it as in "2026-10-01 23:59"'),
    ({"top": ZONE, "points": f'{ONE};due = "2026-02-30"'}, "no such date"),
    ({"top": ZONE, "points": f"{ONE};due = 2026-10-01;{ONE};due = 2026-10-02 noon"}, 'write it as in due = "'),
    ({"top": ZONE, "points": f"{ONE};due = 2026-10-02;last_day = 2026-10-01"}, "before its due date"),
    ({"stages": "2A = 50;2B = 50", "points": f'{ONE};name = "Lab 2B"'}, "stands for 2B already"),
    ({"points": "[late];percent_per_day = 10"}, "the nearest is percent_a_day."),
    ({"points": "[late];free_days_order = 1"}, 'must be "deadline" or "protect-total", not 1.'),
    ({"points": "[late];grace_minutes = -1"}, "needs a number from 0"),
    ({"top": 'skelton = "bare"'}, "no key skelton; the nearest is skeleton."),
    ({"top": 'skeleton = "bear"'}, "the nearest is bare."),
    ({"top": "format = 2;term = 1"}, "it has format 2"),
    ({"top": 'format = "1"'}, "write format = 1"),
    ({"top": 'raft = "reference"'}, "raft must be 'ours'"),
    ({"top": 'released = "2B"'}, "released names 2B"),
    ({"top": 'name = "Other"'}, "name appears twice, in lines 1 and 2"),
    ({"name": " "}, "needs a single-line name"),
    ({"stages": ""}, "has no stage"),
    ({"stages": "2a = 100"}, "no stage 2a; the nearest is 2A"),
    ({"stages": "2A = 50;2A = 50"}, "2A appears twice, in lines 4 and 5"),
    ({"stages": "2A = 100%"}, "line 4 cannot be read: `2A = 100%`"),
    ({"stages": "2A = 110;2B = -10"}, "the share of 2B is -10"),
    ({"stages": "2A = 100;2B = 0"}, "the share of 2B is 0"),
    ({"stages": "2A = 50;2B = 40"}, "add up to 90"),
    ({"stages": "2A = nan"}, "2A in [stages] needs a number"),
    ({"stages": "2A = 50;2C = 50"}, "2C needs 2B, which is not in [stages]"),
    ({"stages": "2A = 30;2B = 10;2C = 10;2D = 10;2E = 10;2F = 10;2H = 10;2G = 10"}, "2G must come before 2H"),
    ({"stages": "2A = 50;3A = 50"}, "3A needs 2C, which is not in [stages]"),
    ({"stages": "2B = 50;2A = 50"}, "2A must come before 2B"),
    ({"points": "Raft2A.ReElecton = 3"}, "the nearest is Raft2A.ReElection."),
    ({"points": "ReElection = 3"}, "the nearest is Raft2A.ReElection."),
    ({"points": "Raft2A.ReElection = -3"}, "cannot be negative"),
    ({"points": 'Raft2A.ReElection = "many"'}, "needs a number"),
    ({"points": "Raft2A.ReElection = true"}, "needs a number"),
    ({"points": "Raft2A.ReElection = 7,5"}, "a number such as 7.5"),
    ({"points": 'Raft2A.ReElection = 1;"Raft2A.ReElection" = 2'}, "Raft2A.ReElection appears twice in [points]"),
    ({"points": "Raft2B.Backup = 1"}, "belongs to 2B, which is not in [stages]"),
    ({"points": 'dropped = ["Raft2A.Swarm"]'}, "move it to the top"),
    ({"top": 'dropped = "Raft2A.Swarm"'}, "dropped must be a list"),
    ({"top": 'dropped = ["Raft2A.Swam"]'}, "the nearest is Raft2A.Swarm."),
    ({"top": 'dropped = ["Raft2A.Swarm", "Raft2A.Swarm"]'}, "twice in dropped"),
    ({"top": 'dropped = ["Raft2A.Swarm"]', "points": "Raft2A.Swarm = 1"}, "is dropped, and also has points"),
    ({"top": "dropped = " + "[" * 5000}, "nested too deeply"),
    ({"points": "a." * 999 + "a = 1"}, "nested too deeply"),
    ({"points": "a." * 50_000 + "a = 1"}, "more than 1,000 dots"),
    ({"top": "seeds = " + "9" * 5000}, "too many digits"),
    ({"top": "seeds = 0x" + "f" * 5000}, "too many digits"),
    ({"top": "# " + "x" * 300_000}, "more than 256 KiB"),
    ({"top": "x" * 100_000 + " = 1"}, "xxx...xxx"),
    ({"top": 'skeleton = "two\\nlines"'}, ", not two lines"),
    ({"top": 'key = "\\u0000"'}, "key must be a file path"),
    ({"top": f'time_zone = "{"x" * 5000}"'}, "there is no time zone"),
]
SECRET = hidden_test("Raft2A", "Secret")
WRONG_FILES = [
    ("tests/raft/raft_2a_hiden_test.cc", SECRET, "must end with _hidden_test.cc"),
    ("tests/raft/raft_hidden_2a_test.cc", SECRET, "must end with _hidden_test.cc"),
    ("tests/raft/mine.cc", SECRET, "name the file raft_2a_own_test.cc"),
    ("tests/rafts/raft_2a_hidden_test.cc", SECRET, "the nearest is tests/raft/."),
    ("raft_2a_hidden_test.cc", SECRET, "move it to tests/LAB/"),
    ("tests/raft/more/raft_2a_hidden_test.cc", SECRET, "in a subfolder are not compiled"),
    ("tests/raft/a_hidden_test.cc", f"/*\n{SECRET}*/", "has no line that begins with LAB_TEST"),
    ("tests/raft/a_hidden_test.cc", hidden_test("Raft2a", "Secret"), "the nearest is 2A."),
    ("tests/raft/a_hidden_test.cc", hidden_test("Raft2A", "Swarm"), "has a test Raft2A.Swarm already"),
    ("tests/raft/a_hidden_test.cc", SECRET.replace("3", "-3"), "as a plain non-negative number"),
    (RECORD, "# raftlab-known-tests-2\n", "use the version of Raftlab that wrote it"),
    ("pages/weeks.md", "# Weeks\n", "move it to handout/pages/"),
]
UNGRADED_SCENARIOS = [
    ("tests/raft/lost_hidden_test.play", "lab 2\n", "names no stage"),
    ("tests/raft/raft_2a_hidden_test.play", "lab 2B\n", "change one of them"),
    ("tests/raft/raft_2a_hidden_test.play", "lab 3A\n", "is in the folder of lab 2"),
    ("tests/raft/raft_2a_hiden_test.play", "", "must end with _hidden_test.play"),
    ("tests/raft/raft_2a_swarm_test.play", "", "has a test Raft2A.Swarm already"),
    ("tests/raft/play/raft_2a_hidden_test.play", "", "in a subfolder"),
    ("tests/kvserver/kv_1a_hidden_test.play", "", "lab 1 has no scenarios"),
    ("raft_2a_hidden_test.play", "", "move it to tests/LAB/"),
    ("tests/raft/vote_test.play", "lab 2A\n", "name the file raft_2a_own_test.play"),
    ("lecture/vote_test.play", "lab 2A\n", "move it to tests/LAB/"),
    ("tests/raft/vote.play", "lab 2A\n", "does not end with _test.play"),
]


class FolderTest(CourseCase):
    def assert_refused(self, part, action=None):
        with self.assertRaises(UsageError) as caught:
            (action or self.load)()
        self.assertIn(part, str(caught.exception))
        self.assertNotIn("\n", str(caught.exception))

    def test_each_form_of_a_date_ends_at_the_same_second(self):
        for due in ("2026-10-01", '"2026-10-01"', '"2026-10-01 23:59"', "2026-10-01T23:59:00", "2026-10-01T21:59:59Z",
                    '"2026-10-01 17:59 -04:00"'):
            self.settle(top=ZONE, points=f"{ONE};due = {due}")
            stated = self.load().schedule.assignments[0].as_json()
            self.assertEqual((stated["due"], stated["time_zone"]), (1790891999, "Europe/Berlin"), due)

    def test_only_the_staff_get_seeds_and_key(self):
        self.settle(top=f'{ZONE};seeds = 7;key = "course.key"', points=f"{ONE};due = 2026-10-01")
        course = self.load()
        of_staff = json.loads(course.for_staff(with_folder=True))["grading"]
        self.assertEqual((of_staff["seeds"], of_staff["key"]), (7, f"{self.folder}/course.key"))
        self.assertEqual(json.loads(course.for_students(["2A"]))["grading"], of_staff | {"seeds": 0, "key": ""})
        undated = [of_staff["assignments"][0] | {"due": 0, "time_zone": ""}]
        self.assertEqual(json.loads(course.for_staff(with_folder=False))["grading"],
                         of_staff | {"seeds": 0, "key": "", "assignments": undated})
        self.write("handout/pages/course.key", "a secret")
        self.settle(top='key = "handout/pages/course.key"')
        self.assert_refused("is among the files that students may receive")

    def test_a_test_that_cannot_be_read_is_not_absent(self):
        self.settle()
        (self.folder / "tests/raft").mkdir(parents=True)
        (self.folder / "tests/raft/raft_2a_hidden_test.cc").symlink_to("/no/such/disk")
        self.assertRaises(OSError, self.load)

    def test_wrong_entries(self):
        for entries, part in WRONG_ENTRIES:
            with self.subTest(part):
                self.settle(**entries)
                self.assert_refused(part)

    def test_wrong_files(self):
        self.settle()
        accept(self.load())
        for path, text, part in WRONG_FILES:
            with self.subTest(path):
                self.write(path, text)
                self.assert_refused(part)
                (self.folder / path).unlink()

    def test_a_scenario_that_cannot_be_a_test_is_only_a_warning(self):
        self.settle()
        accept(self.load())
        ours = self.load().tests
        for path, text, part in UNGRADED_SCENARIOS:
            with self.subTest(path):
                self.write(path, text)
                course = self.load()
                (self.folder / path).unlink()
                self.assertIn(part, "".join(course.remarks))
                self.assertEqual(course.tests, ours)

    def test_a_stage_must_keep_some_points(self):
        self.settle("1A = 100")
        names = [test.name for test in self.load().tests]
        self.settle("1A = 100", top=f"dropped = {json.dumps(names)}")
        self.assert_refused("all tests of 1A are dropped")
        self.settle("1A = 100", points=";".join(f"{name} = 0" for name in names))
        self.assert_refused("all tests of 1A have 0 points")

    def test_the_manifest_of_an_own_lab(self):
        self.add_toy_lab()
        self.settle("0A = 100")
        self.assertEqual([test.name for test in self.load().tests], ["Toy0A.Sum"])
        manifest = (self.folder / "toy/lab.json").read_text()
        self.write("toy/lab.json", manifest.replace('"optional"', '"optinal"'))
        self.assertIn("toy/lab.json: optional is missing", self.tool("course", self.folder, "--no-build", code=3))
        self.write("toy/lab.json", manifest.replace('"0', '"2'))
        self.assert_refused("raft/ is lab 2 already")

    def test_files_as_people_save_them(self):
        self.copy_example()
        clean = self.load()
        texts = {path: path.read_text() for path in self.folder.rglob("*") if path.is_file()}
        self.write("tests/raft/raft_2b_hidden_test.cc~", "a backup")
        for encoding in ("utf-8-sig", "utf-16"):
            for path, text in texts.items():
                path.write_text(text, encoding=encoding, newline="\r\n")
            self.assertEqual(self.load(), clean)

    def test_the_sources_declare_the_tests_that_the_programs_list(self):
        self.settle()
        listed = [json.loads(line) for lab in load_labs() for line in subprocess.check_output(
            [f"{os.environ['RAFTLAB_BUILD']}/tests/{lab.folder}_tests", "--list"]).splitlines()]
        self.assertCountEqual([(test.name, test.points, test.hidden, test.title) for test in self.load().declared],
                              [(test["name"], test["points"], test["hidden"], test["title"]) for test in listed])

    def test_a_new_version_reports_its_tests(self):
        self.settle()
        self.assertNotIn("differ", self.tool("course", self.folder))
        record = (self.folder / RECORD).read_text()
        self.write(RECORD, record.replace("Raft2A.Swarm ", "Raft2A.Old ").replace("Raft2A.AnySize ", "Raft2A.AnySize 1")
                   .replace("Raft2B.Backup ", "Raft2B.Old "))
        self.settle(points="Raft2A.Old = 5")
        for command in (["list", "--course"], ["course", "--accept"]):
            said = self.tool(*command, self.folder)
            self.assertRegex(said, r"AnySize has \d+ points, and had .*\n.*Old is gone; delete its entry.*\n.*Swarm is new")
            self.assertNotIn("Raft2B", said)
        self.settle()
        self.assertNotIn("Swarm", self.tool("course", "--accept", self.folder))
        self.assertEqual((self.folder / RECORD).read_text(), record)

    def test_students_get_the_released_stages_and_nothing_hidden(self):
        self.write("tests/raft/a_hidden_test.cc", SECRET)
        self.settle("2A = 60;2B = 40", top='released = "2A"', points="Raft2A.Secret = 7;Raft2B.Backup = 1")
        self.tool("course", self.folder, "--no-build", "--publish", "course.json")
        published = read_published(self.work)
        self.assertEqual(published.stages, ["2A"])
        self.assertNotRegex(published.text, "Secret|2B|Ada")
        self.assertEqual(json.loads(published.text)["stages"][0]["hidden_points"], 7)

    def test_grades_find_their_course(self):
        self.settle()
        grades = self.work / "grades"
        remember(self.load(), grades)
        self.settle(name="Next year")
        self.assert_refused('is called "Next year"', lambda: course_of(grades, None))
        self.folder = self.folder.rename(self.work / "moved")
        self.assert_refused("give its new location with --course", lambda: course_of(grades, None))
        self.assert_refused('and not to "Next year"', lambda: course_of(grades, self.folder))
        self.settle()
        remember(course_of(grades, self.folder), grades)
        self.assertEqual(course_of(grades, None).folder, self.folder)
        (grades / LINK).write_text('{"schema": "raftlab-course-link-2"}')
        self.assert_refused("has the format raftlab-course-link-2", lambda: remember(self.load(), grades))


if __name__ == "__main__":
    unittest.main()
