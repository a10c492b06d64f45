# Part of Raftlab, under the MIT License (see LICENSE).
"""A course's folder/: which of its files reach students, and where they cannot go."""

import json
import shutil
import unittest

from course_case import CourseCase, hidden_test

from handout.course.judged_by import versions_of_tests
from handout.course.publish import publication_of
from handout.course.published import parse_published
from handout.course.top_files import obstacle_of, top_files_in
from handout.files import bytes_of, write_files
from handout.labs import ROOT, load_labs
from handout.leaks import problems_in, solution_lines
from handout.release import update_of
from handout.tree import Edition, tree_of
from handout.usage_error import UsageError
from tools.install.package.sources import Sources, students_tree

GIVEN = {"AGENTS.md": "Read [the manual](given/docs/world.md).\n", ".cursorrules": "a\r\n", "HONOR": "",
         ".github/copilot-instructions.md": "b\n", "forms/pledge.pdf": "%PDF-\0\udcff", "a.json": '"tests/raft/exam.h"'}
REFUSED = ["README.md", "readme.MD", "lab", "course.json", "raftlab.json", ".course-files.json", ".git/hooks/pre-push",
           "notes/.GIT/config", ".vscode/tasks.json", "given/a.md", "raft/notes.md", "Raft", "tests/a.play", "timer.h",
           "solution-2D/a.md", "CMakeUserPresets.json", "a b.md", "a./b.md"]


class TopFilesTest(CourseCase):
    def setUp(self):
        super().setUp()
        self.settle("2A = 60;2B = 40")
        self.write("tests/raft/raft_2a_hidden_test.cc", hidden_test("Raft2A", "Secret"))
        self.top = self.folder / "folder"

    def sources(self):
        sources, course = Sources(ROOT), self.load()
        sources.course, sources._own, sources.paths = course, course.files, sorted({*sources.paths, *course.files})
        return sources

    def test_the_published_file_and_a_handout_have_the_same_files(self):
        self.write("tests/raft/exam.h", "")
        versions = versions_of_tests(self.load())
        withheld = dict.fromkeys(["2B-notes.md", "4B.md", "private/a.md", "AGENTS.md~", ".DS_Store"], "Withheld")
        staff = {"AGENTS.md": GIVEN["AGENTS.md"] + "<!-- Withheld -->\n"}
        write_files(self.top, GIVEN | withheld | staff)
        (self.top / "CLAUDE.md").symlink_to("AGENTS.md")
        given = GIVEN | {"CLAUDE.md": GIVEN["AGENTS.md"]}
        self.assertEqual(versions_of_tests(self.load()), versions)
        publication = publication_of(self.load())
        self.assertEqual((publication.problems, publication.obstacles), ([], []))
        published = parse_published(bytes_of(publication.text), "it").files
        self.assertEqual(published, {f"folder/{name}": text for name, text in given.items()})

        sources = self.sources()
        tree = tree_of(sources, Edition("2A"))
        self.assertEqual({name: tree.get(name) for name in [*given, *withheld]}, given | dict.fromkeys(withheld))
        self.assertEqual((top_files_in(tree), list(problems_in(sources, tree))), ({}, []))
        # tar would overwrite an edited file, so an update has them only in its plan.
        update = update_of(sources, Edition("2B"), tree_of(sources, Edition("2B")), {})
        self.assertEqual(update.keys() & given.keys(), set())
        self.assertLessEqual({*given, "2B-notes.md"}, json.loads(update[".update/2B.json"])["editable"].keys())

    def test_a_secret_stops_both(self):
        self.write("course.key", "0123456789abcdef\n")
        line = next(line for line, place in solution_lines(load_labs()).items()
                    if place.startswith("raft/") and "current_term" in line)
        write_files(self.top, {"a.md": "Raft2A.Secret", ".b": line, "c/d.txt": "0123456789abcdef"})
        sources = self.sources()
        for problems in (publication_of(self.load()).problems, problems_in(sources, tree_of(sources, Edition("2A")))):
            self.assertRegex("\n".join(problems),
                             r"(?s)(?=.*a.md:1 names a hidden)(?=.*\.b:1 has a line of)(?=.*d.txt has the course key)")

    def test_neither_side_accepts_a_file_in_the_place_of_another(self):
        good = json.loads(publication_of(self.load()).text)
        for names in [*([name] for name in REFUSED), ["a.md", "A.md"], ["a", "A/b.md"]]:
            with self.subTest(names):
                write_files(self.top, dict.fromkeys(names, ""))
                self.assertRaisesRegex(UsageError, "cannot go into a student's folder", self.load)
                shutil.rmtree(self.top)
        for names in [*([name] for name in [*REFUSED, "../a.md", "a/../../b", "/a", "a//b", "."]), ["a", "a/b"]]:
            text = json.dumps(good | {"files": [{"path": f"folder/{name}", "text": ""} for name in names]})
            with self.subTest(names), self.assertRaisesRegex(UsageError, "cannot go into your folder|files.path"):
                parse_published(text.encode(), "it")

    def test_a_link_cannot_publish_another_file(self):
        self.top.mkdir()
        for target in ("../course.toml", "../tests", "nowhere"):
            (self.top / "a.md").symlink_to(target)
            self.assertRaisesRegex(UsageError, "nor a link to a file in folder/", self.load)
            (self.top / "a.md").unlink()

    def test_each_name_in_a_handout_is_reserved(self):
        labs = [lab.folder for lab in load_labs()]
        tops = {path.partition("/")[0] for path in students_tree(Sources(ROOT), "guided")}
        self.assertIn("sim", tops)
        self.assertEqual([name for name in tops if not obstacle_of(name, [], labs)], [])


if __name__ == "__main__":
    unittest.main()
