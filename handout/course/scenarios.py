# Part of Raftlab, under the MIT License (see LICENSE).
"""A course's scenarios as graded tests. Each gets a small source, so all builds treat it like a test in C++."""

import re
from pathlib import Path, PurePosixPath

from handout.course.taken_names import alias_of
from handout.course.tests import Test
from handout.files import Files, bytes_of
from handout.labs import Lab
from handout.own_tests import MOST_SCENARIO_BYTES, SCENARIO_LABS, SCENARIO_LIMIT
from handout.usage_error import UsageError

SUFFIX = "_test.play"
_USUAL_POINTS = 5  # [points] changes them
_MOST_TITLE_BYTES = 95  # tests::Worth


def scenario_test(folder: Path, path: str, text: str, lab: Lab, suites: dict[str, str]) -> Test:
    """Raft2B.LostEntry is the test of raft_2b_lost-entry_test.play. `suites` has Raftlab's suite of each stage."""
    if not (lab.home / "tests" / lab.folder / "play/lab.cc").exists():
        raise UsageError(f"{folder / path}: lab {lab.name} has no scenarios; {SCENARIO_LABS} have them.")
    if len(bytes_of(text)) > MOST_SCENARIO_BYTES:
        raise UsageError(f"{folder / path}: {SCENARIO_LIMIT}.")
    words = re.findall("[A-Za-z0-9]+", PurePosixPath(path).name.removesuffix(SUFFIX))
    places = [at for at, word in enumerate(words) if word.upper() in lab.stages]
    stage = _stage_of(folder / path, words[places[0]].upper() if places else "", text, lab)
    # The words before the stage name the lab, as in the files of our own tests.
    words = words[places[0] + 1:] if places else words
    named = [word for word in words if word not in ("hidden", lab.folder)] or [*words, "scenario"]
    name = "".join(word[0].upper() + word[1:] for word in named)
    return Test(f"{suites.get(stage, lab.folder.capitalize() + stage)}.{name}", _USUAL_POINTS, path)


def source_path(test: Test, replaced: list[str]) -> str:
    """The builds know a scenario's source by the end of its name, and link the player (cmake/lab_targets.cmake)."""
    path = re.sub(r"(_hidden)?_test\.play$", r"_scenario\1_test.cc", test.path)
    return alias_of(path) if path != test.path and test.name in replaced else path


def sources_of_scenarios(tests: list[Test], files: Files, replaced: list[str]) -> Files:
    return {source_path(test, replaced): _source_of(test, files[test.path])
            for test in tests if test.path.endswith(SUFFIX)}


def _stage_of(path: Path, in_name: str, text: str, lab: Lab) -> str:
    in_header = header_line("lab", text).upper()
    if in_header not in ("", lab.name, *lab.stages):
        raise UsageError(f"{path} has the line `lab {in_header[:20]}`, but is in the folder of lab {lab.name}.")
    stages = {in_name, in_header} - {"", lab.name}
    if not stages:
        example = f"{lab.folder}_{lab.stages[0].lower()}_{path.name}"
        raise UsageError(f"{path} names no stage; write the stage into its name, as in {example}.")
    if len(stages) > 1:
        raise UsageError(f"{path} has {in_name} in its name, and the line `lab {in_header}`; change one of them.")
    return stages.pop()


def header_line(keyword: str, text: str) -> str:
    found = re.search(rf"^[^\S\n]*{keyword}[^\S\n]+(.*)", text, re.IGNORECASE | re.MULTILINE)
    return found[1].partition("#")[0].strip() if found else ""


def _source_of(test: Test, text: str) -> str:
    text = re.sub("[\t\N{NO-BREAK SPACE}]", " ", text)
    title = header_line("title", text) or "A scenario"
    title = bytes_of(title)[:_MOST_TITLE_BYTES].decode(errors="ignore")
    suite, _, name = test.name.partition(".")
    file = PurePosixPath(test.path).name
    lines = "".join(f"\n    {_literal(line)}" for line in text.splitlines(keepends=True) or [""])
    return (f'// Made from {file}.\n\n#include "tests/play/graded_scenario.h"\n\n'
            f"LAB_SCENARIO({suite}, {name}, {test.points:g}, {_literal(title)}, {_literal(file)},{lines});\n")


def _literal(text: str) -> str:
    """An octal escape has at most three digits, so no following character can change it."""
    def escaped(byte: int) -> str:
        is_plain = ord(" ") <= byte <= ord("~") and chr(byte) not in '"\\?'
        return chr(byte) if is_plain else "\\n" if byte == ord("\n") else f"\\{byte:03o}"

    return f'"{"".join(map(escaped, bytes_of(text)))}"'
