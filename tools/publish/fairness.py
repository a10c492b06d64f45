# Part of Raftlab, under the MIT License (see LICENSE).
"""`./lab course --fair`: runs a course's own tests on our correct designs, the variants of docs/known-bugs.md.

`./lab mutants` needs a build of the whole framework. Here each design is compiled once, and linked like the reference.
"""

import os
import re
from dataclasses import dataclass
from pathlib import Path

from grading.known_bugs.solutions import mutants_of, solution_of
from handout.course.entries import nearest
from handout.course.linking import Archives, Linker
from handout.course.load import load_course
from handout.course.model import Course
from handout.course.runs import USUAL_SEEDS, Run, run_tests
from handout.course.site import locked_folder, make_site
from handout.course.tests import Test
from handout.files import SOURCE_SUFFIXES, Files, read_text, write_changed
from handout.labs import Lab
from handout.usage_error import FAILED, UsageError, counted, say
from tools.launcher.call import Call

_MOST_SEEDS = 10_000
_DRAW = "RAFTLAB_DRAW"  # tests/harness/design_choice.h


@dataclass(frozen=True)
class Design:
    name: str
    lab: Lab
    stages: list[str]  # those that it solves
    files: Files  # empty for the reference, which is linked already

    @property
    def program(self) -> str:
        return f"{self.lab.folder}_on_{self.name}" if self.files else f"{self.lab.folder}_tests"

    @property
    def follows_limits(self) -> bool:
        """`course` checks the reference against the course's limits, and the designs full_budgets* read them."""
        return not self.files or self.name.startswith("full_budgets")

    @property
    def is_seeded(self) -> bool:
        return f"{self.lab.folder}/design_choices.h" in self.files


def try_designs(call: Call) -> int:
    seeds = call.line.number("--seeds", USUAL_SEEDS, most=_MOST_SEEDS)
    course = load_course(Path(call.line.value("FOLDER")))
    tests = _chosen_tests(course, call.line.values.get("TESTS", []))
    labs = [lab for lab in course.labs if any(test.stage in lab.stages for test in tests)]
    designs = [design for lab in labs for design in _designs_of(lab) if any(it.stage in design.stages for it in tests)]
    programs = _build(course, labs, designs)
    runs = [_runs_of(design, course, programs, tests, seeds) for design in counted("trying the designs", designs)]
    verdicts = [_report(test, list(zip(designs, runs))) for test in tests]
    return 0 if all(verdicts) else FAILED


def _chosen_tests(course: Course, words: list[str]) -> list[Test]:
    for lab in course.own_labs:
        say(f"we have no designs of your lab {lab.folder}/, so its tests are left out.")
    ours = [stage for lab in course.labs if lab not in course.own_labs for stage in lab.stages]
    tests = [test for test in course.tests if test.path in course.files and test.stage in ours]
    if not tests:
        raise UsageError("the course has no test of its own for one of our labs, so there is nothing to try.")

    def is_named(test: Test, word: str) -> bool:
        return word.lower() in (test.name.lower(), test.name.partition(".")[2].lower(), test.stage.lower())

    for word in words:
        if not any(is_named(test, word) for test in tests):
            raise UsageError(f"the course has no test {word}; the nearest is {nearest(word, [it.name for it in tests])}.")
    return [test for test in tests if not words or any(is_named(test, word) for word in words)]


def _designs_of(lab: Lab) -> list[Design]:
    reference = lab.reference()
    variants = [Design(path.stem, lab, _stages_of(path, lab), solution_of(path, lab, reference).files)
                for path in mutants_of(lab) if path.parent.name == "variants"]
    return [Design("reference", lab, lab.stages, {}), *variants]


def _stages_of(variant: Path, lab: Lab) -> list[str]:
    """A variant solves all stages, unless its header or that of the variant below it names a last one."""
    header = read_text(variant / "about.txt" if variant.is_dir() else variant)
    if last := re.search(r"^Last stage: *(\w+)", header, re.MULTILINE):
        return lab.stages[:lab.stages.index(last[1]) + 1]
    below = re.search(r"^Builds on: *(\S+)", header, re.MULTILINE)
    paths = [path for path in mutants_of(lab) if below and path.stem == below[1]]
    return _stages_of(paths[0], lab) if paths else lab.stages


def _build(course: Course, labs: list[Lab], designs: list[Design]) -> Path:
    """Returns the folder with the programs of the designs."""
    build = Path(os.environ["RAFTLAB_BUILD"])
    archives = Archives.of_build(build)
    if archives is None:
        raise UsageError("--fair needs the usual build, so leave out --preset.")
    folders = [lab.folder for lab in labs]
    tree = make_site(course, build, folders, with_programs=False).root
    variants = [design for design in designs if design.files]
    with locked_folder(course.root, build):
        linker = Linker(course, archives, tree)
        linker.link_tests(folders)
        below = [lab for lab in course.labs if any(lab.folder in above.builds_on for above in labs)]
        rules = [_solution_rule(f"{lab.folder}_below", tree, _sources_below(lab, tree)) for lab in below]
        rules += [_design_rules(design, tree, linker.folder / "designs" / design.program) for design in variants]
        linker.link_designs("".join(rules), [design.program for design in variants])
    return linker.folder


def _sources_below(lab: Lab, tree: Path) -> list[Path]:
    """Only the lab on top boots the servers."""
    return [tree / path for path in lab.reference() | lab.given_files() if path != f"{lab.folder}/program.cc"]


def _design_rules(design: Design, tree: Path, folder: Path) -> str:
    write_changed(folder, design.files)
    files = [*(folder / path for path in design.files), *(tree / path for path in design.lab.given_files())]
    solutions = [f"{design.program}_code", *(f"{lab}_below" for lab in design.lab.builds_on)]
    return (_solution_rule(solutions[0], folder, files)
            + f"add_design({design.program} {design.lab.folder} {' '.join(solutions)})\n")


def _solution_rule(name: str, folder: Path, files: list[Path]) -> str:
    sources = " ".join(f"[=[{path}]=]" for path in files if path.suffix in SOURCE_SUFFIXES)
    return f"add_solution({name} [=[{folder}]=] {sources})\n"


def _runs_of(design: Design, course: Course, programs: Path, tests: list[Test], seeds: int) -> list[Run]:
    """Leaves out each run in which the design exceeds a limit that the course has changed: it is not correct there."""
    program, names = programs / design.program, [test.name for test in tests if test.stage in design.stages]
    if design.is_seeded:  # it is another design with each draw, so each of its seeds has a draw of its own
        runs = [run for seed in range(1, seeds + 1)
                for run in run_tests(course, program, names, [seed], {_DRAW: str(seed)})]
    else:
        runs = run_tests(course, program, names, range(1, seeds + 1))
    return [run for run in runs if design.follows_limits or run.rule not in course.limits]


def _report(test: Test, results: list[tuple[Design, list[Run]]]) -> bool:
    """Prints the result of one test, and returns whether each design would get its points."""
    tried = [(design, own) for design, runs in results if (own := [run for run in runs if run.test == test.name])]
    lines, is_fair = [], True
    for design, runs in tried:
        skipped = [run for run in runs if run.verdict == "skip"]
        failed = [run for run in runs if run.verdict not in ("pass", "skip")]
        lines += [f"  {design.name} {what} with {len(bad)} of {len(runs)} seeds; seed {bad[0].seed}: {bad[0].message}"
                  for what, bad in (("fails", failed), ("does not fit", skipped)) if bad]
        is_fair &= not failed and 2 * len(skipped) <= len(runs)  # as in docs/points.md
    if not lines:
        print(f"{test.name}: all {len(tried)} designs pass.")
    else:
        print(f"{test.name}: {'each design earns its points' if is_fair else 'NOT FAIR'}.", *lines, sep="\n")
    return is_fair
