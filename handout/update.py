# Part of Raftlab, under the MIT License (see LICENSE).
"""Completes an update in a student's tree. The update brings this program in .update/, and ./lab starts it.

Each step may be repeated, and the plan is removed last. So the next ./lab resumes an interrupted update.
"""

import json
import os
import posixpath
import re
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from dataclasses import asdict, dataclass, field, fields
from pathlib import Path
from typing import Any

from handout import cxx
from handout.editable import offer_new_versions, remove_unedited, replace_unedited, set_aside_edited_sources
from handout.files import (CXX_SUFFIXES, MANIFEST, SOURCE_SUFFIXES, Files, read_text, sha256_of, sums_in,
                           write_files)
from handout.machine import compiler_jobs
from handout.merge import Merge
from handout.own_files import code_in, with_included
from handout.own_tests import has_test
from handout.pieces import digests_of, pieces_of
from handout.records import RELATIVE_PATH, SKELETON_KIND, STAGE, TEXT, are_digests, has_shape, read_json
from handout.usage_error import FAILED, UsageError, Progress, exit_on_problem, say

STAGING = ".update"
RECEIPT = "handout/received.json"
MODULES = ("__init__", "cxx", "editable", "files", "layout", "machine", "manifest", "merge", "own_files", "own_tests",
           "pieces", "private", "records", "update", "usage_error")
_SUMS = {RELATIVE_PATH: str}
_RECEIPT_SHAPE = {"stage": STAGE, "kinds": {str: SKELETON_KIND}, "sums": _SUMS}
_PLAN_SHAPE = {"stages": [STAGE], "kind": SKELETON_KIND, "given": {RELATIVE_PATH: [str]}, "edited": [str],
               "skeleton": {RELATIVE_PATH: TEXT}, "interface": {RELATIVE_PATH: TEXT}, "sums": _SUMS,
               "editable": {RELATIVE_PATH: TEXT}, "programs": [str]}
_WHOLE_MANIFEST = re.compile(r"(#.*\n)*([0-9a-f]{64}  .+\n)+")
_MAIN = re.compile(r"^[ \t]*(int|auto)\s+main\s*\(", re.MULTILINE)


@dataclass
class Receipt:
    """All that a tree has received. It is in every handout, and no update overwrites it."""

    stage: str = ""
    kinds: dict[str, str] = field(default_factory=dict)  # by lab: guided or bare; none for a skeleton of all stages
    digests: dict[str, str] = field(default_factory=dict)  # of the skeleton's files and pieces
    sums: dict[str, str] = field(default_factory=dict)  # of the other files

    def text(self) -> str:
        return json.dumps(asdict(self), indent=1, sort_keys=True) + "\n"

    @staticmethod
    def read(root: Path) -> "Receipt":
        stored = read_json(root / RECEIPT, _RECEIPT_SHAPE)
        if stored is None or stored.keys() != _fields_of(Receipt) or not are_digests(stored["digests"]):
            raise UsageError(f"{root / RECEIPT} is damaged; restore it with git, or delete it.")
        return Receipt(**stored)


@dataclass
class Plan:
    stages: list[str]  # all up to the stage of the update
    kind: str
    given: dict[str, list[str]]  # by lab
    skeleton: Files
    interface: Files  # the bare skeleton
    edited: list[str]  # the paths in the skeletons of all stages
    # For a tree without a receipt: the fields of its receipt, as far as the instructor knows them.
    digests: dict[str, str]
    sums: dict[str, str]
    editable: Files = field(default_factory=dict)  # README.md and the settings (editable.py)
    programs: list[str] = field(default_factory=list)  # the executable ones among them

    @staticmethod
    def read(path: Path) -> "Plan":
        stored: dict[str, Any] = {"editable": {}, "programs": []}  # plans up to 0.22.0 lack both
        stored |= read_json(path, {}) or {}
        is_whole = stored.keys() == _fields_of(Plan) and has_shape(stored, _PLAN_SHAPE)
        if not is_whole or not stored["stages"] or not are_digests(stored["digests"]):
            raise UsageError(f"{path} is damaged; delete the folder {STAGING}, and unpack the update again.")
        return Plan(**stored)


def _fields_of(record: type) -> set[str]:
    return {each.name for each in fields(record)}


def complete_updates(root: Path) -> None:
    plans = {path: Plan.read(path) for path in (root / STAGING).glob("[!.]*.json")}
    for path, plan in sorted(plans.items(), key=lambda item: len(item[1].stages)):
        _complete(root, plan)
        path.unlink()
    shutil.rmtree(root / STAGING)


def _complete(root: Path, plan: Plan) -> None:
    stage, receipt = plan.stages[-1], _receipt_in(root, plan)
    if receipt.stage and receipt.stage not in plan.stages:
        say(f"the update to {stage} is older than your tree, according to {RECEIPT}. "
            f"Unpack the update to {receipt.stage} again.")
        return
    manifest = read_text(root / MANIFEST)
    if not _WHOLE_MANIFEST.fullmatch(manifest):  # the files that it lacks would be removed
        raise UsageError(f"{root / MANIFEST} is damaged; unpack the update again.")
    say(f"completing the update to {stage}")
    # The manifest is that of a later update if two were unpacked at once.
    sums = sums_in(manifest) | {path: sha256_of(text) for path, text in plan.editable.items()}
    gone = {path: old for path, old in receipt.sums.items() if path not in sums and path not in plan.edited}
    remove_unedited(root, gone)
    set_aside_edited_sources(root, gone)
    offer_new_versions(root, replace_unedited(root, plan.editable, plan.programs, receipt.sums))
    changed = merge_skeletons(root, root, plan, receipt)
    write_files(root, {RECEIPT: Receipt(stage, receipt.kinds, receipt.digests, sums).text()})
    say(f"the update to {stage} has " + (f"added code to {', '.join(changed)}." if changed else
                                         "changed none of your files."))


def merge_skeletons(root: Path, framework: Path, plan: Plan, receipt: Receipt) -> list[str]:
    """Adds the plan's code to the labs in `root`, and to the receipt. Returns the paths of the changed files.

    The compiler finds all other headers in the tree `framework`.
    """
    stage = plan.stages[-1]
    changed: Files = {}
    notes = []
    for lab, given in plan.given.items():
        mine = _code_in_use(root, framework, lab, given, plan)
        files, lab_notes = _merge_lab(root, framework, lab, mine, plan, receipt)
        changed |= {path: text for path, text in files.items() if text != mine.get(path)}
        notes += lab_notes
    if notes:
        text = "\n".join(f"---- {note}" for note in notes)
        _add_notes(root, f"update-{stage}.txt", text)
        say(f"the update to {stage} leaves the following to you; update-{stage}.txt has a copy.\n\n{text}")
    # With the headers first, the tree also builds after an interruption.
    write_files(root, dict(sorted(changed.items(), key=lambda item: item[0].endswith(SOURCE_SUFFIXES))))
    return sorted(changed)


def _add_notes(root: Path, name: str, notes: str) -> None:
    """The file may have earlier notes, or the student's own."""
    before = read_text(root / name) if (root / name).exists() else ""
    if notes not in before:
        write_files(root, {name: f"{before}\n{notes}" if before else notes})


def _code_in_use(root: Path, framework: Path, lab: str, given: list[str], plan: Plan) -> Files:
    """Returns the student's files without experiments and backups, which must neither receive new code nor block it."""
    listed = [path for path in [*plan.edited, *plan.skeleton] if path.startswith(f"{lab}/")]
    # A skeleton may also have files that are no C++.
    paths = [path for path in [*listed, *(f"{lab}/{path}" for path in code_in(root / lab, given))] if (root / path).is_file()]
    files = {path: read_text(root / path) for path in paths}
    sources = [path for path in files if path.endswith(SOURCE_SUFFIXES) and path not in listed]
    old_copies = [path for path in sources if path.count("/") > 1 and f"{lab}/{posixpath.basename(path)}" in files]
    tests = [path for path in sources if has_test(root / path)]
    # Any other source that does not compile is unfinished work, and the update must know its functions.
    experiments = [path for path in sources if path not in old_copies + tests
                   and (path.count("/") > 1 or not path.endswith((".cc", ".cpp")) or _MAIN.search(files[path]))]
    for path in [*old_copies, *tests, *_broken_sources(root, framework, lab, files, experiments)]:
        files.pop(path, None)
    used = [path for path in files if path.endswith(SOURCE_SUFFIXES) or path.count("/") == 1]
    return {path: files[path] for path in with_included(root, used, [lab]) if path in files}


def _receipt_in(root: Path, plan: Plan) -> Receipt:
    if not (root / RECEIPT).exists():
        built = sums_in("".join(map(read_text, root.glob(f"build/*/{MANIFEST}"))))  # earlier releases keep a copy there
        return Receipt(digests=plan.digests, sums=plan.sums | built)
    return Receipt.read(root)


def _merge_lab(root: Path, framework: Path, lab: str, mine: Files, plan: Plan,
               receipt: Receipt) -> tuple[Files, list[str]]:
    """Returns the lab's files and the notes, and records the skeleton in the receipt."""
    def compiles(files: Files) -> bool:
        sources = [path for path in files if path.endswith(SOURCE_SUFFIXES)]
        return not any(_broken_sources(root, framework, lab, files, sources))

    whole, interface = ({path: text for path, text in files.items() if path.startswith(f"{lab}/")}
                        for files in (plan.skeleton, plan.interface))
    if all(whole.get(path) == text for path, text in mine.items()) and (not mine or lab not in receipt.kinds):
        receipt.kinds[lab] = plan.kind
        receipt.digests |= digests_of(whole)
        return whole, []
    kind = receipt.kinds.get(lab)
    skeleton = whole if kind == "guided" else interface
    received, may_replace = dict(receipt.digests), kind in ("bare", plan.kind)
    receipt.digests |= digests_of(skeleton)
    if receipt.digests == received:
        return mine, []
    for path, text in mine.items():
        if path.endswith(CXX_SUFFIXES) and not cxx.is_balanced(text) and not compiles(mine):
            raise UsageError(f"the update to {plan.stages[-1]} waits until the brackets in {path} match.")
    first = Merge(mine, skeleton, received, may_replace)
    if first.files == mine or first.fits_surely():
        return first.files, first.notes
    say(f"compiling your files in {lab}/, to check that the new code fits them.")
    if compiles(first.files) or not compiles(mine):
        return first.files, first.notes
    # Some code does not fit the student's design. Perhaps the empty stubs do, or at least the interface.
    required = set(digests_of(interface))
    failed = first
    for only in (required | _keys_without_code(skeleton), required, set[str]()):
        smaller = Merge(mine, skeleton, received, may_replace, only)
        if smaller.files == mine or (smaller.files != failed.files and compiles(smaller.files)):
            break
        failed = smaller
    return smaller.files, [f"Some new code does not compile with your files in {lab}/. Adapt it when you paste it.\n",
                           *smaller.notes]


def _keys_without_code(skeleton: Files) -> set[str]:
    """Leaves out the functions that do more than return."""
    pieces = [piece for path, text in skeleton.items() for piece in pieces_of(path, text)]
    busy = {piece.parent.name for piece in pieces
            if piece.parent and piece.kind == "statement" and piece.words[0] != "return"}
    return {piece.key for piece in pieces if piece.name not in busy}


def _broken_sources(root: Path, framework: Path, lab: str, files: Files, sources: list[str]) -> Iterator[str]:
    """Yields those of the sources that do not compile."""
    if not sources:
        return
    # The copy has only the lab's C++ files, so the student's tree comes last.
    compiler = [*os.environ.get("CXX", "c++").split(), "-std=c++20", "-w", "-I.", f"-I{framework}",
                f"-iquote{lab}", f"-iquote{framework / lab}", f"-idirafter{lab}", f"-idirafter{root}",
                f"-idirafter{root / lab}"]
    progress = Progress(f"checking that the new code fits your files in {lab}/", prints_nothing=True)
    with tempfile.TemporaryDirectory() as folder, progress:
        def passes(*words: str) -> bool:
            return subprocess.run([*compiler, *words], cwd=folder, capture_output=True, check=False).returncode == 0

        write_files(Path(folder), files | {"common.h": '#include "cmake/precompiled.h"\n'})
        passes("-x", "c++-header", "common.h")  # only saves time
        with ThreadPoolExecutor(min(4, compiler_jobs())) as pool:
            results = pool.map(lambda path: passes("-fsyntax-only", "-include", "common.h", path), sources)
            yield from (path for path, has_passed in zip(sources, results) if not has_passed)


if __name__ == "__main__":
    with exit_on_problem(FAILED):
        complete_updates(Path(sys.argv[1]))
