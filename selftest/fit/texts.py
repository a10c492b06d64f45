# Part of Raftlab, under the MIT License (see LICENSE).
"""Reads the text files of a tree, which need not be a repository."""

from pathlib import Path

from handout.files import Files, read_text

_SUFFIXES = (".h", ".cc", ".inc", ".py", ".sh", ".js", ".txt", "")


def texts_in(root: Path, *places: str, suffixes: tuple[str, ...] = _SUFFIXES) -> Files:
    """A place is a file or a folder."""
    paths = [path for place in places for path in (root / place, *sorted((root / place).rglob("*")))]
    return {str(path.relative_to(root)): read_text(path)
            for path in paths if path.suffix in suffixes and path.is_file()}
