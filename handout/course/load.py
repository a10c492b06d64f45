# Part of Raftlab, under the MIT License (see LICENSE).
"""Reads a course's folder, and checks it against the labs. This needs neither a build nor git."""

from dataclasses import replace
from pathlib import Path

from handout.assignments import key_of
from handout.course.disk import is_there
from handout.course.entries import Mistake, nearest
from handout.course.folder import own_files, own_labs, own_tests
from handout.course.limits import with_limits
from handout.course.model import Course
from handout.course.record import Points, read_record
from handout.course.scenarios import sources_of_scenarios
from handout.course.settings import FILE, Settings, read_settings
from handout.course.taken_names import alias_of, with_aliases
from handout.course.tests import Test, declared_tests, our_sources, stage_of
from handout.files import Files, is_folder_guide
from handout.labs import ROOT, Lab, lab_of, load_labs, stages_of
from handout.layout import place_of
from handout.usage_error import UsageError

_LONGEST_KEY_PATH = 255  # bytes; the limit of Linux for one name


def folder_of(path: Path) -> Path:
    """`path` is the course's folder or its course.toml."""
    folder = path.parent if path.name == FILE else path
    if not is_there(folder / FILE):
        raise UsageError(f"{path} is not a course: name a folder with a file {FILE}; `./lab course --new` writes one.")
    return folder.resolve()


def load_course(path: Path, root: Path = ROOT, with_tests: bool = True) -> Course:
    """Raises a UsageError with one sentence about the first mistake.

    Without its tests and pages, a course is only good for counting stored grades.
    """
    folder = folder_of(path)
    try:
        settings = read_settings(folder / FILE)
        course = with_limits(_join(folder, root, settings, with_tests), settings.limits)
        if not with_tests:  # [points] and `dropped` apply only to declared tests
            return replace(course, declared=[Test(name, 0, "") for name in course.named])
        _check_tests(settings, course.declared, course.record or {})
        _check_each_stage_has_points(course)
    except Mistake as mistake:
        raise UsageError(f"{folder / FILE}: {mistake.sentence}") from mistake
    return course


def check_stage(course: Course, stage: str) -> None:
    """For a stage on the command line."""
    if stage not in course.stages:
        raise UsageError(f"the course has no stage {stage}; the nearest is {nearest(stage, course.stages)}, "
                         f"and all are {' '.join(course.stages)}.")


def _join(folder: Path, root: Path, settings: Settings, with_tests: bool) -> Course:
    ours = load_labs(root)
    labs = sorted(ours + own_labs(folder, root, ours), key=lambda lab: lab.name)
    _check_stages(settings, labs)
    record = read_record(folder) if with_tests else None
    files, declared, replaced, remarks = _join_tests(folder, root, labs, own_files(folder, labs, with_tests), record)
    own = [test for test in declared if test.path in files]
    idle = [lab for lab in labs if lab not in ours and lab.stages[0] not in settings.shares]
    places = tuple(f"{top}{lab.folder}/" for lab in idle for top in ("", "tests/", "handout/skeletons/"))
    places += tuple(f"handout/pages/{stage}{end}" for lab in idle for stage in lab.stages for end in ".-")
    return Course(folder=folder, root=root, name=settings.name, skeleton=settings.skeleton, shares=settings.shares,
                  released=_released(settings), points=settings.points, dropped=settings.dropped, counting=settings.counting,
                  absent=[stage for lab in labs for stage in lab.stages if stage not in settings.shares],
                  race_is_rule=settings.race_is_rule, schedule=settings.schedule, seeds=settings.seeds,
                  key=_key_of(settings, folder, files), replaced=replaced, remarks=remarks,
                  archives=settings.archives, raft=settings.raft,
                  labs=[lab for lab in labs if lab not in idle], declared=declared, record=record, limits={},
                  files={path: text for path, text in files.items() if not path.startswith(places)},
                  unused=[f"{lab.folder}/" for lab in idle] + [
                      test.name for test in own if test.stage not in settings.shares and not test.path.startswith(places)])


def _join_tests(folder: Path, root: Path, labs: list[Lab], files: Files,
                record: Points | None) -> tuple[Files, list[Test], list[str], list[str]]:
    """Returns the fields `files`, `declared`, `replaced` and `remarks` of the course."""
    sources = our_sources(root, [lab.folder for lab in labs])
    ours = {test.name: test for path in sources for test in declared_tests(path, sources)}
    # The course had a name first if its record lacks our test. A replaced test never enters the record.
    reserved = [test for test in ours.values() if test.name in (record or {})]
    own, remarks = own_tests(folder, files, sources, labs, reserved)
    replaced = [test.name for test in own if test.name in ours]
    taken = [path for path in files if path.startswith("tests/")
             and place_of(root, path).exists() and not is_folder_guide(place_of(root, path))]
    remarks += [f"Raftlab now has a test {name}, too. Yours replaces it; rename yours to use both."
                for name in replaced]
    remarks += [f"Raftlab has a file {path}, too. Our tests use ours, and your course uses yours, as {alias_of(path)}."
                for path in taken]
    taken += [test.path for test in own if test.name in replaced and test.path.endswith(".cc")]
    own = [replace(test, path=alias_of(test.path)) if test.path in taken else test for test in own]
    files = with_aliases(files, taken)
    files |= _without_namesakes(folder, sources_of_scenarios(own, files, replaced), files)
    return files, [test for test in ours.values() if test.name not in replaced] + own, replaced, remarks


def _without_namesakes(folder: Path, made: Files, files: Files) -> Files:
    for path in made.keys() & files.keys():
        raise UsageError(f"{folder / path}: Raftlab needs this name for the source of your scenario; rename the file.")
    return made


def _key_of(settings: Settings, folder: Path, files: Files) -> Path | None:
    """The key need not be there: a grader needs it, and one who only makes handouts does not."""
    if not settings.key:
        return None
    if not settings.key.isprintable() or len(settings.key.encode()) > _LONGEST_KEY_PATH:
        raise Mistake('key must be a file path, as in key = "course.key".')
    key = (folder / settings.key).resolve()
    if any(key == (folder / path).resolve() for path in files):
        raise Mistake(f"the key {settings.key} is among the files that students may receive; move it beside {FILE}.")
    return key


def check_stage_order(stages: list[str], labs: list[Lab], place: str) -> None:
    """`place` tells the user where the stages are listed."""
    known = stages_of(labs)
    for stage in stages:
        if stage not in known:
            raise Mistake(f"there is no stage {stage}; the nearest is {nearest(stage, known)}, and all are {' '.join(known)}.")
    for at, stage in enumerate(stages):
        for needed in _needs_of(stage, labs):
            if needed not in stages:
                raise Mistake(f"{stage} needs {needed}, which is not in {place}; add {needed}, or leave out {stage}.")
            if needed not in stages[:at]:
                raise Mistake(f"{stage} needs {needed}, so {needed} must come before {stage} in {place}.")
    for lab in labs:  # a skeleton grows in the order of its lab
        chosen = [stage for stage in stages if stage in lab.stages]
        for stage, following in zip(chosen, chosen[1:]):
            if lab.stages.index(stage) > lab.stages.index(following):
                raise Mistake(f"{following} must come before {stage} in {place}, as in lab {lab.name}.")


def _check_stages(settings: Settings, labs: list[Lab]) -> None:
    check_stage_order(list(settings.shares), labs, "[stages]")
    # The grader takes the reference of every lab below the graded one (SourceSetOf() in tools/runner/solution/source_set.cc).
    for lab in (lab for lab in labs if settings.raft == "reference" and lab.stages[0] in settings.shares):
        for below in sorted(set(lab.builds_on) - {"raft"}):
            raise Mistake(f'with raft = "ours", lab {lab.name} would also be graded on our {below}/; '
                          "remove that line, and pass --raft reference for the other labs.")
    if abs(sum(settings.shares.values()) - 100) > 0.101:  # three times 33.3 is good enough
        raise Mistake(f"the shares in [stages] are percentages, but add up to {sum(settings.shares.values()):g}.")


def _needs_of(stage: str, labs: list[Lab]) -> list[str]:
    lab = lab_of(stage, labs)
    # A manifest without any `needs` needs the first stage of each lab that it builds on.
    below = [other.stages[0] for other in labs if other.folder in lab.builds_on and not lab.needs]
    return lab.needs_of(stage) + below


def _released(settings: Settings) -> list[str]:
    stages = list(settings.shares)
    if not settings.released:
        return stages[:1] if settings.released is None else []
    assignments = [it for it in settings.schedule.assignments if it.stages]
    lasts = {key_of(name): it.stages[-1] for it in assignments for name in ("+".join(it.stages), it.name)}
    last = settings.released if settings.released in stages else lasts.get(key_of(settings.released))
    if last is None:
        raise Mistake(f"released names {settings.released}, which is not in [stages] and is no assignment; "
                      f"the nearest is {nearest(settings.released, [*stages, *(it.name for it in assignments)])}.")
    return stages[:stages.index(last) + 1]


def _check_tests(settings: Settings, declared: list[Test], record: Points) -> None:
    """An entry may name a test that a later version has removed. The record tells this from a misspelt name."""
    names = [test.name for test in declared]
    for place, tests in (("[points]", list(settings.points)), ("dropped", settings.dropped)):
        for test in tests:
            if test not in names and test not in record:
                used = [name for name in names if stage_of(name) in settings.shares]
                raise Mistake(f"there is no test {test} for {place}; the nearest is {nearest(test, used or names)}.")
            if stage_of(test) not in settings.shares:
                raise Mistake(f"{test} in {place} belongs to {stage_of(test)}, which is not in [stages].")
            if test in settings.points and test in settings.dropped:
                raise Mistake(f"{test} is dropped, and also has points in [points]; keep one of the two.")


def _check_each_stage_has_points(course: Course) -> None:
    tests = course.tests
    for stage in course.stages:
        kept = [test for test in tests if test.stage == stage]
        if not any(test.stage == stage for test in course.declared):
            raise Mistake(f"{stage} has no test; write one into tests/{lab_of(stage, course.labs).folder}/.")
        if all(test.hidden for test in kept):
            raise Mistake(f"all {'public ' if kept else ''}tests of {stage} are dropped; keep one, or leave out the stage.")
        if not any(test.points for test in kept):
            raise Mistake(f"all tests of {stage} have 0 points, so nobody could earn its share.")
