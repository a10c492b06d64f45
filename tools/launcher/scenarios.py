# Part of Raftlab, under the MIT License (see LICENSE).
"""Finds the scenarios of a command (docs/scenarios.md), and hands them to the test programs.

Each test program has a twin that can also play scenarios (cmake/lab_targets.cmake). A command builds and runs the
twins only if it has a scenario, so nobody else waits for the player's compilation.
"""

from __future__ import annotations

import contextlib
import os
import re
import shutil
from collections.abc import Callable, Iterable, Sequence
from pathlib import Path

from handout.files import plain_text
from handout.layout import place_of
from handout.own_tests import MOST_SCENARIO_BYTES, SCENARIO_LABS, SCENARIO_SUFFIX
from handout.usage_error import UsageError, say
from tools.launcher.command_line import CommandLine, parse
from tools.launcher.workspace import Workspace

SUFFIX = SCENARIO_SUFFIX
_SUITE = "Play"
# Links to the files that a command has named by their paths. So the replay command in a report finds its test.
_NAMED = "build/scenarios"
_COURSE = "course"  # in the view of a student's folder, with the files of the course


def playable_labs(workspace: Workspace) -> list[str]:
    labs = sorted(workspace.labs, key=lambda lab: lab.name)
    return [lab.folder for lab in labs if place_of(workspace.framework, f"tests/{lab.folder}/play").is_dir()]


def own_files(workspace: Workspace) -> list[Path]:
    return workspace.own_tests.scenarios(playable_labs(workspace))


def shipped_files(workspace: Workspace) -> list[Path]:
    """Returns those of the stages that the workspace has, in the order of the stages."""
    paths = [path for top in (workspace.framework, workspace.root / _COURSE) for lab in workspace.labs
             for path in _files_in(place_of(top, f"tests/{lab.folder}/play"))]
    stages = {stage for lab in workspace.labs for stage in lab.stages}
    return sorted((path for path in paths if stage_of(path) in stages), key=stage_of)


def given_file(workspace: Workspace, test: str) -> Path | None:
    """Returns the given scenario that has this test's name. No command makes a second file with that name."""
    return next((path for path in shipped_files(workspace) if test_name(path).lower() == test.lower()), None)


def files_of_graded(workspace: Workspace, test: str) -> list[Path]:
    """Returns the file of a course's test, if that test is a scenario. Its source has a similar name."""
    declaration = f"LAB_SCENARIO({test.replace('.', ', ')},".encode(errors="replace")
    sources = [path for top in (workspace.root, workspace.root / _COURSE)
               for path in top.glob("tests/*/*_scenario_test.cc") if declaration in path.read_bytes()]
    return [path.with_name(path.name.replace("_scenario_test.cc", f"_test{SUFFIX}")) for path in sources]


def has_graded(workspace: Workspace, lab: str) -> bool:
    """In a student's folder: does each test program of the lab need the player, for a scenario of the course?"""
    return any((workspace.root / _COURSE / "tests" / lab).glob("*_scenario_test.cc"))


def stage_of(path: Path) -> str:
    """Returns the word of the file's `lab` line, such as "2B" or "2", or "" if there is none."""
    try:
        with path.open("rb") as file:
            text = plain_text(file.read(MOST_SCENARIO_BYTES))
    except OSError:  # the scenario's own test reports that
        return ""
    found = re.search(r"^[^\S\n]*lab[^\S\n]+(\w+)", text, re.IGNORECASE | re.MULTILINE)
    return found[1].upper() if found else ""


def lab_of(workspace: Workspace, path: Path) -> str:
    """Returns the folder of the scenario's lab. If its `lab` line is wrong, the player of another lab says so."""
    playable = playable_labs(workspace)
    if not playable:
        raise UsageError(f"{path.name} cannot run here: only {SCENARIO_LABS} have scenarios.")
    name = stage_of(path)[:1]
    candidates = [*(lab.folder for lab in workspace.labs if lab.name == name), path.resolve().parent.name]
    return next((lab for lab in candidates if lab in playable), playable[0])


def test_name(path: Path) -> str:
    """The name appears in replay commands, so it has no character that a shell would need in quotes."""
    return _SUITE + "." + re.sub(r"[^\w-]", "_", path.stem)


def target(lab: str) -> str:
    return f"{lab}_tests_play"


def environment(lab: str, paths: Iterable[Path]) -> dict[str, str]:
    """tests/play/player.h reads the variable, and tools/runner/catalog.cc chooses the twins by it."""
    return {_variable(lab): "\n".join(f"{test_name(path)}={path.resolve()}" for path in paths)}


def with_test_names(workspace: Workspace, line: CommandLine) -> CommandLine:
    """Replaces each path of a scenario by the name of its test."""
    names = {word: _remember(workspace, word) for word in line.values.get(line.row.labs, [])
             if word.lower().endswith(SUFFIX) and not files_named(workspace, word)}
    return parse(line.row, [names.get(word, word) for word in line.words]) if names else line


def files_named(workspace: Workspace, name: str) -> list[Path]:
    """Returns the file of a test such as Play.figure8, if there is one. The student's file comes before ours."""
    if not name.lower().startswith(_SUITE.lower() + "."):
        return []
    paths = [*own_files(workspace), *shipped_files(workspace), *_files_in(workspace.root / _NAMED)]
    return [path for path in paths if test_name(path).lower() == name.lower()][:1]


def offer(workspace: Workspace, labs: Sequence[str], names: Sequence[str]) -> None:
    """Hands the student's scenarios, and the others among these names of tests, to the programs of the labs."""
    by_name: dict[str, Path] = {}
    for path in [*own_files(workspace), *(path for name in names for path in files_named(workspace, name))]:
        first = by_name.setdefault(test_name(path).lower(), path)
        if first != path:
            raise _same_name(first, path)
    for name in {name.lower() for name in names}:
        if by_name.get(name) in own_files(workspace) and given_file(workspace, name):
            say(f"{test_name(by_name[name])} is your own {by_name[name]}, and not the given scenario of that name.")
    for lab in labs:
        if paths := [path for path in by_name.values() if lab_of(workspace, path) == lab]:
            os.environ.update(environment(lab, paths))


def offer_copies(labs: Sequence[str], make_folder: Callable[[], Path]) -> None:
    """Replaces the offered files by copies, because each worker reads them again when it starts."""
    for variable in os.environ.keys() & map(_variable, labs):
        folder = make_folder()
        paths = dict(line.split("=", 1) for line in os.environ[variable].split("\n") if "=" in line)
        for name, path in paths.items():
            with contextlib.suppress(OSError):  # the scenario's own test reports that
                (folder / name).mkdir()
                paths[name] = str(shutil.copy(path, folder / name))
        os.environ[variable] = "\n".join(f"{name}={path}" for name, path in paths.items())


def twin_of(name: str) -> str:
    """Returns the target that a command needs in place of this one, after offer()."""
    found = re.fullmatch(r"([^_]+)(_tests|_judge)(_covered|)", name)
    if found and _variable(found[1]) in os.environ:
        return f"{found[1]}{found[2]}_play{found[3]}"
    return name


def _variable(lab: str) -> str:
    return f"RAFTLAB_SCENARIOS_{lab}"


def _files_in(folder: Path) -> list[Path]:
    return sorted(path for path in folder.glob("[!.]*") if path.suffix.lower() == SUFFIX and path.is_file())


def _same_name(one: Path, other: Path) -> UsageError:
    return UsageError(f"{one} and {other} would both be the test {test_name(one)}; rename one of them.")


def _remember(workspace: Workspace, word: str) -> str:
    """Returns the name of the file's test, by which files_named() finds the file from now on."""
    path = Path(word)
    name = test_name(path)
    if not path.is_file():
        if path.name == word and files_named(workspace, name):  # without its folder
            return name
        raise UsageError(f"there is no file {word}.")
    for own in own_files(workspace):
        if test_name(own).lower() == name.lower():
            if not own.samefile(path):
                raise _same_name(own, path)
            return name
    link, file = workspace.root / _NAMED / path.name, path.resolve()
    if given := given_file(workspace, name):
        if given.samefile(path):
            return name
        link = link.with_name(f"{path.stem}-by-path{SUFFIX}")
        say(f"{name} is a given scenario, so {word} runs as {test_name(link)}.")
    name = test_name(link)
    link.parent.mkdir(parents=True, exist_ok=True)
    for old in link.parent.iterdir():
        if old.is_symlink() and test_name(old).lower() == name.lower():
            old.unlink()
    link.symlink_to(file)
    return name
