# Part of Raftlab, under the MIT License (see LICENSE).
"""Asks git which files have changed. All paths begin at the root of the tree."""

import subprocess
from dataclasses import dataclass
from pathlib import Path

from handout.usage_error import UsageError


@dataclass(frozen=True)
class Changes:
    since: str  # the commit, by the name that the user knows
    files: frozenset[str]  # edited, new and deleted ones
    base: str  # the commit with which the files were compared


def changes_of(root: Path, since: str | None) -> Changes:
    """Without `since`, the changes are all that the branch's upstream lacks, or else all that is not committed."""
    if not _succeeds(root, "rev-parse", "--verify", "HEAD"):
        raise UsageError(f"only git knows the changed files, and {root} is not a repository with a commit.")
    if since is None:
        has_upstream = _succeeds(root, "rev-parse", "--verify", "@{upstream}")
        since = _git(root, "rev-parse", "--abbrev-ref", "@{upstream}").strip() if has_upstream else "HEAD"
    if not _succeeds(root, "merge-base", "--end-of-options", since, "HEAD"):
        raise UsageError(f"--since needs a commit of this repository, and {since!r} is none.")
    base = _git(root, "merge-base", "--end-of-options", since, "HEAD").strip()
    # A rename counts as a deleted and a new file, because other files may still use the old path.
    edited = _paths(root, "diff", "--name-only", "--no-renames", "--relative", base)
    return Changes(since, frozenset(edited + _paths(root, "ls-files", "--others", "--exclude-standard")), base)


def files_of(root: Path) -> list[str]:
    """Includes new files that are not committed yet."""
    paths = _paths(root, "ls-files", "--cached", "--others", "--exclude-standard")
    return [path for path in paths if (root / path).is_file()]


def old_files_in(root: Path, changes: Changes, folder: str) -> list[str]:
    return _paths(root, "ls-tree", "-r", "--name-only", changes.base, "--", folder)


def old_text_of(root: Path, changes: Changes, path: str) -> str:
    """Returns nothing for a new file."""
    return subprocess.run(["git", "show", f"{changes.base}:./{path}"], cwd=root, capture_output=True, text=True,
                          errors="replace").stdout


def _paths(root: Path, command: str, *words: str) -> list[str]:
    return _git(root, command, "-z", *words).split("\0")[:-1]


def _git(root: Path, *words: str) -> str:
    return subprocess.run(["git", *words], cwd=root, check=True, stdout=subprocess.PIPE, text=True).stdout


def _succeeds(root: Path, *words: str) -> bool:
    return subprocess.run(["git", *words], cwd=root, capture_output=True).returncode == 0
