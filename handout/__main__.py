# Part of Raftlab, under the MIT License (see LICENSE).
"""python3 -m handout solution|skeleton STAGE FOLDER"""

import argparse
import sys
from pathlib import Path

from handout.cut import skeleton_of, solution_of
from handout.labs import lab_of, load_labs
from handout.problem import Problem


def main() -> None:
    parser = argparse.ArgumentParser(prog="python3 -m handout")
    parser.add_argument("kind", choices=["solution", "skeleton"])
    parser.add_argument("--bare", action="store_true")
    parser.add_argument("stage")
    parser.add_argument("folder", type=Path)
    args = parser.parse_args()
    lab = lab_of(args.stage, load_labs())
    files = solution_of(lab, args.stage) if args.kind == "solution" else skeleton_of(lab, args.stage, args.bare)
    for path, text in files.items():
        (args.folder / path).parent.mkdir(parents=True, exist_ok=True)
        (args.folder / path).write_text(text, encoding="utf-8")


if __name__ == "__main__":
    try:
        main()
    except Problem as problem:
        sys.exit(str(problem))
