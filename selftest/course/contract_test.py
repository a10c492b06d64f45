# Part of Raftlab, under the MIT License (see LICENSE).
"""A course's lab pages have its limits, its public tests and their rules, in every output."""

import contextlib
import io
import json
import unittest
from dataclasses import replace

from course_case import CourseCase

from handout.comments import without_comments
from handout.course.changes import accept
from handout.course.page_warnings import warn_of_pages
from handout.course.pages import changed_pages, pages_of
from handout.course.publish import publication_of
from handout.course.published import parse_published
from handout.files import bytes_of, write_files
from handout.labs import ROOT
from handout.site.pages import site_of_course
from handout.tree import Edition, tree_of
from handout.usage_error import UsageError
from tools.install.folder.course_pages import pages_for
from tools.install.package.sources import Sources

PAGE = "handout/pages/2B.md"
QUIET = "tests/raft/raft_2b_quiet_test.cc"


def rule(name, id_, stage="2B", rest='"At most {0} calls.", {24}'):
    return f'inline constexpr sim::Conduct {name}{{"{id_}", sim::Verdict::kBudget, "{stage}", "us", {rest}}};\n'


def lab_test(name, body="", title="A title", suite="Raft2B"):
    return f'LAB_TEST({suite}, {name}, 5, "{title}") {{{body}}}\n'


class Case(CourseCase):
    def setUp(self):
        super().setUp()
        self.settle("2A = 30;2B = 30;2C = 40", top='released = "2B"')

    def page(self, path=PAGE, **fields):
        course = replace(self.load(), **fields)
        return without_comments(pages_of(course, course.released)[path])

    def warnings(self):
        with contextlib.redirect_stderr(io.StringIO()) as said:
            warn_of_pages(self.load())
        return said.getvalue()


class Limits(Case):
    def test_the_table_and_the_prose_follow_the_course(self):
        page = self.page(limits={"raft.idle-rpcs": [8], "raft.fast-backup": [1200], "raft.apply-each": ["1500 ms"]})
        for words in ("at most 24 RPCs per second", "| raft.idle-rpcs | An idle cluster of N servers sends at most 8 x",
                      "> - raft.idle-rpcs: An idle", "allow 1,200 rejections for 100 missing", "within 1.5 s, and"):
            self.assertIn(words, page)
        self.assertNotRegex(page, "60 RPCs|20 x N|25 rejections|80 ms")

    def test_advice_follows_only_a_lower_limit(self):
        for limit, words in ((12, "5 to 12\nheartbeats"), (90, "5 to 20\nheartbeats")):
            self.assertIn(words, self.page("handout/pages/2A.md", limits={"raft.idle-rpcs": [limit]}))

    def test_a_budget_that_is_off_is_marked_wherever_the_page_has_it(self):
        page = self.page(limits={"raft.apply-each": False, "raft.apply-soon": False, "raft.fast-backup": False})
        self.assertIn("30 ms on average (your course has turned off raft.apply-each and raft.apply-soon).\n", page)
        self.assertIn("conflicting entries (your course has turned off raft.fast-backup). Backing", page)
        self.assertIn("| raft.apply-soon | Your course has turned this rule off. |", page)

    def test_a_course_that_changes_nothing_has_our_pages(self):
        course = self.load()
        self.assertEqual(changed_pages(course, course.stages), {})


class TestsAndRules(Case):
    def test_every_output_has_the_same_page(self):
        self.write(QUIET, rule("kQuiet", "cs.quiet") + lab_test("Quiet"))
        course, sources = self.load(), Sources(ROOT)
        sources.course, sources._own, sources.paths = course, course.files, [*sources.paths, *course.files]
        for page in (publication_of(course).files[PAGE], site_of_course(self.folder).files[PAGE],
                     tree_of(sources, Edition("2B"))[PAGE]):
            self.assertIn("| `Raft2B.Quiet` | A title |\n\n</details>", page)
            self.assertIn("| cs.quiet | At most 24 calls. | budget | conduct | us |", page)
            self.assertIn("| `Raft2B.BasicAgree` |", page)

    def test_a_rule_is_listed_wherever_a_public_test_finds_it(self):
        write_files(self.folder, {
            "tests/raft/ours.h": rule("kA", "cs.a") + rule("kB", "cs.b", "") + rule("kC", "cs.later", "2C"),
            QUIET: '#include "ours.h"\n' + rule("kOwn", "cs.one", "2C") + lab_test("Quiet", "raft_rules::kLogSize;"),
            "tests/raft/raft_2b_more_test.cc": rule("kOwn", "cs.two") + lab_test("More", "raft_rules::kElection;"),
            "tests/raft/raft_2b_lost-entry_test.play": "title Grüße\nelect n0\n"})
        page = self.page()
        for row in ("cs.a", "cs.b", "cs.one", "cs.two", "raft.log-size", "`Raft2B.LostEntry` | Grüße"):
            self.assertEqual(page.count(f"| {row} |"), 1, row)
        self.assertNotRegex(page, r"cs\.later|\| raft.election \|")

    def test_nothing_hidden_later_or_dropped_is_listed(self):
        write_files(self.folder, {
            "tests/raft/raft_2b_hidden_test.cc": '#include "a.h"\n' + rule("kA", "cs.zz") + lab_test("Zz1"),
            "tests/raft/a.h": rule("kB", "cs.zz-header"),
            "tests/raft/raft_2c_own_test.cc": rule("kC", "cs.zz-later") + lab_test("Zz2", suite="Raft2C"),
            "tests/raft/raft_2b_old_test.cc": rule("kD", "cs.zz-dropped") + lab_test("Old"),
            QUIET: lab_test("Quiet") + f"// LAB_STAFF begin\n{rule('kE', 'cs.zz-staff')}{lab_test('Zz3')}"
                                       f"// LAB_STAFF end\n/* {rule('kF', 'cs.zz-comment')} */\n"})
        page = self.page(dropped=["Raft2B.Old"])
        self.assertIn("| `Raft2B.Quiet` |", page)
        self.assertNotRegex(page, r"(?i)\.zz|\| `Raft2B.Old`")

    def test_titles_and_sentences_stay_text(self):
        self.write(QUIET, rule("kA", "cs.a", rest='"a | <b> " "*c* \\"d\\""') + lab_test("Quiet", title="[a](b) | c"))
        self.assertIn(r'| cs.a | a \| \<b> \*c\* "d" |', self.page())
        self.assertIn(r"| \[a](b) \| c |", self.page())

    def test_a_rule_that_cannot_be_read_is_named(self):
        self.write(QUIET, rule("kQuiet", "cs.quiet", rest='"{0}", {kMost}') + lab_test("Quiet"))
        self.assertRegex(self.warnings(), "no lab page lists this rule: .*quiet_test.cc: kQuiet: the limit kMost")
        self.assertIn("Raft2B.Quiet", self.page())

    def test_a_replacement_of_our_page_gets_the_tables_once_and_keeps_its_words(self):
        self.write(QUIET, lab_test("Quiet"))
        edited = (ROOT / PAGE).read_text().replace("### Task 1\n", "### Task 1\nMine.\n")
        for text in ("# Ours\n\nMine.\n", "# Ours\n\n## Rules of the tests\n\nMine.\n", edited,
                     without_comments(edited), "Mine.\n\n## Rules of the tests\n<!--\n## Answers\nMine.\n-->\n",
                     "<!-- tests: add more -->\nMine. <!-- lines: 2B --><!-- end -->\n"):
            self.write(PAGE, text)
            page = self.page()
            self.assertEqual([page.count(it) for it in ("Mine.", "| `Raft2B.Quiet` |", "| raft.bytes |")], [1, 1, 1])


class Electives(Case):
    def test_an_elective_has_its_page_and_its_known_tests(self):
        self.settle("2A = 50;PA = 50", top='released = "PA"')
        self.write("handout/pages/notes.md", "# Notes\n\nSee [Paxos](PA.md).\n")
        course = self.load()
        self.assertIn("](../../docs/points.md)", pages_of(course, course.stages)["handout/pages/PA.md"])
        self.assertIn("handout/pages/PA.md", site_of_course(self.folder).files)
        with contextlib.redirect_stderr(io.StringIO()) as said:
            warn_of_pages(course)
        self.assertEqual(said.getvalue(), "")
        accept(course)
        self.assertIn("PaxosPA.OneProposer", (self.folder / "known-tests.txt").read_text())


class OwnLab(Case):
    def setUp(self):
        super().setUp()
        self.settle("0A = 100")
        write_files(self.folder, {
            "toy/lab.json": json.dumps({"lab": "0", "builds_on": [], "stages": [{"name": "0A", "edited": ["a.cc"]}]}),
            "toy/a.cc": "int Sum() {\n  return 1;\n}\n", "handout/skeletons/toy/a.cc": "int Sum() {\n}\n",
            "tests/toy/rules.h": "namespace tests::toy_rules {\n" + rule("kSum", "toy.sum", "0A")
                                 + 'sim::SharedRule kShared[] = {{"0A", raft_rules::kElection}};\n}\n',
            "tests/toy/toy_0a_test.cc": '#include "tests/toy/rules.h"\n' + lab_test("Sum", suite="Toy0A"),
            "handout/pages/steps/0A.json": '[{"title": "adding", "text": ["Add."], "passes": ["Toy0A.Sum"]}]'})

    def test_its_markers_are_filled(self):
        markers = ("lines: 0A", "limit: 2 x toy.sum", "steps: 0A", "tests: 0A", "table: annotations")
        self.write("handout/pages/0A.md", "".join(f"[<!-- {marker} --><!-- end -->]\n" for marker in markers))
        page = self.page("handout/pages/0A.md")
        for words in ("[1]\n[48]", "1. **Adding.**", "| `Toy0A.Sum` |", "*Lock annotations*", "| toy.sum | At most 24",
                      "| raft.election |", "| run.no-crash |"):
            self.assertIn(words, page)

    def test_a_marker_that_cannot_be_filled_is_named_with_its_page(self):
        for marker, words in (("limit: toy.sun", "toy.sun"), ("limit: toy.sum {1}", "no limit"), ("lines: 0B", "0B"),
                              ("task: 0A 2", "0A 2")):
            self.write("handout/pages/0A.md", f"<!-- {marker} --><!-- end -->\n")
            self.assertRaisesRegex(UsageError, f"0A.md: .*{words}", self.warnings)


class Losses(Case):
    def test_each_thing_that_students_will_not_see_is_named(self):
        write_files(self.folder / "handout/pages", {"figures/board.png": "", "figures/exam-4B.pdf": ""})
        for text, words in (("![a](figures/bord.png)", "bord.png.*the nearest is handout/pages/figures/board.png"),
                            ('<img width=9 src="figures/Board.png">', "Board.png"), ("![a][b]\n\n[b]: b.png", "b.png"),
                            ("[a](2Z.md)", "2Z.md"), ("![a](/home/ada/a.png)", "relative path"),
                            ("[a](figures/exam-4B.pdf)", "never get"), ("<iframe src=//a.edu>", "<iframe>")):
            self.write("handout/pages/notes.md", text)
            self.assertRegex(self.warnings(), f"notes.md .*{words}")
        self.write("handout/pages/notes.md", "![a](figures/board.png) [b](2C.md) [c](../../docs/world.md#fibers) "
                                             "`![d](d.png) <script>` <!-- ![e](e.png) -->\n~~~\n[=](int)\n~~~\n")
        self.assertEqual(self.warnings(), "")

    def test_a_page_is_the_same_however_it_is_saved(self):
        text, path = "# Café\n\nIt’s “free”.\n", "handout/pages/notes.md"
        for encoding in ("utf-8-sig", "utf-16", "cp1252"):
            self.write(path, "")
            (self.folder / path).write_bytes(text.replace("\n", "\r\n").encode(encoding))
            self.assertEqual(publication_of(self.load()).files[path], text)
            self.assertEqual("notes.md is not UTF-8" in self.warnings(), encoding == "cp1252")

    def test_a_folder_has_only_the_released_and_the_received_pages_and_their_excerpts(self):
        self.settle("2A = 20;2B = 20;2C = 20;3A = 20;2D = 20", top='released = "3A"')
        course = parse_published(bytes_of(publication_of(self.load()).text), "it")
        pages = pages_for(course, ROOT / "handout/pages", ["1B"])
        self.assertEqual({path[-5:-3] for path in pages if len(path) == len(PAGE) and path.endswith(".md")},
                         {"1A", "1B", "2A", "2B", "2C", "2D", "3A"})
        self.assertRegex(pages["handout/pages/2D.md"], r"\A# From the page of 2D\n\n### What a service may assume\n")


if __name__ == "__main__":
    unittest.main()
