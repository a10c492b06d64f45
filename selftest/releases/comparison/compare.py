#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""Gives the same generated inputs to two releases, and compares cells, exit codes and published files.

Exits with 1 if corrections.py has no reason for a difference. See selftest/checks.md.
"""

import argparse
import fnmatch
import shutil
import sys
import tempfile
import tomllib
from collections import defaultdict
from collections.abc import Iterator
from pathlib import Path

sys.path.insert(1, str(Path(__file__).resolve().parents[3]))

from corrections import reason_for  # noqa: E402
from courses import draw_course  # noqa: E402
from outcome import Case, Difference, differences  # noqa: E402
from publishing import Publishing, read_archive  # noqa: E402
from release import Release, find_launcher  # noqa: E402
from rosters import Rosters  # noqa: E402
from semesters import Semester  # noqa: E402
from submissions import Downloads, Solutions  # noqa: E402

from handout.labs import ROOT  # noqa: E402
from handout.usage_error import USAGE, UsageError, exit_on_problem  # noqa: E402

_SEEDS_PER_COURSE = 4  # a course must be compiled, so it costs much more than a semester


def all_cases(seeds: int) -> Iterator[Case]:
    yield Solutions()
    yield Downloads()
    yield from map(Semester, range(1, seeds + 1))
    yield from map(Rosters, range(1, seeds + 1))
    yield from map(draw_course, range(1, seeds // _SEEDS_PER_COURSE + 1))
    # Building its custom lab would rebuild the framework.
    sample = read_archive(ROOT / "selftest/releases/samples/course-all-features.tar.xz")
    yield Publishing("course-sample", sample, tomllib.loads(sample["course.toml"])["released"], with_build=False)


def compare(case: Case, earlier: Release, later: Release, work: Path) -> list[Difference]:
    """All cases run at one path, because a release keeps a copy of its sources for each path of a course."""
    folder, kept = work / "current", work / case.name
    folder.mkdir()
    old = case.run(earlier, folder)
    shutil.copytree(folder, kept / "earlier", symlinks=True)
    found: list[Difference] = []
    if upgraded := case.reopen(later, folder):
        found += differences(case, old, upgraded, is_upgrade=True)
        folder.rename(kept / "upgraded")
    else:
        shutil.rmtree(folder)
    folder.mkdir()
    new = case.run(later, folder)
    found += differences(case, old, new)
    folder.rename(kept / "later")
    count = sum(len(output.values) for output in old.values())
    if count == 0:
        raise UsageError(f"{earlier.title} refused all of {case.name}, so there is nothing to compare; see {kept}.")
    refused = sum(output.code != 0 and new[name].code != 0 for name, output in old.items())
    print(f"{case.name}: {len(old)} outputs ({refused} refused by both), {count} values, {len(found)} differences",
          flush=True)
    return found


def report(found: list[Difference], earlier: Release) -> bool:
    """Returns whether every difference has a reason."""
    by_reason = defaultdict(list)
    for difference in found:
        by_reason[reason_for(difference, earlier.version)].append(difference)
    unexplained = by_reason.pop("", [])
    for reason, corrected in by_reason.items():
        print(f"\n{len(corrected)} permitted: {reason}", *corrected, sep="\n  ")
    print(f"\n{len(unexplained)} without a listed reason", *unexplained, sep="\n  ")
    return not unexplained


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("earlier", help="a commit or tag, a checkout, or an installed Raftlab")
    parser.add_argument("later", nargs="?", default=str(ROOT), help="the same (default: this tree)")
    parser.add_argument("--seeds", type=int, default=8, metavar="N",
                        help="N semesters and sets of rosters, and N/4 courses")
    parser.add_argument("--only", default="*", metavar="PATTERN", help="only these cases, as in 'semester-*'")
    options = parser.parse_args()
    cases = [case for case in all_cases(options.seeds) if fnmatch.fnmatch(case.name, options.only)]
    if not cases:
        raise UsageError(f"no case is called {options.only} with --seeds {options.seeds}.")
    launchers = find_launcher(options.earlier), find_launcher(options.later)
    work = Path(tempfile.mkdtemp(prefix="raftlab-comparison-"))
    work.chmod(0o755)  # for the sandbox's user
    earlier, later = map(Release, launchers, [work / "earlier", work / "later"])
    print(f"earlier: {earlier.title}\nlater:   {later.title}", flush=True)
    if not report([found for case in cases for found in compare(case, earlier, later, work)], earlier):
        print(f"\nThe inputs, outputs and commands of each case are in {work}.")
        return 1
    shutil.rmtree(work)
    return 0


if __name__ == "__main__":
    with exit_on_problem(USAGE):
        sys.exit(main())
