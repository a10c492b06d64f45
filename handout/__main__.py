# Part of Raftlab, under the MIT License (see LICENSE).
"""Makes what students receive. docs/handouts.md explains it. Exit codes are those of ./lab."""

import argparse
from pathlib import Path

from handout.agreement import interface_differences, traces_of_later_stages
from handout.autograder import make_autograder
from handout.commit import Commit
from handout.cut import skeleton_of, solution_of
from handout.files import write_files
from handout.labs import ROOT, lab_of, load_labs, stages_of
from handout.tree import Edition, tree_of
from handout.usage_error import FAILED, UsageError, exit_on_problem


def write_skeleton(stage: str, folder: Path, bare: bool) -> None:
    write_files(folder, skeleton_of(lab_of(stage, load_labs()), stage, bare))


def write_solution(stage: str, folder: Path) -> None:
    write_files(folder, solution_of(lab_of(stage, load_labs()), stage))


def write_tree(root: Path, stage: str, folder: Path, skeleton: str | None, without_explain: bool) -> None:
    commit = Commit(root.resolve())
    commit.write(folder, tree_of(commit, Edition(stage, skeleton or "guided", not without_explain)))


def check(stages: list[str]) -> None:
    labs = load_labs()
    problems: list[str] = []
    for stage in stages or stages_of(labs):
        lab = lab_of(stage, labs)
        try:
            if not lab.is_one_source():
                problems += [*interface_differences(lab, stage), *traces_of_later_stages(lab, stage)]
        except UsageError as problem:
            problems += problem.args
    if problems:
        raise UsageError(*dict.fromkeys(problems))


def make_parser() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(prog="python3 -m handout", description=__doc__)
    commands = parser.add_subparsers(required=True, metavar="COMMAND")
    table = [
        ("skeleton", write_skeleton, "--bare stage folder", "write the skeleton of a stage"),
        ("solution", write_solution, "stage folder", "write the solution of a stage"),
        ("check", check, "stages...", "compare skeleton and solution, and look for traces of later stages"),
        ("tree", write_tree, "--skeleton --without-explain root stage folder", "write the students' tree, unchecked"),
        ("autograder", lambda **order: make_autograder(ROOT, **order),
         "--course --default-name stages seeds minutes visibility key out", "see ./lab gradescope"),
    ]
    for name, action, words, about in table:
        command = commands.add_parser(name, help=about)
        command.set_defaults(action=action)
        for word in words.split():
            if word in ("root", "folder", "key", "out", "--course"):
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
