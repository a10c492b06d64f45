#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""The edits of known bugs: their format, and that harmless changes of a reference break none."""

import contextlib
import difflib
import os
import re
import sys
import tempfile
import unittest
from collections import Counter
from pathlib import Path
from unittest import mock

sys.dont_write_bytecode = True
sys.path.append(str(Path(__file__).resolve().parents[2]))
from grading.known_bugs.edits import Misfit, apply_edits, parse_edits  # noqa: E402
from grading.known_bugs.outdated import why_outdated  # noqa: E402
from grading.known_bugs.solutions import mutants_of, solution_of, stored_references, stored_variants  # noqa: E402
from handout.cxx import comments_of, declarations_of, words_of  # noqa: E402
from handout.labs import ROOT, lab_in, load_labs  # noqa: E402
from selftest.damage import check_damaged  # noqa: E402

FILES = {
    "x/x.h": "class X {\n  int Get();\n  int n_ = 0;\n};\n",
    "x/x.cc": "int X::Get() {\n  if (n_ > 0) {  // why\n    ++n_;\n  }\n  ++n_;\n  return n_;\n}\n",
}


def source_after(edits):
    return apply_edits(FILES, parse_edits(edits))["x/x.cc"]


class EditTest(unittest.TestCase):
    def test_replaces_whole_lines_with_the_indent_of_the_source(self):
        self.assertEqual(source_after("In: X::Get\n- return   n_ ;  // other words\n+ return 1;"),
                         FILES["x/x.cc"].replace("return n_", "return 1"))

    def test_replaces_a_part_of_a_line(self):
        self.assertEqual(words_of(source_after("In: X::Get\n- > 0\n+ >= 0  // a comment")),
                         words_of(FILES["x/x.cc"].replace(">", ">=")))

    def test_an_unchanged_line_selects_the_place_and_keeps_its_comment(self):
        self.assertEqual(source_after("In: X::Get\n  if (n_ > 0) {\n-   ++n_;\n+   --n_;"),
                         FILES["x/x.cc"].replace("    ++n_", "    --n_"))

    def test_new_text_alone_begins_the_body(self):
        self.assertTrue(source_after("In: X::Get\n+ n_ = 0;").startswith("int X::Get() {\n  n_ = 0;\n  if"))

    def test_adds_declarations_beside_the_definition_and_includes_to_changed_files(self):
        files = apply_edits(FILES, parse_edits("Include: <set>\nBefore: X::Get\n+ int a;\nAfter: X::Get\n+ int b;"))
        self.assertEqual(files, FILES | {"x/x.cc": f"#include <set>\nint a;\n\n{FILES['x/x.cc']}\nint b;\n"})

    def test_a_file_tells_equal_names_apart(self):
        files = {"x/a.cc": "int k = 1;\n", "x/b.cc": "int k = 1;\n", "x/b.h": "int k = 1;\n"}
        self.assertEqual(apply_edits(files, parse_edits("In: b.h/k\n- int k = 1;")), files | {"x/b.h": ""})
        self.assertEqual(apply_edits(files, parse_edits("In: b.cc/k\n- int k = 1;")), files | {"x/b.cc": ""})

    def test_a_misfit_names_its_cause(self):
        for edits, cause in (("In: X::Put\n- a", "does not declare X::Put"), ("In: X::Get\n- ++n_;", "this text 2 times"),
                             ("In: X::Get\n- --n_;", "this text 0 times"), ("In: X::Get\n  ++n_;", "no line that begins"),
                             ("In: X::Get\nreturn n_;", "not part of any edit"), ("After: X\n- a", "must begin with"),
                             ("In: X::n_\n+ a", "needs a line of the old text")):
            with self.subTest(edits), self.assertRaisesRegex(Misfit, cause):
                source_after(edits)


class DamageTest(unittest.TestCase):
    def test_a_damaged_file_gives_a_solution_or_names_its_misfit(self):
        samples = ["Title: t\n\nInclude: <set>\nIn: X::Get\n  if (n_ > 0) {\n-   ++n_;\n+   --n_;  // why\n",
                   "Title: t\nBuilds on: other\n\n# Why.\nBefore: X::Get\n+ int a = 1;\nAfter: x.h/X::n_\n+ int b;\n",
                   "In: X\n+ struct Y {\n+   int m = 2;\n+ };\nIn: X::Y::m\n- 2\n+ /* 1 */ 3\n"]
        lab = lab_in("kvserver")

        def outcome_of(data):
            path.write_bytes(data)
            try:
                solution = solution_of(path, lab, FILES)
            except Misfit as misfit:
                self.assertRegex(str(misfit), "any edit|no edit|no line|must begin with|no further lines|"
                                              "does not declare|several files|this text|bodies|builds on")
                return "misfit"
            self.assertEqual(solution.files.keys(), FILES.keys())
            old, new, named = (set(re.findall(r"\w+", text)) for text in (
                "".join(solution.base.values()), "".join(solution.files.values()), data.decode(errors="replace")))
            self.assertLessEqual(old ^ new, named | {"why", "include"})
            return "solution"
        with tempfile.TemporaryDirectory() as zoo, mock.patch.dict(os.environ, RAFTLAB_NO_ARCHIVES="1"):
            path = Path(zoo, "variants/damaged.variant")
            path.parent.mkdir()
            path.with_stem("other").write_text("In: X::Get\n+ n_ = 1;\n")
            check_damaged(samples, 900, outcome_of, "solution", "misfit")


class FileTest(unittest.TestCase):
    BUG = "Title: t\n\nIn: Raft::GetState\n+ Wrong();\n"

    def files_of(self, name, data):
        lab = lab_in("raft")
        with tempfile.TemporaryDirectory() as zoo:
            path = Path(zoo, "variants", name)
            path.parent.mkdir()
            path.write_bytes(data)
            return solution_of(path, lab, lab.reference()).files

    def test_other_ways_to_save_give_the_same_files(self):
        clean = self.files_of("a.bug", self.BUG.encode())
        for text in (self.BUG.replace("\n", "\r\n"), "\ufeff" + self.BUG.rstrip(), self.BUG.replace("\n\n", "\n")):
            self.assertEqual(self.files_of("a.bug", text.encode()), clean)

    def test_a_bug_builds_on_a_variant(self):
        lab = lab_in("raft")
        for folder in ("tests/raft/variants/polling_ticker", "grading/known_bugs/releases/raft/retired/event_loop"):
            files = self.files_of("a.bug", f"Builds on: {Path(folder).name}\n{self.BUG}".encode())
            variant = solution_of(lab.root / folder, lab, {}).files
            self.assertEqual({path: text.replace("  Wrong();\n", "") for path, text in files.items()}, variant)
            self.assertNotEqual(files, variant)

    def test_no_variant_has_a_name_that_is_too_long_for_a_file(self):
        with self.assertRaisesRegex(Misfit, "which does not exist"):
            self.files_of("a.bug", f"Builds on: {'a' * 300}\n{self.BUG}".encode())

    def test_an_edit_of_an_earlier_reference_still_fits(self):
        files = self.files_of("a.bug", b"Title: t\n\nIn: Raft::StartElectionNow\n- BecomeCandidate();\n+ Wrong();\n")
        self.assertIn("Wrong();", files["raft/leadership.cc"])

    def test_stored_variants_include_only_headers_of_today(self):
        included = {header for lab in load_labs() for files in stored_variants(f"seeded_{lab.folder}", lab)
                    for text in files.values() for header in re.findall(r'#include "((?:tests|sim)/.*?)"', text)}
        self.assertIn("tests/harness/design_choice.h", included)
        self.assertEqual([header for header in included if not (ROOT / header).exists()], [])

    def test_a_number_finds_one_bug(self):
        numbers = Counter(path.name.split("_")[0] for lab in load_labs() for path in mutants_of(lab) if path.suffix == ".bug")
        self.assertEqual([number for number, count in numbers.items() if count > 1], [])

    def test_a_patch_fits_the_reference_of_today_or_of_a_release(self):
        for base in (lab_in("raft").reference(), *stored_references(lab_in("raft"))):
            old = base["raft/raft.cc"]
            new = old.replace("Raft::GetState() {\n", "Raft::GetState() {\n  Wrong();\n")
            patch = difflib.unified_diff(old.splitlines(True), new.splitlines(True), "a/raft/raft.cc", "b/raft/raft.cc")
            self.assertIn("  Wrong();\n", self.files_of("a.patch", "".join(patch).encode())["raft/raft.cc"])

    def test_an_edit_of_a_released_line_still_fits(self):
        edit = "In: Raft::Persist\n- persister_->Save(labgob::Encode(persistent_));\n+ Wrong();\n"
        self.assertIn("Wrong();", self.files_of("a.bug", edit.encode())["raft/persistence.cc"])

    def test_a_wrong_file_names_its_cause(self):
        for name, text, cause in (("a.bug", "Title: t\n", "no edit"), ("a.bug", "Builds on: a\n", "builds on itself"),
                                  ("a.bug", "Builds on: b\n", "does not exist"), ("a.patch", "Title: t\n", "no unified diff"),
                                  ("a.patch", "+++ b/raft/program.cc\n", "not part of a solution"),
                                  ("a.patch", "--- a/raft/raft.cc\n+++ b/raft/raft.cc\n@@ -1 +1 @@\n-a\n+b\n", "fits neither")):
            with self.subTest(text), self.assertRaisesRegex(Misfit, cause):
                self.files_of(name, text.encode())


def rearranged(files):
    """Rewords every comment, changes the indent, and moves every method to a new file of its own."""
    result = {}
    for path, text in files.items():
        for comment in reversed(comments_of(text)):
            text = text[:comment.begin] + comment.text[:2] + " other words */" + text[comment.end:]
        for found in reversed(declarations_of(text)):
            if found.is_function and "::" in found.name and text[found.begin - 1] == "\n":
                result[f"{path}.{found.begin}.cc"] = text[found.begin:found.end].replace("\n  ", "\n\t") + "\n"
                text = text[:found.begin] + text[found.end:]
        result[path] = text
    return result


class ReferenceTest(unittest.TestCase):
    def test_an_edit_for_release_0_7_4_still_fits(self):
        lab = lab_in("coord")
        with tempfile.TemporaryDirectory() as folder:
            bug = Path(folder, "old.bug")
            bug.write_text("In: CoordServer::Do\n- if (only_reads) Accept(Request{});\n  return {.done = false};\n")
            solution = solution_of(bug, lab, lab.reference())
        self.assertIn(solution.base, stored_references(lab))
        self.assertNotIn("Accept(Request{})", solution.files["coord/coord_server.cc"])

    def test_a_rename_shows_in_each_bug_that_has_the_name(self):
        lab = lab_in("raft")
        # Quotes raft: `AdvanceCommitIndex`, `commit_index_`, `voted_for`
        for name in ("AdvanceCommitIndex", "commit_index_", "voted_for"):  # a function, and both kinds of fields
            renamed = {path: re.sub(rf"\b{name}\b", "other", text) for path, text in lab.reference().items()}
            bugs = [bug for bug in mutants_of(lab) if bug.suffix == ".bug" and "Builds on:" not in bug.read_text()
                    and re.search(rf"(?m)^(In: |[-+ ] )[^/\n]*\b{name}\b", bug.read_text())]
            self.assertGreater(len(bugs), 5)
            for bug in bugs:
                with self.subTest(name=name, bug=bug.name), contextlib.suppress(Misfit):
                    self.assertNotEqual(why_outdated(bug, lab, renamed), "")

    def test_every_bug_fits_and_survives_a_rearrangement(self):
        for lab in load_labs():
            references = lab.reference(), rearranged(lab.reference())
            for mutant in filter(Path.is_file, mutants_of(lab)):
                with self.subTest(mutant.name):
                    plain, moved = (solution_of(mutant, lab, reference) for reference in references)
                    self.assertNotEqual(plain.files, references[0])
                    self.assertEqual(why_outdated(mutant, lab, references[0]), "")
                    self.assertEqual(changed_words(plain), changed_words(moved))


def changed_words(solution):
    """Returns the tokens that the change adds and those that it removes, without includes."""
    paths = [path for path, text in solution.files.items() if text != solution.base.get(path)]
    old, new = (Counter(word for path in paths for word in words_of(files.get(path, "")) if word[0] != "#")
                for files in (solution.base, solution.files))
    return new - old, old - new


if __name__ == "__main__":
    unittest.main()
