# Part of Raftlab, under the MIT License (see LICENSE).
"""stage_skeletons.py TREE KIND STAGE...: prints the skeleton of each stage as JSON (grading/skeletons.h).

KIND is "guided" or "bare".
"""

import contextlib
import json
import sys
from pathlib import Path

from handout.cut import skeleton_of
from handout.files import Files
from handout.labs import Lab, lab_of, load_labs
from handout.usage_error import UsageError


def given_until(stage: str, labs: list[Lab], bare: bool) -> Files:
    """Returns the skeleton of the stage's lab, and those of the other labs that it needs."""
    lab = lab_of(stage, labs)
    needs = {need for name in lab.stages[:lab.stages.index(stage) + 1] for need in lab.needs_of(name)}
    files: Files = {}
    for other in labs:
        needed = [name for name in other.stages if name in needs or name == stage]
        if needed:
            files |= skeleton_of(other, needed[-1], bare)
    return files


def main() -> None:
    tree, kind, *stages = sys.argv[1:]
    labs, skeletons = load_labs(Path(tree)), {}
    for stage in stages:
        # Stored grades may have a stage that this tree lacks.
        with contextlib.suppress(UsageError, FileNotFoundError):
            skeletons[stage] = given_until(stage, labs, kind == "bare")
    sys.stdout.buffer.write(json.dumps(skeletons, ensure_ascii=False).encode(errors="replace"))


if __name__ == "__main__":
    main()
