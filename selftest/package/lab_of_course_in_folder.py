# Part of Raftlab, under the MIT License (see LICENSE).
"""A folder receives the labs of its course. These tests compile nothing, and share folder_test.py's installation."""

import json
from pathlib import Path

from installed import InstalledCase, contents_of

from handout.course.load import load_course
from handout.course.publish import publication_of
from handout.files import write_files
from handout.labs import ROOT
from selftest.course.two_stages import lab_with_two_stages

_ASSIGNMENT = '[[assignments]]\nname = "The Toy"\nstages = ["0A", "0B"]\n'


class LabOfCourseInFolder(InstalledCase):
    def publish_toy(self, released: str, stages: str = "1A 0A 0B 1B") -> Path:
        course = self.work / f"{self._testMethodName} course"
        shares = "".join(f"{stage} = {100 / len(stages.split())}\n" for stage in stages.split())
        settings = f'name = "C"\nreleased = "{released}"\n[stages]\n{shares}{_ASSIGNMENT if "0B" in stages else ""}'
        write_files(course, lab_with_two_stages() | {"course.toml": settings})
        write_files(course, {"course.json": publication_of(load_course(course)).text})
        return course / "course.json"

    def test_next_leads_through_a_lab_of_the_course(self) -> None:
        folder = self.start("1A", "--course", self.publish_toy("1A"))
        self.assertNotIn("next 1B", self.raftlab(folder, "test", "1B", code=2, says="has no stage 1B"))
        self.raftlab(folder, "next", "The Toy", code=2)
        self.raftlab(self.work, "start", "--course", self.publish_toy("1B"), says="0B  A product")
        self.raftlab(folder, "next", "The Tie", code=2, says="its assignments are")
        self.raftlab(folder, "next", "the toy", says="The current stage is 0A. It has added code to toy/sum.cc.")
        self.assertEqual(list(contents_of(folder / "toy")), ["sum.cc"])
        self.assertNotIn("Product", (folder / "given/toy/program.cc").read_text())
        self.raftlab(folder, "read", says="0A.html")

        mine = (folder / "toy/sum.cc").read_text() + "// Mine.\n"
        write_files(folder, {"toy/sum.cc": mine, "toy/sum.h": "// Mine.\n"})
        self.raftlab(folder, "status", says="toy/sum.h has no effect")
        (folder / "toy/sum.h").unlink()
        self.raftlab(folder, "next", "the toy", says="The current stage is 0B. It has added code to toy/product.cc.")
        self.assertIn("Product", (folder / "given/toy/program.cc").read_text())
        self.raftlab(folder, "next", says="The current stage is 1B")
        self.assertEqual((folder / "toy/sum.cc").read_text(), mine)
        self.assertEqual(contents_of(self.start("0B", "--from", folder) / "toy"), contents_of(folder / "toy"))

    def test_a_withdrawn_lab_costs_no_file_and_comes_back(self) -> None:
        folder = self.start("0B", "--course", self.publish_toy("1B"))
        code = contents_of(folder / "toy")
        (folder / "course.json").unlink()
        self.raftlab(folder, "status", code=2, says="upgrade --course FILE")
        self.raftlab(folder, "upgrade")
        self.raftlab(folder, "next", "1A")
        for released, stages, left in (("0A", "1A 0A 0B 1B", ["0A"]), ("1A", "1A 1B", []),
                                       ("1B", "1A 0A 0B 1B", ["0A", "0B"])):
            self.publish_toy(released, stages)
            self.raftlab(folder, "upgrade", says="Your code has not changed.")
            self.raftlab(folder, "status")
            manifests = [json.loads(path.read_text()) for path in folder.glob("given/toy/lab.json")]
            self.assertEqual([stage["name"] for it in manifests for stage in it["stages"]], left)
            self.assertEqual(contents_of(folder / "toy"), code)

    def test_a_lab_on_raft_begins_with_a_raft(self) -> None:
        published = self.work / "batching.json"
        published.write_text(publication_of(load_course(ROOT / "examples/batching")).text)
        self.raftlab(self.work, "start", "6A", "none", "--course", published, code=2, says="6A runs on the Raft")
        folder = self.start("6A", "--from", self.start("2B", "--course", published))
        self.assertLessEqual({"raft/commit.cc", "batch/batcher.h"}, contents_of(folder).keys())
