# Part of Raftlab, under the MIT License (see LICENSE).
"""Packs a prefix that was built with conda-forge. first_use.sh reads the files that this adds."""

import hashlib
import io
import platform
import re
import shutil
import tarfile
from pathlib import Path

from handout.commit import LONG_AGO
from handout.files import read_text, write_files, write_whole
from handout.labs import ROOT
from handout.marks import without_marked
from handout.site.installers import ARCHIVE_FOLDER, archive_name
from handout.usage_error import Progress
from tools.install.portable.pins import Package, Packages, name_in

_OWN = "libexec/raftlab"
_UNCHECKED = f"{_OWN}/unchecked.sha256"
_ONLY_FOR_BUILDING = {"cli11", "cmark-gfm", "git", "pkg-config"}
# The archive has micromamba itself, and code of the others inside its programs and libraries.
_CARRIED = ["micromamba", "cli11", "cmark-gfm", "gtest", "libabseil", "libboost-headers", "nlohmann_json", "pugixml"]


def pack_archive(prefix: Path, environment: Path, out: Path) -> Path:
    """Changes the prefix, and returns the archive, which is in the folder `out`."""
    packages = Packages(environment)
    # A compiler's errors would name the builder's files if the precompiled header came from there.
    header = prefix / "lib/raftlab/programs/cmake/precompiled.h.gch"
    _write_pins(prefix / _OWN, packages.with_dependencies(_students_packages()), header.stat().st_size)
    header.unlink()
    (prefix / "share/raftlab/.tools").unlink()
    for path in (packages.original("micromamba", "bin/micromamba"), ROOT / "cmake/conda.sh",
                 Path(__file__).with_name("first_use.sh")):
        shutil.copy(path, prefix / _OWN)
    for name in filter(packages.has, _CARRIED):
        shutil.copytree(packages.original(name, "info/licenses"), prefix / "share/doc/raftlab/licenses" / name)
    archive = out / archive_name(platform.machine())
    with Progress("packing"):
        write_whole(archive, packed(prefix))
    return archive


def _students_packages() -> list[str]:
    text = without_marked("LAB_STAFF", "environment.yml", read_text(ROOT / "environment.yml"))
    names = [name_in(it) for it in re.findall(r"^ *- *(\S+)", text.partition("dependencies:")[2], re.MULTILINE)]
    # The compiler depends on the sysroot, whose name differs between processors.
    return [name for name in names if name not in _ONLY_FOR_BUILDING and not name.startswith("sysroot")] + ["patchelf"]


def _write_pins(folder: Path, packages: list[Package], header_bytes: int) -> None:
    facts = {"processor": platform.machine(),
             "download_megabytes": sum(package.download_bytes for package in packages) // 10**6,
             "disk_megabytes": sum(package.disk_bytes for package in packages) // 10**6,
             "header_megabytes": header_bytes // 10**6}
    write_files(folder, {"packages.txt": "@EXPLICIT\n" + "".join(f"{package.pin}\n" for package in packages),
                         "facts.sh": "".join(f"{name}={value}\n" for name, value in facts.items())})


def packed(prefix: Path) -> bytes:
    def neutral(entry: tarfile.TarInfo) -> tarfile.TarInfo:
        entry.uid, entry.gid, entry.uname, entry.gname, entry.mtime = 0, 0, "", "", LONG_AGO
        entry.mode = 0o755 if entry.mode & 0o100 else 0o644
        return entry

    paths = sorted(str(path.relative_to(prefix)) for path in prefix.rglob("*") if not path.is_dir())
    write_files(prefix, {_UNCHECKED: "".join(f"{hashlib.sha256((prefix / path).read_bytes()).hexdigest()}  {path}\n"
                                             for path in paths)})
    # The checksums and the scripts that verify them come first, so that a cut-off download explains itself.
    first = [_UNCHECKED, *(f"{_OWN}/{name}.sh" for name in ("conda", "facts", "first_use")), "share/raftlab/VERSION",
             "share/raftlab/lab", "bin/raftlab"]
    buffer = io.BytesIO()
    with tarfile.open(fileobj=buffer, mode="w:gz", compresslevel=6, format=tarfile.GNU_FORMAT) as archive:
        for path in dict.fromkeys([*first, *paths]):
            archive.add(prefix / path, f"{ARCHIVE_FOLDER}/{path}", filter=neutral)
    return buffer.getvalue()
