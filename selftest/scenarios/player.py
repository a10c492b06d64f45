# Part of Raftlab, under the MIT License (see LICENSE).
"""Plays scenarios on a lab's reference, known bugs and variants, for the tests in this folder."""

import os
import subprocess
import tempfile
from collections.abc import Iterable, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import replace
from pathlib import Path
from unittest import mock

from handout.labs import load_labs
from tools.launcher import scenarios
from tools.practice.programs import Json, Programs
from tools.practice.recording import Recording, Row

LABS = {lab.folder: lab for lab in load_labs()}


class Player:
    def __init__(self, lab: str, solution: str = "") -> None:
        """`solution` names a known bug or a variant. The default is the reference."""
        programs = Programs(LABS[lab])
        tester = programs.known_bug(solution) if solution else programs.reference()
        self.lab = lab
        self.plugin = programs.build / "tests/libraftlab_variables.so"
        self.tester = replace(tester, program=str(programs.build / f"selftest/scenarios/{lab}_player"))

    def run(self, texts: Sequence[str | bytes], seeds: Iterable[int] = (1,), draw: int = 0) -> list[Json]:
        """Plays each text with each seed."""
        with self._offered(texts, draw) as names:
            runs = self.tester.run((name, seed) for seed in seeds for name in names)
        assert len(runs) >= len(texts) > 0
        return runs

    def record(self, text: str, seed: int = 1) -> Recording:
        with self._offered([text], 0) as [name]:
            recording = self.tester.record(name, seed)
        assert recording is not None
        return recording

    def replay(self, text: str, *words: str) -> str:
        """Returns the output of a replay with these options."""
        with self._offered([text], 0) as [name]:
            return self.replay_test(name, *words)

    def replay_test(self, test: str, *words: str) -> str:
        command = [self.tester.program, "--replay", test, "--seed", "1", *words, *self.tester.arguments]
        environment = os.environ | {"LD_LIBRARY_PATH": str(self.plugin.parent)}
        return subprocess.run(command, env=environment, capture_output=True, text=True, check=False).stdout

    @contextmanager
    def _offered(self, texts: Sequence[str | bytes], draw: int) -> Iterator[list[str]]:
        with tempfile.TemporaryDirectory() as folder:
            paths = [Path(folder, f"s{number}.play") for number in range(len(texts))]
            for path, text in zip(paths, texts):
                path.write_bytes(text.encode() if isinstance(text, str) else text)
            with mock.patch.dict(os.environ, scenarios.environment(self.lab, paths), RAFTLAB_DRAW=str(draw)):
                yield [scenarios.test_name(path) for path in paths]


def rows_of(recording: Recording, kind: str) -> list[Row]:
    return [row for _, row in recording.find(kind)]
