# Part of Raftlab, under the MIT License (see LICENSE).
"""Remembers the jobs that found nothing, by the contents of their inputs."""

import functools
import hashlib
import shutil
from pathlib import Path

from tools.lint.linters import Job


@functools.cache
def identity_of(program: str) -> str:
    """Changes when another version of the program is installed."""
    file = Path(shutil.which(program) or program).resolve()
    return f"{file} {file.stat().st_size} {file.stat().st_mtime_ns}"


class CleanResults:
    def __init__(self, root: Path, folder: Path) -> None:
        self._root = root
        self._folder = folder
        folder.mkdir(parents=True, exist_ok=True)

    def mark_of(self, job: Job) -> Path:
        """Returns a file that exists if the job has found nothing in the present inputs."""
        digest = hashlib.sha256(repr((identity_of(job.program), job.command)).encode())
        for path in job.files + job.inputs:
            digest.update(hashlib.sha256((self._root / path).read_bytes()).digest())
        return self._folder / digest.hexdigest()
