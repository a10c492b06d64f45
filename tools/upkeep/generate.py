# Part of Raftlab, under the MIT License (see LICENSE).
"""`./lab generate`: writes all generated files that are stale. .gitattributes lists them."""

import os
import subprocess
import sys
from collections.abc import Callable, Collection, Sequence
from pathlib import Path

from handout.course.tests import stage_of
from handout.files import read_text
from handout.labs import Lab, load_labs
from handout.layout import matching, name_of
from handout.manual.costs import costs_file
from handout.manual.failures import Failures
from handout.manual.finished import Finished, update_costs
from handout.manual.runs import COMMAND, MARKED, RUN_KINDS
from handout.usage_error import FAILED, UsageError, say
from tools.launcher.call import Call
from tools.launcher.environment import check_needs_of_a_run
from tools.upkeep.changes import Changes, changes_of, files_of
from tools.upkeep.inputs import Inputs
from tools.upkeep.renames import renamed_bugs
from tools.upkeep.seed_plan import plan_file, update_plan

_FIGURES = "handout/pages/make_figures"


def generate(call: Call) -> int:
    """Witnesses and figures cost minutes, so only those that the changes can reach are made again.

    A step that fails does not stop the others, and each step keeps its finished work in the build folder.
    """
    root = call.workspace.root
    if call.workspace.preset != "release":
        raise UsageError("the generated files come from the release build; leave out --preset.")
    changes = changes_of(root, call.line.value("--since") or None)
    # This takes seconds and the build takes minutes, which is why commands.ini has no targets for this command.
    if not _succeeds(root, sys.executable, "-Bm", "grading.known_bugs", "check"):
        say("nothing was generated; fix the files named above, and rerun the command.")
        return FAILED
    labs = load_labs(root)
    check_needs_of_a_run()
    programs = [f"{lab.folder}_{kind}" for kind in ("tests", "tests_loaded") for lab in labs]
    build = call.workspace.provide(["raftlab_staff", *programs, "raftlab_variables"]).build

    # In this order: new costs show that a lab's runs have changed.
    results = {
        "the witnesses and kill rates of known bugs": _run_changed_bugs(root, build, changes),
        "the costs of tests": _write_tables(build, labs, costs_file, update_costs),
        "the seed plan": _write_tables(build, labs, plan_file, update_plan),
        "the examples on lab pages": _write_examples(root, build, labs, changes.since, "--all" in call.line.values),
        "the tables": _succeeds(root, sys.executable, "-Bm", "handout.manual", "--build", build),
    }
    if failed := [step for step, has_succeeded in results.items() if not has_succeeded]:
        say(f"these steps have failed, as shown above: {', '.join(failed)}. "
            "Everything else is written, and a rerun repeats only what has failed or changed.")
        return FAILED
    print("The generated files are up to date. Read their changes with `git diff`.")
    return 0


def _run_changed_bugs(root: Path, build: Path, changes: Changes) -> bool:
    """A changed known bug gets the test and the seed that kill it, and its rates. `mutants` keeps builds and results."""
    bugs = [path for path in sorted(changes.files)
            if Path(path).match("tests/*/known_bugs/*.bug") and (root / path).exists()]
    renamed = renamed_bugs(root, changes, bugs)
    if renamed:
        print(f"known bugs that only follow a rename, and keep their witnesses: {len(renamed)}", flush=True)
    names = [Path(path).stem for path in bugs if path not in renamed]
    if not names:
        return True
    return all(_succeeds(root, build / "grading/raftlab_staff", "mutants", job, "--no-variants", *names)
               for job in ("--write-witnesses", "--rates"))


def _write_tables(build: Path, labs: Sequence[Lab], file_of: Callable[[Lab], Path],
                  update: Callable[[Path, Lab, Finished], bool]) -> bool:
    failures, finished = Failures(), Finished(build)
    for lab in labs:
        with failures.at(file_of(lab)):
            if update(build, lab, finished):
                print(f"wrote {file_of(lab).relative_to(lab.root)}", flush=True)
    return not failures.places


def _write_examples(root: Path, build: Path, labs: Sequence[Lab], since: str, is_all: bool) -> bool:
    changed = changes_of(root, since).files  # now with the new costs
    inputs = Inputs(root, build, changed.union(files_of(root)))
    stale_labs = [lab for lab in labs if is_all or may_run_differently(lab, build, inputs, changed)]
    pages = [page.stem for page in matching(root, "handout/pages/*.md") if _is_reached(page, stale_labs, changed)]
    if not pages:
        return True
    print(f"checking the runs of the pages {', '.join(pages)}", flush=True)
    return _succeeds(root, sys.executable, _FIGURES, "--build", build, "--keep-stories", "--resume", *pages)


def may_run_differently(lab: Lab, build: Path, inputs: Inputs, changed: Collection[str]) -> bool:
    solutions = tuple(f"{folder}/" for folder in (lab.folder, *lab.builds_on))  # ninja does not compile these
    # The runner is an input only because it compiles the solution. No run depends on it.
    sources = {path for path in inputs.of_program(build / f"tests/{lab.folder}_tests")
               if not path.startswith("tools/runner/")}
    sources.add(str(costs_file(lab).relative_to(lab.root)))  # if the costs have changed, so have the runs
    return any(path in sources or name_of(path).startswith(solutions) for path in changed)


def _is_reached(page: Path, stale_labs: Sequence[Lab], changed: Collection[str]) -> bool:
    """Tells whether the page shows a run that may have changed."""
    is_edited = f"handout/pages/{page.name}" in map(name_of, changed) or _FIGURES in changed
    changed_names = {Path(path).stem for path in changed}
    # make_figures reports a command that is missing or wrong, so an edited page needs no valid one.
    parts = [(bug, COMMAND.search(text)) for kind, bug, _, text in MARKED.findall(read_text(page)) if kind in RUN_KINDS]
    if parts and is_edited:
        return True
    stale_stages = {stage for lab in stale_labs for stage in lab.stages}
    return any(bug in changed_names or (run and stage_of(run[2]) in stale_stages) for bug, run in parts)


def _succeeds(root: Path, *command: str | Path) -> bool:
    return subprocess.run(command, cwd=root, env=os.environ | {"RAFTLAB_NO_ARCHIVES": "1"}).returncode == 0
