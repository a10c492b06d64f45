#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""The tree still has each entry of offered.txt."""

import shutil
import unittest

from sample_case import BUILD, ROOT, SampleCase
from selftest.releases.offers import gone_from, internal_headers, offers_of


class OffersTest(SampleCase):
    def copy_of_tree(self):
        return shutil.copytree(ROOT, self.work / "tree", ignore=shutil.ignore_patterns(".git", "build", "selftest"))

    def test_nothing_is_gone(self):
        self.assertEqual(gone_from(ROOT, BUILD), [], "a release has offered these, so they must stay (docs/upgrading.md)")

    def test_an_internal_header_says_so(self):
        notice = "// Internal: this header may change in any release."
        silent = [path for path in internal_headers(ROOT) if notice not in (ROOT / path).read_text()]
        self.assertEqual(silent, [], f"name these in docs/library.md, or give them the line: {notice}")

    def test_a_new_header_is_offered_only_if_the_manual_names_it(self):
        tree = self.copy_of_tree()
        for path, text in (("sim/named.h", "void Named();"), ("sim/unnamed.h", "void Unnamed();"),
                           ("cmake/installed_headers.txt", "sim/named.h\nsim/unnamed.h"),
                           ("docs/library.md", "Include `sim/named.h`.")):
            with (tree / path).open("a") as file:
                print(text, file=file)
        offers = offers_of(tree, BUILD)
        self.assertIn("header sim/named.h", offers)
        self.assertNotIn("header sim/unnamed.h", offers)

    def test_each_deletion_is_named(self):
        tree = self.copy_of_tree()
        for path in ("labrpc/event_loop.h", "bench/reports.py", "tests/raft/known_bugs/reference-0.9.0.tar.xz"):
            (tree / path).unlink()
        for path, text in (("tools/launcher/commands.toml", "--rows"), ("sim/sim.h", "void Yield();"),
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
