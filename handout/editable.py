# Part of Raftlab, under the MIT License (see LICENSE).
"""The files of a handout that students may make their own, besides their code: README.md, LICENSE and the settings.

tar would overwrite them, so an update carries them in its plan (update.py).
"""

import os
from collections.abc import Collection, Mapping
from pathlib import Path

from handout.files import Files, read_text, sha256_of, write_files
from handout.problem import say

_NEW_VERSIONS = "handout/new"  # a folder with our versions of the files that the student has edited


def is_editable(path: str) -> bool:
    """The settings of git, editors and containers all have hidden names."""
    return path in ("README.md", "LICENSE") or path.startswith(".")


def replace_unedited(root: Path, files: Files, programs: Collection[str], received: Mapping[str, str]) -> None:
    """`received` has the SHA-256 of each file as the tree last received it. A deleted file stays deleted."""
    kept: Files = {}
    for name, text in files.items():
        path, old, new = root / name, received.get(name), sha256_of(text)
        if old == new:
            continue
        present = sha256_of(read_text(path)) if path.is_file() else ""
        is_new_here = old is None and not os.path.lexists(path)
        if is_new_here or present in (old, new):
            write_files(root, {name: text})
            if name in programs:
                path.chmod(0o755)
        elif os.path.lexists(path):
            kept[name] = text
    if kept:
        write_files(root / _NEW_VERSIONS, kept)
        say(f"keeping your {', '.join(kept)}; ours are in {_NEW_VERSIONS}/.")
