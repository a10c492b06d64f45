# Part of Raftlab, under the MIT License (see LICENSE).
"""Applies every stored edit of the self-tests and benchmarks to today's references."""

from __future__ import annotations

import contextlib
import tarfile
import tempfile
from collections.abc import Iterator
from pathlib import Path

from grading.known_bugs.changes import Change, read_changes
from grading.known_bugs.check import Finding, findings_of_mutants
from grading.known_bugs.edits import Edit, Misfit, apply_edits
from grading.known_bugs.outdated import why_names_are_lost, why_outdated
from grading.known_bugs.solutions import SUFFIXES, Solution
from handout.labs import ROOT, Files, Lab, lab_in, lab_of
from handout.usage_error import UsageError
from selftest.shortcuts.shortcut import HERE as SHORTCUTS
from selftest.shortcuts.shortcut import LABS, finished, read_header_and_edits
from step_edits import STEPS, omissions_file, read_omissions, removals_of_steps

_PACKED_ZOO = ROOT / "bench/mistakes.tar.xz"


class Fitting:
    """Collects the findings, so that a file that does not fit hides no other."""

    def __init__(self) -> None:
        self.findings: list[Finding] = []

    def zoos(self) -> None:
        for lab in LABS:
            paths = sorted(ROOT.glob(f"selftest/**/{lab.folder}/known_bugs/*"))
            self.findings += findings_of_mutants([path for path in paths if path.suffix in SUFFIXES], lab)

    def packed_zoo(self) -> None:
        with tempfile.TemporaryDirectory() as work, tarfile.open(_PACKED_ZOO) as tar:
            for member in tar:
                if file := tar.extractfile(member):
                    name = Path(member.name)
                    bug, lab = Path(work, name.name), lab_in(name.parts[0])
                    bug.write_bytes(file.read())
                    with self._blaming(_PACKED_ZOO, str(name)):
                        if reason := why_outdated(bug, lab, lab.reference()):
                            raise Misfit(reason)

    def changes(self) -> None:
        for path in sorted(ROOT.glob("selftest/**/changes.txt")):
            with self._blaming(path):
                for name, change in read_changes(path).items():
                    with self._blaming(path, name):
                        _try_change(change, path.with_name("attack.inc"))

    def ablations(self) -> None:
        for path in sorted(SHORTCUTS.glob("ablations/*.shortcut")):
            with self._blaming(path):
                header, edits = read_header_and_edits(path)
                _edited(finished(header["Stage"], header["Stage"]), edits, lab_of(header["Stage"], LABS))

    def shortcuts(self) -> None:
        for path in sorted(SHORTCUTS.glob("*.shortcut")):
            self._shortcut(path)

    def steps(self) -> None:
        for stage in STEPS:
            if omissions_file(stage).exists():  # an instructor's own lab needs none
                with self._blaming(omissions_file(stage)):
                    self._steps_of(stage)

    def _shortcut(self, path: Path) -> Files:
        """Returns the shortcut's files, or those of its base if it does not fit."""
        files: Files = {}
        with self._blaming(path):
            header, edits = read_header_and_edits(path)
            stage, base = header["Stages"].split()[-1], header["Builds on"]
            lab = lab_of(stage, LABS)
            files = finished(base, stage) if base in lab.stages else self._shortcut(SHORTCUTS / f"{base}.shortcut")
            files = _edited(files, edits, lab)
        return files

    def _steps_of(self, stage: str) -> None:
        lab, files = lab_of(stage, LABS), finished(stage, stage)
        last_first = [files]
        for path in removals_of_steps(stage):
            with self._blaming(path):
                files = _edited(files, read_header_and_edits(path)[1], lab)
            last_first.append(files)
        for omission in read_omissions(stage):
            with self._blaming(omission.path, f"as an omission of {stage}, step {omission.step}"):
                _edited(last_first[len(STEPS[stage]) - omission.step], omission.edits, lab)

    @contextlib.contextmanager
    def _blaming(self, path: Path, part: str = "") -> Iterator[None]:
        try:
            yield
        except (Misfit, UsageError) as misfit:
            finding = Finding(str(path.relative_to(ROOT)), f"{part}: {misfit}" if part else str(misfit))
            if finding not in self.findings:
                self.findings.append(finding)


def findings_of_stored_edits() -> list[Finding]:
    fitting = Fitting()
    fitting.zoos()
    if _PACKED_ZOO.exists():
        fitting.packed_zoo()
    fitting.changes()
    fitting.ablations()
    fitting.shortcuts()
    fitting.steps()
    return fitting.findings


def _try_change(change: Change, attack: Path) -> None:
    """The change of an attack may use the names of the attack's own code."""
    lab = lab_in(change.lab)
    own_code = {attack.name: attack.read_text(encoding="utf-8")} if attack.exists() else {}
    _edited(lab.reference() | own_code, change.edits, lab)


def _edited(base: Files, edits: list[Edit], lab: Lab) -> Files:
    files = apply_edits(base, edits)
    if reason := why_names_are_lost(Solution(files, base), lab):
        raise Misfit(reason)
    return files
