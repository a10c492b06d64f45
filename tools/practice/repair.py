# Part of Raftlab, under the MIT License (see LICENSE).
"""`./lab repair`: gives each student the solution of a stage with one known bug."""

import csv
import io
import os
import re
import shlex
import shutil
import subprocess
import tempfile
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

from grading.known_bugs.edits import Misfit, apply_edits, parse_edits
from handout.commit import LONG_AGO, Commit
from handout.cxx import declarations_of, tokens_of
from handout.files import CXX_SUFFIXES, Files, read_text, write_files
from handout.labs import Lab, load_labs
from handout.output_folder import OutputFolder
from handout.release import solution_with_readme
from handout.usage_error import Misuse, UsageError, Progress, say
from tools.practice.material import Bug, bugs_of, draw, shuffled
from tools.practice.programs import NoBuild, Programs
from tools.practice.students import Grades

_CLASSES = ("safety", "durability", "liveness", "contract")
_VERDICTS = ("safety", "linearizability", "liveness", "contract")  # a crash would name the bug's line
_MOST_LINES = 3  # that an edit removes, and that it adds
_STUDENTS_SEEDS = [1, 2, 3]
MARK = "// Raftlab repair exercise\n"  # so the grader reports no copy (grading/reference_copies.cc)


@dataclass(frozen=True)
class Copy:
    bug: Bug
    files: Files
    test: str  # it fails with the first seeds of the course key
    rule: str


class Workshop:
    def __init__(self, lab: Lab, stage: str, key_file: Path, options: list[str]) -> None:
        self._lab, self._stage, self._options = lab, stage, [*options, "--key", str(key_file.absolute())]
        self._programs = Programs(lab)
        self._solution = solution_with_readme(load_labs(lab.root), stage)
        self._solution["README.md"] = read_text(Path(__file__).with_name("repair_README.md")).format(
            stage=stage, lab=lab.folder, folders=" ".join(self._folders()),
            copies=" ".join(f"repair-{stage}/{folder}" for folder in self._folders()))
        self._own = {path: text for path, text in self._solution.items() if lab.is_solution(path)}
        self._formatter = shutil.which("clang-format-14") or shutil.which("clang-format") or ""
        if not self._formatter:
            raise UsageError("./lab repair needs clang-format, so that formatting does not reveal the bug: apt-get install clang-format.")
        self._plain: dict[tuple[str, str], str] = {}
        self._usual: dict[str, set[str]] = {}  # the warnings of each source without a bug

    def copies(self, bugs: list[Bug]) -> Iterator[Copy]:
        """Yields the bugs that fit the stage's solution, and that both the student's tests and the grading notice."""
        self._programs.make("judge")
        for bug in bugs:
            files = self._with(bug)
            if files is None or not self._compiles_quietly(files):
                continue
            with tempfile.TemporaryDirectory() as scratch:
                write_files(Path(scratch) / "of/copy", files)
                try:
                    with self._programs.submission(Path(scratch) / "of/copy", self._stage, *self._options) as tester:
                        tests = [test["name"] for test in tester.tests if test["name"] in bug.witness and test["points"] > 0 and not test["hidden"]]
                        runs = tester.run((test, seed) for test in tests for seed in tester.seeds + _STUDENTS_SEEDS)
                except NoBuild:
                    continue
            if runs and all(run["verdict"] in _VERDICTS and not run["place"] for run in runs):
                yield Copy(bug, files, runs[0]["test"], runs[0]["rule"]["id"])

    def _folders(self) -> list[str]:
        return list(dict.fromkeys(path.split("/")[0] for path in self._solution if "/" in path))

    def _with(self, bug: Bug) -> Files | None:
        try:
            edits = parse_edits(bug.edits)
            changed = apply_edits(self._own, edits)
        except Misfit:
            return None
        signs = "".join(sign for edit in edits for sign, _ in edit.lines)
        if any(edit.place != "In" for edit in edits) or max(signs.count("-"), signs.count("+")) > _MOST_LINES:
            return None
        return self._solution | {path: self._unmarked(path, text) for path, text in changed.items()}

    def _unmarked(self, path: str, text: str) -> str:
        """Treats each file alike. A comment or a gap in a function would show where a line is missing."""
        if (path, text) not in self._plain:
            self._plain[path, text] = subprocess.run([self._formatter, f"--assume-filename={path}"], cwd=self._lab.root, check=True,
                                                     input=MARK + without_inner_comments(text),
                                                     capture_output=True, encoding="utf-8").stdout
        return self._plain[path, text]

    def _compiles_quietly(self, files: Files) -> bool:
        """A new warning, such as one about an unused parameter, would point at the bug."""
        changed = [path for path in self._own if files[path] != self._unmarked(path, self._own[path])]
        sources = [path for path in self._own if path.endswith(".cc") and (path in changed or any(not it.endswith(".cc") for it in changed))]
        for source in sources:
            complaints = self._complaints(files, source)
            if complaints and source not in self._usual:
                self._usual[source] = self._complaints(self._solution, source)
            if not complaints <= self._usual.get(source, set()):
                return False
        return bool(changed)

    def _complaints(self, files: Files, source: str) -> set[str]:
        """Returns the compiler's warnings and errors, without their places."""
        with tempfile.TemporaryDirectory() as scratch:
            write_files(Path(scratch), {path: text for path, text in files.items() if path.endswith(CXX_SUFFIXES)})
            done = subprocess.run([*self._programs.compiler(), "-iquote", scratch, "-S", f"{scratch}/{source}", "-o", f"{scratch}/out.s"],
                                  env=os.environ | {"LC_ALL": "C"}, capture_output=True, text=True, errors="replace", check=False)
        return set(re.findall(r"\b(?:warning|error): .*", done.stderr))


def without_inner_comments(text: str) -> str:
    """Removes the comments and the empty lines in the bodies of functions."""
    bodies = {(found.body.begin, found.end) for found in declarations_of(text) if found.is_function and found.body}
    for begin, end in sorted(bodies, reverse=True):
        body, kept, last = text[begin:end], "", 0
        for token in tokens_of(body):
            gap = body[last:token.begin]
            kept += ("\n" if "\n" in gap else " " if gap else "") + token.text
            last = token.end
        text = text[:begin] + kept + text[end:]
    return text


def repair(lab: Lab, stage: str, grades: Grades, key_file: Path, out: Path, count: int, hard: int, options: list[str]) -> None:
    key = grades.key(key_file).hex()
    commit = Commit(lab.root, "a handout for repair")
    bugs = [bug for bug in bugs_of(lab, stage) if bug.hard == hard and bug.header.get("Class") in _CLASSES]
    found = Workshop(lab, stage, key_file, options).copies(shuffled(bugs, key, stage))
    copies = []
    with Progress(f"finding known bugs of {stage} that the seeds of the course key notice", min(count, len(grades.students))) as progress:
        for progress.done, copy in zip(range(1, progress.total + 1), found):
            copies.append(copy)
    if not copies:
        raise Misuse(f"no known bug of {stage} with --hard {hard} is small, and certain to be noticed; try another --hard.")
    files = {}
    table = io.StringIO()
    rows = csv.writer(table)
    rows.writerow(["student", "name", "file", "bug", "mistake", "test", "rule"])
    for student in grades.students:
        copy = max(copies, key=lambda it: draw(2**64, key, stage, student.id, it.bug.name))
        archive = f"students/{student.id}.tar.gz"
        files[archive] = commit.tar_gz({f"repair-{stage}/{path}": text for path, text in copy.files.items()}, LONG_AGO)
        cells = [student.id, student.name, archive, copy.bug.name, copy.bug.header["Title"], copy.test, copy.rule]
        rows.writerow(["'" + cell if cell.lstrip().startswith(("=", "+", "-", "@")) else cell for cell in cells])  # no formula
    files["bugs.csv"] = table.getvalue().encode("utf-8-sig", "replace")
    OutputFolder(out).write(files, private=True)
    say(f"wrote an archive for each student into {out}/students/ (students: {len(grades.students)}; bugs to draw from: {len(copies)}).")
    say(f"{out}/bugs.csv says who has which bug. Grade the repairs in a folder of their own:\n"
        f"  ./lab grade SUBMISSIONS --stages {stage} --key {shlex.quote(str(key_file))} --out {shlex.quote(str(out / 'grades'))}")
    say("a copy without a repair may fail only one test, so count only the full score as a repair.")
