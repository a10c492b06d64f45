# Part of Raftlab, under the MIT License (see LICENSE).
"""The files beside course.toml: own tests, pages and labs. Each lies at its path in Raftlab's tree."""

import difflib
import re
import stat
from pathlib import Path, PurePosixPath

from handout.course.contents import content_of, is_binary
from handout.course.disk import files_below
from handout.course.entries import nearest
from handout.course.published import LAB_FOLDER, RESERVED_FOLDERS
from handout.course.scenarios import SUFFIX as SCENARIO
from handout.course.scenarios import scenario_test
from handout.course.tests import HIDDEN, Test, declared_tests
from handout.course.top_files import TOP, obstacle_of
from handout.files import Files
from handout.labs import Lab, lab_in, stages_of
from handout.layout import place_of
from handout.usage_error import UsageError

PAGES = "handout/pages/"
_BACKUP = re.compile(r"(.*/)?[.#].*|.*(~|\.bak|\.orig|\.swp|/Thumbs\.db)")
_LITTER = re.compile(r"\.?#.*|\._.*|\.DS_Store|Thumbs\.db|.*(~|\.bak|\.orig|\.swp)")  # other hidden files are settings


def own_labs(folder: Path, root: Path, ours: list[Lab]) -> list[Lab]:
    labs: list[Lab] = []
    for manifest in sorted(folder.glob("[!.]*/lab.json")):
        lab = lab_in(manifest.parent.name, folder)
        if extended := next((other for other in ours if other.name == lab.name), None):
            raise UsageError(f"{manifest}: {extended.folder}/ is lab {lab.name} already, and a course cannot add a stage "
                             f'to it; give your lab another digit or letter, with "builds_on": ["{extended.folder}"].')
        if lab.folder in RESERVED_FOLDERS or place_of(root, lab.folder).exists() or (root / "tests" / lab.folder).exists():
            raise UsageError(f"{manifest.parent}: Raftlab has a folder {lab.folder}/, too; give your lab another folder.")
        if not LAB_FOLDER.fullmatch(lab.folder):
            raise UsageError(f"{manifest.parent}: a lab's folder name may only contain lowercase letters and digits.")
        if other := next((other for other in labs if other.name == lab.name), None):
            raise UsageError(f"{manifest}: {other.folder}/ is lab {lab.name} already; give your lab another digit or letter.")
        for stage in lab.stages:
            if not re.fullmatch("[0-9A-Z]{2}", str(stage)) or stage[0] != lab.name:
                raise UsageError(f"{manifest}: a stage's name must be the lab's digit or letter plus one capital, "
                                 f"unlike {stage}.")
        labs.append(lab)
    for lab in labs:
        _check_references(lab, ours + labs)
    return labs


def own_files(folder: Path, labs: list[Lab], with_tests: bool) -> Files:
    """Returns the texts by their paths in the tree. Files in other folders, such as grades, are the instructor's."""
    own = [lab.folder for lab in labs if lab.root == folder]
    tops = ["tests", "handout", *own] if with_tests else ["handout/skeletons", *own]
    files = {}
    for path in sorted(path for top in tops for path in files_below(folder / top)):
        name = path.relative_to(folder).as_posix()
        if not _BACKUP.fullmatch(name) and stat.S_ISREG(path.stat().st_mode):
            _check_place(path, name, labs, own)
            files[name] = content_of(name, path.read_bytes())
    if with_tests:
        _check_strays(folder, files, labs)
        files |= _top_files(folder / TOP, labs)
    return files


def own_tests(folder: Path, files: Files, sources: Files, labs: list[Lab],
              reserved: list[Test]) -> tuple[list[Test], list[str]]:
    """Returns the tests, and a remark for each scenario that looks like a test but is not graded.

    `sources` has Raftlab's tests, which the course's tests may include. No test may have a name of `reserved`.
    """
    tests: list[Test] = []
    ungraded = [f"{path} is not in a folder that Raftlab reads; to grade it, move it to tests/LAB/."
                for path in _strays(folder, files, f"*{SCENARIO}", f"*/*{SCENARIO}", f"*/*/*{SCENARIO}")]
    ungraded += [f"{folder / path} does not end with {SCENARIO}; an example for students belongs in play/."
                 for path in files if re.fullmatch(r"tests/[^/]*/[^/]*\.(?i:play)(?<!_test\.play)", path)]
    # Scenarios come last, so that they never take the name of a test in C++.
    for path in sorted((path for path in files if path.startswith("tests/")), key=lambda it: it.endswith(SCENARIO)):
        lab = next(lab for lab in labs if lab.folder == path.split("/")[1])
        try:
            for test in _tests_of(folder, path, files, sources, lab):
                _check_test(folder, test, lab, reserved + tests)
                tests.append(test)
        except UsageError as problem:
            if not path.endswith(SCENARIO):
                raise
            ungraded += problem.args  # before 0.15.0, a course could save a scenario under any name
    return tests, [f"WARNING: a scenario is not graded: {why}" for why in ungraded]


def is_secret(path: str) -> bool:
    """Whether the path marks a file as private, even if a public test or a page refers to it."""
    return bool(re.search(r"hidden|private/|private.*\.md", path.removeprefix("tests/").partition("/")[2].lower()))


def _top_files(top: Path, labs: list[Lab]) -> Files:
    paths = {path.relative_to(top).as_posix(): path for path in sorted(files_below(top))
             if not _LITTER.fullmatch(path.name)}
    for name, path in paths.items():
        why = obstacle_of(name, paths, [lab.folder for lab in labs])
        if not why and not (path.is_file() and path.resolve().is_relative_to(top.resolve())):
            why = f"it is neither a file nor a link to a file in {TOP}"
        if why:
            raise UsageError(f"{path} cannot go into a student's folder, because {why}.")
    return {TOP + name: content_of(TOP + name, path.read_bytes()) for name, path in paths.items()}


def _tests_of(folder: Path, path: str, files: Files, sources: Files, lab: Lab) -> list[Test]:
    if path.endswith(SCENARIO):
        return [scenario_test(folder, path, files[path], lab, _suites_of(lab, sources))]
    is_document = path.endswith(".md") or (is_binary(files[path]) and not path.endswith(".cc"))
    declared = [] if is_document else declared_tests(path, sources | files)
    if not declared and path.endswith(HIDDEN):
        raise UsageError(f"{folder / path} has no line that begins with LAB_TEST(SUITE, NAME, POINTS, TITLE).")
    return declared


def _suites_of(lab: Lab, sources: Files) -> dict[str, str]:
    paths = [path for path in sources if path.startswith(f"tests/{lab.folder}/")]
    tests = [test for path in paths for test in declared_tests(path, sources)]
    return {test.stage: test.name.partition(".")[0] for test in reversed(tests)}


def _check_references(lab: Lab, labs: list[Lab]) -> None:
    folders, stages = [other.folder for other in labs], stages_of(labs)
    needs = [stage for needed in lab.needs.values() for stage in needed]
    for words, valid, kind in ((lab.builds_on, folders, "lab"), (needs, stages, "stage")):
        for word in words:
            if word not in valid:
                raise UsageError(f"{lab.home / lab.folder}/lab.json: there is no {kind} {word}; "
                                 f"the nearest is {nearest(str(word), valid)}.")


def _check_place(path: Path, name: str, labs: list[Lab], own: list[str]) -> None:
    places = [PAGES, *(f"tests/{lab.folder}/" for lab in labs), *(f"{lab}/" for lab in own),
              *(f"handout/skeletons/{lab}/" for lab in own)]
    if not name.startswith(tuple(places)):
        raise UsageError(f"{path} is not in a folder that Raftlab reads; "
                         f"the nearest is {nearest(f'{PurePosixPath(name).parent}/', places)}.")
    if not re.fullmatch(r"[\w./+-]*", name, re.ASCII):
        raise UsageError(f"{path}: use only letters, digits, dots, - and _ in the name of this file.")


def _strays(folder: Path, files: Files, *patterns: str) -> list[Path]:
    names = [path.relative_to(folder).as_posix() for pattern in patterns for path in sorted(folder.glob(pattern))]
    return [folder / name for name in names if name not in files and not _BACKUP.fullmatch(name)]


def _check_strays(folder: Path, files: Files, labs: list[Lab]) -> None:
    """A test or a page in another place would have no effect."""
    for path in _strays(folder, files, "*_test.cc", f"*/*{HIDDEN}", f"*/*/*{HIDDEN}", "hidden*/*_test.cc"):
        raise UsageError(f"{path} is not in a folder that Raftlab reads; move it to tests/LAB/, such as tests/raft/.")
    for name in ("pages", "skeletons"):
        if (folder / name).is_dir():
            raise UsageError(f"{folder / name} is not a folder that Raftlab reads; move it to handout/{name}/.")
    for lab in labs:
        if lab.root != folder and (folder / lab.folder).is_dir():
            raise UsageError(f"{folder / lab.folder}: a course cannot change Raftlab's {lab.folder}/; "
                             f"tests for that lab belong in tests/{lab.folder}/.")


def _check_test(folder: Path, test: Test, lab: Lab, others: list[Test]) -> None:
    path, name = folder / test.path, PurePosixPath(test.path).name
    if test.stage not in lab.stages:
        raise UsageError(f"{path}: the suite of {test.name} must end with a stage of {lab.folder}/; "
                         f"the nearest is {nearest(test.stage, lab.stages)}.")
    if test.path.count("/") != 2:
        raise UsageError(f"{path}: tests in a subfolder are not compiled; move the file to tests/{lab.folder}/.")
    if first := next((other for other in others if other.name == test.name), None):
        raise UsageError(f"{path}: {first.path} has a test {test.name} already; rename yours.")
    if test.hidden:
        return
    suffix = PurePosixPath(name).suffix if name.endswith(SCENARIO) else ".cc"
    hidden = HIDDEN.replace(".cc", suffix)
    # A misspelt name would publish a hidden test.
    if is_secret(test.path) or difflib.get_close_matches("hidden", re.split("[_.-]", name.lower()), cutoff=0.8):
        raise UsageError(f"{path}: the name of a file with hidden tests must end with {hidden}.")
    if not re.fullmatch(rf".*_{test.stage.lower()}(_.*)?_test\{suffix}", name):
        example = f"{lab.folder}_{test.stage.lower()}"
        raise UsageError(f"{path}: name the file {example}_own_test{suffix} if students get {test.name}, "
                         f"or {example}{hidden} if they do not.")
