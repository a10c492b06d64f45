#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""Nothing is deleted, except what releases/README.md permits."""

import re
import shutil
import subprocess
import unittest

from public_names import is_internal, names_in
from sample_case import BUILD, RELEASES, ROOT, SampleCase
from selftest.releases.offers import (HEADER_FOLDERS, gone_from, headers_in, lost_entries, offers_of, parse_list,
                                      read_list, undecided_headers, with_new_promises)

RULE = 'see "What may be deleted" in releases/README.md'


class OffersTest(SampleCase):
    def copy_of_tree(self):
        return shutil.copytree(ROOT, self.work / "tree", ignore=shutil.ignore_patterns(".git", "build", "selftest"))

    def test_nothing_is_gone(self):
        self.assertEqual(gone_from(ROOT, BUILD), [], f"a release has offered these, so they must stay; {RULE}")

    def test_each_header_is_internal_or_listed(self):
        advice = 'add the line "// Internal: this header may change in any release.", or run offers.py --promise HEADER'
        self.assertEqual(undecided_headers(ROOT), [], advice)

    def test_the_list_has_all_that_the_last_release_offered(self):
        """Otherwise one could delete an entry together with its code, or mark a released header as internal."""
        release = RELEASES[-1]
        git = ("git", "-C", str(ROOT))
        if not shutil.which("git") or subprocess.run([*git, "cat-file", "-e", release], capture_output=True).returncode:
            self.skipTest(f"this tree has no history with the commit {release}")
        released = parse_list(self.expect(0, *git, "show", f"{release}:releases/offered.txt"))
        self.assertEqual(lost_entries(released, read_list()), [], RULE)
        unmarked = self.expect(0, *git, "grep", "--files-without-match", "^// Internal: this header", release, "--",
                               *(f"{folder}/*.h" for folder in HEADER_FOLDERS), ":!*/variants/*")
        headers = {line.removeprefix(f"{release}:") for line in unmarked.splitlines()}
        self.assertIn("tests/raft/cluster.h", headers)
        self.assertEqual(sorted(headers - headers_in(read_list())), [], RULE)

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
        for path in ("labrpc/event_loop.h", "bench/reports.py", "tests/raft/known_bugs/reference-0.9.0.tar.xz",
                     "tests/kvserver/wrong_result.h", "grading/submissions/units.h", "tools/serve/say.h"):
            (tree / path).unlink()
        for path, text in (("tools/launcher/commands.ini", "--rows ="), ("sim/sim.h", "void Yield();"),
                           ("sim/failure.h", "[[noreturn]] void Fail(Failure failure);"),
                           ("cmake/installed_headers.txt", "sim/check.h"), ("tools/serve/labs/coord.cc", "HOLDER")):
            (tree / path).write_text((tree / path).read_text().replace(text, ""))
        self.assertEqual(gone_from(tree, BUILD), [
            "archives: tests/raft/known_bugs/reference-0.9.0.tar.xz",
            "command test: --rows", "command watch: --rows",
            "header grading/submissions/units.h", "header labrpc/event_loop.h", "header sim/failure.h: sim::Fail(1)",
            "header sim/sim.h: sim::Yield(0)", "header tests/kvserver/wrong_result.h",
            "include paths: tools/serve/say.h", "installed headers: labrpc/event_loop.h",
            "installed headers: sim/check.h", "scripts: bench/reports.py", "serve coord: HOLDER"])

    def test_a_new_header_without_a_mark_is_named(self):
        (self.work / "tests/raft").mkdir(parents=True)
        (self.work / "tests/raft/unmarked.h").write_text("void New();\n")
        (self.work / "tests/raft/marked.h").write_text("//\n// Internal: this header may change in any release.\n")
        self.assertEqual(undecided_headers(self.work), ["tests/raft/unmarked.h"])


if __name__ == "__main__":
    unittest.main()
