# Part of Raftlab, under the MIT License (see LICENSE).
"""Remembers which generated parts are finished, so that `./lab generate` repeats only what has failed or changed."""

import functools
import hashlib
from pathlib import Path

from handout.files import bytes_of, read_text, write_whole
from handout.labs import Lab
from handout.manual.costs import costs_file, costs_text


class Finished:
    """A piece of work is identified by the contents of its inputs and of its results, so editing either repeats it.

    Programs are read only once, so they must not be rebuilt while this object is in use.
    """

    def __init__(self, build: Path) -> None:
        self._folder = build / "generated_parts"
        self._digest_of_program = functools.cache(_digest_of_file)

    def mark_of(self, programs: list[Path], *texts: str) -> Path:
        """Returns a file that exists if this work is finished. Pass it to add() when it is."""
        parts = [*map(self._digest_of_program, programs), *texts]
        return self._folder / hashlib.sha256(bytes_of("\0".join(parts))).hexdigest()

    def add(self, mark: Path) -> None:
        self._folder.mkdir(exist_ok=True)
        mark.touch()


def update_costs(build: Path, lab: Lab, finished: Finished) -> bool:
    """Runs each test of the lab, unless the same program has written the same file. Returns whether it has changed."""
    file, programs = costs_file(lab), [build / f"tests/{lab.folder}_tests", Path(__file__).with_name("costs.py")]
    old = read_text(file) if file.exists() else ""
    if finished.mark_of(programs, old).exists():
        return False
    new = costs_text(build, lab)
    if new != old:
        write_whole(file, bytes_of(new))
    finished.add(finished.mark_of(programs, new))
    return new != old


def _digest_of_file(path: Path) -> str:
    return hashlib.sha256(path.read_bytes()).hexdigest() if path.exists() else ""
