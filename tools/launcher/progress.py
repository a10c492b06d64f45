# Part of Raftlab, under the MIT License (see LICENSE).
"""The student's recorded points and steps. They are in .raftlab/ beside the code, so they survive each rebuild.

The tool writes them (tools/runner/guide/last_runs.h).
"""

import base64
import contextlib
import json
from collections.abc import Mapping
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


def remember_new_stage(work: Path, stage: str, digest_of_code: str, files: Mapping[Path, bytes]) -> None:
    """With the digest and the files, `test` can tell which step the student has not begun (tools/runner/guide/step_progress.h)."""
    arrival = work / PROGRESS / f"arrival-{stage}"
    # In base64, the copies stay out of the student's searches.
    copies = [{"path": path.relative_to(work).as_posix(), "text": {"base64": base64.b64encode(text).decode()}}
              for path, text in files.items()]
    with contextlib.suppress(OSError):
        if not arrival.exists():
            write_whole(arrival.with_name(f"start-{stage}.json"), json.dumps(copies).encode())
            write_whole(arrival, f"0 {digest_of_code}\n".encode())
