# Part of Raftlab, under the MIT License (see LICENSE).
"""What the launcher does in a handout after a student has unpacked an update there."""

import contextlib
import sys
from pathlib import Path

from handout.files import MANIFEST, read_text, sha256_of, sums_in
from tools.launcher.locks import hold
from tools.launcher.processes import run_in_foreground

_FIRST_SIGNAL = 128  # as an exit code


def complete_update(root: Path) -> None:
    """Adds the update's code to the student's files. The update brings the program for that (handout/update.py)."""
    staging = root / ".update"
    if not staging.is_dir():
        return
    with hold(root, "update", "completes an update"):
        if not any(staging.glob("*.json")):
            _remove_finished(staging)
            return
        for header in root.glob("build/*/CMakeFiles/*/*.pch"):
            header.unlink()  # clang refuses its precompiled header if the date of a file has changed
        # If the update has to wait, the command goes on, because the compiler's messages may help.
        if run_in_foreground([sys.executable, "-BEm", "handout.update", root], folder=staging) >= _FIRST_SIGNAL:
            raise KeyboardInterrupt


def _remove_finished(staging: Path) -> None:
    """The program of an update removes itself last, so an interruption may leave a part of it."""
    import shutil

    shutil.rmtree(staging / "handout", ignore_errors=True)
    with contextlib.suppress(OSError):
        staging.rmdir()


def touch_changed_files(root: Path, build: Path) -> None:
    """The files of an update are older than the build. So ninja needs a new date on those that have changed."""
    record = build / "sources.sha256"
    paths = [path for path in sums_in(read_text(root / MANIFEST)) if (root / path).is_file()]
    sums = {path: sha256_of(read_text(root / path)) for path in paths}
    if record.exists():
        for path, _ in sums.items() - sums_in(read_text(record)).items():
            (root / path).touch()
    else:  # nobody knows from which files this folder was built
        import shutil

        shutil.rmtree(build, ignore_errors=True)
        build.mkdir(parents=True, exist_ok=True)
    record.write_text("".join(f"{digest}  {path}\n" for path, digest in sums.items()), "utf-8")
