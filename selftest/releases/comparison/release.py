# Part of Raftlab, under the MIT License (see LICENSE).
"""One side of a comparison. It is used only through its command line, which every release keeps."""

import os
import re
import shlex
import subprocess
from pathlib import Path

from handout.labs import ROOT
from handout.usage_error import UsageError

Version = tuple[int, ...]

_OLDEST = (0, 23, 0)  # the generated cases use the settings and the stored formats of this release


def commit_named(name: str) -> str:
    """Returns the full hash, or "" if this clone lacks the commit."""
    command = ["git", "-C", str(ROOT), "rev-parse", "--verify", "--quiet", f"{name}^{{commit}}"]
    return subprocess.run(command, capture_output=True, text=True, check=False).stdout.strip()


def find_launcher(name: str) -> Path:
    """`name` is a launcher, a checkout, an installation's prefix or a commit. A checkout builds itself on demand."""
    for path in (Path(name), Path(name, "lab"), Path(name, "bin/raftlab")):
        if path.is_file() and os.access(path, os.X_OK):
            return path.absolute()
    commit = commit_named(name)
    if not commit:
        raise UsageError(f"{name} is neither a checkout, an installed Raftlab, nor a commit of this clone. "
                         "A shallow clone needs `git fetch --unshallow`.")
    checkout = ROOT / "build/releases" / commit[:12]
    if not checkout.exists():
        subprocess.run(["git", "clone", "--quiet", "--shared", "--no-checkout", ROOT, checkout], check=True)
    subprocess.run(["git", "-C", checkout, "checkout", "--quiet", "--force", "--detach", commit], check=True)
    return checkout / "lab"


class Release:
    def __init__(self, launcher: Path, home: Path) -> None:
        """`home` is a folder for what this release keeps between cases."""
        self.launcher = launcher
        self.home = home
        # A check inherits variables that point to this tree, and they would redirect another release to it.
        self._environment = {name: value for name, value in os.environ.items()
                             if not name.startswith(("RAFTLAB_", "PYTHONPATH", "LAB_PRESET"))}
        self._environment.update(TZ="UTC", LAB_NO_PRACTICE="1")
        self.title = subprocess.check_output([launcher, "--version"], env=self._environment, text=True).strip()
        number = re.search(r"(\d+)\.(\d+)\.(\d+)", self.title)
        if not number:
            raise UsageError(f"{launcher} --version prints no version of Raftlab.")
        self.version: Version = tuple(map(int, number.groups()))
        if self.version < _OLDEST:
            raise UsageError(f"{self.title} is too old for these cases, which need {'.'.join(map(str, _OLDEST))}. "
                             "Use the comparison of the release that followed it.")

    def run(self, folder: Path, *words: str) -> int:
        """Returns the exit code. Messages may be reworded in any release, so they are only logged."""
        with open(folder / "log.txt", "a", encoding="utf-8") as log:
            print(f"$ {shlex.join([str(self.launcher), *words])}", file=log, flush=True)
            return subprocess.run([str(self.launcher), *words], cwd=folder, env=self._environment, check=False,
                                  stdin=subprocess.DEVNULL, stdout=log, stderr=log).returncode

    def require(self, folder: Path, *words: str) -> None:
        """Runs a command that prepares a case. If it failed in both releases, they would agree about nothing."""
        if code := self.run(folder, *words):
            raise UsageError(f"{self.title}: `{shlex.join(words)}` exited with {code}; see {folder / 'log.txt'}.")
