# Part of Raftlab, under the MIT License (see LICENSE).
"""A folder in which a command chooses the names of its outputs. It replaces only its own, unchanged files.

A list in the folder has a line with its format, and then a line with the SHA-256 and the path of each written file.
"""

import contextlib
import hashlib
import os
import re
from collections.abc import Iterable, Mapping
from pathlib import Path

from handout.files import bytes_of, read_text, write_whole
from handout.private import make_private_folder
from handout.usage_error import Misuse

Entries = set[tuple[str, str]]  # paths and sums; after an interruption, a path has its old sum and its new one


class OutputFolder:
    list_name = ".raftlab-files"
    header = "raftlab-files-1"

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self._list = folder / self.list_name
        entries = self._parse(read_text(self._list).splitlines()) if os.path.lexists(self._list) else set()
        self._entries = {(path, digest) for path, digest in entries if self._is_inside(path)}

    @property
    def paths(self) -> set[str]:
        return {path for path, _ in self._entries}

    def check(self, paths: Iterable[str]) -> None:
        """Raises a Misuse if replacing one of the paths would destroy a file of the user."""
        for path in sorted(paths):
            file = self.folder / path
            if self._is_inside(path) and not os.path.lexists(file):
                continue
            is_plain = self._is_inside(path) and file.is_file()
            if not is_plain or (path, sum_of(file.read_bytes())) not in self._entries:
                why = "has changed since Raftlab wrote it" if path in self.paths else "exists already"
                raise Misuse(f"{file} {why}, so nothing was written; move it away, or choose another --out.")

    def write(self, files: Mapping[str, bytes], private: bool = False, removed: Iterable[str] = ()) -> None:
        """Writes nothing unless check() accepts all paths. A rerun finishes an interrupted call."""
        stale = set(removed)
        new = {(path, sum_of(data)) for path, data in files.items()}
        self._entries |= {(path, digest) for path, digest in new if self._has(path, files[path])}
        self.check(files.keys() | stale)
        if private:
            make_private_folder(self.folder)
        self._write_list(self._entries | new, private)
        for path in sorted(stale):
            (self.folder / path).unlink(missing_ok=True)
            for folder in Path(path).parents[:-1]:
                with contextlib.suppress(OSError):  # it has other files
                    (self.folder / folder).rmdir()
        for path, data in files.items():
            if private:
                make_private_folder((self.folder / path).parent)
            write_whole(self.folder / path, data, private)
        kept = {entry for entry in self._entries if entry[0] not in files and entry[0] not in stale}
        self._write_list(kept | new, private)

    def _parse(self, lines: list[str]) -> Entries:
        rows = [re.fullmatch(r"([0-9a-f]{64})  (.+)", line) for line in lines[1:]]
        if lines[:1] != [self.header] or not all(rows):
            raise Misuse(f"{self._list} is damaged, or from a newer Raftlab; name a new place with --out.")
        return {(row[2], row[1]) for row in rows if row}

    def _has(self, path: str, data: bytes) -> bool:
        return self._is_inside(path) and (self.folder / path).is_file() and (self.folder / path).read_bytes() == data

    def _is_inside(self, path: str) -> bool:
        """False if the path leads through a symbolic link, or out of the folder."""
        is_relative = bool(path) and not Path(path).is_absolute()
        return is_relative and (self.folder / path).resolve() == self.folder.resolve() / path

    def _write_list(self, entries: Entries, private: bool) -> None:
        self._entries = entries
        rows = "".join(f"{digest}  {path}\n" for path, digest in sorted(entries))
        write_whole(self._list, bytes_of(f"{self.header}\n{rows}"), private)


def sum_of(data: bytes) -> str:
    return hashlib.sha256(data).hexdigest()
