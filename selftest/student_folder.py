# Part of Raftlab, under the MIT License (see LICENSE).
"""A student's folder from this clone, in which one solution after the other is tried."""

import contextlib
import os
import re
import subprocess
from pathlib import Path

from grading.known_bugs.edits import Misfit, apply_edits
from grading.known_bugs.solutions import write_files
from handout.cxx import words_of
from handout.labs import ROOT, Files, lab_of
from handout.layout import matching
from selftest.shortcuts.shortcut import LABS, finished, read_header_and_edits

CORE = [stage for lab in LABS for stage in lab.core]


class StudentFolder:
    def __init__(self, work: Path) -> None:
        """Makes the folder in `work`, with the skeleton of the first stage."""
        self.stage = CORE[0]
        self.path = work / "folder"
        self.environment = os.environ | {"XDG_CACHE_HOME": str(work / "cache"), "LAB_NO_INSTALL": "1"}
        work.chmod(0o755)  # for the sandbox of isolated servers
        subprocess.run([str(ROOT / "lab"), "start", self.stage, str(self.path)], env=self.environment, check=True,
                       stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL)

    def advance_to(self, stage: str) -> None:
        """Solves the stages before this one, and receives its skeleton."""
        for following in CORE[CORE.index(self.stage) + 1:CORE.index(stage) + 1]:
            self.write(finished(self.stage, self.stage))
            self.lab("next", following)
            self.stage = following

    def write(self, files: Files) -> None:
        """Replaces the lab's code. Unchanged files keep their dates, and so are not compiled again."""
        lab = lab_of(self.stage, LABS).folder
        for path in (self.path / lab).iterdir():
            if files.get(f"{lab}/{path.name}") != path.read_text(encoding="utf-8"):
                path.unlink()
        write_files({name: text for name, text in files.items() if not (self.path / name).exists()}, self.path)

    def forget_runs(self) -> None:
        (self.path / ".raftlab/last.json").unlink(missing_ok=True)

    def lab(self, *arguments: str) -> subprocess.CompletedProcess[str]:
        """Types a command. Its tests may fail, but the code must compile."""
        done = subprocess.run(["./lab", *arguments], cwd=self.path, env=self.environment, check=False, text=True,
                              stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        assert done.returncode in (0, 1), done.stdout[-4000:]
        return done


def _names_in(files: Files) -> set[str]:
    return {token for text in files.values() for token in words_of(text) if token.isidentifier()}


def bugs_of_first_seed(stage: str) -> dict[str, Files]:
    """Returns the finished stage with each known bug that one of its tests finds with seed 1, by the bug's name."""
    solution = finished(stage, stage)
    later_names = _names_in(lab_of(stage, LABS).reference()) - _names_in(solution)
    bugs = {}
    for path in matching(ROOT, f"tests/{lab_of(stage, LABS).folder}/known_bugs/*.bug"):
        text = path.read_text(encoding="utf-8")
        has_witness = re.search(rf"^Witness: \w+{stage}\.\w+ 1$", text, re.MULTILINE)
        if not has_witness or "\nBuilds on:" in text:
            continue
        # An edit may use or change the code of a later stage.
        edits = read_header_and_edits(path)[1]
        if any(later_names.intersection(words_of(edit.text("+"))) for edit in edits):
            continue
        with contextlib.suppress(Misfit):
            bugs[path.stem] = apply_edits(solution, edits)
    return bugs
