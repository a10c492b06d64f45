#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""The tree still has each entry of offered.txt."""

import re
import shutil
import unittest

from public_names import is_internal, names_in
from sample_case import BUILD, ROOT, SampleCase
from selftest.releases.offers import gone_from, offers_of, read_list, with_new_promises


class OffersTest(SampleCase):
    def copy_of_tree(self):
        return shutil.copytree(ROOT, self.work / "tree", ignore=shutil.ignore_patterns(".git", "build", "selftest"))

    def test_nothing_is_gone(self):
        self.assertEqual(gone_from(ROOT, BUILD), [], "a release has offered these, so they must stay (docs/upgrading.md)")

    def test_each_header_that_the_manual_names_is_promised(self):
        pages = "".join((ROOT / f"docs/{name}.md").read_text() for name in ("library", "writing-tests", "directed-tests", "own-tests"))
        named = re.findall(r"\b(?:sim|labrpc|labgob|linearizability|viewer|tests)/[\w/]+\.h\b", pages)
        examples = [path for pattern in ("README.md", "docs/*.md", "handout/pages/*.md", "tools/publish/templates/*")
                    for path in ROOT.glob(pattern)]
        included = [name for path in examples for name in re.findall(r'(?m)^ *#include "(.*)"', path.read_text())]
        self.assertIn("tests/raft/cluster.h", included)
        named += [name for name in included if (ROOT / name).exists()]
        listed = read_list()
        self.assertGreater(len(named), 10)
        self.assertEqual([path for path in named if f"header {path}" not in listed], [], "add these with offers.py --promise")

    def test_a_new_header_or_target_is_promised_only_on_purpose(self):
        listed = {"header old.h": {"Old(0)"}, "CMake targets": {"old"}}
        offers = {"header old.h": {"Old(0)", "New(0)"}, "header a.h": {"A"}, "header b.h": {"B"},
                  "CMake targets": {"old", "c", "d"}, "command test": {"--new"}}
        self.assertEqual(with_new_promises(listed, offers, ["a.h", "c"]), {
            "header old.h": {"Old(0)", "New(0)"}, "header a.h": {"A"}, "CMake targets": {"old", "c"}, "command test": {"--new"}})
        with self.assertRaisesRegex(ValueError, "called typo.h"):
            with_new_promises(listed, offers, ["typo.h"])

    def test_a_name_that_is_marked_internal_is_not_promised(self):
        header = self.work / "a.h"
        header.write_text("void Kept();\n// Helps.\n// Internal.\nstruct Helper { int field; };\n"
                          "struct Open {\n  // Internal: only for reports.\n  // It may go.\n  int hidden;\n  int shown;\n};\n")
        self.assertEqual(names_in(header, with_internal=False), {"Kept(0)", "Open", "Open::shown"})
        self.assertIn("Helper::field", names_in(header))  # so a mark never hides the loss of a promised name
        self.assertEqual([subject for subject in offers_of(ROOT, BUILD)
                          if subject.startswith("header ") and is_internal(ROOT / subject.split()[1])], [])

    def test_each_deletion_is_named(self):
        tree = self.copy_of_tree()
        for path in ("labrpc/event_loop.h", "bench/reports.py", "tests/raft/known_bugs/reference-0.9.0.tar.xz"):
            (tree / path).unlink()
        for path, text in (("tools/launcher/commands.ini", "--rows ="), ("sim/sim.h", "void Yield();"),
                           ("sim/failure.h", "[[noreturn]] void Fail(Failure failure);"),
                           ("cmake/installed_headers.txt", "sim/check.h"), ("tools/serve/labs/coord.cc", "HOLDER")):
            (tree / path).write_text((tree / path).read_text().replace(text, ""))
        self.assertEqual(gone_from(tree, BUILD), [
            "archives: tests/raft/known_bugs/reference-0.9.0.tar.xz",
            "command test: --rows", "command watch: --rows",
            "header labrpc/event_loop.h", "header sim/check.h", "header sim/failure.h: sim::Fail(1)",
            "header sim/sim.h: sim::Yield(0)", "scripts: bench/reports.py", "serve coord: HOLDER"])


if __name__ == "__main__":
    unittest.main()
