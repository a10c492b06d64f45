# Part of Raftlab, under the MIT License (see LICENSE).
"""Prints our solution of each named stage as JSON, and the code that its students may have before (grading/our_solutions.h)."""

import contextlib
import json
import sys

from handout.cut import skeleton_of, solution_of
from handout.labs import Lab, lab_of, load_labs
from handout.usage_error import UsageError


def code_of(lab: Lab, stage: str) -> dict[str, object]:
    place = lab.stages.index(stage)
    earlier = solution_of(lab, lab.stages[place - 1]) if place > 0 else {}
    files = solution_of(lab, stage)
    return {"files": files, "solution": "\n".join(files.values()), "all_stages": "\n".join(lab.reference().values()),
            "given": "\n".join([*skeleton_of(lab, stage).values(), *earlier.values()])}


def main() -> None:
    code = {}
    for stage in sys.argv[1:]:
        # If a tree cannot make the solution, it cannot publish it. An autograder's tree has none.
        with contextlib.suppress(UsageError, FileNotFoundError):
            code[stage] = code_of(lab_of(stage, load_labs()), stage)
    sys.stdout.buffer.write(json.dumps(code, ensure_ascii=False).encode(errors="replace"))


if __name__ == "__main__":
    main()
