# Part of Raftlab, under the MIT License (see LICENSE).
"""Names each file whose stored edits or quotes no longer fit. It needs neither a build nor git."""

from __future__ import annotations

import dataclasses
import json
import os
import subprocess
import sys
import textwrap
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from grading.known_bugs.edits import Misfit
from grading.known_bugs.generate import Source, candidates_in, harmless_in
from grading.known_bugs.outdated import why_outdated
from grading.known_bugs.solutions import may_use_archives, mutants_of
from handout.labs import ROOT, Lab, lab_in, load_labs
from handout.usage_error import UsageError

# Only the self-tests know their own formats, and this layer may not import them. So they have a program of their own,
# which prints each Finding as a line of JSON. A tree without self-tests lacks it.
_CHECK_OF_SELFTESTS = "selftest/fit/findings.py"


@dataclasses.dataclass(frozen=True)
class Finding:
    path: str  # from the project's root
    reason: str
    is_error: bool = True


def check(folder: str | None, prints_only_paths: bool) -> int:
    """With a lab's folder, checks only its known bugs and variants. Returns the exit code."""
    labs = [lab_in(folder)] if folder else load_labs()
    has_selftests = not folder and (ROOT / _CHECK_OF_SELFTESTS).exists()
    with ThreadPoolExecutor() as pool:
        pending = pool.submit(_findings_of_selftests) if has_selftests else None
        bugs = [finding for lab in labs for finding in findings_of_mutants(mutants_of(lab), lab)]
        judgements = [finding for lab in labs for finding in _stale_judgements(lab)]
        others = pending.result() if pending else []
    findings = bugs + judgements + others
    exit_code = int(any(finding.is_error for finding in findings))
    if prints_only_paths:
        for path in sorted({finding.path for finding in findings}):
            print(path)
        return exit_code
    for finding in findings:
        print(f"{finding.path}: {textwrap.indent(finding.reason, '    ').strip()}")
    count, misfits = sum(len(mutants_of(lab)) for lab in labs), sum(finding.is_error for finding in bugs)
    print(f"{count} known bugs and variants; {misfits} of them do not fit, "
          f"and {len(bugs) - misfits} others are outdated")
    if has_selftests:
        paths = {finding.path for finding in others if finding.is_error}
        print(f"other files with edits or quotes that do not fit: {len(paths)}")
    return exit_code


def findings_of_mutants(mutants: list[Path], lab: Lab) -> Iterator[Finding]:
    """An instructor's outdated bug is no error, because it still runs on the reference of its release."""
    reference = lab.reference()
    for mutant in mutants:
        path = str(mutant.relative_to(lab.root))
        try:
            if reason := why_outdated(mutant, lab, reference):
                yield Finding(path, reason, is_error=not may_use_archives())
        except Misfit as misfit:
            yield Finding(path, str(misfit))


def _stale_judgements(lab: Lab) -> Iterator[Finding]:
    """Yields the harmless edits of the reference whose function has changed."""
    harmless = harmless_in(lab)
    names = {candidate.name for candidate in candidates_in(Source(lab, "", lab.reference()))} if harmless else set()
    for name in harmless:
        if name not in names and "-in-" not in name:
            yield Finding(str((lab.home / "tests" / lab.folder / "known_bugs/harmless.txt").relative_to(lab.root)),
                          f"the function of {name} has changed, so this line has no effect.", is_error=False)


def _findings_of_selftests() -> list[Finding]:
    done = subprocess.run([sys.executable, "-B", ROOT / _CHECK_OF_SELFTESTS], stdout=subprocess.PIPE, text=True,
                          env=os.environ | {"PYTHONPATH": str(ROOT), "RAFTLAB_NO_ARCHIVES": "1"}, check=False)
    if done.returncode != 0:
        raise UsageError(f"{_CHECK_OF_SELFTESTS} has failed; see the message above.")
    return [Finding(**json.loads(line)) for line in done.stdout.splitlines()]
