# Part of Raftlab, under the MIT License (see LICENSE).
"""The student's recorded points and steps. They are in .raftlab/ beside the code, so they survive each rebuild.

The tool writes them (tools/runner/last_runs.h).
"""

import contextlib
from pathlib import Path

from handout.files import write_files, write_whole

PROGRESS = ".raftlab"


def progress_folder(root: Path) -> Path:
    """Releases up to 0.13.1 kept the files in build/. They still go there if the student's folder is read-only."""
    return root / (PROGRESS if (root / PROGRESS).is_dir() else "build")


def keep_progress(work: Path, root: Path) -> None:
    """Makes the folder in `work`, and takes over the files of an earlier release. `root` has that release's build/."""
    folder = work / PROGRESS
    with contextlib.suppress(OSError):
        if not (folder / ".gitignore").exists():
            write_files(folder, {".gitignore": "*\n"})  # the student's own .gitignore may be older than this folder
        old, new = root / "build/last.json", folder / "last.json"
        if old.is_file() and not new.exists():
            write_whole(new, old.read_bytes())
            old.unlink()


def remember_new_stage(work: Path, stage: str, digest_of_code: str) -> None:
    """While the code has this digest, `test` shows the task of the stage's first step (tools/runner/arrival.h)."""
    arrival = work / PROGRESS / f"arrival-{stage}"
    with contextlib.suppress(OSError):
        if not arrival.exists():
            write_whole(arrival, f"0 {digest_of_code}\n".encode())
