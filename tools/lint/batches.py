# Part of Raftlab, under the MIT License (see LICENSE).
"""Lets clang-tidy check several sources as one file.

Most of its time goes into the headers of the libraries, and a batch reads them once. A batch can
only show that its sources are clean. Findings always come from a source alone, because two sources
may use the same name.
"""

import bisect
import itertools
import re
import subprocess
import tempfile
from collections.abc import Sequence
from pathlib import Path

from tools.lint.linters import Job

FILTER = "--header-filter="


def batches_of(jobs: Sequence[Job]) -> list[list[Job]]:
    """Each job of another linter is a batch of its own. Large batches come first."""
    batches: dict[object, list[Job]] = {}
    for job in jobs:
        batches.setdefault(job.batch or id(job), []).append(job)
    return sorted(batches.values(), key=lambda batch: (bool(batch[0].batch), -len(batch)))


def find_suspects(batch: list[Job], root: Path) -> list[Job]:
    """Returns the jobs that must run alone. All others are clean."""
    if len(batch) < 2:
        return batch
    # The texts are joined, and not included, because some warnings are only for the main file.
    texts = [(root / job.files[0]).read_bytes().removeprefix(b"\xef\xbb\xbf") + b"\n" for job in batch]
    command = batch[0].command
    headers = "|".join(word.removeprefix(FILTER) for job in batch for word in job.command
                       if word.startswith(FILTER))
    with tempfile.NamedTemporaryFile(suffix=".cc") as joined:
        Path(joined.name).write_bytes(b"".join(texts))
        words = [FILTER + headers if word.startswith(FILTER) else word for word in command]
        words[words.index("--") - 1] = joined.name
        words += sorted({f"-iquote{root / job.files[0].parent}" for job in batch})
        run = subprocess.run(words, cwd=root, capture_output=True, text=True, errors="replace")
    if run.returncode == 0:
        return []
    ends = list(itertools.accumulate(text.count(b"\n") for text in texts))
    lines = re.findall(rf"^{re.escape(joined.name)}:(\d+):\d+: error", run.stdout, re.MULTILINE)
    named = {bisect.bisect_left(ends, int(line)) for line in lines}
    # An error may hide other findings, so the remaining sources are checked again.
    rest = [job for at, job in enumerate(batch) if at not in named]
    if len(rest) == len(batch):
        return batch
    return [job for job in batch if job not in rest] + find_suspects(rest, root)
