# Part of Raftlab, under the MIT License (see LICENSE).
"""`./lab generate`: writes all generated files that are stale. .gitattributes lists them."""

import subprocess
import sys
from collections.abc import Collection, Sequence
from pathlib import Path

from handout.course.tests import stage_of
from handout.files import bytes_of, read_text, write_whole
from handout.labs import Lab, load_labs
from handout.manual.costs import costs_file, costs_text
from handout.manual.runs import COMMAND, MARKED
from handout.problem import Problem
from tools.launcher.call import Call
from tools.upkeep.changes import changes_of, files_of
from tools.upkeep.inputs import Inputs

_FIGURES = "handout/pages/make_figures"


def generate(call: Call) -> int:
    """Witnesses and figures cost minutes, so only those that the changes can reach are made again."""
    root, build = call.workspace.root, call.workspace.root / "build" / call.workspace.preset
    if call.workspace.preset != "release":
        raise Problem("the generated files come from the release build; leave out --preset.")
    labs = load_labs(root)
    changed = changes_of(root, call.line.value("--since") or None).files
    failures = _write_witnesses(root, build, sorted(changed))

    inputs = Inputs(root, build, changed.union(files_of(root)))
    is_all = "--all" in call.line.values
    stale_labs = []
    for lab in labs:
        has_new_costs = _write_costs(build, lab)
        if is_all or has_new_costs or may_run_differently(lab, build, inputs, changed):
            stale_labs.append(lab)
    pages = [page.stem for page in sorted(root.glob("handout/pages/*.md")) if _is_reached(page, stale_labs, changed)]
    if pages:
        print(f"repeating the runs of the pages {', '.join(pages)}", flush=True)
        failures += _fails(root, sys.executable, _FIGURES, "--build", build, "--keep-stories", *pages)
    # README quotes a report of a page, so the tables come last.
    failures += _fails(root, sys.executable, "-Bm", "handout.manual", "--build", build)
    if not failures:
        print("The generated files are up to date. Read their changes with `git diff`.")
    return int(failures > 0)


def _write_witnesses(root: Path, build: Path, changed: Sequence[str]) -> int:
    """A changed known bug is run, and gets the test and the seed that kill it."""
    bugs = [Path(path).stem for path in changed if Path(path).match("tests/*/known_bugs/*.bug") and (root / path).exists()]
    if not bugs:
        return 0
    return _fails(root, build / "grading/raftlab_staff", "mutants", "--write-witnesses", "--no-variants", *bugs)


def _write_costs(build: Path, lab: Lab) -> bool:
    """Returns whether the costs have changed. If they have, so have the lab's runs."""
    file, text = costs_file(lab), costs_text(build, lab)
    if file.exists() and read_text(file) == text:
        return False
    write_whole(file, bytes_of(text))
    print(f"wrote {file.relative_to(lab.root)}", flush=True)
    return True


def may_run_differently(lab: Lab, build: Path, inputs: Inputs, changed: Collection[str]) -> bool:
    solutions = tuple(f"{folder}/" for folder in (lab.folder, *lab.builds_on))  # ninja does not compile these
    # The runner is an input only because it compiles the solution. No run depends on it.
    sources = {path for path in inputs.of_program(build / f"tests/{lab.folder}_tests") if not path.startswith("tools/runner/")}
    return any(path in sources or path.startswith(solutions) for path in changed)


def _is_reached(page: Path, stale_labs: Sequence[Lab], changed: Collection[str]) -> bool:
    """Tells whether the page shows a run that may have changed."""
    is_edited = f"handout/pages/{page.name}" in changed or _FIGURES in changed
    changed_names = {Path(path).stem for path in changed}
    for _, bug, _, text in MARKED.findall(read_text(page)):
        if run := COMMAND.search(text):
            if is_edited or bug in changed_names or any(stage_of(run[2]) in lab.stages for lab in stale_labs):
                return True
    return False


def _fails(root: Path, *command: str | Path) -> int:
    return int(subprocess.run(command, cwd=root).returncode != 0)
