# Part of Raftlab, under the MIT License (see LICENSE).
"""The code with which a folder begins, besides the skeleton: that of another folder, or our solutions."""

from pathlib import Path

from handout.cut import skeleton_of
from handout.files import MANIFEST, Files, is_folder_guide, read_text
from handout.labs import Lab, lab_of, load_labs
from handout.own_files import files_below
from handout.own_tests import OwnTests
from handout.pieces import digests_of
from handout.step_solution import untagged_solution_of
from handout.update import RECEIPT, Receipt
from handout.usage_error import UsageError, say
from tools.install.folder.record import RAFTLAB_OUTSIDE, RECORD, Record, check_version, read_record
from tools.install.folder.solutions import our_labs

MOST_NAMES = 20  # of files in one sentence
# The page of each key tells students to reuse their code of these stages, although the lab builds without that code.
REUSED = {"4A": ["3B"], "5A": ["3B"], "PC": ["2D", "3B"]}


def labs_below(lab: Lab, stage: str, labs: list[Lab]) -> list[Lab]:
    """Returns the labs whose solutions the stage needs."""
    needed = set(lab.builds_on_in(stage)) - set(lab.given_only)
    return [below for below in labs if below.folder in needed]


def take_ours(lab: Lab, stage: str, record: Record) -> Files:
    """Returns our solutions of all that the stage builds on or reuses, and notes their stages in the record."""
    # A later stage of the lab may need more of a lab below, and the folder must be able to go on to it.
    needed = {name for needs in lab.needs.values() for name in needs}
    solved = [([name for name in below.stages if name in needed] or below.stages[-1:])[-1]
              for below in labs_below(lab, stage, load_labs())]
    solved += lab.stages[:lab.stages.index(stage)][-1:]
    if not solved:
        raise UsageError(f"{stage} builds on no other stage, so leave out --our-solutions.")
    labs = our_labs()
    files: Files = {}
    reused = [last for last in REUSED.get(stage, []) if last not in solved]
    lines = []
    for last in solved + reused:
        ours = lab_of(last, labs)
        files |= untagged_solution_of(ours, last)
        _note_stage(ours, last, record)
        stages = last if last == ours.stages[0] else f"{ours.stages[0]} to {last}"
        reason = f", which the page of {stage} tells you to reuse" if last in reused else ""
        lines.append(f"  {ours.folder}/: our solution of {stages}{reason}")
    say("\n".join(["--our-solutions copies this code:", *lines]))
    return files


def take_over(earlier: Path, lab: Lab, stage: str, record: Record, labs: list[Lab]) -> Files:
    """Returns the files of the needed labs in another folder, and notes their stages in the record."""
    if not earlier.is_dir():
        raise UsageError(f"--from {earlier} is not a folder. If it is an archive, unpack it first.")
    is_checkout = (earlier / "handout/skeletons").is_dir()  # its solution of the lab itself would spoil the task
    wanted = [each for each in [*labs_below(lab, stage, labs), lab]
              if each.folder not in record.labs and not (is_checkout and each == lab)]
    files: Files = {}
    for each in wanted:
        is_the_lab = earlier.resolve().name == each.folder and not (earlier / each.folder).is_dir()
        top = earlier.resolve().parent if is_the_lab else earlier
        found = {path: read_text(top / path) for path in each.own_files(top)}
        if found:
            _note_received(earlier, each, found, record)
            files |= found | _own_tests_in(earlier, each, labs)
            own = [path.removeprefix(f"{each.folder}/") for path in found]
            _name_the_rest(top / each.folder, [*own, *each.given, "lab.json"])
    if is_checkout and stage != lab.stages[0] and lab.folder not in record.labs:
        last = lab.stages[lab.stages.index(stage) - 1]
        say(f"--from takes none of our code for lab {lab.name} itself, because that is your task. To begin with our "
            f"{last}, make a new folder with `{RAFTLAB_OUTSIDE} start {stage} NEW --our-solutions`. "
            f"`{RAFTLAB_OUTSIDE} solution {last}` only shows it.")
    elif not files:
        say(f"--from {earlier} has no code that {stage} needs, so nothing was copied.")
    return files


def _own_tests_in(earlier: Path, lab: Lab, labs: list[Lab]) -> Files:
    """Returns the student's files in tests/, except those in the folders of other labs."""
    if not (earlier / RECORD).exists() and not (earlier / MANIFEST).exists():
        return {}
    others = [earlier / "tests" / other.folder for other in labs if other.folder != lab.folder]
    return {str(path.relative_to(earlier)): read_text(path) for path in OwnTests(earlier).all_files()
            if not any(map(path.is_relative_to, others))}


def _name_the_rest(place: Path, copied: list[str]) -> None:
    rest = sorted(path for path in files_below(place) if path not in copied and not is_folder_guide(place / path))
    if rest:
        names = ", ".join(rest[:MOST_NAMES])
        more = f" and {len(rest) - MOST_NAMES} more" if len(rest) > MOST_NAMES else ""
        say(f"these files of {place} are not part of a solution, and were not copied: {names}{more}.")


def _note_received(earlier: Path, lab: Lab, files: Files, record: Record) -> None:
    """Code without a record counts as a solution of the last stage that has brought one of its files."""
    if (earlier / RECORD).exists() and lab.folder in (other := read_record(earlier)).labs:
        check_version(other, may_be_older=True)
        stage, receipt = other.stages_of(lab)[-1], Receipt(kinds=other.kinds, digests=other.digests)
    elif (earlier / RECEIPT).exists():
        receipt = Receipt.read(earlier)
        stage = receipt.stage if receipt.stage in lab.stages else lab.stages[-1]
    else:
        stages = [lab.edited[path] for path in files if path in lab.edited]
        _note_stage(lab, max(stages, key=lab.stages.index, default=lab.stages[0]), record)
        return
    record.labs[lab.folder] = stage
    record.digests |= receipt.digests
    if lab.folder in receipt.kinds:
        record.kinds[lab.folder] = receipt.kinds[lab.folder]


def _note_stage(lab: Lab, stage: str, record: Record) -> None:
    """The folder then grows as if the student had written the code in it."""
    record.labs[lab.folder], record.kinds[lab.folder] = stage, record.skeleton
    record.digests |= digests_of(skeleton_of(lab, stage, bare=record.skeleton == "bare"))
