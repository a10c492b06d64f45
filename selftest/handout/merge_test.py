#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""An update adds the new pieces of a skeleton to a student's files."""

import itertools
import unittest
from collections import Counter

from handout import cxx
from handout.cut import skeleton_of, solution_of
from handout.labs import load_labs
from handout.merge import Merge
from handout.pieces import digests_of

HEADER = """#pragma once
#include <string>
+#include <vector>

namespace toy {

struct Args {
  int term = 0;
+  int index = 0;
};
BOOST_DESCRIBE_STRUCT(Args, (), (term+, index+))

class Toy {
 public:
  Toy();
  int Vote(const Args& args);
+  // Saves.
+  int Save(const Args& args) ABSL_LOCKS_EXCLUDED(mu_);

 private:
  int Helper();
+  int Guide();
  int mu_;
};

}  // namespace toy
"""
SOURCE = """#include "toy/toy.h"

namespace toy {

Toy::Toy() {
  Handle("Vote", &Toy::Vote);
+  Handle("Save", &Toy::Save);
  Serve();
}

int Toy::Vote(const Args& args) { return 0; }
+
+int Toy::Save(const Args& args) { return 0; }

int Toy::Helper() { return 0; }

}  // namespace toy
"""
GUIDE = '#include "toy/toy.h"\n\nnamespace toy {\n\nint Toy::Guide() { return mu_; }\n\n}  // namespace toy\n'


def old_and_new(text):
    lines = text.splitlines(True)
    old = "".join(line for line in lines if not line.startswith("+")).replace("+, index+", "")
    return old, text.replace("+", "")


OLD, NEW = ({"toy/toy.h": header, "toy/toy.cc": source} for header, source in zip(*map(old_and_new, (HEADER, SOURCE))))
NEW["toy/guide.cc"] = GUIDE


def edited(files, *pairs):
    """Replaces texts in all files. Each file also gets a comment, so that it counts as edited."""
    for old, new in zip(pairs[::2], pairs[1::2]):
        assert any(old in text for text in files.values()), old
        files = {path: text.replace(old, new) for path, text in files.items()}
    return {path: text if path == "toy/guide.cc" else text + "// Mine.\n" for path, text in files.items()}


class MergeTest(unittest.TestCase):
    maxDiff = None

    def merge(self, mine, new=NEW):
        merge = Merge(mine, new, digests_of(OLD), may_replace=True)
        self.assertEqual(Merge(merge.files, new, digests_of(OLD), may_replace=True).files, merge.files)
        # An interruption leaves any part of the files merged.
        for path in merge.files:
            resumed = Merge(mine | {path: merge.files[path]}, new, digests_of(OLD), may_replace=True)
            self.assertEqual(resumed.files, merge.files, path)
        return merge

    def assert_commutes(self, *pairs):
        merge = self.merge(edited(OLD, *pairs))
        self.assertEqual((merge.files, merge.notes), (edited(NEW, *pairs), []))

    def test_untouched_files_become_the_new_skeleton(self):
        self.assertEqual(self.merge(OLD).files, NEW)

    def test_edits_stay(self):
        self.assert_commutes("Vote(const Args& args) { return 0; }",
                             'Vote(const Args& a) { return Log("}{ // Save"); }')

    def test_deleted_code_stays_deleted(self):
        self.assert_commutes("int Toy::Helper() { return 0; }\n", "", "  int Helper();\n", "")

    def test_moved_code_is_found(self):
        def move(files):
            files = edited(files, "Toy::Toy() {", "void Toy::Register() {")
            files["toy/node.hpp"], files["toy/toy.h"] = files["toy/toy.h"], '#include <vector>\n#include "node.hpp"\n'
            files["toy/rpc.cpp"] = files.pop("toy/toy.cc")
            return files
        self.assertEqual(self.merge(move(OLD)).files, move(NEW))

    def test_a_backup_receives_nothing(self):
        backup = {"toy/old.h": OLD["toy/toy.h"], "toy/old.cc": OLD["toy/toy.cc"]}
        self.assertEqual(self.merge(backup | edited(OLD)).files, backup | edited(NEW))

    def test_bytes_stay_as_they_were_saved(self):
        def save(files):
            return {path: "\ufeff" + text.replace("\n", "\r\n") + "// \udce9" if path in OLD else text
                    for path, text in files.items()}
        self.assertEqual(self.merge(save(OLD)).files, save(NEW))

    def test_written_code_is_not_added(self):
        mine = edited(OLD, "  int Helper();\n",
                      "  int Helper();\n  int Guide() { return 1; }\n  int Save(const Args& a);\n")
        mine["toy/own.cc"] = 'int toy::Toy::Save(const Args& a) { return 1; }\nvoid F() { Handle("Save", Other); }\n'
        merge = self.merge(mine)
        self.assertEqual((merge.files.keys(), merge.files["toy/toy.cc"], merge.notes),
                         (mine.keys(), mine["toy/toy.cc"], []))
        self.assertEqual([merge.files["toy/toy.h"].count(name) for name in ("Save", "Guide")], [1, 1])

    def test_a_statement_that_would_run_written_code_is_left_to_the_student(self):
        merge = self.merge(edited(OLD, "  Toy();\n", "  Toy();\n  int Save(const Args& a) { return 1; }\n"))
        self.assertEqual(merge.notes, ['Paste this into Toy::Toy in toy/toy.cc. The skeleton has it after '
                                       '`Handle("Vote", &Toy::Vote);`:\n\n  Handle("Save", &Toy::Save);\n'])

    def test_only_a_changed_design_needs_a_compiler(self):
        self.assertTrue(self.merge(edited(OLD, "  int mu_;\n", "  int mu_;\n  int votes_;\n")).fits_surely())
        for change in (("int mu_;", "int lock_;"), ("int mu_;", "long mu_;"), ("return 0; }\n\n}", "return Guide(); }\n\n}")):
            self.assertFalse(self.merge(edited(OLD, *change)).fits_surely(), change)

    def test_a_namesake_is_reported(self):
        merge = self.merge(edited(OLD, "  Toy();\n", "  Toy();\n  void Save();\n"))
        self.assertIn("toy/toy.h has your own Toy::Save", merge.notes[0])
        self.assertNotIn("Save", merge.files["toy/toy.cc"])

    def test_a_type_with_other_fields_is_reported(self):
        def with_reply(field):
            return edited(OLD, "class Toy {", f"struct Reply {{\n  int {field};\n}};\nclass Toy {{")
        merge = self.merge(with_reply("mine"), with_reply("term"))
        self.assertEqual(merge.notes, ["toy/toy.h has your own Reply. The skeleton declares it like this:\n\n"
                                       "struct Reply {\n  int term;\n};\n"])

    def test_a_field_comes_after_own_fields(self):
        files = self.merge(edited(OLD, "term = 0;\n", "term = 0;\n  int own;\n", "(term)", "(term, own)")).files
        self.assertIn("  int own;\n  int index = 0;\n};\nBOOST_DESCRIBE_STRUCT(Args, (), (term, own, index))",
                      files["toy/toy.h"])

    def test_an_annotation_needs_its_mutex(self):
        self.assertIn("  int Save(const Args& args);\n", self.merge(edited(OLD, "mu_", "lock_")).files["toy/toy.h"])

    def test_a_file_with_the_same_name_keeps_its_code(self):
        files = self.merge(edited(OLD) | {"toy/guide.cc": "int mine;"}).files
        self.assertEqual(files["toy/guide.cc"], '#include "toy/toy.h"\nint mine;\n\nnamespace toy {\n'
                                                "int Toy::Guide() { return mu_; }\n}\n")

    def test_without_the_class_everything_is_to_paste(self):
        merge = self.merge(edited(OLD, "Toy", "Node"))
        self.assertNotIn("Save", "".join(merge.files.values()))
        self.assertEqual([note.split("\n")[0] for note in merge.notes][:4], [
            "Paste this into the public part of Toy in toy/toy.h:",
            "Paste this into the private part of Toy in toy/toy.h:",
            "Paste this into toy/toy.cc:", "Paste this into toy/guide.cc:"])

    def test_a_changed_signature_is_reported(self):
        merge = self.merge(edited(OLD), {path: text.replace("Helper()", "Helper(int)") for path, text in OLD.items()})
        self.assertEqual(merge.files, edited(OLD))
        self.assertIn("The skeleton has changed Toy::Helper. Compare yours in toy/toy.h", merge.notes[0])

    def test_an_overload_is_added(self):
        new = {"toy/toy.h": OLD["toy/toy.h"].replace("  int Helper();\n", "  int Helper();\n  int Helper(int x);\n"),
               "toy/toy.cc": OLD["toy/toy.cc"].replace("\n}  //", "\nint Toy::Helper(int x) { return x; }\n\n}  //")}
        self.assertEqual(self.merge(edited(OLD), new).files, edited(new))


class LabsTest(unittest.TestCase):
    maxDiff = None

    def test_each_skeleton_grows_into_each_later_one(self):
        for lab, bare in itertools.product(load_labs(), (False, True)):
            skeletons = {stage: skeleton_of(lab, stage, bare) for stage in lab.stages}
            for old, new in {*itertools.pairwise(lab.stages), (lab.stages[0], lab.stages[-1])}:
                with self.subTest(f"{old} to {new}", bare=bare):
                    merge = Merge(edited(skeletons[old]), skeletons[new], digests_of(skeletons[old]), may_replace=True)
                    self.assertEqual(merge.notes, [])
                    got, wanted = (Counter((path, word) for path, text in files.items() for word in cxx.words_of(text))
                                   for files in (merge.files, skeletons[new]))
                    self.assertEqual((got - wanted, wanted - got), ({}, {}))

    def test_each_solution_takes_the_next_update(self):
        for lab in load_labs():
            for old, new in itertools.pairwise(lab.stages):
                with self.subTest(new):
                    merge = Merge(solution_of(lab, old), skeleton_of(lab, new), digests_of(skeleton_of(lab, old)), True)
                    self.assertEqual(merge.notes, [])


if __name__ == "__main__":
    unittest.main()
