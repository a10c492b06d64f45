#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""The random edits of `./lab mutants --generate`."""

import shutil
import sys
import tempfile
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2]))

from grading.known_bugs.edits import Misfit  # noqa: E402
from grading.known_bugs.generate import Source, candidates_in, generate, sources_named  # noqa: E402
from grading.known_bugs.mistakes import mistakes_in  # noqa: E402
from grading.known_bugs.solutions import solution_of  # noqa: E402
from handout.cxx import declarations_of  # noqa: E402
from handout.labs import ROOT, lab_in, load_labs  # noqa: E402


def bodies_after_mistakes(body):
    text = f"void F() {{ {body} }}"
    changed = (text[:mistake.begin] + mistake.new + text[mistake.end:] for mistake in mistakes_in(declarations_of(text)[0], text))
    return {" ".join(text.split()[3:-1]) for text in changed}


class MistakesTest(unittest.TestCase):
    def test_each_kind(self):
        for body, changed in (("sim::MutexLock lock(&mu_); Save();", {"Save();", "sim::MutexLock lock(&mu_);"}),
                              ("if (a) return;", {"if (!(a)) return;", "if (a) {}"}),
                              ("return a || (b && c);", {"return a;", "return (b && c);"}),
                              ("int n = std::min(a, b + 1);", {"int n = std::max(a, b + 1);", "int n = std::min(a, b);"}),
                              ("for (i = 0; i < n; ++i) {}", {"for (i = 0; i <= n; ++i) {}"}),
                              ("if (auto x = G(); x) {}", {"if (auto x = G(); !(x)) {}"}),
                              ("auto f = [&] { n = 0; };", {"auto f = [&] { };"})):
            with self.subTest(body):
                self.assertEqual(bodies_after_mistakes(body), changed)

    def test_declarations_logs_and_checks_stay(self):
        self.assertEqual(bodies_after_mistakes('std::set<int> s; Log log(1); sim::Log(a, "%d", n + 1); SIM_CHECK(a < b);'), set())


class DrawTest(unittest.TestCase):
    def setUp(self):
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory()))
        shutil.copytree(ROOT / "kvserver", self.root / "kvserver")
        self.lab = lab_in("kvserver", self.root)
        self.harmless = self.root / "tests/kvserver/known_bugs/harmless.txt"
        self.harmless.parent.mkdir(parents=True)

    def draw(self, count, sample, sources=None):
        generate(sources or sources_named([], [self.lab]), count, sample, self.root / "zoo")
        return {path.stem: path for path in self.root.glob("zoo/*/known_bugs/*")}

    def test_the_sample_decides(self):
        first = self.draw(5, "a")
        self.assertEqual(len(first), 5)
        self.assertNotEqual(self.draw(5, "b"), first)
        self.assertEqual(self.draw(5, "a"), first)

    def test_each_edit_fits_and_has_the_stage_of_its_line(self):
        drawn = self.draw(1000, "a")
        self.assertEqual(len(drawn), len({candidate.name for candidate in candidates_in(sources_named([], [self.lab])[0])}))
        for name, path in drawn.items():
            solution = solution_of(path, self.lab, self.lab.reference())
            self.assertNotEqual(solution.files, solution.base)
            self.assertEqual("Stage: 1C" in path.read_text(), name.startswith("Lock_"), name)

    def test_a_harmless_edit_is_left_out(self):
        first, *others = self.draw(5, "a")
        self.harmless.write_text(f"\ufeff# A note.\r\n\r\n{first}: it changes nothing\r\n")
        self.assertEqual(set(self.draw(5, "a")), set(others))
        self.harmless.write_text(first)
        with self.assertRaisesRegex(Misfit, "harmless.txt:1: .* why"):
            self.draw(5, "a")

    def test_comments_and_files_do_not_change_a_name(self):
        files = self.lab.reference()
        moved = {path + ".cc": text.replace("// ", "// Other words. ") for path, text in files.items()}
        self.assertEqual(*({candidate.name for candidate in candidates_in(Source(self.lab, "", one))} for one in (files, moved)))

    def test_edits_of_a_variant_build_on_it(self):
        lab = lab_in("kvraft")
        for path in self.draw(3, "a", sources_named(["read_index"], load_labs())).values():
            self.assertEqual(solution_of(path, lab, lab.reference()).base, lab.solution_in(ROOT / "tests/kvraft/variants/read_index"))

    def test_a_wrong_name_gets_a_sentence(self):
        with self.assertRaisesRegex(Misfit, r"labs \(kvserver\), and raf is neither"):
            sources_named(["raf"], [self.lab])


if __name__ == "__main__":
    unittest.main()
