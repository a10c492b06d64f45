# Part of Raftlab, under the MIT License (see LICENSE).
"""Without a course, `next` takes the stages in the order of their names, which leads from the core into electives."""

from handout.labs import load_labs, stages_of
from tools.install.folder.record import RAFTLAB


def note_on_electives(stage: str) -> str:
    """Returns a sentence if the stage after this one is an elective and the core goes on elsewhere; otherwise ""."""
    labs = load_labs()
    stages, core = stages_of(labs), [name for lab in labs for name in lab.core]
    later = stages[stages.index(stage) + 1:]
    following = next((name for name in later if name in core), "")
    if not following or following == later[0]:
        return ""
    return f"The next stage, {later[0]}, is an elective. `{RAFTLAB} next {following}` follows the core."
