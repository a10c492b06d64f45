# Part of Raftlab, under the MIT License (see LICENSE).
"""Students get exactly the helper sources that their tests link, however these are written."""

import os
import subprocess
import unittest
from unittest import mock

from course_case import CourseCase, hidden_test

from handout.course.publish import publication_of
from handout.course.published import read_published
from handout.course.symbols import needs_in
from handout.files import write_files

PLACE = "tests/kvserver/"
HEADER = """struct Options { int keys = 3; };
int Fill(Options options = {});
bool operator<(Options, Options);
extern int limit;
extern thread_local int depth;
template <class T> T Twice(T);
struct Shape { virtual int Sides(); };
int Fallback();
[[gnu::weak]] int Hook();
inline int Shared() { return 1; }
int Inner(), Answer(), Later();
"""
INCLUDE = '#include "helpers.h"\n'


class SymbolsTest(CourseCase):
    def test_each_kind_of_definition_is_found(self):
        needed = {"fill.cc": "auto\nFill(Options) -> int\n{ return Inner(); }",
                  "less.cc": "bool operator<(Options, Options) { return true; }",
                  "limit.cc": "int limit{3};", "depth.cc": "thread_local int depth;",
                  "twice.cc": "template <class T> T Twice(T t) { return t + t; }\ntemplate int Twice(int);",
                  "vtable.cc": "int Shape::Sides() { return 0; }",
                  "weak.cc": "[[gnu::weak]] int Fallback() { return 0; }"}
        others = {"inner.cc": "int Inner() { return Fill(); }", "answer.cc": "int Answer() { return Shared(); }",
                  "overload.cc": "int Fill(char) { return 0; }", "hook.cc": "int Hook() { return 0; }",
                  "registers.cc": "static int registered = ++limit;", "hidden_twice.cc": needed["twice.cc"],
                  "a_test.cc": "int Use() { new Shape; return Fill() + (Options{} < Options{}) + limit + depth"
                               " + Twice(1) + Fallback() + Hook() + Shared(); }"}
        sources = {name: HEADER + text for name, text in sorted((needed | others).items())}
        write_files(self.work, sources)
        subprocess.run([os.environ.get("CXX", "c++"), "-std=c++20", "-c", *sources], cwd=self.work, check=True)
        needs = needs_in({PLACE + name: (self.work / name).with_suffix(".o") for name in sources})
        self.assertCountEqual(needs[PLACE + "a_test.cc"], [PLACE + name for name in needed])
        self.assertEqual(needs[PLACE + "fill.cc"], [PLACE + "inner.cc"])


class HelpersCase(CourseCase):
    def setUp(self):
        super().setUp()
        self.enterContext(mock.patch.dict(os.environ, XDG_CACHE_HOME=str(self.work / "cache")))
        self.settle("1A = 50;1B = 50", top='released = "1A"')
        self.write(PLACE + "helpers.h", HEADER)
        self.add("kv_1a_own_test.cc", hidden_test("Kv1A", "Ours", "Fill();"))

    def add(self, name, text):
        self.write(PLACE + name, INCLUDE + text + "\n")

    def publish(self, *words, code=0):
        return self.tool("course", self.folder, "--publish", "course.json", *words, code=code)

    def published_helpers(self):
        names = {path.removeprefix(PLACE) for path in read_published(self.work / "course.json").files}
        return {name for name in names if name.endswith(".cc") and not name.endswith("_test.cc")}


class Everyday(HelpersCase):
    def test_without_a_build_it_says_what_it_presumed_and_keeps_possible_secrets(self):
        self.add("fill.cc", "int Fill(Options) { return 0; }")
        self.add("steps_1b.cc", "int Later() { return 0; }")
        said = self.tool("course", self.folder, "--no-build")
        self.assertRegex(said, r"NOT VERIFIED.*\n.*fill.cc: released with 1A\n.*steps_1b.cc: released with 1B")
        without_helpers = {PLACE + "helpers.h", PLACE + "kv_1a_own_test.cc", "handout/pages/1A.md"}  # it lists the test
        self.assertCountEqual(publication_of(self.load()).files, without_helpers | {PLACE + "fill.cc"})
        self.add("kv_1a_hidden_test.cc", hidden_test("Kv1A", "Secret"))
        self.assertIn("fill.cc: withheld", self.tool("course", self.folder, "--no-build"))
        self.assertCountEqual(publication_of(self.load()).files, without_helpers)

    def test_publishing_without_a_build_separates_the_helpers_of_a_shared_header(self):
        self.add("fill.cc", "int Fill(Options) { return 0; }")
        self.add("answer.cc", "int Answer() { return 42; }")
        self.add("kv_1a_hidden_test.cc", hidden_test("Kv1A", "Secret", "Answer();"))
        self.assertIn("neither linked nor run", self.publish("--no-build"))
        self.assertEqual(self.published_helpers(), {"fill.cc"})

    def test_a_test_that_links_only_for_the_staff_is_not_published(self):
        definition = "// LAB_STAFF begin\nint Fill(Options) { return 0; }\n// LAB_STAFF end\n"
        self.add("kv_1a_own_test.cc", definition + hidden_test("Kv1A", "Ours", "Fill();"))
        self.assertRegex(self.publish(code=2), r"(?s)undefined.*Fill.*nothing was published")
        self.assertFalse((self.work / "course.json").exists())


class Long(HelpersCase):
    def test_each_helper_goes_with_the_first_public_test_that_links_it(self):
        self.add("fill.cc", "int Fill(Options) {\n// LAB_STAFF begin\nAnswer();\n// LAB_STAFF end\nreturn Inner(); }")
        self.add("inner.cc", "int Inner() { return 0; }")
        self.add("helpers.cc", "int Answer() { return 42; }")
        self.add("steps_1b.cc", "int Later() { return 0; }")
        self.add("kv_1b_own_test.cc", hidden_test("Kv1B", "Next", "Later();"))
        self.add("kv_1a_hidden_test.cc", hidden_test("Kv1A", "Secret", "Answer();"))
        self.assertNotRegex(self.publish(), "NOT VERIFIED|WARNING")
        self.assertEqual(self.published_helpers(), {"fill.cc", "inner.cc"})
        self.settle("1A = 50;1B = 50", top='released = "1B"')
        self.assertIn("neither linked nor run", self.publish("--no-build"))
        self.assertEqual(self.published_helpers(), {"fill.cc", "inner.cc", "steps_1b.cc"})

    def test_a_public_test_cannot_use_a_hidden_helper(self):
        self.add("hidden_fill.cc", "int Fill(Options) { return 0; }")
        self.assertIn(f"needs {PLACE}hidden_fill.cc, which students do not get", self.publish(code=2))


if __name__ == "__main__":
    unittest.main()
