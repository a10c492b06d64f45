# Part of Raftlab, under the MIT License (see LICENSE).
"""Checks the laws of a grades folder on generated semesters, through the command line alone."""

import argparse
import sys
import tempfile
import unittest
from pathlib import Path

from grader import Grader, Programs
from law import Law


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    for name in ("tool", "compiler", "failing_files", "stopped_clock"):
        parser.add_argument(name)
    parser.add_argument("--seeds", type=int, nargs=2, required=True, metavar=("FIRST", "LAST"))
    parser.add_argument("--long", action="store_true", help="more mistakes and exports, and a kill at each write")
    parser.add_argument("--only", default="*", metavar="PATTERN", help="only these tests, as in withdrawal")
    options = parser.parse_args()
    programs = Programs(options.tool, options.compiler, options.failing_files, options.stopped_clock)
    with tempfile.TemporaryDirectory(prefix="raftlab-laws-") as top:
        Law.grader = Grader(programs, Path(top).resolve())
        Law.seeds = list(range(options.seeds[0], options.seeds[1] + 1))
        Law.is_long = options.long
        tests = unittest.defaultTestLoader.discover(str(Path(__file__).parent), f"{options.only}_test.py")
        result = unittest.TextTestRunner(verbosity=2).run(tests)
    return 0 if result.wasSuccessful() and result.testsRun > 0 else 1


if __name__ == "__main__":
    sys.exit(main())
