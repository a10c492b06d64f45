#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""A release builds and tests its tree, and refuses the mistakes that show only then."""

import re
import unittest

from repository import REPOSITORY, RepositoryCase, append, commit, write_toy_in_one_source


def replace(path, old, new):
    (REPOSITORY / path).write_text((REPOSITORY / path).read_text().replace(old, new))


class TrialTest(RepositoryCase):
    def test_handouts(self):
        files = self.released("2A")
        sources = "".join(text for path, text in files.items() if path.endswith("_test.cc"))
        count = len(re.findall(r"\nLAB_TEST\((?!Step)", sources))  # the checks of steps are not graded tests
        said = self.release("--skeleton", "bare", "2A")
        self.assertRegex(said, rf"on the skeleton, (\d+) of \1 runs of {count} tests fail as they should")
        self.assertRegex(said, r"with the labs before it solved, \d+ runs of lab 2 fail as they should")
        self.assertIn("isolated, it passes as well", said)

    def test_solution(self):
        self.assertIn("with the solution in it, ", self.release("--solution", "2B"))

    def test_a_new_lab(self):
        said = self.release("--without-explain", "0A")
        self.assertIn("on the skeleton, 2 of 2 runs of 1 tests fail as they should", said)
        self.assertIn("isolated, it passes as well", said)

    def test_a_lab_in_one_source(self):
        write_toy_in_one_source()
        self.assertIn("isolated, it passes as well", self.release("0A"))

    def assert_refused(self, sentence):
        commit()
        self.assertIn(sentence, self.release("0A", code=1))

    def test_a_warning(self):
        replace("handout/skeletons/toy/sum.cc", "  return {};", "  int unused;\n  return {};")
        self.assert_refused("does not build without warnings")

    def test_a_test_that_the_skeleton_passes(self):
        append(REPOSITORY / "tests/toy/toy_0a_test.cc", 'LAB_TEST(Toy0A, Easy, 1, "anybody passes") {}')
        self.assert_refused("Toy0A.Easy, seed 1: pass")

    def test_a_string_of_the_solution_in_the_build(self):
        append(REPOSITORY / "toy/sum.cc", 'const char* Secret() { return "the sum of all fears"; }')
        append(REPOSITORY / "toy/program.cc", 'const char* Leak() { return "the sum of" " all fears"; }')
        self.assert_refused("holds strings of the solution or of hidden tests")

    def test_a_wrong_reference(self):
        replace("toy/sum.cc", "+=", "-=")
        self.assert_refused("the reference solution must pass every run; these failed:")


if __name__ == "__main__":
    unittest.main()
