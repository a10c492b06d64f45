#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""Tags, and the cut of a lab to one stage."""

import json
import tempfile
import unittest
from pathlib import Path

from handout.cut import skeleton_of, solution_of
from handout.labs import lab_in
from handout.stages import stages_by_line
from handout.usage_error import UsageError

STAGES = ("9A", "9B", "9C")
OPENING = "// Licence.\n\n#include <set>\n"


class TagTest(unittest.TestCase):
    def check(self, example):
        """Each line of the example begins with the letter of its stage and a bar."""
        rows = [line.strip().split("|", 1) for line in example.strip().split("\n")]
        found = stages_by_line("f.cc", OPENING + "\n".join(code for _, code in rows), STAGES, "9A")[3:]
        self.assertEqual([[stage[1], code] for stage, (_, code) in zip(found, rows)], rows)

    def test_statements(self):
        self.check("""
            A|void F() {
            A|  a();
            B|  // Above.
            B|  b(1,  // [9B] words
            B|    [] { c(); });
            B|  if (x) {  // [9B]
            C|    d();  // [9C]
            B|  } else if (y)
            B|    e();
            B|  else {
            B|  }
            A|  s = "// [9C]";
            C|  // [9C] A loop.
            C|  do {
            C|  } while (x);
            A|  if (x) {
            B|  } else if (y) {  // [9B]
            B|    f();
            A|  } else {
            A|  }
            A|  switch (x) {
            B|    case K::kOne:  // [9B]
            B|      g();
            B|      break;
            A|    default:
            A|  }
            A|}""")

    def test_lists(self):
        self.check("""
            A|enum class K {
            A|  kOne,
            B|  kTwo,  // [9B]
            C|  kThree  // [9C]
            A|};
            A|T::T()
            A|    : a_(1),
            B|      b_(2),  // [9B]
            A|      c_(3) {
            A|  return {
            B|      .x = F(1,  // [9B]
            B|             2),
            A|      .y = 2};
            A|}""")

    def test_comments_and_headings(self):
        self.check("""
            A|class T {
            A| public:
            A|  // First.
            C|  // [9C] Second,
            C|  // and third.
            B|  // [9B] Fourth.
            A|  void F();
            B|  // ---- [9B] More. ----
            B|  // --- A smaller heading. ---
            B|  struct U {
            B|   private:
            B|  };
            A| private:
            C|  // ---- [9C] Most. ----
            C|  int x_;
            A|  // ---- Rest. ----
            A|  int y_;
            B|  // ---- [9B] Last. ----
            B|  int z_;
            A|};""")

    def test_whole_file(self):
        self.assertEqual({*stages_by_line("f.cc", "// Licence.\n//\n// [9B] Topic.\n\nint x;\n", STAGES, "9A")}, {"9B"})

    def test_wrong_tags_name_their_line(self):
        for code in ["a();  // [9Z]", "a();  // [9b]", "a();  //[9B]", "a();  // [9B", "a();  // 9B]",
                     "a();  // [9B, 9C]", "a();  // see [9B]", "a();  /* [9B] */", "a();  // [9B] [9C]",
                     "a(1,\n2);  // [9B]", "if (x)\na();  // [9B]", "x = {1,\n2};  // [9B]", "{\n}  // [9B]",
                     "{  // [9C]\na();  // [9B]\n}"]:
            line = 5 + code[:code.upper().rindex("9")].count("\n")
            with self.subTest(code), self.assertRaisesRegex(UsageError, f"f.cc:{line}: "):
                stages_by_line("f.cc", f"{OPENING}void F() {{\n{code}\n}}\n", STAGES, "9A")


class CutTest(unittest.TestCase):
    def lab(self, reference, skeleton={"t.cc": ""}):
        root = Path(self.enterContext(tempfile.TemporaryDirectory()))
        for folder, files in (("toy", reference), ("handout/skeletons/toy", skeleton)):
            for name, text in files.items():
                (root / folder).mkdir(parents=True, exist_ok=True)
                (root / folder / name).write_text(text)
        stages = [{"name": "9A", "edited": ["t.h", "t.cc"]}, {"name": "9B", "edited": ["late.cc"]}]
        (root / "toy/lab.json").write_text(json.dumps({"lab": "9", "builds_on": [], "given": [], "stages": stages}))
        return lab_in("toy", root)

    def test_descriptions_and_includes_follow(self):
        header = ('#include "toy/u.h"\nstruct A {\n  int x;\n  int y;  // [9B]\n  int z;\n};\n'
                  "BOOST_DESCRIBE_STRUCT(A, (), (x, y, z))  // [9A]\n\n"
                  "struct B {};  // [9B]\nBOOST_DESCRIBE_STRUCT(B, (), ())\n")
        lab = self.lab({"t.h": header, "u.h": "// [9B] Later.\n", "late.cc": "int x;\n"})
        self.assertEqual(solution_of(lab, "9A"), {
            "toy/t.h": "struct A {\n  int x;\n  int z;\n};\nBOOST_DESCRIBE_STRUCT(A, (), (x, z))  // [9A]\n"})
        self.assertEqual(solution_of(lab, "9B"), lab.reference())

    def test_a_lab_in_one_source(self):
        source = ("#if LAB_SOLUTION\r\n#ifdef X\r\nint a;\r\n#else\r\n#endif\r\n#endif  // LAB_SOLUTION\r\n"
                  "#if !LAB_SOLUTION\r\n// Your code here (9B).\r\n#else\r\nint b;\r\n#endif\r\n")
        lab = self.lab({"t.cc": source, "late.cc": "int late;\n"}, {})
        self.assertEqual(skeleton_of(lab, "9A"), {"toy/t.cc": "// Your code here (9B).\n", "toy/late.cc": "int late;\n"})
        self.assertEqual(solution_of(lab, "9A")["toy/t.cc"], "#ifdef X\nint a;\n#else\n#endif\n// Your code here (9B).\n")
        self.assertEqual(solution_of(lab, "9B")["toy/t.cc"], "#ifdef X\nint a;\n#else\n#endif\nint b;\n")
        with self.assertRaisesRegex(UsageError, "toy/t.cc:2: write a plain #if"):
            skeleton_of(self.lab({"t.cc": "\n#if LAB_SOLUTION || X\n#endif\n"}, {}), "9A")

    def test_comments_move_closer(self):
        lab = self.lab({"t.h": "int x;       // one\nint longer;  // [9B]\nint yy;      // two\n"})
        self.assertEqual(solution_of(lab, "9A"), {"toy/t.h": "int x;   // one\nint yy;  // two\n"})

    def test_a_declared_function_gets_the_stub(self):
        reference = {"t.h": "int F();\n", "t.cc": "int x;\n", "u.cc": "// [9B] Later.\n\nint F() { return 7; }\n"}
        lab = self.lab(reference, {"t.cc": "int F() { return 0; }\n", "late.cc": "int y;\n"})
        self.assertEqual(solution_of(lab, "9A"),
                         {"toy/t.h": "int F();\n", "toy/t.cc": "int x;\n\nint F() { return 0; }\n"})
        self.assertEqual(list(skeleton_of(lab, "9A")), ["toy/t.cc"])
        with self.assertRaisesRegex(UsageError, "toy/t.h declares F in 9A"):
            solution_of(self.lab(reference), "9A")


if __name__ == "__main__":
    unittest.main()
