#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""The header that hides the reference's Raft declares only what the reference declares, and in the same way."""

import re
import sys
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.dont_write_bytecode = True
sys.path.append(str(ROOT))
from handout.cxx import declarations_of  # noqa: E402


def interface_of(path: Path) -> list[str]:
    """Returns the public members of Raft, without RPC handlers and annotations."""
    [raft] = [it for it in declarations_of(path.read_text()) if it.name == "Raft"]
    members = ["".join(token.text for token in it.tokens) for it in raft.members if it.access == "public"]
    return sorted(re.sub(r"ABSL_\w+\(\w+\)", "", it) for it in members if not re.search(r"\(const\w+Args&", it))


class OpaqueTest(unittest.TestCase):
    def test_it_has_the_public_interface(self) -> None:
        opaque = interface_of(ROOT / "grading/submissions/opaque/raft/raft.h")
        self.assertIn("StateGetState();", opaque)
        self.assertEqual(opaque, interface_of(ROOT / "raft/raft.h"))


if __name__ == "__main__":
    unittest.main()
