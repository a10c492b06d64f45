# Part of Raftlab, under the MIT License (see LICENSE).
"""Where a tree has the files of its labs. Each handout has this module."""

from pathlib import Path

# A lab with many tests has a folder for each stage below tests/LAB/, as in cmake/test_sources.cmake.
STAGE_FOLDER = "[0-9a-z][a-z]"
# The subfolders of tests/LAB/ with its sources, as the optional part of a regular expression for paths.
SUBFOLDER = rf"(?:(?:{STAGE_FOLDER}|support|support/[^/]*|diagnosis|situations)/)?"


def graded_sources(root: Path, lab: str = "*") -> dict[str, Path]:
    """Returns the files with the tests of one lab or of all, by their paths in the tree."""
    found = [path for folder in ("", f"{STAGE_FOLDER}/") for path in root.glob(f"tests/{lab}/{folder}*_test.cc")]
    return {path.relative_to(root).as_posix(): path for path in sorted(found)}
