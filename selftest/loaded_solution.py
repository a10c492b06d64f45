# Part of Raftlab, under the MIT License (see LICENSE).
"""Builds a stage's solution as a shared object for the program LAB_tests_loaded.

`./lab mutants --build-only` cannot do this, because it compiles against the given files of the lab's last stage.
"""

import hashlib
import subprocess
import tempfile
from pathlib import Path

from grading.known_bugs.solutions import write_files
from handout.cut import given_of
from handout.labs import ROOT, Files, Lab
from selftest.shortcuts.shortcut import LABS
from tools.practice.programs import Programs, Tester


def tester_of(lab: Lab, stage: str, solution: Files) -> Tester:
    """Needs the targets LAB_server and LAB_tests_loaded. The build is kept until the files or the reference change."""
    programs = Programs(lab)
    files = given_of(lab, stage) | solution
    reference = programs.build / lab.folder / f"lib{lab.folder}_server.so"
    digest = hashlib.sha256(repr(sorted(files.items())).encode() + reference.read_bytes()).hexdigest()
    library = programs.build / "selftest/solutions" / f"{digest[:16]}.so"
    if not library.exists():
        library.parent.mkdir(parents=True, exist_ok=True)
        with tempfile.TemporaryDirectory(dir=library.parent) as work:
            _build(programs, files, Path(work)).rename(library)
    return Tester(str(programs.build / f"grading/{lab.folder}_tests_loaded"), ["--server", str(library)])


def _reusable_objects(programs: Programs, files: Files) -> dict[str, str]:
    """Returns the reference's objects that depend on no solution among the files, by source."""
    lab = programs.lab
    listing = (programs.build / lab.folder / "server_objects.txt").read_text(encoding="utf-8")
    objects = dict(line.split("\t") for line in listing.splitlines())
    replaced = [it for it in LABS if any(map(it.is_solution, files))]  # a service may bring its Raft
    outdated = {objects[path] for path in objects
                if any(it.is_solution(path) for it in replaced) or path == f"{lab.folder}/program.cc"}
    return {source: built for source, built in objects.items() if built not in outdated}


def _build(programs: Programs, files: Files, work: Path) -> Path:
    def run_compiler(*arguments: str) -> subprocess.CompletedProcess[str]:
        command = [*programs.compiler(), "-w", "-iquote.", f"-ffile-prefix-map={work}={ROOT}", *arguments]
        return subprocess.run(command, cwd=work, check=False, capture_output=True, text=True)

    reused = _reusable_objects(programs, files)
    sources = [path for path in files if path.endswith(".cc") and path not in reused]
    write_files(files | {"all.cc": "".join(f'#include "{path}"\n' for path in sources)}, work)
    # One unit is fastest, but the private names of two sources may clash in it.
    if run_compiler("-c", "all.cc").returncode != 0:
        compiled = run_compiler("-c", *sources)
        assert compiled.returncode == 0, compiled.stderr
    linked = run_compiler("-shared", "-fno-sanitize=thread,bool,return", "-o", "server.so",
                          f"-Wl,--version-script={ROOT}/cmake/server_exports.txt",
                          *map(str, sorted(work.glob("*.o"))), *sorted(set(reused.values())))
    assert linked.returncode == 0, linked.stderr
    return work / "server.so"
