#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""The readers of sources, pages and course files, on damaged input: a sound result, or a sentence with the cause."""

import math
import re
import tempfile
import unittest
from html.parser import HTMLParser
from pathlib import Path

from handout import comments, cxx, marks
from handout.course import tests
from handout.course.entries import Mistake
from handout.course.scenarios import scenario_test, sources_of_scenarios
from handout.course.settings import read_settings
from handout.files import bytes_of, plain_text, text_of
from handout.inert_html import InertHtml
from handout.labs import ROOT, lab_in
from handout.merge import Merge
from handout.pieces import digests_of, pieces_of
from handout.quoted_limits import QUOTED, with_limits
from handout.rules import rules_in
from handout.stages import stages_by_line
from handout.usage_error import UsageError
from selftest.damage import check_damaged
from selftest.handout.merge_test import NEW, OLD

CODE = r"""#include <map>  // why
#define TWICE(x) \
  x; x
namespace a::b {
enum class Kind : int { kA = 1'000, kB };
template <class T = std::map<int, int>>
struct Box final : Base<T> {
  Box(int n) : n_{n}, m_(2) {}
  ~Box();
  bool operator()(const T& t, int = 3) const ABSL_LOCKS_EXCLUDED(mu_);
 private:
  struct In {
    [[maybe_unused]] alignas(8) char c[2] = {'}', '\''};
  };
};
BOOST_DESCRIBE_STRUCT(Box, (), (n_))
/* { */ auto kText = R"x(")x" "\"{";
int F(int n) {
  if (n) { return 1; } else { Go([&] { n++; }); }
  return 0;
}
}
"""
TAGGED = """#include <set>  // [2B]
// ---- [2B] Logs.
struct Args {
  int index;  // [2C]
};
// ---- The rest.
void F() {
  // [2C] Saves.
  if (a) {
    Save();
  } else {  // [2C]
    Go(1,
       2,  // [2C]
       3);
  }
  switch (b) {
    case 1:  // [2B]
      break;
  }
}
"""
MARKED = """int a;
#if LAB_SOLUTION
#ifdef X
int solved;
#endif
#else
// LAB_GUIDE begin
int guide;
// LAB_GUIDE end
#endif
"""
TESTS = r"""constexpr std::string_view kLeftOut[] = {"Toy1B.Slow"};
LAB_TEST(Toy1A, First, 2.5, "caf\303\251 \"one\"" " and more") {}  // LAB_TEST(Toy1A, No, 1, "")
LAB_SCENARIO(Toy1A, Second, 10, "two", "a.play", "heal\n");
#define Other1A Toy1B
#include "tests/toy/other_test.cc"
#include "tests/toy/toy_test.cc"
"""
RULES = """namespace tests::toy_rules {
inline constexpr Rule kFast{"toy.fast", kLiveness, "1A", "this lab", "Within {0}, " "and {1} calls.",
    {absl::Milliseconds(30), 1'000}};
inline constinit Conduct kSaves{"toy.saves", sim::kBudget, "1B", "Figure 2", "At most {0}.", {7}, kAboutSaves, "here"};
}
"""
COURSE = """name = "Systems"
time_zone = "Europe/Berlin"
[stages]
2A = 40
2B = 60
[late]
percent_a_day = 10
[[assignments]]
stages = ["2A"]
due = "2026-10-01 23:59"
last_day = "2026-10-05T12:00:30 -07:00"
[[assignments]]
stages = ["2B"]
due = 2026-11-01
last_day = 2026-11-02T10:00:00Z
documents = ["DESIGN.md"]
[[assignments.parts]]
name = "design"
points = 20
rubric.vague = {points = 2, text = "Too vague."}
"""
PAGE = """# Title <!-- secret -->
> 1. `code` and <b class="x">bold <a href='https://a.example/?a&amp;b'>link</a></b>
>    ```
>    vector<int> v; <!-- code -->
>    ```
<!-- secret
on two lines -->
<details open><img src=x.png onerror="f()"><script>f()</script><a href="javascript:f()">
"""
SCENARIO = 'lab 2B  # why\ntitle Café "one"\nservers 3\nsubmit n0 "a\\b??/"\n'
LIMITS = "Within <!-- limit: 2/5 x a.b if lower -->1 s<!-- end -->, send <!-- limit: 3 x a.b {1} -->9<!-- end -->. More.\n"


class DamageCase(unittest.TestCase):
    def refused(self, problem, pattern):
        [sentence] = problem.args
        self.assertRegex(sentence, rf"\A(?:{pattern}).*\.\Z")
        return "refused"


class SourceTest(DamageCase):
    def test_tokens_declarations_and_pieces_lie_in_the_text(self):
        def outcome_of(data):
            text = text_of(data)
            spans = sorted((it.begin, it.end) for it in cxx.tokens_of(text) + cxx.comments_of(text))
            edges = [0, *(edge for span in spans for edge in span), len(text)]
            self.assertEqual(edges, sorted(edges))
            self.assertEqual("".join(text[begin:end] for begin, end in zip(edges[::2], edges[1::2])).strip(), "")
            for found in cxx.declarations_of(text):
                self.assertTrue(all(found.begin < it.begin < it.end <= found.end for it in found.members))
                self.assertTrue(found.body is None or found.body in found.tokens)
            for piece in pieces_of("a/a.cc", text):
                self.assertTrue(piece.words and piece.text and piece.text == text[piece.begin:piece.end])
                self.assertRegex(piece.digest(), r"\A\w{8} \w{8}\Z")
                self.assertIsInstance(piece.types(), list)
            return "balanced" if cxx.is_balanced(text) else "unbalanced"
        check_damaged([CODE], 200, outcome_of, "balanced", "unbalanced")

    def test_classes_may_be_nested_to_any_depth(self):
        self.assertEqual([it.name for it in cxx.declarations_of("struct A {" * 1000)[:2]], ["A", "A::A"])

    def test_a_long_comment_may_have_the_line_ends_of_windows(self):
        comment = "// A line.\r\n" * 100 + "\r\n"
        self.assertEqual([it.above for it in pieces_of("a/a.cc", comment + "int a;\r\nint b;\r\n")], [comment, ""])

    def test_a_merge_loses_none_of_the_students_text(self):
        received = digests_of(OLD)
        for path in OLD:
            def outcome_of(data):
                mine = OLD | {path: text_of(data)}
                merge = Merge(mine, NEW, received, may_replace=False)
                merged = iter(merge.files[path])
                self.assertTrue(all(letter in merged for letter in mine[path]))  # `in` advances the iterator
                self.assertFalse(merge.fits_surely() and merge.notes)
                return "noted" if merge.notes else "merged"
            check_damaged([OLD[path]], 100, outcome_of, "merged", "noted")

    def test_a_description_without_a_list_stays_as_it_is(self):
        for rest in (" Args;", "(Args);"):
            header = OLD["toy/toy.h"].replace("(Args, (), (term))", rest)
            merge = Merge(OLD | {"toy/toy.h": header}, NEW, digests_of(OLD), may_replace=False)
            self.assertIn(f"int index = 0;\n}};\nBOOST_DESCRIBE_STRUCT{rest}\n", merge.files["toy/toy.h"])

    def test_a_tag_in_an_endless_statement_is_refused(self):
        with self.assertRaisesRegex(UsageError, "a.cc:2: .* nested too deeply"):
            stages_by_line("a.cc", "void F() {\n  if (a) b;  // [2B]\n" + "else if (a) b;" * 1200, ("2A", "2B"), "2A")

    def test_each_line_gets_a_stage(self):
        def outcome_of(data):
            try:
                stages = stages_by_line("a.cc", text_of(data), ("2A", "2B", "2C"), "2A")
            except UsageError as problem:
                return self.refused(problem, r"a\.cc:\d+: (a|the) tag ")
            self.assertEqual(len(stages), data.count(b"\n") + 1)
            return "read"
        check_damaged([TAGGED], 300, outcome_of, "read", "refused")

    def test_no_mark_and_no_side_is_left(self):
        def outcome_of(data):
            try:
                side = marks.one_side("a.cc", text_of(data), lambda _: False)
                bare = marks.without_marked("LAB_GUIDE", "a.cc", side)
            except UsageError as problem:
                return self.refused(problem, r"a\.cc.*(LAB_GUIDE|LAB_SOLUTION)")
            self.assertFalse(marks.has_sides(side))
            self.assertNotRegex(bare, "LAB_GUIDE (begin|end)")
            return "read"
        check_damaged([MARKED], 300, outcome_of, "read", "refused")


class CourseTest(DamageCase):
    def test_declared_tests(self):
        other = {"tests/toy/other_test.cc": 'LAB_TEST(Other1A, Slow, 1, "")\nLAB_TEST(Other1A, Third, 1, "")'}

        def outcome_of(data):
            try:
                found = tests.declared_tests("tests/toy/toy_test.cc", other | {"tests/toy/toy_test.cc": text_of(data)})
            except UsageError as problem:
                return self.refused(problem, r"tests/toy/toy_test\.cc: (write )?the points of ")
            for test in found:
                self.assertRegex(test.name, r"\A\w+\.\w+\Z")
                self.assertTrue(0 <= test.points < math.inf)
                self.assertNotIn(b"\n", test.title.encode())
            return "read"
        check_damaged([TESTS], 1000, outcome_of, "read", "refused")

    def test_wrong_points_are_named_on_one_line(self):
        for points, cause in (("9" * 400, "too many digits"), ("1\n  x", "not as `1 x`")):
            with self.assertRaisesRegex(UsageError, cause):
                tests.declared_tests("a.cc", {"a.cc": f'LAB_TEST(A, B, {points}, "")'})

    def test_a_wrong_limit_is_named_on_one_line(self):
        for limit, cause in (("9" * 5000, "too many digits"), (f"absl::Seconds({'9' * 400})", "too many digits"),
                             ("1\n  x", "the limit 1 x is")):
            complaints = []
            rules_in(RULES.replace("{7}", f"{{{limit}}}"), "rules.h", complaints.append)
            self.assertIn(cause, "".join(complaints))

    def test_rules(self):
        def outcome_of(data):
            complaints = []
            for rule in rules_in(tests.without_comments(text_of(data)), "rules.h", complaints.append):
                self.assertEqual(len(re.findall(r"(?<!\\)\|", rule.row())), 6)
                self.assertTrue(all(limit in rule.item() for limit in rule.limits))
            for sentence in complaints:
                self.assertRegex(sentence, r"\Arules\.h: \w+.*\.\Z")
            return "refused" if complaints else "read"
        check_damaged([RULES], 1000, outcome_of, "read", "refused")

    def test_a_scenario_becomes_a_source_with_its_test(self):
        lab, path = lab_in("raft"), "tests/raft/lost_test.play"

        def outcome_of(data):
            text = plain_text(data)
            try:
                test = scenario_test(Path("course"), path, text, lab, {})
            except UsageError as problem:
                return self.refused(problem, f"course/{path}")
            [(name, source)] = sources_of_scenarios([test], {path: text}, []).items()
            self.assertRegex(source, r"\A[ -~\n]*\Z")
            self.assertEqual([(it.name, it.points) for it in tests.declared_tests(name, {name: source})], [(test.name, 5)])
            return "read"
        check_damaged([SCENARIO], 300, outcome_of, "read", "refused")

    def test_settings_and_dates(self):
        def outcome_of(data):
            path.write_bytes(data)
            try:
                settings = read_settings(path)
            except Mistake as mistake:
                self.assertRegex(mistake.sentence, r"\A.{15,500}[.}]\Z")
                return "refused"
            self.assertTrue(bytes_of(settings.name) and all(0 < share < math.inf for share in settings.shares.values()))
            for assignment in settings.schedule.assignments:
                times = assignment.as_json()
                self.assertLessEqual(set(assignment.stages), set(settings.shares))
                self.assertTrue(0 <= times["due"] <= (times["last_day"] or math.inf))
            return "read"
        with tempfile.TemporaryDirectory() as folder:
            path = Path(folder, "course.toml")
            example = (ROOT / "examples/ten-weeks/course.toml").read_text()
            check_damaged([COURSE, example], 600, outcome_of, "read", "refused")


class PageTest(DamageCase):
    def test_comments_go_and_nothing_is_added(self):
        def outcome_of(data):
            kept, page = comments.without_comments(text_of(data)), iter(text_of(data))
            self.assertTrue(all(letter in page for letter in kept))
            return "same" if "secret" not in kept and "<!-- code -->" in kept else "other"
        check_damaged([PAGE], 500, outcome_of, "same", "other")

    def test_html_stays_inert(self):
        class Browser(HTMLParser):
            def handle_starttag(_, tag, attributes):
                self.assertNotEqual(tag, "script")
                for name, value in attributes:
                    self.assertNotRegex(f"{name}={value}", "^on|^(href|src)=javascript:")

        def outcome_of(data):
            inert = InertHtml()
            html = inert.filtered(text_of(data)) + inert.end()
            Browser().feed(html)
            self.assertEqual(len(re.findall("<a[ >]", html)), html.count("</a>"))
            return "linked" if "href=\"https" in html else "unlinked"
        check_damaged([PAGE], 500, outcome_of, "linked", "unlinked")

    def test_a_wrong_formula_is_named_on_one_line(self):
        for formula in ("9" * 400 + " x a.b", "2\nx a.b"):
            with self.assertRaisesRegex(UsageError, "the marker .* names no limit"):
                with_limits(f"<!-- limit: {formula} --><!-- end -->", {"a.b": ["1 s"]})

    def test_quoted_limits(self):
        def outcome_of(data):
            try:
                page = with_limits(text_of(data), {"a.b": ["1.5 s", "1,000"]}, {"a.b": ["500 ms", "7"]}, off=["a.b"])
            except UsageError as problem:
                return self.refused(problem, "the marker `limit: ")
            for marker in QUOTED.finditer(page):
                self.assertRegex(marker[0], r"-->\d[\d.,e+-]*( m?s)?<!--")
            return "read"
        check_damaged([LIMITS], 500, outcome_of, "read", "refused")


if __name__ == "__main__":
    unittest.main()
