#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""usage: public_api_test.py COMPILER [OPTION...]

The C++ that the manual shows is public (docs/upgrading.md). So its code compiles, and each name in its prose exists.
The checks `library` and `page_api` cover examples/ and the lab pages.
"""

import re
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from handout.files import write_files
from handout.labs import ROOT
from selftest.counted import at_least

PAGES = {path.name: path.read_text() for path in sorted(ROOT.glob("docs/*.md"))}
PAGES_WITH_NAMES = ("library", "writing-tests", "directed-tests", "own-tests", "own-lab", "rules", "world")
NOT_OURS = {"LockWhen", "Update"}  # Abseil's, and one of the reader's own
TEMPLATE = ROOT / "tools/publish/templates/kv_1a_example_hidden_test.cc.in"
# What the fragments take for granted. A fragment is a block of C++ that is not marked as a file.
PRELUDE = """
#include "tests/harness/registry.h"
#include "tests/oracles/rules.h"
#include "tests/raft/cluster.h"
#include "tests/cluster/weather.h"
struct Request { bool is_write; int64_t value; };
struct Answer { bool accepted; int64_t value; };
BOOST_DESCRIBE_STRUCT(Request, (), (is_write, value))
BOOST_DESCRIBE_STRUCT(Answer, (), (accepted, value))
"""


def blocks_of(page):
    return re.findall(r"(?s)```cpp\n(.*?)```", PAGES[page])


def names_in(text):
    """Returns the parts of names in backticks that are spelled as our types, functions, constants and macros are."""
    prose = re.sub(r"(?s)```.*?```", "", text)
    code = [span for span in re.findall(r"`([^`\n]+)`", prose) if re.match(r"[\w:.]+($|[(<])", span)]
    ours = [span for span in code if not span.startswith(("std::", "absl::", "ABSL_"))]
    without_strings = re.sub(r'"[^"]*"', "", " ".join(ours))
    return set(re.findall(r"\b(?:k?[A-Z][a-z]\w*|[A-Z]+_[A-Z_]+)\b|(?<=[.:])[a-z_]+(?=\()", without_strings))


def words_of_code():
    headers = [path for path in ROOT.glob("*/**/*.h") if not path.relative_to(ROOT).parts[0].startswith("build")]
    library = [path for path in headers if path.relative_to(ROOT).parts[0] not in ("selftest", "grading", "tools")]
    texts = [path.read_text() for path in (*library, *ROOT.glob("examples/*/*.cc"), *ROOT.glob("cmake/*.cmake"))]
    texts += [block for page in PAGES for block in blocks_of(page)]
    return set(re.findall(r"\w+", re.sub(r"//.*", "", "\n".join(texts))))


class PublicApiTest(unittest.TestCase):
    def assert_compiles(self, sources):
        """One unit for all sources, because the headers take most of the time."""
        with tempfile.TemporaryDirectory() as folder:
            write_files(Path(folder), {"manual.cc": "\n".join(sources)})
            done = subprocess.run([*sys.argv[1:], "-std=c++20", "-fsyntax-only", "-w", f"-I{ROOT}",
                                   f"{folder}/manual.cc"], capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, 0, done.stderr)

    def test_the_code_compiles(self):
        files = re.findall(r"(?s)<!-- file: \S+ -->\n```cpp\n(.*?)```", "".join(PAGES.values()))
        faults = f"namespace tests {{ void Faults(sim::World& world) {{ {blocks_of('writing-tests.md')[1]} }} }}"
        rule, use = blocks_of("rules.md")
        rules = f"namespace tests {{ {rule} void Limit(Cluster& cluster, int rpcs) {{ {use} }} }}"
        fragments = [PRELUDE, blocks_of("library.md")[1], faults, rules]
        self.assert_compiles([*at_least(4, files), TEMPLATE.read_text(), *fragments])

    def test_each_name_exists(self):
        known = words_of_code() | NOT_OURS
        names = at_least(100, [(page, name) for page in PAGES_WITH_NAMES for name in names_in(PAGES[f"{page}.md"])])
        self.assertEqual([f"{page}: {name}" for page, name in names if name not in known], [])

    def test_names_are_found(self):
        self.assertEqual(names_in('`cluster.Gone("Text")`, `sim::kLost`, `cluster.size()`, `std::Other`, `a/b.h`'),
                         {"Gone", "kLost", "size"})


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
