# Part of Raftlab, under the MIT License (see LICENSE).
"""The one rule for a student's own tests and scenarios. The build, `test`, `watch` and `--from` all ask it.

Each file below tests/ that no handout has given is the student's. Of these files,

    tests/LAB/*.cc and *.cpp    are compiled into the lab's test programs, if one of them has a test
    tests/*.play, tests/LAB/*.play  are scenarios

A source may also lie in a stage's folder, such as tests/raft/2a/, and one with a test in the lab's folder itself.
In a handout, CMake starts this module as a program, which prints the sources of a lab as a list of CMake:

    python3 -m handout.own_tests LAB
"""

import os
import re
import sys
from collections.abc import Iterable
from pathlib import Path

from handout.files import MANIFEST, SOURCE_SUFFIXES, plain_text, read_text, sums_in
from handout.layout import STAGE_FOLDER
from handout.manifest import Manifest
from handout.own_files import files_below
from handout.usage_error import FAILED, exit_on_problem

SCENARIO_SUFFIX = ".play"
MOST_SCENARIO_BYTES = 256 << 10  # the player has the same limit (tests/play/script.h)
SCENARIO_LIMIT = f"a scenario has at most {MOST_SCENARIO_BYTES >> 10} KiB"
SCENARIO_LABS = "labs 2, 3 and P"  # for messages in a tree that has none of them yet
_TEST = re.compile(r"LAB_TEST\(|^[ \t]*(TYPED_)?TEST(_F|_P)? *\(", re.MULTILINE)


class OwnTests:
    """The tests of the student's tree at `top`. All paths begin with `top`."""

    def __init__(self, top: Path) -> None:
        self._top = top
        self._given = sums_in(read_text(top / MANIFEST)) if (top / MANIFEST).is_file() else {}
        # The tests of a checkout are Raftlab's, and only its scenarios may be those of its user.
        self._is_checkout = (top / "handout/skeletons").is_dir()

    def all_files(self) -> list[Path]:
        """Also headers, data and files in subfolders."""
        if self._is_checkout:
            return []
        return self._own(self._top / "tests" / path for path in files_below(self._top / "tests"))

    def sources(self, lab: Manifest) -> list[Path]:
        if self._is_checkout:
            return []
        tests = self._top / "tests" / lab.folder
        beside_tests = [path for folder in (tests, *sorted(tests.glob(STAGE_FOLDER))) for path in self._sources_in(folder)]
        if not any(path.stem.endswith("_test") or has_test(path) for path in beside_tests):
            beside_tests = []
        # A listed file is a part of the solution, even if it has a test under an #ifdef.
        in_lab = [path for path in self._sources_in(self._top / lab.folder)
                  if path.name not in lab.given and f"{lab.folder}/{path.name}" not in lab.edited and has_test(path)]
        return beside_tests + in_lab

    def scenarios(self, labs: Iterable[str]) -> list[Path]:
        tests = self._top / "tests"
        return [path for folder in (tests, *(tests / lab for lab in labs)) for path in self._own(folder.glob("[!.]*"))
                if path.suffix.lower() == SCENARIO_SUFFIX]

    def misplaced(self) -> list[Path]:
        """Returns the sources that have a test, but that belong to no lab."""
        return [path for folder in (self._top / "tests", self._top) for path in self._sources_in(folder) if has_test(path)]

    def _sources_in(self, folder: Path) -> list[Path]:
        return [path for path in self._own(folder.glob("[!.]*")) if path.suffix in SOURCE_SUFFIXES]

    def _own(self, paths: Iterable[Path]) -> list[Path]:
        return sorted(path for path in paths if path.is_file() and str(path.relative_to(self._top)) not in self._given)


def has_test(path: Path) -> bool:
    return bool(_TEST.search(plain_text(path.read_bytes())))


def main(lab: str) -> None:
    top = Path.cwd()
    sys.stdout.buffer.write(b";".join(map(os.fsencode, OwnTests(top).sources(Manifest.read(lab, top)))))


if __name__ == "__main__":
    with exit_on_problem(FAILED):
        main(*sys.argv[1:])
