# Part of Raftlab, under the MIT License (see LICENSE).
"""The portable archives and Debian packages that a site offers: those beside course.toml, or else the release's."""

import gzip
import hashlib
import re
import shutil
import subprocess
import tarfile
import zlib
from collections.abc import Iterator
from pathlib import Path
from typing import IO, NamedTuple, cast

from handout.course.model import Course
from handout.files import text_of
from handout.labs import ROOT, Lab, version_of
from handout.leaks import is_copy_of_solution, secret_lines_of
from handout.usage_error import UsageError, Progress, say

ARCHIVE_FOLDER = "raftlab-portable"  # the top folder of every version, so that a newer archive upgrades in place
CHECKSUMS = "SHA256SUMS"
PROCESSORS = {"x86_64": "Intel or AMD", "aarch64": "Arm"}
SHIPPED = "downloads"  # the folder of the release's archives, among the programs of the staff's package
# Compiled solutions, the staff's sources, and inner archives, of which a student's installation has none.
_FOR_STAFF = re.compile(r"(^|/)(raftlab-staff|known_bugs|variants|releases|\.git)/|_hidden_test|_server\.so$"
                        r"|_reference\.a$|\.(tar(\.\w+)?|tgz|zip|deb)$")


class Installer(NamedTuple):
    path: Path
    name: str  # on the site
    version: str
    processor: str  # of a portable archive, as `uname -m` prints it; empty for a Debian package
    sha256: str


def archive_name(processor: str) -> str:
    return f"raftlab-linux-{processor}.tar.gz"


def lacking_processors(archives: list[str]) -> list[str]:
    """`archives` are names or addresses."""
    return [processor for processor in PROCESSORS if not any(it.endswith(archive_name(processor)) for it in archives)]


def installers_of(course: Course) -> list[Installer]:
    """Raises a UsageError if one of them is damaged or contains solutions."""
    own = _installers_in(course.folder, course.labs)
    if course.archives and (archive := next((it for it in own if it.processor), None)):
        raise UsageError(f"course.toml links to archives, so {archive.path} would not be used; keep one of the two.")
    # An archive has the pages and tests of all stages, which a course with handouts may want to hide.
    begins_with_handout = (course.folder / f"handout-{course.stages[0]}.tar.gz").exists()
    if own or course.archives or begins_with_handout:
        return own
    return _installers_in(course.root / "build/installed" / SHIPPED, course.labs)  # see tools/install/folder/staff.py


def archives_of_version(folder: Path, version: str) -> list[Path]:
    """Returns the portable archives in the folder that belong to this release."""
    return [path for path in sorted(folder.glob(archive_name("*"))) if _inspect(path, set()).version == version]


def _installers_in(folder: Path, labs: list[Lab]) -> list[Installer]:
    paths = sorted(folder.glob("raftlab*linux*.tar*gz")) + sorted(folder.glob("raftlab*.deb"))
    for other in sorted(set(folder.glob("raftlab*.t*[rz]")) - set(paths)):
        say(f"{other} is not offered, because a portable archive has a name such as {archive_name('x86_64')}.")
    secret_lines = secret_lines_of(labs) if paths else set()
    by_name: dict[str, Installer] = {}
    for path in paths:
        with Progress(f"checking {path.name}"):
            installer = _inspect(path, secret_lines)
        if installer.name in by_name:
            raise UsageError(f"{by_name[installer.name].path} and {path} are for the same system; remove one of them.")
        if installer.version != version_of(ROOT):
            say(f"WARNING: {path} is Raftlab {installer.version}, but the course is published with "
                f"{version_of(ROOT)}, so students may get different tests.")
        by_name[installer.name] = installer
    return list(by_name.values())


def _inspect(path: Path, secret_lines: set[str]) -> Installer:
    is_debian = path.suffix == ".deb"
    version, processor = "", ""
    try:
        for name, data in _files_of_package(path) if is_debian else _files_of_archive(path):
            text = "" if b"\0" in data else text_of(data)
            if _FOR_STAFF.search(name) or is_copy_of_solution(text, secret_lines):
                raise UsageError(f"{path} contains solutions or other files for the staff, such as {name}; "
                                 "move it out of the course's folder.")
            if name.endswith("/share/raftlab/VERSION"):
                version = "".join(re.findall(r"[\d.]", text))
            elif name == f"{ARCHIVE_FOLDER}/libexec/raftlab/facts.sh":
                processor = "".join(re.findall(r"^processor=(\w+)$", text, re.MULTILINE))
    except (tarfile.TarError, gzip.BadGzipFile, EOFError, zlib.error) as error:
        raise UsageError(f"{path} is damaged or incomplete; copy it again.") from error
    if not version or not (is_debian or processor):
        kind = "Debian package" if is_debian else "portable archive"
        raise UsageError(f"{path} is not a {kind} of Raftlab; replace it with that of the release.")
    name = re.sub(r"[^\w.-]+", "-", path.name, flags=re.ASCII) if is_debian else archive_name(processor)
    return Installer(path, name, version, processor, hashlib.sha256(path.read_bytes()).hexdigest())


def _files_of_archive(path: Path) -> Iterator[tuple[str, bytes]]:
    with gzip.open(path) as stream:
        yield from _files_in(cast(IO[bytes], stream))


def _files_of_package(path: Path) -> Iterator[tuple[str, bytes]]:
    if not shutil.which("dpkg-deb"):
        raise UsageError(f"{path} cannot be checked for solutions without dpkg-deb; install dpkg, or remove the file.")
    with subprocess.Popen(["dpkg-deb", "--fsys-tarfile", path.absolute()], stdout=subprocess.PIPE,
                          stderr=subprocess.DEVNULL) as reader:
        yield from _files_in(reader.stdout)
    if reader.returncode != 0:
        raise EOFError


def _files_in(stream: IO[bytes] | None) -> Iterator[tuple[str, bytes]]:
    # With ignore_zeros, the stream is read to its end, where gzip has its checksum.
    with tarfile.open(fileobj=stream, mode="r|", ignore_zeros=True) as archive:
        for entry in archive:
            if entry.isfile() and (file := archive.extractfile(entry)):
                yield entry.name.removeprefix("./"), file.read()
