# Part of Raftlab, under the MIT License (see LICENSE).
"""Writes the generated tables of README, of the manual and of the lab pages: commands, stages, rules, tests and pages."""

import argparse
import subprocess
import sys
from pathlib import Path

from handout.files import bytes_of, read_text, write_whole
from handout.labs import ROOT, load_labs
from handout.layout import matching, name_of, read_named, text_in_place
from handout.manual.costs import costs_file, lists_other_tests
from handout.manual.failures import Failures
from handout.manual.tables import Tables
from handout.rules import stale_pages
from handout.usage_error import UsageError


def right_texts(failures: Failures) -> dict[Path, str]:
    """Returns the new text of each page that is stale. Leaves out the pages that fail."""
    tables, with_rules = Tables(), stale_pages()
    pages = [path for pattern in ("README.md", "docs/*.md", "handout/pages/*.md") for path in matching(ROOT, pattern)]
    texts = {}
    for path in pages:
        with failures.at(path):
            name = name_of(path.relative_to(ROOT))
            texts[path] = text_in_place(ROOT, name, tables.filled(with_rules.get(path) or read_named(ROOT, name)))
    return {path: text for path, text in texts.items() if text != read_text(path)}


def main() -> int:
    parser = argparse.ArgumentParser(prog="python3 -m handout.manual", description=__doc__)
    parser.add_argument("--check", action="store_true", help="write nothing; exit code 1 if a page would change")
    parser.add_argument("--build", type=Path, help="take the test programs of this folder in build/, as they are")
    options = parser.parse_args()
    if not options.build and subprocess.run([ROOT / "lab", "--preset", "release", "build"], check=False).returncode != 0:
        return 3
    build = (options.build or ROOT / "build/release").resolve()
    failures = Failures()
    try:
        stale = right_texts(failures)
    except UsageError as problem:
        print(problem, file=sys.stderr)
        return 2
    for path, text in stale.items():
        if options.check:
            print(f"{path.relative_to(ROOT)} has a stale table; type ./lab generate")
        else:
            write_whole(path, bytes_of(text))
            print(f"wrote {path.relative_to(ROOT)}")
    stale_costs = []
    for lab in load_labs():
        with failures.at(costs_file(lab)):
            if lists_other_tests(build, lab):
                stale_costs.append(costs_file(lab))
    for path in stale_costs:
        print(f"{path.relative_to(ROOT)} lists other tests than the lab has; type ./lab generate")
    if failures.places:
        return 2
    return 1 if options.check and (stale or stale_costs) else 0


if __name__ == "__main__":
    sys.exit(main())
