# Part of Raftlab, under the MIT License (see LICENSE).
"""Lets one run of a linter check many files, because its start costs more than a file does.

A batch can only show that its files are clean. Each finding that the user sees comes from the job of a single file.
"""

import re
import subprocess
from collections.abc import Sequence
from pathlib import Path

from tools.lint import joined_sources
from tools.lint.linters import CLANG_TIDY, Job


def batches_of(jobs: Sequence[Job], root: Path) -> list[list[Job]]:
    """The quick linters come first, so that their findings show at once. Then large batches come before small ones."""
    groups: dict[object, list[Job]] = {}
    for job in jobs:
        groups.setdefault(job.batch or id(job), []).append(job)
    quick = [group for group in groups.values() if group[0].linter != CLANG_TIDY]
    slow = [batch for group in groups.values() if group[0].linter == CLANG_TIDY
            for batch in joined_sources.divide(group, root)]
    return quick + sorted(slow, key=len, reverse=True)


def find_suspects(batch: list[Job], root: Path) -> list[Job]:
    """Returns the jobs that must run alone. All others are clean."""
    if batch[0].linter == CLANG_TIDY:
        return joined_sources.find_suspects(batch, root)
    if len(batch) == 1 or not batch[0].takes_more_files:
        return batch
    run = batch[0].run(root, more_files=[job.files[0] for job in batch[1:]])
    return [] if run.returncode == 0 else _named_in(run, batch, root) or batch


def _named_in(run: subprocess.CompletedProcess[str], batch: list[Job], root: Path) -> list[Job]:
    """Each finding begins with FILE:LINE:. ESLint's paths are absolute."""
    named = {root / path for path in re.findall(r"(?m)^(.+?):\d+:", run.stdout)}
    return [job for job in batch if root / job.files[0] in named]
