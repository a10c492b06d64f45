# Part of Raftlab, under the MIT License (see LICENSE).
"""A new course, and the file for its students: what travels, what never does, and what a reader refuses."""

import json
import shutil
import subprocess
import unittest
from datetime import date, timedelta
from pathlib import Path

from course_case import CourseCase, hidden_test

from handout.assignments import assignments_in
from handout.course.pages import pages_of
from handout.course.publish import publication_of
from handout.course.published import MOST_BYTES, parse_published
from handout.files import bytes_of, text_of, write_files
from handout.labs import ROOT, stages_of
from handout.leaks import problems_of_pages, solution_lines
from handout.usage_error import UsageError
from tools.launcher.read import write_pages
from tools.publish.new_course import files_of_plan
from tools.publish.syllabus import plan_of

PUBLIC = "tests/raft/raft_2a_own_test.cc"


class NewCourseTest(CourseCase):
    def plan(self, assignments=None, weeks=None):
        """Returns the new course, and the assignments that its students see on the first day."""
        shutil.rmtree(self.folder)
        write_files(self.folder, files_of_plan(plan_of(assignments, weeks), date(2027, 9, 6), "Europe/Berlin"))
        course = self.load()
        return course, assignments_in(json.loads(publication_of(course).text))

    def test_each_plan_is_a_course_with_the_weeks_of_the_manual(self):
        manual = (ROOT / "docs/syllabus.md").read_text()
        for weeks, last_due in ((10, "Sun 2027-11-14 23:59 CET"), (14, "Sun 2027-12-12 23:59 CET")):
            course, assignments = self.plan(weeks=weeks)
            self.assertEqual(json.loads(course.for_staff(with_folder=True))["grading"]["free_days_order"], "deadline")
            self.assertNotIn("free_days_order", course.for_students(course.stages))
            self.assertEqual([assignment.name for assignment in assignments], course.stages)
            self.assertEqual((assignments[0].due, assignments[-1].due), ("Sun 2027-09-12 23:59 CEST", last_due))
            self.assertEqual([path for path in course.files if path.endswith(".md")], [])
            for planned in plan_of(None, weeks):
                self.assertIn(f" {planned.last_week} | [{''.join(planned.shares)}]", manual)

    def test_a_list_of_assignments_is_a_course_with_all_its_dates(self):
        course, assignments = self.plan("2a+2B, 2C,2D,3A+3B")
        self.assertEqual((course.released, course.files), (["2A", "2B"], {}))
        self.assertEqual([(it.name, it.due[4:14]) for it in assignments],
                         [("2A+2B", "2027-09-26"), ("2C", "2027-10-03"), ("2D", "2027-10-10"), ("3A+3B", "2027-10-31")])
        everything = ",".join(stages_of(course.labs))
        for typed, weeks in (("2A,2B+2C,2D", 3), ("2A,2B+2C,2D", 12), ("MA", 1), (everything, 30)):
            course, assignments = self.plan(typed, weeks)
            self.assertEqual(sum(course.shares.values()), 100)
            self.assertEqual(len({it.due for it in assignments}), typed.count(",") + 1)
            self.assertIn(str(date(2027, 9, 5) + timedelta(weeks=weeks)), assignments[-1].due)

    def test_an_assignment_can_be_released_by_its_name(self):
        self.settle("2A = 40;2B = 30;2C = 20;2D = 10", top='released = "the log"',
                    points='[[assignments]];name = "The Log";stages = ["2B", "2C"]')
        self.assertEqual(self.load().released, ["2A", "2B", "2C"])

    def test_a_generated_schedule_is_published_only_after_an_edit(self):
        self.settle()
        page = "handout/pages/weeks.md"
        self.write("handout/pages/notes.md", "[Our weeks](weeks.md)\n")
        ten = (Path(__file__).parent / "weeks-0.22.0.txt").read_text()
        fourteen = ten + "| 11 | Shards | [4A](4A.md) |\n| 12 to 14 | Moving data between groups | [4B](4B.md) |\n"
        for text, is_published in ((ten, False), (fourteen.replace("\n", "\r\n"), False), (ten + "Exam.\n", True)):
            self.write(page, text)
            self.assertEqual(page in publication_of(self.load()).files, is_published)

    def test_a_new_folder_is_private_and_an_existing_one_keeps_its_mode(self):
        self.folder.chmod(0o750)
        for folder, mode in ((self.work / "new", 0o700), (self.folder, 0o750)):
            subprocess.run([ROOT / "lab", "course", "--new", folder], capture_output=True, check=True, umask=0o022)
            self.assertEqual(folder.stat().st_mode & 0o777, mode)

    def test_accepting_keeps_the_instructors_comments(self):
        self.settle()
        self.write("known-tests.txt", "# raftlab-known-tests-1\n# Ada has checked these.\n")
        self.tool("course", self.folder, "--no-build", "--accept")
        self.assertRegex((self.folder / "known-tests.txt").read_text(), r"(?s)Ada has checked these.*Raft2A")

    def test_a_refused_command_writes_nothing(self):
        self.write("notes.txt", "Mine.")
        for words, part in ((["new", "--first-day", "6.9.27"], "as in 2027-09-06"),
                            (["new", "--weeks", "12"], "10 or 14"),
                            (["new", "--assignments", "2A,2C"], "2C needs 2B, which is not in the list"),
                            (["new", "--assignments", "2A,2A+2B"], "2A appears twice"),
                            (["new", "--assignments", "2A,,2B"], "as in 2A,2B+2C"),
                            (["new", "--assignments", "2A,2X"], "there is no stage 2X"),
                            (["new", "--assignments", "2A,2B", "--weeks", "1"], "too short"),
                            (["new", "--time-zone", "Berlin"], "Europe/Berlin"), ([self.folder], "not an empty folder")):
            done = subprocess.run([ROOT / "lab", "course", "--new", *words], cwd=self.work, capture_output=True,
                                  text=True)
            self.assertEqual(done.returncode, 2)
            self.assertIn(part, done.stderr)
        self.assertEqual([path.name for path in self.work.rglob("*")], [self.folder.name, "notes.txt"])


class PublishedTest(CourseCase):
    def setUp(self):
        super().setUp()
        self.settle("2A = 60;2B = 40", top='released = "2A";time_zone = "UTC"',
                    points='[[assignments]];stages = ["2A"];due = 2027-10-01;[[assignments]];stages = ["2B"]')
        self.write(PUBLIC, hidden_test("Raft2A", "Ours"))
        self.write("tests/raft/raft_2a_hidden_test.cc", hidden_test("Raft2A", "Secret"))

    def test_all_that_is_released_travels_and_nothing_else(self):
        write_files(self.folder, {
            "tests/raft/raft_2b_own_test.cc": hidden_test("Raft2B", "Later"),
            "tests/raft/hidden_steps.h": "// Secret\n",
            PUBLIC: '#include "steps.h"\n' + hidden_test("Raft2A", "Ours"),
            "tests/raft/steps.h": "", "tests/raft/raft_2a_lost-vote_test.play": "elect n0\n",
            "tests/raft/cutoff_hidden_test.play": "lab 2A\n", "tests/raft/play/later.play": "lab 2B\n",
            "handout/pages/notes.md": "![](figures/a.png)\n<!-- LAB_STAFF begin -->\nSecret\n<!-- LAB_STAFF end -->\n",
            "handout/pages/2B-notes.md": "# Later\n", "handout/pages/figures/a.png": "\udc89PNG\r\n\0",
            "handout/pages/figures/unused.png": ""})
        publication = publication_of(self.load())
        self.assertEqual((publication.problems, publication.obstacles), ([], []))
        self.assertNotRegex(publication.text, "Secret|Cutoff|# Later|Raft2B")
        published = parse_published(bytes_of(publication.text), "it")
        self.assertCountEqual(published.files, [
            PUBLIC, "tests/raft/steps.h", "tests/raft/raft_2a_lost-vote_test.play", "handout/pages/notes.md",
            "tests/raft/raft_2a_lost-vote_scenario_test.cc", "handout/pages/figures/a.png", "handout/pages/2A.md"])
        self.assertEqual(bytes_of(published.files["handout/pages/figures/a.png"]), b"\x89PNG\r\n\0")
        self.assertEqual((published.public_tests["Raft2A.Ours"], published.public_tests["Raft2A.LostVote"]), (3, 5))
        self.assertEqual(published.fields["stages"][0]["hidden_points"], 3 + 5)
        self.assertEqual(published.stages, ["2A"])
        self.assertEqual([(it.name, it.due) for it in assignments_in(published.fields)],
                         [("2A", "Fri 2027-10-01 23:59 UTC"), ("2B", "")])

    def test_a_file_is_private_unless_something_released_needs_it(self):
        given = {PUBLIC: '#include "tests/raft/steps_2b.h"\n// "README.md"\n' + hidden_test("Raft2A", "Ours"),
                 "tests/raft/steps_2b.h": "[[nodiscard]] int Step();\nextern int n;\n",
                 "tests/raft/steps_2b.cc": 'void Check() { Read("tests/raft/data/" + name); }\n',
                 "tests/raft/data/1.txt": "", "tests/raft/n.cc": '#include "steps_2b.h"\nint n = 1;\n',
                 "tests/raft/more.cc": '#include "steps_2b.h"\nint Step() {}\n', "handout/pages/a.txt": "",
                 "handout/pages/hours.md": "<!--\n[old](grades.csv)\n-->\n",
                 "handout/pages/notes.md": "[a](a.txt) [b](2B/answers.md) [c](for-2b.png) [d](private/key.md) "
                                           "[e](4B-exam.md) [f](3a.pdf)\n"}
        private = ["tests/raft/README.md", "tests/raft/private/grades.csv", "tests/raft/oracle.h",
                   "tests/raft/oracle.cc", "handout/pages/grades.csv", "handout/pages/private/key.md",
                   "handout/pages/2C.md", "tests/raft/exam.cc", "tests/raft/play/2c-exam.play"]
        private += [f"handout/pages/{name}" for name in ("4B-exam.md", "pa/notes.md", "2A-and-2C.md", "7B.md", "3a.pdf",
                                                          "lab4-exam.md", "lab-p/exam.md")]
        self.write("tests/raft/hidden_steps.h", 'auto exam = Read("tests/raft/data/exam.txt");\n')
        private.append("tests/raft/data/exam.txt")
        later = ["handout/pages/2B/answers.md", "handout/pages/answers-lab2b.md", "handout/pages/for-2b.png"]
        write_files(self.folder, given | dict.fromkeys(private + later, "void Check() { Step(); }\n"))
        said = self.tool("course", self.folder, "--no-build")
        published = parse_published(bytes_of(publication_of(self.load()).text), "it")
        self.assertCountEqual(published.files, [*given, "handout/pages/2A.md"])
        self.assertEqual(published.files["handout/pages/notes.md"], "[a](a.txt) b c d e f\n")
        self.assertRegex(said, r"4B-exam.md +always +its stage is not in")
        for paths, stage in ((given, "2A"), (later, "2B"), (private, "always")):
            for path in paths:
                self.assertRegex(said, rf"\n{path} +{stage} ")

    def test_the_page_of_a_service_names_our_raft_and_none_of_its_code_travels(self):
        self.settle("2A = 25;2B = 25;2C = 25;3A = 25", top='released = "3A";raft = "ours"')
        publication = publication_of(self.load())
        self.assertEqual(publication.problems, [])
        self.assertEqual([path for path, text in publication.files.items() if "with our Raft" in text],
                         ["handout/pages/3A.md"])
        self.assertEqual([path for path in publication.files if path.startswith("raft/")], [])

    def test_only_the_first_stage_is_released_by_default(self):
        self.settle("2A = 60;2B = 40")
        self.assertEqual(self.load().released, ["2A"])

    def test_no_comment_is_published_and_code_stays(self):
        code = ["```html\n<!-- a -->\n```\n", "~~~~\n~~~\n<!--\n~~~~\n", "> ```\n> <!-- a -->\n> ```\n",
                "- a\n\n  ```\n  <!-- a\n  ```\n", "a\n\n    b <!-- a -->\n", "`<!--` a ``-->` <!--``\n", "\\<!-- a\n"]
        pages = {text + "\nb<!--z-->\n": text + "\nb\n" for text in code} | {
            "a\n<!--\nz\n\n```\n-->\nb\n": "a\nb\n", "a <!-- z > z\nz -->b<!---->\n": "a b\n", "a\n<!-- z\n\nz": "a\n",
            "- a\n\n    <!-- z\n    z -->\n- b\n": "- a\n\n- b\n", "> a\n> <!-- z\n> z -->\n> b\n": "> a\n> b\n",
            "> ```\n\n<!-- z -->\n": "> ```\n\n", "a `\n\nb <!-- z --> `\n": "a `\n\nb  `\n",
            "`a\nb` <!-- z --> `c`\n": "`a\nb`  `c`\n", "<div>\n    <!-- z -->\n</div>\n": "<div>\n</div>\n",
            "<div>\n\n    <!-- z -->\n</div>\n": "<div>\n\n</div>\n"}
        paths = {f"handout/pages/page-{number}.md": text for number, text in enumerate(pages)}
        write_files(self.folder, paths)
        files = publication_of(self.load()).files
        self.assertEqual({text: files[path] for path, text in paths.items()}, pages)

    def attach(self, attachments):
        write_files(self.folder / "handout/pages", {name: text_of(data) for name, data in attachments.items()})
        self.write("handout/pages/notes.md", "".join(f"[a file]({name})\n" for name in attachments))
        return publication_of(self.load())

    def test_attachments_keep_their_bytes(self):
        attachments = {"figures/A.PNG": b"\x89PNG\r\n\0", "a.zip": b"PK\3\4\0\rLAB_STAFF begin\n",
                       "a.pdf": b"%PDF-1.4\r\n\n\n\n(LAB_GUIDE end)\r", "a.csv": b"\xef\xbb\xbfa,b\r\n",
                       "a.txt": "a\r\n".encode("utf-16"), "a.bin": b"\xff\xfe\r", "example.cc": b"int x;\r\n"}
        publication = self.attach(attachments)
        self.assertEqual((publication.problems, publication.obstacles), ([], []))
        write_files(self.work / "view", parse_published(bytes_of(publication.text), "it").files)
        write_pages(self.work / "view", self.work / "read")
        read = self.work / "read/handout/pages"
        self.assertEqual({name: (read / name).read_bytes() for name in attachments}, attachments)

    def test_a_link_may_have_a_title_or_angle_brackets(self):
        page, links = "handout/pages/notes.md", '![a](a.jpg "The board (left)") [b](<b.pdf>)'
        write_files(self.folder / "handout/pages", dict.fromkeys(["a.jpg", "b.pdf", "hidden.pdf"], ""))
        self.write(page, links + " [c](hidden.pdf 'Answers')\n")
        files = publication_of(self.load()).files
        self.assertEqual(files[page], links + " c\n")
        del files["handout/pages/2A.md"]  # it links to files of the package
        self.assertEqual(list(problems_of_pages(files)), [])
        self.assertEqual(len(list(problems_of_pages({page: links}))), 2)

    def test_an_attachment_leaks_nothing_in_any_encoding(self):
        for encoding in ("utf-8", "utf-16", "latin-1"):
            marked = "café\r\nLAB_STAFF begin\r\nanswer\r\nLAB_STAFF end\r\n".encode(encoding)
            self.assertRegex(self.attach({"a.txt": marked}).files["handout/pages/a.txt"], r"\Acaf.\n\Z")
            self.assertIn("names a hidden test", self.attach({"a.txt": "Raft2A.Secret".encode(encoding)}).problems[0])

    def test_an_attachment_that_is_too_large_does_not_stop_the_rest(self):
        publication = self.attach({"talk.mp4": bytes(MOST_BYTES), "a.pdf": b"%PDF-"})
        self.assertEqual(publication.problems, [])
        self.assertRegex("".join(publication.obstacles), "talk.mp4 cannot be published.*16 MiB")
        self.assertIn("handout/pages/a.pdf", parse_published(bytes_of(publication.text), "it").files)

    def test_an_excerpt_is_never_from_an_unreleased_page_of_the_course(self):
        self.settle("2A = 20;2B = 20;2C = 20;3A = 20;2D = 20", top='released = "3A"')
        self.write("handout/pages/2D.md", "# Ours\n\n### What a service may assume\n\nUnreleased\n")
        course = self.load()
        excerpt = pages_of(course, course.released)["handout/pages/2D.md"]
        self.assertIn("### What a service may assume", excerpt)
        self.assertNotIn("Unreleased", excerpt)

    def test_a_secret_stops_the_publication(self):
        line = next(line for line, place in solution_lines(self.load().labs).items()
                    if place.startswith("raft/") and "current_term" in line)
        for text, part in (("Raft2A.Secret", "names a hidden test"),
                           ("raft_2a_hidden_test.cc", "names the hidden file"),
                           (line, "has a line of the solution")):
            self.write("handout/pages/notes.md", text)
            self.assertIn(part, "".join(publication_of(self.load()).problems))
        self.tool("course", self.folder, "--no-build", "--publish", "course.json", code=2)
        self.assertFalse((self.work / "course.json").exists())

    def test_it_names_what_cannot_travel(self):
        self.write("tests/raft/hidden_steps.h", "")
        self.write(PUBLIC, '#include "hidden_steps.h"\n' + hidden_test("Raft2A", "Ours"))
        said = self.tool("course", self.folder, "--no-build", "--publish", "course.json")
        self.assertRegex(said, r"own_test.cc cannot be published.*hidden_steps.h")
        published = parse_published((self.work / "course.json").read_bytes(), "it")
        self.assertEqual([path for path in published.files if path.startswith("tests/")], [])
        self.assertIn("Raft2A.Ours", published.public_tests)  # so the folder knows what it lacks

    def test_a_reader_refuses_a_file_that_no_course_has(self):
        text = publication_of(self.load()).text
        good = json.loads(text)
        for encoding in ("utf-8-sig", "utf-16"):
            self.assertEqual(parse_published(text.replace("\n", "\r\n").encode(encoding), "it").text, text)
        paths = ["../lab", "/tmp/a.cc", "tests/raft/../../lab.cc", "raft/raft.cc", "tests/raft/.a.cc",
                 "tests/raft/a]=].cc", "handout/pages/figures", "tests/raft/a.cc\n", f"tests/raft/{'a' * 300}.cc"]
        changes = [({"files": [{"path": path, "text": ""}]}, "files.path") for path in paths] + [
            ({"schema": "raftlab-course-9"}, "has the format raftlab-course-9"), ({"stages": []}, "stages"),
            ({"files": [{"path": f"tests/raft/{n}.h", "text": ""} for n in range(501)]}, "the limit is 500"),
            ({"files": [{"path": PUBLIC, "text": 1}]}, "files"), ({"skeleton": "none"}, "skeleton"),
            ({"forum": ""}, "a field 'forum'"), ({"stages": [good["stages"][0] | {"week": 1}]}, "a field 'week'"),
            ({"race_is_rule": 1}, "race_is_rule"), ({"markings": [{"assignment": "2A"}]}, "markings.stages"),
            ({"grading": good["grading"] | {"seeds": 1 << 31}}, "grading.seeds"), ({"counting": None}, "counting"),
            ({"folder": "/home"}, "folder"), ({"points": [{"test": "A.B", "points": -1}]}, "points")]
        cases = [(json.dumps(good | change), part) for change, part in changes] + [
            ("[" * 100_000, "is not the course.json"), ("<html>", "a web page"), (text[:-9], "is not the course.json"),
            (text + " " * MOST_BYTES, "16 MiB")]
        for wrong, part in cases:
            with self.subTest(part), self.assertRaisesRegex(UsageError, part):
                parse_published(wrong.encode(), "it")


if __name__ == "__main__":
    unittest.main()
