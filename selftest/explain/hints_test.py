#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""Checks that the report of each bug in zoo/ has the bug's `Message` under "where to look".

  hints_test.py RAFTLAB_STAFF [BUG...]

In each of these runs, the failure shows in a correct function, and the mistake is in another one.
The table of the servers must not contradict the rest of a report.
"""

import json
import pathlib
import re
import subprocess
import sys
import tempfile

ZOO = pathlib.Path(__file__).resolve().parent / "zoo"


def hint_of(report):
    found = re.search(r"^  where to look:\n((?:    .*\n)+)", report, re.MULTILINE)
    return " ".join(found[1].split()) if found else ""


def contradicts_itself(report):
    return "\n  no leader in " in report and re.search(r"^    n\d+ +connected +leader ", report, re.MULTILINE) is not None


def is_right(bug):
    report = bug["result"]["witness"]["report"]
    return bug["message"] and bug["message"] in hint_of(report) and not contradicts_itself(report)


def main():
    names = sys.argv[2:]
    with tempfile.TemporaryDirectory() as out:
        subprocess.run([sys.argv[1], "mutants", "--zoo", ZOO, "--quick", "--sample", "all", "--out", out, *names], check=True)
        bugs = json.loads(pathlib.Path(out, "mutants.json").read_text())["mutants"]
    assert len(bugs) == len(names or list(ZOO.glob("*/known_bugs/*.bug"))) > 0
    wrong = [bug for bug in bugs if not is_right(bug)]
    for bug in wrong:
        print(f"{bug['name']}: wanted \"{bug['message']}\" in:\n{bug['result']['witness']['report']}")
    return 1 if wrong else 0


if __name__ == "__main__":
    sys.exit(main())
