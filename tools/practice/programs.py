# Part of Raftlab, under the MIT License (see LICENSE).
"""Builds the programs of a tree, and runs tests with them."""

import json
import os
import re
import subprocess
import tempfile
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from handout.files import read_text
from handout.labs import Lab
from handout.usage_error import UsageError, run_with_progress
from tools.launcher.request import with_fields
from tools.launcher.stale_builds import compiler_of_package
from tools.practice.recording import Recording

Json = dict[str, Any]


class NoBuild(Exception):
    """A solution does not build. The text is the grader's."""


@dataclass(frozen=True)
class Tester:
    """A lab's tests on one solution. tests/harness/run_record.h has the fields of its answers."""

    program: str
    arguments: list[str]  # they name the solution
    tests: list[Json] = field(default_factory=list)  # only of a submission: the tests of its stage
    seeds: list[int] = field(default_factory=list)  # the same: the first seeds of the course key

    def ask(self, *words: str, lines: Iterable[Json] = ()) -> list[Json]:
        done = subprocess.run([self.program, *words, *self.arguments], capture_output=True, check=False,
                              input="".join(json.dumps(line) + "\n" for line in lines).encode())
        if done.returncode != 0:
            raise UsageError(f"{self.program} has failed: {done.stderr.decode(errors='replace').strip()[-300:]}")
        return [json.loads(line.decode(errors="replace")) for line in done.stdout.splitlines()]

    def run(self, jobs: Iterable[tuple[str, int]]) -> list[Json]:
        """Runs these tests with these seeds, in this order."""
        lines = [{"id": at, "test": test, "seed": seed, "strategy": "mix", "log": False} for at, (test, seed) in enumerate(jobs)]
        return [answer["run"] for answer in self.ask("--worker", "--jobs", "1", lines=lines)]

    def record(self, test: str, seed: int, *words: str) -> Recording | None:
        """Returns None if the run has left no recording."""
        with tempfile.NamedTemporaryFile("r", suffix=".html", encoding="utf-8") as page:
            subprocess.run([self.program, "--replay", test, "--seed", str(seed), "--html", page.name, *words, *self.arguments],
                           stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL, check=False)
            try:
                return Recording(page.read())
            except ValueError:
                return None


class Programs:
    def __init__(self, lab: Lab) -> None:
        self.lab = lab
        self.build = build_of(lab.root)
        self._staff = self.build / "grading/raftlab_staff"
        self._environment = os.environ | {"RAFTLAB_ROOT": str(lab.root), "RAFTLAB_BUILD": str(self.build),
                                          **with_fields(labs=[lab.folder])}

    def make(self, *kinds: str) -> None:
        """Builds the lab's programs of these kinds, such as "judge". The lock is that of ./lab."""
        if not self.build.is_dir():
            self.build.parent.mkdir(parents=True, exist_ok=True)
            self._run_build("cmake", "--preset", self.build.name)
        if (self.build / "build.ninja").exists():  # an installed tree has its programs already
            self._run_build("cmake", "--build", str(self.build), "--target", "raftlab_staff", "node_host",
                            *(f"{self.lab.folder}_{kind}" for kind in ("tests", "server", *kinds)))

    def compiler(self) -> list[str]:
        """Returns the command that compiles a file of the lab, with warnings."""
        if compiler := compiler_of_package(self.build):  # an installed tree
            return [compiler, "-std=c++20", "-O1", "-Wall", "-Wextra", "-Wno-missing-field-initializers",
                    f"-I{self.lab.root}", f"-I{self.lab.home}"]
        compiler = re.findall(r"^CMAKE_CXX_COMPILER:\w+=(.*)", read_text(self.build / "CMakeCache.txt"), re.MULTILINE)[0]
        return [compiler, f"@{self.build}/{self.lab.folder}/compiler_options.txt"]

    def reference(self) -> Tester:
        return self._loaded(str(self.build / self.lab.folder / f"lib{self.lab.folder}_server.so"))

    def known_bug(self, name: str) -> Tester:
        done = subprocess.run([self._staff, "mutants", "--build-only", name], env=self._environment, cwd=self.lab.root,
                              capture_output=True, text=True, check=False)
        if done.returncode != 0:
            raise UsageError(f"the known bug {name} cannot be built; ./lab mutants {name} --quick shows why.")
        return self._loaded(done.stdout.splitlines()[-1])

    @contextmanager
    def submission(self, folder: Path, stage: str, *words: str) -> Iterator[Tester]:
        """Its code is built and run only in the sandbox (grading/commands/lend_command.h). Raises NoBuild."""
        with tempfile.TemporaryFile() as said, subprocess.Popen(
                [self._staff, "lend-judge", folder.absolute(), stage, *words], env=self._environment,
                stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=said) as lender:
            if lender.stdout and (line := lender.stdout.readline()):
                loan = json.loads(line)
                yield Tester(loan["judge"], loan["arguments"], loan["tests"], loan["seeds"])
                return
            code = lender.wait()
            said.seek(0)
            before, _, complaint = said.read().decode(errors="replace").strip().partition("lab: ")  # it follows the progress
            raise (NoBuild if code == 1 else UsageError)(complaint or before)

    def _loaded(self, library: str) -> Tester:
        return Tester(str(self.build / "grading" / f"{self.lab.folder}_tests_loaded"), ["--server", library])

    def _run_build(self, *command: str) -> None:
        code, output = run_with_progress(f"building the programs of lab {self.lab.name}",
                                         ["flock", self.build.parent / f".lock-{self.build.name}", *command], self.lab.root)
        if code != 0:
            raise UsageError(f"the programs of lab {self.lab.name} cannot be built:\n{output[-2000:]}")


def build_of(root: Path) -> Path:
    """./lab names the build of its own tree."""
    is_ours = "RAFTLAB_BUILD" in os.environ and Path(os.environ.get("RAFTLAB_ROOT", "/")).resolve() == root.resolve()
    return Path(os.environ["RAFTLAB_BUILD"]) if is_ours else root / "build/release"
