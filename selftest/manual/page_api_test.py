#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""usage: page_api_test.py COMPILER [OPTION...]

Each lab's first page shows its essential API, and the examples compile with the skeleton.
"""

import re
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from handout.files import write_files
from handout.labs import ROOT, load_labs
from handout.layout import ELECTIVES, read_named
from handout.leaks import solution_lines
from handout.manual.links import links_in
from handout.marks import without_marked

LABS = {stage: lab for lab in load_labs() for stage in lab.stages}
# The classes whose fields an example uses, and the variables that it takes for granted.
CONTEXTS = {
    "1A": ("Clerk, Server", ""),
    "2A": ("Raft", "int peer; RequestVoteArgs args;"),
    "2B": ("Raft", "bool has_work;"),
    "2C": ("Raft", ""),
    "3A": ("Clerk, KvServer", "GetArgs args;"),
    "4A": ("CtrlClerk", "CtrlArgs args; raft::Raft* raft; raft::ApplyChannel* apply_channel; sim::Mutex mu_;"),
    "5A": ("CoordServer", "Request args; Tree tree; int64_t session;"),
    "MA": ("Worker", "using GreetReply = KeyValue; KeyValue args; std::string name, key; int reduces;"
                     "std::vector<std::string> values; sim::Mutex mu_;"),
    "PA": ("Paxos", "int peer; PrepareArgs args;"),
    "SA": ("Wal", ""),
}


def section_of(stage):
    page = without_marked("LAB_GUIDE", stage, read_named(ROOT, f"handout/pages/{stage}.md"))
    return re.search(r"(?ms)^### The essential API\n(.*?)^##", page)[1]


def example_of(stage):
    return re.search(r"(?s)```cpp\n(.*?)```", section_of(stage))[1]


class PageApiTest(unittest.TestCase):
    def test_the_page_links_to_the_reference_and_explains_the_annotations_of_the_skeleton(self):
        for stage in {LABS[stage].stages[0] for stage in CONTEXTS}:
            with self.subTest(stage):
                section = section_of(stage)
                self.assertIn(("docs/world.md", ""), links_in(f"handout/pages/{stage}.md", section))
                annotations = set(re.findall(r"ABSL_\w+", "".join(LABS[stage].skeleton().values())))
                self.assertEqual({name for name in annotations if name not in section}, set())

    def test_the_example_is_short_and_has_no_line_of_a_solution(self):
        secrets = solution_lines(load_labs())
        for stage in CONTEXTS:
            example = example_of(stage)
            self.assertLessEqual(example.count("\n"), 13, stage)
            self.assertEqual([line for line in secrets if line in example], [], stage)

    def test_the_examples_compile(self):
        headers = {path: text for stage in CONTEXTS for path, text in LABS[stage].skeleton().items()
                   if path.endswith(".h")}
        source = "".join(f'#include "{path}"\n' for path in [*headers, "coord/tree.h", "storage/checksum.h",
                                                              "sim/check.h"])
        for stage, (classes, variables) in CONTEXTS.items():
            source += (f"namespace {LABS[stage].folder} {{ struct Page{stage} : {classes} {{\n"
                       f"sim::CondVar changed; {variables} void Show() {{\n{example_of(stage)}}} }}; }}\n")
        with tempfile.TemporaryDirectory() as folder:
            write_files(Path(folder), headers | {"pages.cc": source})
            done = subprocess.run([*sys.argv[1:], "-std=c++20", "-fsyntax-only", "-fno-access-control", "-w",
                                   f"-I{folder}", f"-I{ROOT}", f"-I{ROOT / ELECTIVES}", f"{folder}/pages.cc"],
                                  capture_output=True, text=True)
        self.assertEqual(done.returncode, 0, done.stderr)


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
