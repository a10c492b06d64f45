# Part of Raftlab, under the MIT License (see LICENSE).
"""`./lab gradescope`: makes the archive of an autograder.

Its root has setup.sh, run_autograder, settings.sh and course.key. The folder raftlab/ has the tree with skeletons in
place of the references, except for our Raft if the course grades these stages on it. bin/micromamba installs a compiler
on Gradescope's Ubuntu 22.04, where apt's packages are too old.
"""

import os
import re
import shutil
from pathlib import Path

from handout.commit import Commit, zip_of
from handout.course.audience import audience_of
from handout.course.load import load_course
from handout.files import read_text, write_whole
from handout.labs import lab_of
from handout.output_folder import OutputFolder
from handout.release import size_and_sum
from handout.usage_error import UsageError, say

_WITH_SOLUTIONS = re.compile(r"(tests/[^/]*/(known_bugs|variants)|grading/known_bugs/releases|selftest/releases/samples)(/|$)")
_FOR_X86_64 = re.compile(rb"\x7fELF.{14}\x3e\x00", re.DOTALL)


def _micromamba() -> Path | None:
    """Returns the instructor's micromamba, if it also runs at Gradescope: one file, for Linux on x86-64."""
    def fits(path: Path) -> bool:
        data = path.read_bytes() if path.is_file() else b""
        return bool(_FOR_X86_64.match(data)) and b"libmamba.so" not in data

    if named := os.environ.get("LAB_MICROMAMBA"):
        if not fits(Path(named)):
            raise UsageError(f"LAB_MICROMAMBA names {named}, which is not a standalone program for Linux on x86-64.")
        return Path(named)
    found = (Path(name) for name in (shutil.which("micromamba"), os.environ.get("MAMBA_EXE")) if name)
    return next((path for path in found if fits(path)), None)


def make_autograder(root: Path, stages: str, seeds: str, minutes: str, visibility: str, key: Path, out: Path,
                    course: Path | None = None, default_name: bool = False) -> None:
    commit = Commit(root, "an autograder", load_course(course, root) if course else None)
    tree = commit.read([path for path in commit.paths if not _WITH_SOLUTIONS.match(path) and commit.is_plain(path)
                        and not any(lab.is_solution(path) for lab in commit.labs)])
    if commit.course:
        private = {path for path, audience in audience_of(commit.course).items() if not audience.has_autograder}
        tree = {path: text for path, text in tree.items() if path not in private}
        tree = commit.course.with_index(tree, commit.course.for_staff(with_folder=False))
    for lab in commit.labs:
        tree |= lab.skeleton()  # a lab's tests may include its messages.h
    if commit.course and commit.course.raft == "reference":
        # As in grading/choices.cc, the choice applies to each lab that builds on another.
        below = {folder for stage in stages.split(",") for folder in lab_of(stage, commit.labs).builds_on}
        tree |= {path: text for lab in commit.labs if lab.folder in below for path, text in lab.reference().items()}
    tree["CMakeLists.txt"], count = re.subn(r"(option\(LAB_SOLUTION .*) (ON|OFF)\)", r"\1 OFF)", tree["CMakeLists.txt"])
    if count != 1:
        raise UsageError("CMakeLists.txt has no option LAB_SOLUTION to switch off.")
    scripts = {name: tree[f"grading/gradescope/{name}"] for name in ("setup.sh", "run_autograder")}
    settings = (f"# Raftlab, commit {commit.name}. For setup.sh and run_autograder.\n"
                f"stages={stages}\n"
                f"seeds={seeds}      # of each test\n"
                f"minutes={minutes}  # the time limit of the assignment at Gradescope\n"
                f"visibility={visibility}  # of the score in the hidden tests\n")
    files = {f"raftlab/{path}": text for path, text in tree.items()}
    files |= scripts | {"settings.sh": settings, "course.key": read_text(key)}
    programs = [*scripts, *(f"raftlab/{path}" for path in commit.programs)]
    if micromamba := _micromamba():
        files["bin/micromamba"] = read_text(micromamba)
        programs.append("bin/micromamba")
    archive = zip_of(files, dict.fromkeys(programs, 0o755) | {"course.key": 0o600})
    if default_name:
        OutputFolder(out.parent).write({out.name: archive}, private=True)
    else:
        write_whole(out, archive, private=True)
    say(f"wrote {out}: stages {stages}, {seeds} seeds, a limit of {minutes} minutes, the course key {key}; "
        f"{size_and_sum(archive)}")
    say(f"at Gradescope, keep the base image Ubuntu 22.04, and choose {minutes} minutes, "
        f"and {len(stages.split(','))}00 points.")
    if not micromamba:
        say("WARNING: this autograder cannot be built on Ubuntu 22.04, because no micromamba for Linux on x86-64 was "
            "found here. Install it (docs/install.md) and rerun the command.")
