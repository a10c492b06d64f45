# Part of Raftlab, under the MIT License (see LICENSE).
"""A student's folder follows its course. These tests compile nothing, and share the installation of folder_test.py."""

import json
import shutil
from pathlib import Path

from course_server import CourseServer
from installed import InstalledCase, contents_of

from handout.course.load import load_course
from handout.course.publish import publication_of
from handout.course.top_files import obstacle_of
from handout.files import write_files

TEST = "tests/kvserver/kv_1a_own_test.cc"
SETTINGS = """name = "Systems"
released = "{released}"
time_zone = "Europe/Berlin"
dropped = ["Kv1A.PutAndGet"]
[stages]
1A = 50
1B = 50
[[assignments]]
name = "Lab 1"
stages = ["1A", "1B"]
due = {due}
documents = ["DESIGN.md"]
parts = [{{ name = "design", points = 20 }}]
"""


class CourseInFolder(InstalledCase):
    def publish(self, released: str = "1A", due: str = "2027-10-01", files: dict[str, str] = {}) -> Path:
        course = self.work / f"{self._testMethodName} course"
        write_files(course, {"course.toml": SETTINGS.format(released=released, due=due),
                             "handout/pages/weeks.md": "# Weeks\n",
                             TEST: 'LAB_TEST(Kv1A, Ours, 3, "Ours") {}\n'} | files)
        write_files(course, {"course.json": publication_of(load_course(course)).text})
        return course

    def serve(self, course: Path) -> CourseServer:
        server = CourseServer(course)
        self.addCleanup(server.stop)
        return server

    def test_a_folder_takes_the_corrections_of_its_course(self) -> None:
        server = self.serve(self.publish())
        folder = self.start("1A", "--course", server.address)
        terms = "due Fri 2027-10-01 23:59 CEST; tests 80, design 20 points; students submit DESIGN.md"
        self.raftlab(folder, "status", says=f"Lab 1  1A+1B  {terms}")
        self.raftlab(folder, "read", "weeks")
        for page in ("1B", "review-answers"):
            self.raftlab(folder, "read", page, code=2, says="your course has no such page")
        self.assertEqual(list(folder.glob("raftlab-pages/**/1B.*")), [])
        self.assertIn("does not use `Kv1A.PutAndGet`", (folder / "given/handout/pages/1A.md").read_text())
        self.raftlab(folder, "submit", "lab one", code=2, says="The assignments are: Lab 1.")
        self.assertEqual(len(server.requests), 1)
        self.raftlab(folder, "next", code=2, says="1A is the last stage that your course has released.")

        self.publish()
        self.assertNotIn("Your course has changed", self.raftlab(folder, "next", "1A", says=terms))

        corrected = 'LAB_TEST(Kv1A, Corrected, 4, "Ours") {}\n'
        self.publish(due="2027-10-02", files={TEST: corrected, "handout/pages/1A.md": "# Ours\n"})
        said = self.raftlab(folder, "next")
        for news in ("Lab 1: now due Sat 2027-10-02", "Kv1A.Ours is gone", "Kv1A.Corrected is new",
                     f"{TEST} has changed"):
            self.assertIn(news, said)
        self.assertEqual((folder / "given/course" / TEST).read_text(), corrected)
        self.assertRegex((folder / "given/handout/pages/1A.md").read_text(), r"(?s)\A# Ours\n.*`Kv1A.Corrected`")
        self.assertNotIn("Ours", (self.prefix / "share/raftlab/handout/pages/1A.md").read_text())

        self.publish(released="1B")
        self.raftlab(folder, "upgrade", says="Stage 1B is released.")
        server.stop()
        self.assertRegex(self.raftlab(folder, "next", "1A"), r"cannot fetch .* Continuing with.*\nThe current stage")

    def test_a_folder_has_the_dates_of_later_assignments(self) -> None:
        settings = ('name = "C"\ntime_zone = "UTC"\n[stages]\n1A = 50\n1B = 30\n1C = 20\n'
                    '[[assignments]]\nname = "Lost messages"\nstages = ["1B", "1C"]\ndue = 2027-10-01\n')
        folder = self.start("1A", "--course", self.publish(files={"course.toml": settings}))
        self.raftlab(folder, "status", says="Lost messages  1B+1C  due Fri 2027-10-01 23:59 UTC")
        self.raftlab(folder, "next", "Lost messages", code=2, says="has not released a stage 1B")

    def test_a_student_hears_that_the_grader_has_our_raft(self) -> None:
        settings = 'name = "C"\nreleased = "3A"\n%s[stages]\n2A = 25\n2B = 25\n2C = 25\n3A = 25\n'
        folder = self.start("2C", "--course", self.publish(files={"course.toml": settings % ""}))
        self.assertNotIn("our Raft", self.raftlab(folder, "status"))
        self.publish(files={"course.toml": settings % 'raft = "ours"\n'})
        self.raftlab(folder, "next", says="with our Raft")
        self.raftlab(folder, "status", says="with our Raft")
        shutil.rmtree(folder / "kvraft")  # so that nothing is compiled
        self.raftlab(folder, "submit", "3A", "--no-tests", code=2, says="with our Raft")

    def test_the_files_of_a_course_follow_it_until_the_student_edits_them(self) -> None:
        names = ["AGENTS.md", ".github/rules.md", "edited.md", "deleted.md", "gone.md", "gone-but-edited.md"]
        course = self.publish(files={f"folder/{name}": "first\n" for name in names})
        folder, outside = self.start("1A", "--course", course), self.work / "outside"
        self.assertEqual({(folder / name).read_text() for name in names}, {"first\n"})
        ours = [path.name for path in folder.iterdir() if path.name not in [*names, ".github"]]
        self.assertEqual([name for name in ours if not obstacle_of(name, [], ["kvserver"])], [])

        write_files(folder, dict.fromkeys(["edited.md", "gone-but-edited.md", "own.md", "plain"], "mine\n"))
        (folder / "deleted.md").unlink()
        outside.mkdir()
        (folder / "linked").symlink_to(outside)
        shutil.rmtree(course / "folder")
        later = [*names[:4], "own.md", "plain/a.md", "linked/a.md"]
        self.publish(files={f"folder/{name}": "second\n" for name in later})
        self.raftlab(folder, "upgrade", says="keeping your edited.md, linked/a.md, own.md, plain/a.md;")
        self.assertEqual({name: text for name, text in contents_of(folder).items() if name in names + later},
                         dict.fromkeys(names[:2], b"second\n")
                         | dict.fromkeys(["edited.md", "gone-but-edited.md", "own.md"], b"mine\n"))
        self.assertEqual((contents_of(outside), (folder / "given/course/folder/own.md").read_text()), ({}, "second\n"))
        self.assertNotIn("keeping", self.raftlab(folder, "upgrade"))

    def test_a_refused_course_changes_nothing(self) -> None:
        course = self.publish()
        server = self.serve(course)
        folder = self.start("1A", "--course", f"{server.top}/redirect/{server.address}")
        before = contents_of(folder)
        good = json.loads((self.publish(due="2027-10-02") / "course.json").read_text())
        outside = good | {"files": [{"path": "kvserver/server.cc", "text": ""}]}
        write_files(course, {"outside.json": json.dumps(outside), "older.json": json.dumps(good | {"published": 1})})
        unsafe = server.address.replace("127.0.0.1", "localhost")  # the same server, but not by the one allowed name
        for words, part in ((["next", "1B"], "has not released a stage 1B"),
                            (["next", "--from", "nowhere", "1A"], "not a folder"),
                            (["next", "--course", f"{server.top}/outside.json"], "is damaged"),
                            (["upgrade", "--course", f"{server.top}/older.json"], "is older"),
                            (["next", "--course", f"{server.top}/missing.json"], "status 404"),
                            (["upgrade", "--course", f"{server.top}/"], "a web page"),
                            (["upgrade", "--course", unsafe], "not an https address"),
                            (["upgrade", "--course", f"{server.top}/redirect/{unsafe}"], "not an https address")):
            self.raftlab(folder, *words, code=2, says=part)
            self.assertEqual(contents_of(folder), before, words)
        for change, part in (({"schema": "raftlab-course-9"}, "has the format raftlab-course-9"),
                             ({"files": [{"path": TEST, "text": "LAB_TEST(Kv1A, Ours, many,"}]}, "a plain non-negative number"),
                             ({"forum": ""}, "a field 'forum'"), ({"published": 1}, "is older")):
            write_files(course, {"course.json": json.dumps(good | change)})
            self.raftlab(folder, "upgrade", says=part)
            self.assertEqual(contents_of(folder), before)

        write_files(self.work / "taken", {"course.json": "Mine."})
        self.raftlab(self.work, "start", "1A", "taken", "--course", self.publish(), code=2)
        self.assertEqual(contents_of(self.work / "taken"), {"course.json": b"Mine."})

    def test_a_course_and_a_folder_of_an_earlier_release_go_on(self) -> None:
        old = self.unpack("course-2ee17181")
        folder, code = old / "folder", contents_of(old / "folder/kvserver")
        self.raftlab(folder, "upgrade")
        self.assertEqual((folder / "course.json").read_bytes(), (old / "course/course.json").read_bytes())
        self.raftlab(self.start("1A", "--course", old / "course/course.json"), "status", says="1A  ")
        write_files(old, {"new.json": publication_of(load_course(old / "course")).text})
        self.raftlab(folder, "upgrade", "--course", "../new.json", says="Assignment Lab 1 is new: due Thu 2026-10-08")
        self.assertEqual(contents_of(folder / "kvserver"), code)
        self.raftlab(folder, "next", "2A", says="The current stage is 2A")

        # A file that is copied into the folder stays, although the remembered download is still there.
        write_files(folder, {"course.json": (old / "course/course.json").read_text()})
        self.raftlab(folder, "upgrade")
        self.assertEqual((folder / "course.json").read_bytes(), (old / "course/course.json").read_bytes())

    def test_a_published_file_of_the_third_format_opens(self) -> None:
        folder = self.start("1A", "--course", self.unpack("course-135ef8a9") / "course.json")
        self.raftlab(folder, "status", says="due Thu 2026-10-08 23:59 CEST, last day Thu 2026-10-15")
        self.assertIn("LAB_TEST(Kv1A, ", (folder / "given/course" / TEST).read_text())

    def test_a_published_file_of_the_fourth_format_opens(self) -> None:
        folder = self.start("2B", "--course", self.unpack("course-4") / "course.json")
        self.assertRegex(self.raftlab(folder, "status"), "(?s)due Thu 2026-10-22 23:59 CEST.*our Raft")
        self.assertEqual((folder / "AGENTS.md").read_text(), "Explain, but write no code for the labs.\n")
        self.assertEqual(json.loads((folder / "given/course.json").read_text())["limits"],
                         {"raft.apply-soon": False, "raft.idle-rpcs": [10]})
        self.assertIn("at most 10 x N RPCs", (folder / "given/handout/pages/2B.md").read_text())
        self.raftlab(folder, "next", says="The current stage is 6A")
        self.assertEqual(contents_of(folder / "batch").keys(), {"batcher.h", "batcher.cc"})
        self.assertIn("LAB_TEST(Batch6A, Burst", (folder / "given/course/tests/batch/batch_6a_test.cc").read_text())

    def test_a_folder_of_an_earlier_release_keeps_its_course_and_its_points(self) -> None:
        for sample in ("course-fc0ba328", "course-47b1ae58", "course-772a2dc6", "course-de837617", "course-2ac824e0",
                       "course-f45411af"):
            with self.subTest(sample):
                self._assert_keeps_course_and_points(self.unpack(sample))

    def _assert_keeps_course_and_points(self, old: Path) -> None:
        folder, code = old / "folder", contents_of(old / "folder/kvserver")
        source = json.loads((folder / ".course-source.json").read_text())["source"]
        self.raftlab(folder, "upgrade", says=source)  # that file is gone, so the folder uses its own copy
        self.assertEqual((folder / "given/course" / TEST).read_bytes(), (old / "course" / TEST).read_bytes())
        status = self.raftlab(folder, "status")
        self.assertIn("75.7 of 100.0 with 2 seeds\n", status)
        self.assertIn("due Thu 2026-10-08 23:59 CEST, last day Thu 2026-10-15", status)

        course = load_course(old / "course")
        self.assertIn(("Kv1A.PutAndGet", 10), (course.record or {}).items())
        write_files(old, {"new.json": publication_of(course).text})
        self.raftlab(folder, "next", "2A", "--course", "../new.json", says="The current stage is 2A")
        self.assertEqual(contents_of(folder / "kvserver"), code)
