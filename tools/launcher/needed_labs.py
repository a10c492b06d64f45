# Part of Raftlab, under the MIT License (see LICENSE).
"""Which labs is a student's command about? Only these are built. In doubt, the answer is all labs."""

from __future__ import annotations

from collections.abc import Sequence
from functools import cache
from pathlib import Path
from typing import Any

from handout.layout import place_of
from handout.manifest import Manifest
from handout.records import TEXT, has_shape, read_json
from handout.usage_error import UsageError, say
from tools.launcher import scenarios
from tools.launcher.assignments import schedule_of
from tools.launcher.command_line import CommandLine
from tools.launcher.own_code import digest_of_code
from tools.launcher.progress import progress_folder
from tools.launcher.table import FRAMEWORK
from tools.launcher.workspace import Workspace

_SERVED_BY_DEFAULT = "3"  # as in tools/serve/command/options.h
# The part of last.json that the launcher reads.
_LAST_RUNS = {"failed": [str], "reported": {"test": str, "strategy": str},
              "stages": [{"name": str, "points": (int, float), "possible": (int, float), "seeds": int, "code": str}]}
_REACHED_STEPS = [{"rung": {"stage": str, "number": int, "steps": int, "title": str}, "code": str}]  # missing up to 0.18.0
_STEPS = [{"title": str, "text": [TEXT]}]
_PASSED_STEPS = [{"title": str}]  # tools/runner/guide/passed_steps.h
_LAST_MISTAKES = [{"lab": str, "code": str}]  # tools/runner/feedback/last_mistakes.h


def stage_named(workspace: Workspace, line: CommandLine) -> str:
    """Returns the stage that a command line of `test` is about, or "" unless it names exactly one."""
    stages = {name.upper() for name in line.values.get("NAMES", [])} & set(schedule_of(workspace).stages)
    return stages.pop() if len(stages) == 1 else ""


def labs_named(workspace: Workspace, names: Sequence[str], of_course: Sequence[Manifest] = ()) -> list[str]:
    """Returns the folders of the labs for names such as 2, 2A or Raft2A.ReElection."""
    known = [*workspace.labs, *of_course]
    named = [labs_of_own_suite(workspace, name) or _labs_of(name, known) for name in names]
    is_in_doubt = not named or not all(named)
    return [lab.folder for lab in known if is_in_doubt or any(lab.folder in labs for labs in named)]


def labs_of_own_suite(workspace: Workspace, name: str) -> list[str]:
    """A student's own suite may have any name, also one that ends like a stage."""
    if paths := scenarios.files_named(workspace, name):
        return [scenarios.lab_of(workspace, paths[0])]
    suite = name.partition(".")[0]
    if len(suite) < 3 and not suite.isalpha():  # a lab or a stage, which needs no search
        return []
    declaration = f"LAB_TEST({suite},".encode(errors="replace")
    tests = workspace.own_tests
    return [lab.folder for lab in workspace.labs if any(declaration in path.read_bytes() for path in tests.sources(lab))]


def tests_named(workspace: Workspace, line: CommandLine) -> list[str]:
    """Returns the names in the command line, or the last failures if a function chooses the command's labs."""
    if ":" not in line.command.labs:
        return line.values.get(line.row.labs, [])
    last = read_last_runs(workspace.root)
    return [*last["failed"], last["reported"]["test"]] if last else []


def of_failed_tests(workspace: Workspace, line: CommandLine) -> list[str]:
    failed = read_last_runs(workspace.root).get("failed")
    names = line.values.get("NAMES") or failed
    return labs_named(workspace, names) if names else []  # then the tool says that nothing has failed


def of_reported_failure(workspace: Workspace, line: CommandLine) -> list[str]:
    test = read_last_runs(workspace.root).get("reported", {}).get("test")
    return labs_named(workspace, [test]) if test else []  # then the tool asks for a test


def of_last_mistakes(workspace: Workspace, _: CommandLine) -> list[str]:
    """Leaves out a lab whose code has changed, because its runs would not repeat, and it may not even compile."""
    mistakes = _read_optional(workspace.root / "build/mistakes.json", _LAST_MISTAKES) or []
    tested = {mistake["lab"]: mistake["code"] for mistake in mistakes}
    return [lab for lab, code in tested.items() if code == digest_of_code(workspace, lab)]


def of_service(workspace: Workspace, line: CommandLine) -> list[str]:
    wanted = line.value("--lab") or _SERVED_BY_DEFAULT
    services = [lab for lab in workspace.labs if (workspace.framework / f"tools/serve/labs/{lab.folder}.cc").exists()]
    labs = [lab.folder for lab in services if lab.name == wanted]
    if workspace.is_folder and not labs:
        raise UsageError(f"this folder has no service of lab {wanted}: {workspace.launcher} serve runs labs 2 to 5.")
    return labs


def read_last_runs(root: Path) -> dict[str, Any]:
    """tools/runner/guide/last_runs.h explains the file. Without a readable one, nothing has run yet."""
    path = progress_folder(root) / "last.json"
    last: dict[str, Any] | None = _read_optional(path, _LAST_RUNS)
    if last is None and path.exists():
        _report_unreadable(path.resolve())
    return last or {}


@cache  # a command reads the file several times
def _report_unreadable(path: Path) -> None:
    say(f"{path} is damaged, so your last results are unknown until the next test replaces it.")


def read_reached_steps(root: Path) -> dict[str, dict[str, Any]]:
    """Returns the furthest step of each unfinished stage (tools/runner/guide/guided_steps.h)."""
    positions = read_last_runs(root).get("rungs", [])
    found = {}
    for reached in positions if has_shape(positions, _REACHED_STEPS) else []:
        if position := _renumbered(root, reached["rung"]):
            found[position["stage"]] = reached | {"rung": position}
    return found


def has_passed_all_steps(root: Path, stage: str) -> bool:
    """A stage may also have earned all its points in a test that did not check its steps."""
    path = progress_folder(root) / f"passed-{stage}.json"
    passed = {step["title"] for step in _read_optional(path, _PASSED_STEPS) or []}
    if passed and all(step["title"] in passed for step in read_steps(root, stage)):
        return True
    return any(it["name"] == stage and it["points"] == it["possible"] for it in read_last_runs(root).get("stages", []))


def read_steps(root: Path, stage: str) -> list[dict[str, Any]]:
    """Returns the table of tools/runner/guide/steps.h. It is empty if the stage has none, or one that the tool refuses."""
    return _read_optional(place_of(root, f"handout/pages/steps/{stage}.json"), _STEPS) or []


def _renumbered(root: Path, position: dict[str, Any]) -> dict[str, Any] | None:
    """An upgrade may have added or removed steps, so the title identifies a step. Returns None if the step is gone."""
    has_pages = (root / "handout").is_dir()  # a student's folder has them only in its view
    titles = [step["title"] for step in read_steps(root if has_pages else FRAMEWORK, position["stage"])]
    if not titles:
        return position
    if position["number"] > position["steps"]:
        return position | {"number": len(titles) + 1, "steps": len(titles)}
    numbers = [number for number, title in enumerate(titles, 1) if title == position["title"]]
    if not numbers:
        return None
    return position | {"number": position["number"] if position["number"] in numbers else numbers[0], "steps": len(titles)}


def _read_optional(path: Path, shape: Any) -> Any:
    """Returns None if the file is missing, unreadable or damaged."""
    try:
        return read_json(path, shape)
    except OSError:
        return None


def _labs_of(name: str, labs: list[Manifest]) -> list[str]:
    suite, is_test, _ = name.partition(".")
    word = (suite[-2:] if is_test else name).upper()  # a suite ends in its stage
    return [lab.folder for lab in labs if word in (lab.name, *lab.stages)]
