# Part of Raftlab, under the MIT License (see LICENSE).
"""Files as texts. Reading and writing keeps every byte, in any encoding and with any line ends."""

import codecs
import fcntl
import os
import re
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from handout.private import private_mode
from handout.usage_error import say

HEADER_SUFFIXES = (".h", ".hh", ".hpp", ".hxx", ".h++", ".inc", ".inl", ".ipp", ".tcc", ".tpp")
SOURCE_SUFFIXES = (".cc", ".cpp", ".cxx", ".c++")
CXX_SUFFIXES = HEADER_SUFFIXES + SOURCE_SUFFIXES
MANIFEST = "MANIFEST.sha256"  # of a handout: all its files except the skeletons
# The modules of this package that the launcher and the build need. So every tree has them.
SHARED_MODULES = [f"handout/{name}.py"
                  for name in ("__init__", "assignments", "boxes", "chapter", "chapter_links", "comments", "files",
                               "inert_html", "layout", "machine", "manifest", "manual/__init__", "manual/contents",
                               "own_files", "own_tests", "private", "records", "usage_error")] + ["handout/boxes.css"]
# The skeletons that a student's tree has received, as JSON. The build recognises an untouched file by them.
RECEIVED_SKELETONS = "handout/.skeletons.json"

# The texts of files, by their paths in the tree: {"raft/raft.h": ...}.
Files = dict[str, str]


def text_of(data: bytes) -> str:
    return data.decode("utf-8", "surrogateescape")


def plain_text(data: bytes) -> str:
    """Returns the text of a file as people save it, without a byte order mark and with plain line ends."""
    if data.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE)):
        data = data.decode("utf-16", "replace").encode()
    return re.sub("\r\n?", "\n", text_of(data).removeprefix("\ufeff"))


def as_unicode(text: str) -> str:
    """For text that people read. Bytes that are not UTF-8 count as Windows-1252, which includes Latin-1."""
    return re.sub("[\udc80-\udcff]+", lambda found: bytes_of(found[0]).decode("cp1252", "replace"), text)


def bytes_of(text: str) -> bytes:
    return text.encode("utf-8", "surrogateescape")


def read_text(path: Path) -> str:
    return text_of(path.read_bytes())


def write_whole(path: Path, data: bytes, private: bool = False) -> None:
    """An interruption leaves the old file or the new one. A device or a pipe is written, and never replaced."""
    if path.exists() and not path.is_file():
        path.write_bytes(data)
        return
    path = path.resolve()
    path.parent.mkdir(parents=True, exist_ok=True)
    part = path.with_name(f".{path.name}.part")
    try:
        if private:
            part.unlink(missing_ok=True)
            part.touch(0o600)
            part.chmod(private_mode(path.parent) & 0o666)  # whatever the umask is
        part.write_bytes(data)
        if path.exists() and not private:
            part.chmod(path.stat().st_mode)
        os.replace(part, path)
    except BaseException as error:
        part.unlink(missing_ok=True)
        if isinstance(error, OSError):  # a failed write() names no file, and the other calls name the part
            error.filename = str(path)
        raise


def write_files(folder: Path, files: Files) -> None:
    for path, text in files.items():
        write_whole(folder / path, bytes_of(text))


def write_changed(folder: Path, files: Files) -> None:
    """An unchanged file keeps its date, so that ninja and CMake do not repeat their work."""
    write_files(folder, {path: text for path, text in files.items()
                         if not (folder / path).is_file() or read_text(folder / path) != text})


@contextmanager
def locked(path: Path, holder: str = "") -> Iterator[None]:
    """Holds a lock file. `holder` tells the user whom the command waits for."""
    with open(path, "ab") as lock:
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            if holder:
                say(f"waiting for {holder}.")
            fcntl.flock(lock, fcntl.LOCK_EX)
        yield


def sha256_of(text: str) -> str:
    import hashlib  # it loads OpenSSL, for which no command of the launcher should wait

    return hashlib.sha256(bytes_of(text)).hexdigest()


def sums_in(manifest: str) -> dict[str, str]:
    """Maps each path of a manifest to its SHA-256."""
    return {line[66:]: line[:64] for line in manifest.splitlines() if not line.startswith("#")}


def is_folder_guide(path: Path) -> bool:
    """Recognises a README for visitors of the repository. tools/runner/documents/documents.cc looks for the same first line."""
    return path.stem == "README" and path.is_file() and read_text(path).startswith("<!-- Raftlab folder guide.")
