# Part of Raftlab, under the MIT License (see LICENSE).
"""Makes what students receive. docs/handouts.md explains it. Exit codes are those of ./lab."""

import argparse
import os
import sys
from pathlib import Path

from handout.agreement import interface_differences, traces_of_later_stages
from handout.autograder import make_autograder
from handout.commit import Commit
from handout.cut import skeleton_of, solution_of
from handout.files import write_files
from handout.labs import ROOT, lab_of, load_labs, stages_of
from handout.problem import FAILED, Problem, exit_on_problem
from handout.release import solution_with_readme
from handout.tree import Edition, tree_of


def write_skeleton(stage: str, folder: Path, bare: bool) -> None:
    write_files(folder, skeleton_of(lab_of(stage, load_labs()), stage, bare))


def write_solution(stage: str, folder: Path, as_released: bool) -> None:
    labs = load_labs()
    write_files(folder, solution_with_readme(labs, stage) if as_released else solution_of(lab_of(stage, labs), stage))


def write_tree(root: Path, stage: str, folder: Path, skeleton: str | None, without_explain: bool) -> None:
    commit = Commit(root.resolve())
    commit.write(folder, tree_of(commit, Edition(stage, skeleton or "guided", not without_explain)))


def release(stage: str, **options: Path | str | bool | None) -> None:
    """Continues as the program of `./lab release`, which also adds the exercises."""
    words = [f"--{name.replace('_', '-')}" + ("" if value is True else f"={value}") for name, value in options.items() if value]
    os.execve(sys.executable, [sys.executable, "-BPm", "tools.publish.release", stage, *words], os.environ | {"PYTHONPATH": str(ROOT)})


def check(stages: list[str]) -> None:
    labs = load_labs()
    problems: list[str] = []
    for stage in stages or stages_of(labs):
        lab = lab_of(stage, labs)
        try:
            if not lab.is_one_source():
                problems += [*interface_differences(lab, stage), *traces_of_later_stages(lab, stage)]
        except Problem as problem:
            problems += problem.args
    if problems:
        raise Problem(*dict.fromkeys(problems))


def make_parser() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(prog="python3 -m handout", description=__doc__)
    commands = parser.add_subparsers(required=True, metavar="COMMAND")
    table = [
        ("skeleton", write_skeleton, "--bare stage folder", "write the skeleton of a stage"),
        ("solution", write_solution, "--as-released stage folder", "write the solution of a stage"),
        ("check", check, "stages...", "compare skeleton and solution, and look for traces of later stages"),
        ("tree", write_tree, "--skeleton --without-explain root stage folder", "write the students' tree, unchecked"),
        ("release", release,
         "--course --update --previous --skeleton --solution --no-verify --without-explain stage out", "see ./lab release"),
        ("autograder", lambda **order: make_autograder(ROOT, **order),
         "--course stages seeds minutes visibility key out", "see ./lab gradescope"),
    ]
    for name, action, words, about in table:
        command = commands.add_parser(name, help=about)
        command.set_defaults(action=action)
        for word in words.split():
            if word in ("root", "folder", "key", "out", "--previous", "--course"):
                command.add_argument(word, type=Path)
            elif word == "--skeleton":
                command.add_argument(word, choices=["guided", "bare"])
            elif word.startswith("--"):
                command.add_argument(word, action="store_true")
            elif word.endswith("..."):
                command.add_argument(word.rstrip("."), nargs="*")
            else:
                command.add_argument(word)
    return parser


def main() -> None:
    arguments = vars(make_parser().parse_args())
    with exit_on_problem(FAILED):
        arguments.pop("action")(**arguments)


if __name__ == "__main__":
    main()
