# Part of Raftlab, under the MIT License (see LICENSE).
"""Applies the edits of known bugs and variants. Run it in the project's root."""

import argparse
import difflib
import os
import shlex
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path

from grading.known_bugs.archive import archive
from grading.known_bugs.check import check
from grading.known_bugs.edits import Misfit
from grading.known_bugs.generate import generate, sources_named
from grading.known_bugs.solutions import Solution, solution_of, solutions_of, write_files
from handout.labs import Lab, lab_in, load_labs
from handout.usage_error import UsageError


def changed_lines(solution: Solution) -> Iterator[str]:
    """The line numbers are those of the changed source, as in failure reports."""
    for path, text in solution.files.items():
        old, new = solution.base.get(path, "").splitlines(), text.splitlines()
        for kind, old_begin, old_end, begin, end in difflib.SequenceMatcher(None, old, new, False).get_opcodes():
            if kind != "equal":
                yield from (f"  {path}:{begin + 1} - {line}\n" for line in old[old_begin:old_end])
                yield from (f"  {path}:{at + 1} + {new[at]}\n" for at in range(begin, end))


def compiles(solution: Solution, lab: Lab) -> bool:
    changed = [path for path, text in solution.files.items() if text != solution.base.get(path)]
    has_header = any(path.endswith(".h") for path in changed)
    compiler = [*shlex.split(os.environ.get("CXX", "c++")), "-std=c++20", "-fsyntax-only", "-DLAB_SOLUTION=1",
                "-iquote.", f"-I{lab.root}", f"-I{lab.home}", "-include", "cmake/precompiled.h"]
    with tempfile.TemporaryDirectory() as work:
        write_files(solution.files, Path(work))
        return all(subprocess.run([*compiler, path], cwd=work, capture_output=True).returncode == 0
                   for path in (solution.files if has_header else changed) if not path.endswith(".h"))


def newest_that_compiles(mutant: Path, lab: Lab) -> Solution:
    """An old edit may fit today's text, and use a name that is gone. If none compiles, returns the newest."""
    newest, *older = solutions_of(mutant, lab, lab.reference())
    return next((solution for solution in (newest, *older) if older and compiles(solution, lab)), newest)


def write(mutant: Path, lab: Lab, folder: Path, is_unchecked: bool) -> int:
    try:
        solution = solution_of(mutant, lab, lab.reference()) if is_unchecked else newest_that_compiles(mutant, lab)
    except Misfit as misfit:
        print(str(misfit).rstrip())
        return 1
    write_files(solution.files | {"changed_lines.txt": "".join(changed_lines(solution))}, folder)
    return 0


def main() -> int:
    folders = [lab.folder for lab in load_labs()]
    parser = argparse.ArgumentParser(prog="python3 -m grading.known_bugs", description=__doc__)
    commands = parser.add_subparsers(dest="command", required=True)
    checking = commands.add_parser("check", help="names each file whose stored edits or quotes no longer fit")
    checking.add_argument("lab", nargs="?", choices=folders, help="checks only this lab's known bugs and variants")
    checking.add_argument("--paths", action="store_true", help="prints only the paths of those files")
    commands.add_parser("archive", help="packs each lab's reference and variants into grading/known_bugs/releases/")
    writing = commands.add_parser("write", help="writes the source files of one, and changed_lines.txt")
    writing.add_argument("lab", choices=folders)
    writing.add_argument("mutant", type=Path, metavar="path")
    writing.add_argument("folder", type=Path)
    writing.add_argument("--unchecked", action="store_true", help="uses the newest source that fits, without compiling it")
    drawing = commands.add_parser("generate", help="replaces the generated bugs in a folder")
    drawing.add_argument("count", type=int)
    drawing.add_argument("sample")
    drawing.add_argument("zoo", type=Path, metavar="folder")
    drawing.add_argument("names", nargs="*", help="labs and variants")
    arguments = parser.parse_args()
    if arguments.command == "check":
        return check(arguments.lab, arguments.paths)
    if arguments.command == "archive":
        for lab in load_labs():
            archive(lab)
        return 0
    if arguments.command == "generate":
        print(generate(sources_named(arguments.names, load_labs()), arguments.count, arguments.sample, arguments.zoo))
        return 0
    if not arguments.mutant.exists():
        parser.error(f"there is no {arguments.mutant}")
    return write(arguments.mutant, lab_in(arguments.lab), arguments.folder, arguments.unchecked)


if __name__ == "__main__":
    try:
        sys.exit(main())
    except (Misfit, UsageError) as problem:
        sys.exit(str(problem))
