# Part of Raftlab, under the MIT License (see LICENSE).
"""A course's own lab and hidden tests are built outside of Raftlab's tree: from the release to the grade."""

import unittest

from course_case import hidden_test
from repository_case import CourseInRepository

from selftest.handout.repository import STUDENT

INCLUDES = "".join(f'#include "{path}"\n' for path in ("labgob/labgob.h", "sim/failure.h", "tests/harness/machines.h", "toy/sum.h"))
NEGATIVE = """
  tests::Machines machines(world, 1);
  world.Boot(0, 1, "");
  const auto answer = machines.network().Ask(0, "Toy.Add", labgob::Encode(toy::AddArgs{.numbers = {-1}}), absl::Seconds(1));
  if (labgob::Decode<toy::AddReply>(answer.value())->sum != -1) sim::Fail(sim::Verdict::kSafety, "a negative number is lost");
"""


class OwnLabTest(CourseInRepository):
    def test_from_the_release_to_the_grade(self):
        self.add_toy_lab()
        self.settle("0A = 100", points="Toy0A.Sum = 9")
        hidden = "tests/toy/toy_hidden_test.cc"
        self.write(hidden, hidden_test("Toy0A", "Secret", "nonsense;"))
        self.assertIn(f"lab: {self.folder / hidden} does not compile:\n", self.tool("course", self.folder, code=2))
        self.write(hidden, INCLUDES + hidden_test("Toy0A", "Secret", NEGATIVE))

        self.assertIn("isolated, it passes as well", self.release(f"--course={self.folder}", "--without-explain", "0A"))
        self.unpack(fresh=True)
        self.assertIn("0A: 0.0 of 75.0; hidden tests give 25.0 more", self.lab("test", code=1))
        reference = (self.folder / "toy/sum.cc").read_text()
        (STUDENT / "toy/sum.cc").write_text(reference.replace("+= number", "+= number > 0 ? number : 0"))
        self.assertIn("0A: 75.0 of 75.0; hidden tests give 25.0 more", self.lab("test"))
        (self.work / "class").mkdir()
        said = self.lab("submit", "0A", "--out", self.work / "class/ada.zip")
        self.assertIn("Your files earn 75.0 points", said)
        self.assertIn("hidden tests give 25.0 more", said)

        self.tool("grade", "class", "--seeds", "2", "--out", "grades", "--course", self.folder)
        self.assertEqual(float(self.exported()["ada"]["0A"]), 67.5)  # a wrong answer takes 10% of the 75
        self.assertNotIn("Secret", (self.work / "grades/submissions/ada/report.html").read_text())
        self.assertIn("a negative number is lost", self.tool(
            "replay", "Toy0A.Secret", "--seed", "1", "--submission", "grades/submissions/ada", code=1))

        # The judge does not depend on the place of the course.
        self.folder = self.folder.rename(self.work / "moved")
        self.settle("0A = 100")
        self.assertRegex(self.tool("grade", "class", "--seeds", "2", "--out", "grades", "--course", self.folder),
                         r"from 67\.5 to 22\.5 \(the tests are worth other points\)")

    def test_the_reference_passes_the_hidden_test_of_the_example(self):
        self.copy_example()
        self.assertIn("Raft2B.EachServerAwayOnce", self.tool("test", "EachServerAwayOnce", "--course", self.folder))


if __name__ == "__main__":
    unittest.main()
