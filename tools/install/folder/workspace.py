# Part of Raftlab, under the MIT License (see LICENSE).
"""The workspace of a student's folder, with the installed package or with a clone (tools/launcher/workspace.py)."""

from __future__ import annotations

import os
import re
from collections.abc import Sequence
from pathlib import Path
from typing import NoReturn

from handout.course.published import PUBLISHED, Published
from handout.files import MANIFEST, read_text
from handout.labs import ROOT, Lab, lab_of, load_labs, stages_of
from handout.own_tests import OwnTests
from handout.usage_error import Fault, UsageError, Verbatim
from tools.install.folder.electives import advice_after
from tools.install.folder.labs import course_in, labs_of
from tools.install.folder.record import (CLONE, IS_PORTABLE, PROGRAMS, RAFTLAB, RAFTLAB_OUTSIDE, RECORD,
                                         STAFF_PACKAGE, Record, check_version, read_record)
from tools.install.folder.view import refresh, view_of, warn_of_unused_files
from tools.launcher import scenarios
from tools.launcher.call import Call
from tools.launcher.command_line import CommandLine
from tools.launcher.locks import TYPED
from tools.launcher.needed_labs import labs_of_own_suite
from tools.launcher.packages import leave_conda
from tools.launcher.processes import run_in_foreground
from tools.launcher.request import add_fields
from tools.launcher.table import DEVELOPER, LEARNER, STAFF, STUDENT
from tools.launcher.workspace import RELEASE, Kind, Workspace


def open_package() -> Workspace:
    """Until a command enters a folder, the package's own files are the root."""
    if (ROOT / ".tools").is_dir():  # the compiler's folder also has CMake and ninja, if they are from conda-forge
        os.environ["PATH"] = f"{(ROOT / '.tools').resolve()}{os.pathsep}{os.environ.get('PATH', '')}"
    elif CLONE is None:
        leave_conda()
    audiences = [LEARNER, STUDENT, *([STAFF] if STAFF_PACKAGE.is_dir() else [])]
    return Workspace(Kind.CLONE if CLONE else Kind.PACKAGE, framework=ROOT, root=ROOT, work=_find_folder(),
                     audiences=audiences, delegates={STAFF: _to_staff, DEVELOPER: _refuse_development},
                     launcher=RAFTLAB, installer=CLONE, ready=PROGRAMS, installation=_installation(), enter=_enter,
                     supply=_supply_from_clone if CLONE else None)


def folder_of(workspace: Workspace, line: CommandLine) -> Path:
    """Raises a UsageError outside of a student's folder."""
    if workspace.work is not None:
        return workspace.work
    sentences = [f"this is not a Raftlab folder. Go to yours, or make one: {RAFTLAB_OUTSIDE} start 2A my-raft"]
    if not CLONE and (Path(MANIFEST).exists() or Path("CMakePresets.json").exists()):
        sentences.append(Verbatim(" ".join(["in a handout or a checkout, type ./lab", line.row.name, *line.words])))
    raise UsageError(*sentences)


def print_view(call: Call) -> None:
    print(call.workspace.root)


def _installation() -> str:
    """The files of a new package may be older than the build. A clone needs no digest: its changed files are new."""
    digest = ROOT / "DIGEST"
    return f"{ROOT} {read_text(digest).strip() if digest.exists() else ''}"


def _find_folder() -> Path | None:
    """Also from a subfolder. The folder's own ./lab names it, and $PWD still has it if the user is behind a link."""
    named = os.environ.pop("RAFTLAB_FOLDER", "") or os.environ.get("PWD", "")
    for start in filter(None, (named, os.curdir)):
        here = Path(os.path.abspath(start))
        for folder in (here, *here.parents):
            if os.path.isfile(folder / RECORD):
                return folder.resolve()
    return None


def _enter(workspace: Workspace, line: CommandLine) -> tuple[Workspace, CommandLine]:
    command = line.command
    if command.outside_folder == "runs":
        if workspace.work is not None and command.folder_defaults:
            line = _with_defaults(line, workspace.work, read_record(workspace.work), labs_of(course_in(workspace.work)))
        return workspace, line
    if workspace.work is None and command.outside_folder == STAFF and STAFF in workspace.audiences:
        _to_staff(workspace, line)
    folder = folder_of(workspace, line)
    with view_of(folder) as view:
        record = read_record(folder)
        check_version(record)
        course = course_in(folder)
        labs = labs_of(course)
        if record.stage not in stages_of(labs):
            raise UsageError(f"your stage {record.stage} comes with a course, and this folder has no {PUBLISHED} with "
                             f"that stage; `{RAFTLAB} upgrade --course FILE` restores it.")
        refresh(view, folder, record)
    warn_of_unused_files(folder, record, labs)
    workspace = workspace._replace(root=view)
    for name in line.values.get(command.labs, []):
        _check_received(workspace, record, name, course, labs)
    if workspace.has_sanitizer and any(target.endswith("_server") for target in command.targets):
        raise UsageError("the installed Raftlab has sanitizers only for servers in the test's own process, "
                         "so not for serve, wordcount or --isolated.")
    if IS_PORTABLE and workspace.preset == "clang":
        raise UsageError("the portable archive has only g++, so leave out --preset clang.")
    if command.records_progress:
        _leave_notes_for_test(record, course, labs)
    return workspace, _with_defaults(line, folder, record, labs)


def _leave_notes_for_test(record: Record, course: Published | None, labs: list[Lab]) -> None:
    """`test` needs them for the commands that it suggests (tools/runner/commands/test_output.cc)."""
    add_fields(current_stage=record.stage)
    if course is None:
        add_fields(after_stage=advice_after(record))
        return
    from tools.install.folder.course_view import note_on_lacking_tests

    add_fields(lacking_tests=note_on_lacking_tests(course, record, labs))


def _with_defaults(line: CommandLine, folder: Path, record: Record, labs: list[Lab]) -> CommandLine:
    if not line.command.folder_defaults:
        return line
    lab = lab_of(record.stage, labs)
    has_own_tests = OwnTests(folder).sources(lab) or OwnTests(folder).scenarios([lab.folder])
    facts = {"stage": record.stage, "lab_name": lab.name, "folder": folder,
             "own_tests": "own" if has_own_tests else ""}
    # The split comes first, because the folder's path may have spaces.
    return line.with_defaults({name: [value for word in words.split() if (value := word.format(**facts))]
                               for name, words in line.command.folder_defaults.items()})


def _check_received(workspace: Workspace, record: Record, word: str, course: Published | None, labs: list[Lab]) -> None:
    """Refuses a lab, a stage or a test that the folder lacks. The tool would take it for a part of a test's name."""
    suite = re.match(r"[A-Z][a-z]+([0-9A-Z][A-Z])(\.|$)", word)
    name = suite[1] if suite else word.upper().removeprefix("LAB")
    wanted = [stage for lab in labs for stage in lab.stages if name in (lab.name, stage)]
    received = [stage for lab in workspace.labs for stage in lab.stages]
    if wanted and wanted[0] not in received and not labs_of_own_suite(workspace, word):
        advice = f"`{RAFTLAB} next {wanted[0]}` adds stage {wanted[0]}."
        if course and wanted[0] not in course.stages:
            advice = f"Your copy of the course does not have it either; `{RAFTLAB} upgrade` looks for a newer copy."
        raise UsageError(f"this folder has no {'stage' if name in wanted else 'lab'} {name}; its current stage is "
                         f"{record.stage}. {advice}")


def _supply_from_clone(workspace: Workspace, targets: Sequence[str], program: str) -> None:
    """A package has all its files. A clone builds them when a folder needs them first (../clone/links.py)."""
    needed = [program] if program else []
    if targets:
        used = {lab.folder for lab in workspace.labs} | _labs_in_tests_of_course(workspace)
        needed += ["raftlab_for_folder", *(f"{lab.folder}_for_folder" for lab in load_labs() if lab.folder in used)]
        has_own_tests = any(workspace.own_tests.sources(lab) for lab in workspace.labs)
        if has_own_tests or (workspace.root / "course/tests").exists():  # these tests may use any library
            needed.append("raftlab_archives")
        needed += [target for target in ("node_host", "raftlab_variables") if target in targets]
        needed += [f"{lab.folder}_play_archive" for lab in workspace.labs
                   if scenarios.target(lab.folder) in targets or scenarios.has_graded(workspace, lab.folder)]
    record = PROGRAMS / "built"
    is_build_there = all(link.exists() for link in PROGRAMS.glob("*/*"))  # the user may have deleted the clone's build
    if is_build_there and set(needed) <= set(record.read_text().split() if record.exists() else []):
        return
    command = ["bash", f"{CLONE}/lab", "--preset", RELEASE, "build-for-folder", *needed]
    code = run_in_foreground(command, os.environ | {f"{TYPED}_BY_USER": os.environ[TYPED]})
    if code > 128:
        raise KeyboardInterrupt
    if code != 0:
        raise Fault()  # the clone has said why


def _labs_in_tests_of_course(workspace: Workspace) -> set[str]:
    """A course's test may use the clusters of a lab that the folder has not received."""
    course = course_in(workspace.work) if workspace.work else None
    if course is None or workspace.work is None:
        return set()
    from handout.course.tests import included_labs
    from tools.install.folder.course_view import idle_labs

    return included_labs(course.files, idle_labs(read_record(workspace.work), labs_of(course)))


def _to_staff(workspace: Workspace, line: CommandLine) -> NoReturn:
    if STAFF not in workspace.audiences:
        home = f"{CLONE}/lab" if CLONE else "the package raftlab-staff"
        raise UsageError(f"{' '.join([RAFTLAB, line.row.name.split()[0], *line.words])} is a staff command: "
                         f"it comes with {home}.")
    from tools.install.folder.staff import run_in_source  # no student's command needs this module

    run_in_source(STAFF_PACKAGE, workspace, line)


def _refuse_development(workspace: Workspace, line: CommandLine) -> NoReturn:
    name = line.row.name
    raise UsageError(Verbatim(f"{name} is for the developers of Raftlab: type ./lab {name} in a checkout."))
