# Part of Raftlab, under the MIT License (see LICENSE).
"""The source files of a known bug or a variant. mutant.h describes the zoo, and reads the headers."""

import os
import re
import subprocess
import tarfile
import tempfile
from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass
from pathlib import Path

from grading.known_bugs.edits import FIRST_LINE, Misfit, apply_edits, parse_edits
from handout.labs import Files, Lab

_RELEASES = "grading/known_bugs/releases"
SUFFIXES = (".bug", ".variant", ".patch")


@dataclass(frozen=True)
class Solution:
    files: Files
    base: Files  # the files before the change
    is_of_earlier_release: bool = False  # the change does not fit today's files


def solution_of(path: Path, lab: Lab, reference: Files) -> Solution:
    """Returns the newest of solutions_of()."""
    return next(solutions_of(path, lab, reference))


def solutions_of(path: Path, lab: Lab, reference: Files) -> Iterator[Solution]:
    """Yields a solution for each release whose text the change fits, newest first. Raises Misfit if there is none."""
    return _solutions_of(path, lab, reference, ())


def may_use_archives() -> bool:
    """Earlier releases serve only instructors. There, a bug of our own would not test today's code."""
    return not os.environ.get("RAFTLAB_NO_ARCHIVES")


def _solutions_of(path: Path, lab: Lab, reference: Files, through: tuple[Path, ...]) -> Iterator[Solution]:
    """`through` has the files that build on this one."""
    if path.is_dir():
        return iter([Solution(_files_in(path, lab), reference)])
    text = path.read_text(encoding="utf-8-sig", errors="replace")
    if path.suffix == ".patch":
        return _fitting(_bases("", lab, reference, through), lambda base: _patched(text, lab, base))
    first_edit = FIRST_LINE.search(text)
    edits = parse_edits(text[first_edit.start():]) if first_edit else []
    builds_on = re.search(r"^Builds on:[ \t]*(\S+)", text, re.MULTILINE)
    if path in through:
        raise Misfit(f"{path.stem} builds on itself.")
    if not builds_on and not edits:
        raise Misfit("it has no edit. An edit begins with a line such as `In: Raft::Start`.")
    bases = _bases(builds_on[1] if builds_on else "", lab, reference, (*through, path))
    return _fitting(bases, lambda base: apply_edits(base, edits))


def mutants_of(lab: Lab) -> list[Path]:
    """Returns the lab's known bugs and variants."""
    tests = lab.home / "tests" / lab.folder
    return sorted(path for path in [*tests.glob("known_bugs/*"), *tests.glob("variants/*")]
                  if path.is_dir() or path.suffix in SUFFIXES)


def stored_references(lab: Lab) -> list[Files]:
    """Returns the references of earlier releases, newest first."""
    return list(_stored("reference", lab))


def stored_variants(name: str, lab: Lab) -> list[Files]:
    """Returns the earlier forms of a variant, newest first."""
    forms = [{path.removeprefix(f"{name}/"): _migrated(text) for path, text in files.items() if path.startswith(f"{name}/")}
             for files in _stored("variants", lab)]
    return [files for files in forms if files]


def _migrated(text: str) -> str:
    """The seeded variants of 0.22.0 and earlier use the harness under other names."""
    text = text.replace('"tests/harness/freedom.h"', '"tests/harness/design_choice.h"')
    return text.replace("using tests::Freedom;", "using Freedom = tests::DesignChoice;").replace("tests::Freedom", "tests::DesignChoice")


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
    ours = lab.home / "tests" / lab.folder / "variants"
    retired = lab.root / _RELEASES / lab.folder / "retired"
    for folder in (bug.parent.parent / "variants", ours, retired):
        for suffix in ("", *SUFFIXES):
            if os.path.exists(folder / (name + suffix)):  # Path.exists() fails on a long name
                return folder / (name + suffix)
    raise Misfit(f"it builds on the variant `{name}`, which does not exist.")


def _stored(kind: str, lab: Lab) -> Iterator[Files]:
    def version_of(path: Path) -> list[int]:  # the oldest archives have a commit in its place
        found = re.search(r"-(\d+)\.(\d+)\.(\d+)", path.name)
        return list(map(int, found.groups())) if found else []
    homes = (lab.root / _RELEASES / lab.folder, lab.home / "tests" / lab.folder / "known_bugs")  # an instructor may keep some there
    archives = [path for home in homes for path in home.glob(f"{kind}-*.tar.xz")]
    return map(_unpack, sorted(archives, key=version_of, reverse=True))


def _bases(builds_on: str, lab: Lab, reference: Files, through: tuple[Path, ...]) -> Iterator[Files]:
    if not builds_on:
        yield reference
        if may_use_archives():
            yield from stored_references(lab)
    elif builds_on == "skeleton":
        yield lab.skeleton()
        if may_use_archives():
            yield from stored_variants(builds_on, lab)
    else:
        variant = _find_variant(builds_on, through[-1], lab)
        yield from (solution.files for solution in _solutions_of(variant, lab, reference, through))
        is_in_tree = any(variant.resolve().is_relative_to(home) for home in (lab.home / "tests", lab.root / _RELEASES))
        if may_use_archives() and is_in_tree:
            yield from stored_variants(builds_on, lab)


def _fitting(bases: Iterable[Files], change: Callable[[Files], Files]) -> Iterator[Solution]:
    misfits, has_fitted = [], False
    for age, base in enumerate(bases):
        try:
            yield Solution(change(base), base, is_of_earlier_release=age > 0)
            has_fitted = True
        except Misfit as misfit:
            misfits.append(misfit)
    if not has_fitted:
        raise misfits[0]


def _patched(patch: str, lab: Lab, base: Files) -> Files:
    paths = re.findall(r"^\+\+\+ (?:b/)?([^\t\n]*)", patch, re.MULTILINE)
    if not paths:
        raise Misfit("it has no unified diff.")
    for path in paths:
        if Path(path).parent != Path(lab.folder) or Path(path).name in lab.given:
            raise Misfit(f"it changes {path}, which is not part of a solution of {lab.folder}/.")
    with tempfile.TemporaryDirectory() as work:
        write_files(base, Path(work))
        run = subprocess.run(["patch", "--strip=1", "--fuzz=0", "--batch", "--forward"], cwd=work,
                             input=patch, text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        if run.returncode != 0:
            raise Misfit(f"the patch fits neither this reference nor that of an earlier release.\n{run.stdout}")
        return lab.solution_in(Path(work) / lab.folder)


def _unpack(archive: Path) -> Files:
    with tarfile.open(archive) as tar:
        return {member.name: file.read().decode() for member in tar if (file := tar.extractfile(member))}
