# Part of Raftlab, under the MIT License (see LICENSE).
"""Builds and tests a students' tree, as a student will."""

import json
import os
import re
import shutil
import subprocess
from pathlib import Path
from typing import TypedDict

from handout.commit import Commit
from handout.cut import skeleton_of, solution_of
from handout.files import Files, write_files
from handout.labs import Lab
from handout.leaks import secret_strings
from handout.usage_error import UsageError, run_with_progress, say

_MISSING_WORK = ("safety", "liveness", "budget", "contract")


class Run(TypedDict):
    test: str
    seed: int
    verdict: str
    message: str


class Trial:
    def __init__(self, commit: Commit, stage: str, tree: Files, folder: Path) -> None:
        self._commit, self._tree, self._folder = commit, tree, folder
        *self._earlier, self._last = commit.labs_until(stage)
        commit.write(folder, tree)

    def try_handout(self) -> None:
        """Every test must fail on the skeleton, and pass with the reference solution."""
        lab = self._last[0]
        say("building the students' tree (the first build takes a few minutes)")
        runs = self._expect_failures("the skeleton")
        say(f"on the skeleton, {len(runs)} of {len(runs)} runs of {len({run['test'] for run in runs})} tests "
            "fail as they should")
        self._search_build()
        if self._earlier:
            self._solve(self._earlier)
            runs = self._expect_failures(f"the skeleton of lab {lab.name}", lab.name)
            say(f"with the labs before it solved, {len(runs)} runs of lab {lab.name} fail as they should")
        self._solve([(lab, lab.stages[-1]) if lab.is_one_source() else self._last])
        say("building it with the reference solution in it")
        count = self._expect_passes("the reference solution", "--seeds", "5")
        say(f"with the reference solution in it, {count} of {count} runs pass")
        self._expect_passes("the reference solution", "--isolated", "--seeds", "1")
        say("isolated, it passes as well")

    def try_solution(self, labs: list[tuple[Lab, str]]) -> None:
        say("building the students' tree with the solution in it")
        self._solve(labs)
        count = self._expect_passes("the solution", self._last[0].name, "--seeds", "5")
        say(f"with the solution in it, {count} of {count} runs pass")

    def _solve(self, labs: list[tuple[Lab, str]]) -> None:
        for lab, stage in labs:
            for path in skeleton_of(lab, stage):
                (self._folder / path).unlink(missing_ok=True)
            write_files(self._folder, solution_of(lab, stage))

    def _expect_failures(self, what: str, *names: str) -> list[Run]:
        runs = self._test(what, *names, "--seeds", "2")
        _refuse(f"on {what}, each run must fail with a verdict that blames the missing work; these do not:",
                [_line_of(run) for run in runs if run["verdict"] not in _MISSING_WORK or not run["message"]])
        return runs

    def _expect_passes(self, what: str, *words: str) -> int:
        runs = self._test(what, *words)
        _refuse(f"{what} must pass every run; these failed:",
                [_line_of(run) for run in runs if run["verdict"] != "pass"])
        return len(runs)

    def _test(self, what: str, *words: str) -> list[Run]:
        # Students build with the defaults, so the caller's settings must not apply.
        environment = {name: value for name, value in os.environ.items()
                       if name not in ("LAB_PRESET", "RAFTLAB_ROOT", "RAFTLAB_BUILD")}
        if shutil.which("ccache"):  # most of a handout does not change between releases
            environment["CMAKE_CXX_COMPILER_LAUNCHER"] = "ccache"
            environment.setdefault("CCACHE_DIR", str(self._commit.root / "build/ccache"))
        results = self._folder / "build/results.json"
        results.unlink(missing_ok=True)
        code, output = run_with_progress(f"building and testing {what}", ["./lab", "test", "--json", results, *words],
                                         self._folder, environment)
        log = output.splitlines() or ["(none)"]
        if code not in (0, 1) or not results.exists():
            _refuse(f"the students' tree with {what} cannot be built and run; the end of its output:", log)
        log += (self._folder / "build/release/configure.log").read_text(errors="replace").splitlines()
        _refuse(f"the students' tree with {what} does not build without warnings:",
                [line for line in log if re.search("warning:|CMake (Deprecation )?Warning", line, re.IGNORECASE)])
        runs: list[Run] = json.loads(results.read_bytes())["runs"]
        return runs

    def _search_build(self) -> None:
        """The built files must not reveal more than the handout."""
        secrets = secret_strings(self._commit, self._tree)
        built = [path for path in (self._folder / "build/release").rglob("*")
                 if path.is_file() and (path.suffix in (".a", ".o") or os.access(path, os.X_OK))]
        found = subprocess.run(["grep", "-aoHFf", "-", *built], input="\n".join(secrets), stdout=subprocess.PIPE,
                               text=True, env=os.environ | {"LC_ALL": "C"}, check=False)
        if found.returncode > 1:  # 1 means that nothing was found
            raise UsageError("cannot search the build of the students' tree for secrets; see grep's message above.")
        _refuse("the build of the students' tree holds strings of the solution or of hidden tests:",
                found.stdout.splitlines())


def _line_of(run: Run) -> str:
    return f"{run['test']}, seed {run['seed']}: {run['verdict']}: {run['message']}"


def _refuse(sentence: str, lines: list[str]) -> None:
    if lines:
        raise UsageError("\n".join([sentence, *lines[-40:]]))
