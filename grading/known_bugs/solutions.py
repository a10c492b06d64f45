# Part of Raftlab, under the MIT License (see LICENSE).
"""The source files of a known bug or a variant. mutant.h describes the zoo, and reads the headers."""

import contextlib
import re
import subprocess
import tarfile
import tempfile
from dataclasses import dataclass
from pathlib import Path

from grading.known_bugs.edits import FIRST_LINE, Edit, Misfit, apply_edits, parse_edits
from handout.labs import Files, Lab

SUFFIXES = (".bug", ".variant", ".patch")


@dataclass(frozen=True)
class Solution:
    files: Files
    base: Files  # the files before the change


def solution_of(path: Path, lab: Lab, reference: Files, through: tuple[Path, ...] = ()) -> Solution:
    """Raises Misfit. `through` has the files that build on this one."""
    if path.is_dir():
        return Solution(_files_in(path, lab), reference)
    text = path.read_text(encoding="utf-8-sig", errors="replace")
    if path.suffix == ".patch":
        return _patched(text, lab, reference)
    first_edit = FIRST_LINE.search(text)
    edits = parse_edits(text[first_edit.start():]) if first_edit else []
    builds_on = re.search(r"^Builds on:[ \t]*(\S+)", text, re.MULTILINE)
    if path in through:
        raise Misfit(f"{path.stem} builds on itself.")
    if not builds_on and not edits:
        raise Misfit("it has no edit. An edit begins with a line such as `In: Raft::Start`.")
    if not builds_on:
        return _edited(edits, lab, reference)
    if builds_on[1] == "skeleton":
        base = lab.skeleton()
    else:
        base = solution_of(_find_variant(builds_on[1], path, lab), lab, reference, (*through, path)).files
    return Solution(apply_edits(base, edits), base)


def mutants_of(lab: Lab) -> list[Path]:
    """Returns the lab's known bugs and variants."""
    tests = lab.root / "tests" / lab.folder
    return sorted(path for path in [*tests.glob("known_bugs/*"), *tests.glob("variants/*")]
                  if (path.is_dir() and path.name != "retired") or path.suffix in SUFFIXES)


def stored_references(lab: Lab) -> list[Files]:
    """Returns the references of earlier releases, newest first. The oldest ones have a commit in place of a version."""
    paths = lab.root.glob(f"tests/{lab.folder}/known_bugs/reference-*.tar.xz")
    return [_unpack(path) for path in sorted(paths, key=lambda path: (path.name.count("."), path.name), reverse=True)]


def write_files(files: Files, folder: Path) -> None:
    for path, text in files.items():
        (folder / path).parent.mkdir(parents=True, exist_ok=True)
        (folder / path).write_text(text, encoding="utf-8")


def _files_in(folder: Path, lab: Lab) -> Files:
    archive = folder / "sources.tar.xz"  # of a retired variant
    files = _unpack(archive) if archive.exists() else lab.solution_in(folder)
    if not files:
        raise Misfit("its folder has no C++ file of a solution.")
    return files


def _find_variant(name: str, bug: Path, lab: Lab) -> Path:
    """Looks beside the bug first, and then among the project's own variants."""
    ours = lab.root / "tests" / lab.folder / "variants"
    for folder in (bug.parent.parent / "variants", ours, ours / "retired"):
        for suffix in ("", *SUFFIXES):
            if (folder / (name + suffix)).exists():
                return folder / (name + suffix)
    raise Misfit(f"it builds on the variant `{name}`, which does not exist.")


def _edited(edits: list[Edit], lab: Lab, reference: Files) -> Solution:
    try:
        return Solution(apply_edits(reference, edits), reference)
    except Misfit:
        for base in stored_references(lab):
            with contextlib.suppress(Misfit):
                return Solution(apply_edits(base, edits), base)
        raise


def _patched(patch: str, lab: Lab, reference: Files) -> Solution:
    paths = re.findall(r"^\+\+\+ (?:b/)?([^\t\n]*)", patch, re.MULTILINE)
    if not paths:
        raise Misfit("it has no unified diff.")
    for path in paths:
        if Path(path).parent != Path(lab.folder) or Path(path).name in lab.given:
            raise Misfit(f"it changes {path}, which is no part of a solution of {lab.folder}/.")
    complaints = []
    for base in [reference, *stored_references(lab)]:
        with tempfile.TemporaryDirectory() as work:
            write_files(base, Path(work))
            run = subprocess.run(["patch", "--strip=1", "--fuzz=0", "--batch", "--forward"], cwd=work,
                                 input=patch, text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
            if run.returncode == 0:
                return Solution(lab.solution_in(Path(work) / lab.folder), base)
        complaints.append(run.stdout)
    raise Misfit(f"the patch fits neither this reference nor that of an earlier release.\n{complaints[0]}")


def _unpack(archive: Path) -> Files:
    with tarfile.open(archive) as tar:
        return {member.name: file.read().decode() for member in tar if (file := tar.extractfile(member))}
