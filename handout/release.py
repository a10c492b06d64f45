# Part of Raftlab, under the MIT License (see LICENSE).
"""Makes a handout, an update or a solution, checks it, and writes its archive."""

import hashlib
import json
import re
import shlex
import shutil
import tarfile
import zlib
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import asdict, dataclass
from pathlib import Path

from handout.agreement import traces_of_later_stages
from handout.commit import LONG_AGO, Commit, files_in
from handout.course.model import Course
from handout.course.publish import lacking_helpers, lacking_include
from handout.course.students_build import find_helpers
from handout.course.top_files import top_files_in
from handout.cut import solution_of
from handout.editable import is_editable
from handout.files import MANIFEST, Files, locked, read_text, sums_in, write_whole
from handout.labs import ROOT, Lab, lab_of, labs_until
from handout.leaks import problems_in
from handout.output_folder import OutputFolder
from handout.pieces import digests_of
from handout.private import make_private_folder
from handout.tree import Edition, skeletons_of, tree_of
from handout.trial import Trial
from handout.update import MODULES, RECEIPT, STAGING, Plan
from handout.usage_error import UsageError, say


@dataclass(frozen=True)
class Order:
    """The command line. `./lab release --help` explains it."""

    stage: str
    out: Path
    update: bool
    previous: Path | None
    skeleton: str | None
    solution: bool
    no_verify: bool
    without_explain: bool
    has_default_name: bool = False


def release(root: Path, order: Order, course: Course | None, exercises_of: Callable[[Path, list[str]], Files]) -> None:
    """`exercises_of` returns the page with the exercises for each of some stages. It needs a build."""
    commit = Commit(root, course=course)
    lab = lab_of(order.stage, commit.labs)
    previous = _read_previous(order.previous) if order.previous else {}
    if order.skeleton == "bare" and not lab.has_guide():
        raise UsageError(f"{order.stage} has no bare skeleton: the usual skeleton of {lab.folder}/ is already the "
                         "interface alone. Leave out --skeleton bare.")
    kind = order.skeleton or _skeleton_kind_of(previous)
    kind = course.skeleton if course else kind
    edition = Edition(order.stage, kind, not order.without_explain)
    say(f"making the {'solution and the ' if order.solution else ''}students' tree of {order.stage} ({kind} skeleton) "
        f"from commit {commit.name}")
    if course:
        find_helpers(course)
    exercises = {} if order.solution or order.no_verify else exercises_of(root, commit.stages_until(order.stage))
    tree = tree_of(commit, edition, {f"handout/practice/{stage}.html": page for stage, page in exercises.items()})
    try:
        _check(commit, order, tree)
    except UsageError as problem:
        raise UsageError(*problem.args, "nothing was released: fix the problems above.") from problem
    if order.solution:
        tree = {f"solution-{order.stage}/{path}": text
                for path, text in solution_with_readme(commit.labs, order.stage, course).items()}
    elif order.update:
        tree = update_of(commit, edition, tree, previous)
    # With an old date, the files that an update does not change cause no new build. ./lab touches the others.
    archive = commit.tar_gz(tree, LONG_AGO if order.update else commit.time)
    if order.has_default_name:
        OutputFolder(order.out.parent).write({order.out.name: archive}, private=order.solution)
    else:
        write_whole(order.out, archive, private=order.solution)
    say(f"wrote {order.out}: {len(tree)} files, {size_and_sum(archive)}")
    if not order.solution and not order.update:
        say(f"the archive has no top-level folder. Tell your students to unpack it into a new one: {unpack_command(order.out.name)}")


def unpack_command(archive: str) -> str:
    return f"mkdir my-labs && tar -xzf {shlex.quote(archive)} -C my-labs && cd my-labs"


def size_and_sum(archive: bytes) -> str:
    return f"{len(archive) // 1024} KiB, SHA-256 {hashlib.sha256(archive).hexdigest()[:16]}..."


def solution_with_readme(labs: list[Lab], stage: str, course: Course | None = None) -> Files:
    solved = _labs_of_solution(labs, stage, course)
    folders = [lab.folder for lab, _ in solved]
    readme = read_text(ROOT / "handout/solution_README.md").format(
        stage=stage, lab=folders[-1], folders=" ".join(folders),
        copies=" ".join(f"solution-{stage}/{folder}" for folder in folders))
    return {path: text for lab, last in solved for path, text in solution_of(lab, last).items()} | {"README.md": readme}


def update_of(commit: Commit, edition: Edition, tree: Files, previous: Files) -> Files:
    """An update has no path that students edit. Those files are in its plan, beside the program that merges them."""
    stages = commit.stages_until(edition.stage)
    labs = [lab for lab, _ in commit.labs_until(edition.stage)]
    skeleton = skeletons_of(commit, edition.stage, edition.kind)
    sums = sums_in(previous.get(MANIFEST, ""))
    earlier = {path: text for path, text in previous.items()
               if path not in sums and any(lab.is_solution(path) for lab in labs)}
    of_course = top_files_in(commit.course.files if commit.course else {})
    editable = {path: text for path, text in tree.items() if is_editable(path) or path in of_course}
    plan = Plan(stages, edition.kind, {lab.folder: lab.given for lab in labs}, skeleton,
                interface=skeletons_of(commit, edition.stage, "bare"),
                edited=[path for lab in labs for path in lab.edited], sums=sums,
                digests=digests_of(earlier or skeletons_of(commit, stages[-2:][0], "bare")),
                editable=editable, programs=sorted(commit.programs & editable.keys()))
    program = commit.read([f"handout/{name}.py" for name in MODULES])
    withheld = {*skeleton, *editable, RECEIPT}
    return ({path: text for path, text in tree.items() if path not in withheld}
            | {f"{STAGING}/{path}": text for path, text in program.items()}
            | {f"{STAGING}/{edition.stage}.json": json.dumps(asdict(plan), indent=1)})


def _labs_of_solution(labs: list[Lab], stage: str, course: Course | None) -> list[tuple[Lab, str]]:
    *earlier, (lab, _) = course.labs_until(stage) if course else labs_until(stage, labs)
    earlier = [(below, last) for below, last in earlier if not course or last in course.stages_until(stage)]
    return [(lab_of(last, labs), last) for below, last in [*earlier, (lab, stage)]
            if below == lab or below.folder in lab.builds_on]


def _read_previous(archive: Path) -> Files:
    try:
        files = files_in(archive)
    except (tarfile.TarError, EOFError, zlib.error, OSError):
        files = {}
    if MANIFEST not in files:
        raise UsageError(f"--previous {archive} is not a handout (a .tar.gz file with {MANIFEST}).")
    return files


def _skeleton_kind_of(handout: Files) -> str:
    if RECEIPT not in handout:  # the earliest releases recorded the kind only in the manifest's first line
        return "bare" if re.search("^# .* bare skeleton", handout.get(MANIFEST, "")) else "guided"
    try:
        return "bare" if "bare" in json.loads(handout[RECEIPT])["kinds"].values() else "guided"
    except (ValueError, TypeError, KeyError, AttributeError) as error:
        raise UsageError(f"--previous has a damaged {RECEIPT}. Pass the archive as it was released.") from error


def _check(commit: Commit, order: Order, tree: Files) -> None:
    problems = list(problems_in(commit, tree))
    if course := commit.course:
        problems += [f"{path} cannot compile, because {why}." for path in course.files
                     if (why := lacking_include(course, path, tree.get(path, ""), tree))]
        problems += lacking_helpers(course, tree)
    lab = lab_of(order.stage, commit.labs)
    if order.solution and not lab.is_one_source():
        problems += traces_of_later_stages(lab, order.stage)
    if problems:
        raise UsageError(*problems)
    if order.no_verify:
        say("NOT VERIFIED: this tree was neither built nor tested, so use it only as a preview. "
            "It has no exercises for ./lab practice.")
        return
    with _folder_for_trial(commit.root) as folder:
        trial = Trial(commit, order.stage, tree, folder)
        if order.solution:
            trial.try_solution(_labs_of_solution(commit.labs, order.stage, commit.course))
        else:
            trial.try_handout()


@contextmanager
def _folder_for_trial(root: Path) -> Iterator[Path]:
    """The path is always the same, so that the compiler's cache finds earlier results."""
    folder = root / "build/handout/tried"
    folder.parent.mkdir(parents=True, exist_ok=True)
    with locked(root / "build/.handout-lock", "another release that is under way in this tree"):
        try:
            shutil.rmtree(folder, ignore_errors=True)
            make_private_folder(folder)  # it gets the solutions, also those of a course
            yield folder
        finally:
            shutil.rmtree(folder, ignore_errors=True)
