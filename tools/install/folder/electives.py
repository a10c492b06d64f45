# Part of Raftlab, under the MIT License (see LICENSE).
"""Without a course, `next` takes the stages in the order of their names, which leads from the core into electives."""

from handout.labs import lab_of, load_labs, stages_of
from tools.install.folder.record import RAFTLAB, Record

_FIRST_OF_RAFT = "2A"  # lab 1 is a warm-up, which nobody needs after another lab


def note_on_electives(stage: str) -> str:
    """Returns a sentence if the stage after this one is an elective and the core goes on elsewhere; otherwise ""."""
    labs = load_labs()
    stages, core = stages_of(labs), [name for lab in labs for name in lab.core]
    later = stages[stages.index(stage) + 1:]
    following = next((name for name in later if name in core), "")
    if not following or following == later[0]:
        return ""
    return f"The next stage, {later[0]}, is an elective. `{RAFTLAB} next {following}` follows the core."


def advice_after(record: Record) -> str:
    """Returns the sentence that says how to go on, once the folder's current stage is finished."""
    labs = load_labs()
    lab, stages = lab_of(record.stage, labs), stages_of(labs)
    later = stages[stages.index(record.stage) + 1:]
    core = [name for each in labs for name in each.core]
    if record.stage in core:
        choices = [name for name in later if name in core]
    else:  # an elective lab is finished first, and then the core goes on where the folder has left it
        choices = [name for name in later if name in lab.stages]
        choices += [name for each in labs for name in each.core
                    if name >= _FIRST_OF_RAFT and name > record.labs.get(each.folder, "")]
    following = next(iter(choices + later), None)
    if following is None:
        return f"{record.stage} is the last stage. `{RAFTLAB} start` lists all stages."
    is_end_of_core = record.stage in core and following not in core
    command = "./lab next" if [following] == later[:1] else f"./lab next {following}"
    return (f"Next: `{command}` adds {following} ({lab_of(following, labs).title(following)})."
            + (" The core ends here, and all later stages are electives." if is_end_of_core else ""))
