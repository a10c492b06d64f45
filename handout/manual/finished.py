# Part of Raftlab, under the MIT License (see LICENSE).
"""Remembers which generated parts are finished, so that `./lab generate` repeats only what has failed or changed."""

import functools
import hashlib
from collections.abc import Callable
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

    def update(self, file: Path, inputs: list[Path], make_text: Callable[[], str]) -> bool:
        """Makes the file, unless the same inputs have written the same text. Returns whether it has changed."""
        old = read_text(file) if file.exists() else ""
        if self.mark_of(inputs, old).exists():
            return False
        new = make_text()
        if new != old:
            write_whole(file, bytes_of(new))
        self.add(self.mark_of(inputs, new))
        return new != old


def update_costs(build: Path, lab: Lab, finished: Finished) -> bool:
    inputs = [build / f"tests/{lab.folder}_tests", Path(__file__).with_name("costs.py")]
    return finished.update(costs_file(lab), inputs, lambda: costs_text(build, lab))


def _digest_of_file(path: Path) -> str:
    return hashlib.sha256(path.read_bytes()).hexdigest() if path.exists() else ""
