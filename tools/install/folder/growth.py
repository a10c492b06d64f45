# Part of Raftlab, under the MIT License (see LICENSE).
"""`raftlab start`, `next` and `upgrade`: they bring the skeleton of a stage into a student's folder.

The record is a command's last write (_finish), and all before it may be repeated. So the same command resumes after
an interruption.
"""

import os
import re
import shlex
import signal
import sys
from pathlib import Path

from tools.install.folder.course_files import deliver_course_files
from tools.install.folder.course_news import advice_on, news_between
from tools.install.folder.course_source import Followed, is_address, old_and_new, stored_in, taking, write_course
from tools.install.folder.earlier_work import MOST_NAMES, labs_below, take_ours, take_over
from tools.install.folder.electives import note_on_electives
from tools.install.folder.git import add_new_files, with_git_settings
from tools.install.folder.labs import course_in, labs_of
from tools.install.folder.record import (CLONE, IS_PORTABLE, RAFTLAB, RAFTLAB_OUTSIDE, RECORD, STAFF_PACKAGE,
                                         Record, check_version, installed_version, read_record, unfinished_stage)
from handout.assignments import assignments_in, key_of, printable
from handout.course.published import Published
from handout.course.top_files import top_files_in
from handout.cut import skeleton_of
from handout.files import Files, read_text, write_files
from handout.labs import Lab, lab_of, load_labs, stages_of
from handout.update import Plan, Receipt, merge_skeletons
from handout.usage_error import UsageError, fitted, say
from tools.install.folder.solutions import IN_A_COURSE
from tools.install.folder.view import COURSE, HERE, refresh, view_of
from tools.launcher.own_code import digest_of_code, read_code, with_labs_below
from tools.launcher.progress import PROGRESS, remember_new_stage
from tools.launcher.workspace import PAGES, Workspace

_CONTAINER = ".devcontainer.json"
_TASKS = ".vscode/tasks.json"
# Lines of files/lab that earlier folders lack: a word that only they have, and the start of the line that follows them.
_NEWER_LINES = {PROGRESS: "command -v raftlab", "moved": 'echo "lab: this folder needs'}
# The files of files/, by their paths in a student's folder.
_FILES = {"README.md": "README.md", "lab": "lab", ".gitignore": "gitignore", ".gitattributes": "gitattributes",
          ".vscode/settings.json": "settings.json", _TASKS: "tasks.json",
          ".clangd": "clangd", _CONTAINER: "devcontainer.json"}


def list_stages(followed: Followed | None) -> None:
    course = followed.course if followed else None
    for lab in labs_of(course):
        stages = [stage for stage in lab.stages if course is None or stage in course.stages]
        if stages:
            _tell(f"Lab {lab.name}: {printable(lab.title())}")
        for stage in stages:
            _tell(f"  {stage}  {printable(lab.title(stage))}{'' if course or stage in lab.core else ' (elective)'}")
    first, option = (followed.course.stages[0], f" --course {shlex.quote(followed.source)}") if followed else ("2A", "")
    _tell(f"\nBegin with a stage and a new folder, as in: {RAFTLAB_OUTSIDE} start {first} my-work{option}")


def start(workspace: Workspace, stage: str, folder: Path, skeleton: str | None, followed: Followed | None,
          earlier: Path | None, takes_ours: bool) -> None:
    if (folder / RECORD).exists():
        raise UsageError(f"{folder} is already a Raftlab folder. There, `{RAFTLAB} next` adds the next stage.")
    course = followed.course if followed else None
    lab = _lab_of(stage, course)
    if course and skeleton and skeleton != course.skeleton:
        raise UsageError(f"your course uses the {course.skeleton} skeleton, so leave out --skeleton.")
    record = Record(installed_version(), stage, skeleton or (course.skeleton if course else "guided"))
    if takes_ours and (course or stored_in(folder)):
        raise UsageError(IN_A_COURSE)
    files = take_ours(lab, stage, record) if takes_ours else {}
    files |= take_over(earlier, lab, stage, record, labs_of(course)) if earlier else {}
    _check_labs_below(lab, stage, record, f"{RAFTLAB_OUTSIDE} start {stage} {shlex.quote(str(folder))}", course)
    is_fresh = lab.folder not in record.labs
    if is_fresh:
        files |= skeleton_of(lab, stage, record.skeleton == "bare")
    # The folder may have an earlier download of the course. Any other file of that name is refused here.
    stored_in(folder)
    _create(folder, files, record, course)
    write_course(folder, followed.files() if followed else {})
    with view_of(folder.resolve()) as view:
        _add(workspace, stage, folder.resolve(), view, record, is_new=True)
        _finish(folder.resolve(), view, record)
    _tell(f"{folder} has stage {stage}. Write your code in its folder {lab.folder}/.")
    if stage != lab.stages[0] and is_fresh:
        _tell(f"{stage} needs the stages of lab {lab.name} before it, so you write those first."
              + ("" if earlier else " --from copies them from an earlier folder."))
    if course:
        _tell(_about_course(course) + _about_assignment(stage, course), end="")
    _tell(f"\n  cd {shlex.quote(str(folder))}\n{_first_steps(stage)}")


def add_next(workspace: Workspace, folder: Path, stage: str | None, named: Followed | None,
             earlier: Path | None) -> None:
    with view_of(folder) as view:
        record = read_record(folder)
        check_version(record)
        old, new = old_and_new(folder, record, named)
        course, news = new.course if new else None, news_between(old, new)
        if stage is None and course is None and (note := note_on_electives(record.stage)):
            _tell(f"{note} You can still type that afterwards.")
        stage = stage_named(stage, course, record) if stage else _stage_after(record.stage, course)
        if stage is None and not (news and earlier is None):
            raise UsageError(_no_next_stage(record.stage, new))
        skipped = _skipped_on_the_way(stage, record, course) if stage else []
        record.skeleton = course.skeleton if course else record.skeleton
        with taking(folder, new):
            changed = _add_stage(workspace, stage, folder, view, record, course, earlier) if stage else []
        _finish(folder, view, record)
    add_new_files(folder, changed)
    _tell(news, end="")
    if stage is None:
        _tell(f"{_no_next_stage(record.stage, new)} None of your files has changed.")
        return
    _tell(f"The current stage is {stage}. " + (f"It has added code to {', '.join(changed)}." if changed else
                                               "None of your files has changed."))
    if skipped:
        _tell(f"This passes over your course's {', '.join(skipped)}. `{RAFTLAB} next {skipped[0]}` goes back to it.")
    _tell(f"{_about_assignment(stage, course)}\n{_first_steps(stage)}")


def upgrade(folder: Path, named: Followed | None) -> None:
    with view_of(folder) as view:
        record = read_record(folder)
        check_version(record, may_be_older=True)
        old, record.version = record.version, installed_version()
        old_course, new_course = old_and_new(folder, record, named)
        if named and record.stage not in named.course.stages:
            raise UsageError(f"that course does not have your stage {record.stage}. `{RAFTLAB} next STAGE --course FILE` "
                             f"continues with one of its stages: {' '.join(named.course.stages)}.")
        record.skeleton = new_course.course.skeleton if new_course else record.skeleton
        with taking(folder, new_course):
            labs = labs_of(course_in(folder))
            changed = _merge([(lab, record.stages_of(lab)[-1]) for lab in labs if lab.folder in record.labs], folder,
                             view, record)
        has_new_image = _rename_image(folder, old, record.version)
        write_files(folder, with_git_settings(folder, ".gitattributes") | _with_way_to_launcher(folder))
        if not (folder / _TASKS).exists():
            write_files(folder, {_TASKS: read_text(HERE / "files" / _FILES[_TASKS])})
        _finish(folder, view, record)
    add_new_files(folder, changed)
    _tell(news_between(old_course, new_course), end="")
    _tell(f"This folder is for Raftlab {record.version}" + (" already. " if old == record.version else f"; it was for {old}. ")
          + (f"New code is in {', '.join(changed)}." if changed else "Your code has not changed."))
    if has_new_image:
        _tell(f"{_CONTAINER} now names the image raftlab:{record.version}.")


def stage_named(word: str, course: Published | None, record: Record | None = None) -> str:
    """The name of an assignment stands for its first stage that the folder lacks, or else for its last one."""
    if course is None or word.upper() in course.stages:
        return word.upper()
    assignments = assignments_in(course.fields)
    for assignment in assignments:
        if assignment.stages and key_of(word) in (key_of(assignment.name), key_of("+".join(assignment.stages))):
            stages = [stage for stage in assignment.stages if stage in course.stages]
            if not stages:
                return assignment.stages[0]  # the caller refuses it as not released
            received = _received(record, course) if record else []
            return next((stage for stage in stages if stage not in received), stages[-1])
    if assignments and len(word) != len(course.stages[0]):
        raise UsageError(f"your course has no stage or assignment {printable(word)}; its released stages are "
                         f"{' '.join(course.stages)}, and its assignments are {', '.join(it.name for it in assignments)}.")
    return word.upper()


def _received(record: Record, course: Published) -> list[str]:
    return [stage for lab in labs_of(course) for stage in record.stages_of(lab)]


def _finish(folder: Path, view: Path, record: Record) -> None:
    refresh(view, folder, record)
    deliver_course_files(folder)
    # Once the record is written, a rerun of `next` would add another stage, so the command no longer stops for Ctrl-C.
    # Unlike SIG_IGN, a handler does not pass on to the programs that the command starts.
    for number in (signal.SIGINT, signal.SIGTERM):
        signal.signal(number, lambda *_: None)
    record.write(folder)


def _add_stage(workspace: Workspace, stage: str, folder: Path, view: Path, record: Record, course: Published | None,
               earlier: Path | None) -> list[str]:
    lab = _lab_of(stage, course)
    is_new = stage not in record.stages_of(lab)
    files = take_over(earlier, lab, stage, record, labs_of(course)) if earlier else {}
    _check_labs_below(lab, stage, record, f"{RAFTLAB} next {stage}", course)
    record.stage = stage
    _copy_code(folder, files, record)
    return _add(workspace, stage, folder, view, record, is_new)


def _about_course(course: Published) -> str:
    # A lab page is among the files as soon as the course changes one of its limits or tests.
    pages = [Path(path).stem for path in course.files if re.fullmatch(r"handout/pages/(?![0-9A-Z]{2}\.)[^/]*\.md", path)]
    hint = f" `{RAFTLAB} read PAGE` opens its pages: {' '.join(pages[:MOST_NAMES])}." if pages else ""
    if any(path.startswith("tests/") for path in course.files):
        hint += "\nThe course's own tests are code that runs on your machine, so follow only a course that you trust."
    return f"It follows the course {printable(course.name)}.{hint}\n{advice_on(course)}"


def _about_assignment(stage: str, course: Published | None) -> str:
    return "".join(f"{it.summary}\n" for it in assignments_in(course.fields if course else {}) if stage in it.stages)


def _rename_image(folder: Path, old: str, new: str) -> bool:
    """The old image would refuse the upgraded folder. Returns whether the image has changed."""
    before = read_text(folder / _CONTAINER) if (folder / _CONTAINER).is_file() else ""
    after = before.replace(f'raftlab:{old}"', f'raftlab:{new}"')
    # In older folders, the container's start fails if the student's code does not compile.
    repaired = after.replace('"postStartCommand": "raftlab build"', '"postStartCommand": "raftlab build || true"')
    if repaired != before:
        write_files(folder, {_CONTAINER: repaired})
    return after != before


def _lab_of(stage: str, course: Published | None) -> Lab:
    labs = labs_of(course)
    if course and stage not in course.stages:
        raise UsageError(f"your course has not released a stage {stage}; its stages are {' '.join(course.stages)}. "
                         f"If it has by now, give the newer {COURSE} with --course.")
    if course and stage not in stages_of(labs):
        raise UsageError(f"{stage} is in neither this version of Raftlab nor your {COURSE}; ask your instructor to "
                         "publish the course with this version.")
    return lab_of(stage, labs)


def _stage_after(stage: str, course: Published | None) -> str | None:
    stages = course.stages if course else stages_of(load_labs())
    if stage not in stages:
        raise UsageError(f"your course has no stage {stage}. Name the next one, as in `{RAFTLAB} next {stages[0]}`.")
    return next(iter(stages[stages.index(stage) + 1:]), None)


def _skipped_on_the_way(stage: str, record: Record, course: Published | None) -> list[str]:
    """Returns the course's stages between the current one and this one, unless the folder has received them."""
    if course is None or not {record.stage, stage} <= set(course.stages):
        return []
    between = course.stages[course.stages.index(record.stage) + 1:course.stages.index(stage)]
    received = _received(record, course)
    return [name for name in between if name not in received]


def _no_next_stage(stage: str, followed: Followed | None) -> str:
    if followed is None:
        return f"{stage} is the last stage."
    if is_address(followed.source):
        return f"{stage} is the last stage that your course has released."
    return (f"{stage} is the last stage in your {COURSE}. When your course releases more, type "
            f"`{RAFTLAB} next --course NEW_FILE`.")


def _check_labs_below(lab: Lab, stage: str, record: Record, command: str, course: Published | None) -> None:
    stages = lab.stages[:lab.stages.index(stage) + 1]
    for below in labs_below(lab, stage, labs_of(course)):
        needs = [name for name in below.stages if any(name in lab.needs.get(each, []) for each in stages)]
        needed, title = (needs or below.stages[:1])[-1], below.title()
        if below.folder not in record.labs:
            raise UsageError(
                f"{stage} runs on the {title} of lab {below.name}, but you have not provided one. Your options:\n"
                f"  you have written one:      {command} --from YOUR_FOLDER\n"
                f"  your course has given one: unpack it, then {command} --from ITS_FOLDER\n"
                f"  write one first:           {RAFTLAB} {command.split()[1]} {below.stages[0]}, and then `{RAFTLAB} next`"
                + ("" if course else f"\n  take ours:                 {_with_our_solution(command)}"))
        if needed not in record.stages_of(below):
            say(f"{stage} needs a {title} that passes {needed}, and your {below.folder}/ has only "
                f"{record.labs[below.folder]}. `{RAFTLAB} next {needed}` adds the rest.")


def _with_our_solution(command: str) -> str:
    if command.split()[1] == "start":
        return f"{'' if CLONE else 'with the package raftlab-staff, '}{command} --our-solutions"
    if CLONE:
        return f"{command} --from {shlex.quote(str(CLONE))}"
    return f'with the package raftlab-staff, {command} --from "$(raftlab source)"'


def _create(folder: Path, files: Files, record: Record, course: Published | None) -> None:
    """The folder may be a fresh git repository, or the remains of an interrupted start."""
    if folder.exists() and not folder.is_dir():
        raise UsageError(f"{folder} is a file; name a new folder.")
    of_course = top_files_in(course.files if course else {})
    expected = {path.split("/")[0] for path in [*files, *_FILES, *of_course]} | {"LICENSE", COURSE, PAGES}
    others = [path.name for path in sorted(folder.glob("[!.]*")) if path.name not in expected and not path.is_symlink()]
    if others:
        raise UsageError(f"{folder} has other files already, such as {others[0]}; name a new folder.")
    _copy_code(folder, files, record)
    texts = {path: read_text(HERE / "files" / name).replace("@VERSION@", installed_version())
             for path, name in _FILES.items()}
    if course or not (CLONE or STAFF_PACKAGE.is_dir()):
        texts["README.md"] = re.sub(r"(?m)^\./lab solution .*\n", "", texts["README.md"])
    if IS_PORTABLE:  # its users do not have our image
        del texts[_CONTAINER]
    files = {path: text for path, text in texts.items() if not (folder / path).exists()}
    write_files(folder, files | with_git_settings(folder, ".gitignore") | with_git_settings(folder, ".gitattributes"))
    os.chmod(folder / "lab", 0o755)


def _with_way_to_launcher(folder: Path) -> Files:
    """Returns the folder's ./lab with all our ways to find Raftlab, or nothing if it has them."""
    present = text = read_text(folder / "lab") if (folder / "lab").is_file() else ""
    ours = read_text(HERE / "files/lab").splitlines(keepends=True)
    for word, successor in _NEWER_LINES.items():
        if word not in present:
            text = text.replace(successor, "".join(line for line in ours if word in line) + successor, 1)
    return {} if text == present else {"lab": text}


def _copy_code(folder: Path, files: Files, record: Record) -> None:
    """Overwrites nothing. A merge then changes the copies, so the record's draft tells a rerun that they are ours."""
    present = [path for path in files if (folder / path).exists()]
    different = [path for path in present if read_text(folder / path) != files[path]]
    if different and unfinished_stage(folder) != record.stage:
        raise UsageError(f"{folder / different[0]} exists already, and Raftlab does not overwrite it. "
                         "Name a new folder; --from copies your work there.")
    if different:
        say(f"resuming an interrupted command, with its copies of {', '.join(different[:MOST_NAMES])}.")
    write_files(folder, {path: text for path, text in files.items() if path not in present})
    if files:
        record.write_draft(folder)


def _add(workspace: Workspace, stage: str, folder: Path, view: Path, record: Record, is_new: bool) -> list[str]:
    """Merges the stage's skeleton, and notes it in the record. Returns the paths of the changed files."""
    lab = lab_of(stage, labs_of(course_in(folder)))
    last = max([stage, *record.stages_of(lab)], key=lab.stages.index)
    changed = _merge([(lab, last)], folder, view, record)
    record.labs[lab.folder] = last
    if is_new:  # otherwise the student has returned to a stage
        refresh(view, folder, record)
        inside = workspace._replace(root=view, work=folder)
        files = {path: it.text for path, it in read_code(inside, with_labs_below(inside, [lab.folder])).items()}
        remember_new_stage(folder, stage, digest_of_code(inside, lab.folder), files)
    return changed


def _merge(labs: list[tuple[Lab, str]], folder: Path, view: Path, record: Record) -> list[str]:
    """Each lab comes with its wanted stage."""
    def skeletons(bare: bool) -> Files:
        return {path: text for lab, stage in labs for path, text in skeleton_of(lab, stage, bare).items()}

    stages = [stage for _, stage in labs] or [record.stage]
    plan = Plan(stages, record.skeleton, {lab.folder: lab.given for lab, _ in labs},
                skeletons(record.skeleton == "bare"), skeletons(True), edited=[], digests={}, sums={})
    refresh(view, folder, record)
    receipt = Receipt(kinds=record.kinds, digests=record.digests)
    changed = merge_skeletons(folder, view, plan, receipt)
    record.kinds, record.digests = receipt.kinds, receipt.digests
    return changed


def _first_steps(stage: str) -> str:
    return f"  {RAFTLAB} read    # the task {stage}, in your browser\n  {RAFTLAB} watch   # tests after each save; `test` runs once"


def _tell(text: str, end: str = "\n") -> None:
    print(fitted(text, sys.stdout), end=end, flush=True)
