# Part of Raftlab, under the MIT License (see LICENSE).
"""The files that students may make their own, besides their code: README.md, LICENSE, the settings, and a course's.

tar would overwrite them, so an update carries them in its plan (update.py).
"""

import contextlib
import itertools
import os
from collections.abc import Collection, Mapping
from pathlib import Path

from handout.files import CXX_SUFFIXES, Files, read_text, sha256_of, write_files
from handout.usage_error import say

_FRAMEWORK = ("report/", "sim/", "tests/", "tools/")
_NEW_VERSIONS = "handout/new"  # a folder with our versions of the files that the student has edited


def is_editable(path: str) -> bool:
    """The settings of git, editors and containers all have hidden names."""
    return path in ("README.md", "LICENSE") or path.startswith(".")


def replace_unedited(root: Path, files: Files, programs: Collection[str], received: Mapping[str, str]) -> Files:
    """Returns the files whose place has something of the student's. A deleted file stays deleted.

    `received` has the SHA-256 of each file as the tree last received it.
    """
    kept: Files = {}
    for name, text in files.items():
        path, old, new = root / name, received.get(name), sha256_of(text)
        if old == new:
            continue
        present = sha256_of(read_text(path)) if path.is_file() else ""
        is_new_here = old is None and not os.path.lexists(path)
        if _is_diverted(root, name):
            kept[name] = text
        elif is_new_here or present in (old, new):
            write_files(root, {name: text})
            if name in programs:
                path.chmod(0o755)
        elif os.path.lexists(path):
            kept[name] = text
    return kept


def offer_new_versions(root: Path, kept: Files) -> None:
    if kept:
        write_files(root / _NEW_VERSIONS, kept)
        say(f"keeping your {', '.join(kept)}; ours are in {_NEW_VERSIONS}/.")


def remove_unedited(root: Path, received: Mapping[str, str]) -> None:
    """Removes files that the tree has received earlier, unless the student has changed them."""
    for name, old in received.items():
        path = root / name
        if path.is_file() and not _is_diverted(root, name) and sha256_of(read_text(path)) == old:
            path.unlink()
        # After an interruption, the file or its folder may be gone already.
        for folder in Path(name).parents[:-1]:
            with contextlib.suppress(OSError):  # only an empty folder can be removed
                (root / folder).rmdir()


def set_aside_edited_sources(root: Path, gone: Collection[str]) -> None:
    """A source of the framework may have moved. The build would compile the student's old copy beside the new one."""
    for name in gone:
        path = root / name
        if name.startswith(_FRAMEWORK) and name.endswith(CXX_SUFFIXES) and path.is_file() and not _is_diverted(root, name):
            aside = next(new for number in itertools.count(1)
                         if not os.path.lexists(new := path.with_name(path.name + ".old" * number)))
            path.rename(aside)
            say(f"Raftlab no longer has {name}, which you have edited. Your version is now {aside.name}.")


def _is_diverted(root: Path, name: str) -> bool:
    """Whether the student has put a link on the way to the file, or a file in place of one of its folders."""
    folders = [root / folder for folder in Path(name).parents[:-1]]
    return any(path.is_symlink() for path in [root / name, *folders]) or any(path.is_file() for path in folders)
