# Part of Raftlab, under the MIT License (see LICENSE).
"""Reads the packages of a conda environment from its records in conda-meta/."""

import json
import re
from collections.abc import Iterable
from pathlib import Path
from typing import Any, NamedTuple

from handout.usage_error import Fault

# The records may name the builder's private mirror, which students cannot reach.
_CHANNEL = "https://conda.anaconda.org/conda-forge"
_BLOCK = 4096  # a file occupies whole blocks


class Package(NamedTuple):
    name: str
    pin: str  # a line of an explicit list for micromamba, which verifies the checksum after the "#"
    depends: list[str]
    download_bytes: int
    disk_bytes: int
    unpacked: Path  # in the builder's cache


class Packages:
    def __init__(self, environment: Path) -> None:
        self._environment = environment
        records = [json.loads(path.read_bytes()) for path in environment.glob("conda-meta/*.json")]
        self._by_name = {record["name"]: _package_of(record, environment) for record in records}

    def has(self, name: str) -> bool:
        return name in self._by_name

    def with_dependencies(self, names: Iterable[str]) -> list[Package]:
        """Each package follows its dependencies, because an explicit list is installed in its own order."""
        ordered: list[Package] = []
        seen: set[str] = set()

        def visit(name: str) -> None:
            if name in seen or name.startswith("__"):  # __glibc and its like describe the system
                return
            seen.add(name)
            for dependency in self._by_name[name].depends:
                visit(dependency)
            ordered.append(self._by_name[name])

        for name in names:
            visit(name)
        return ordered

    def original(self, name: str, path: str) -> Path:
        """Returns a part of the package as it was published. An environment lacks some parts, such as licences."""
        found = self._by_name[name].unpacked / path
        if not found.exists():
            raise Fault(f"conda's cache no longer has {found}; delete {self._environment}, and rerun the command.")
        return found


def name_in(requirement: str) -> str:
    """Returns "cmake" for "cmake=4" and for "cmake >=4"."""
    return re.split(r"[^\w.+-]", requirement)[0]


def _package_of(record: dict[str, Any], environment: Path) -> Package:
    files = [(environment / path).lstat() for path in record["files"] if (environment / path).exists()]
    return Package(name=record["name"], pin=f"{_CHANNEL}/{record['subdir']}/{record['fn']}#{record['sha256']}",
                   depends=[name_in(requirement) for requirement in record["depends"]], download_bytes=record["size"],
                   disk_bytes=sum(file.st_size + _BLOCK for file in files),
                   unpacked=Path(record["extracted_package_dir"]))
