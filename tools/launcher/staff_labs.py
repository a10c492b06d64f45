# Part of Raftlab, under the MIT License (see LICENSE).
"""Which stages and labs is a command of the staff about? Only these labs are built; in doubt, all are."""

import contextlib
import re
from collections.abc import Iterable, Sequence
from fnmatch import fnmatchcase
from pathlib import Path
from typing import TYPE_CHECKING

from handout.assignments import key_of
from handout.layout import matching
from handout.manifest import Manifest
from handout.usage_error import UsageError
from tools.launcher.command_line import CommandLine, parse
from tools.launcher.grades_folder import planned_stages, stored_stages
from tools.launcher.needed_labs import labs_named
from tools.launcher.workspace import Workspace

if TYPE_CHECKING:
    from handout.course.model import Course


def with_stages_of_assignments(workspace: Workspace, line: CommandLine) -> CommandLine:
    """Replaces an assignment's name by its stages, or by its last stage if the command takes only one."""
    given = next((name for name in ("--stages", "--stage", "STAGE") if name in line.values), "")
    text = line.value(given)
    are_stages = set(text.split(",")) <= {"", *(stage for lab in workspace.labs for stage in lab.stages)}
    if are_stages or line.row.name == "export":  # an assignment's cell is more than its stages
        return line
    course = _course_of(line, line.path("GRADES") or line.path("--out"))
    known = {key_of(name): it.stages for it in (course.schedule.assignments if course else [])
             for name in ("+".join(it.stages), it.name)}
    # The whole text comes first, because a name may contain a comma.
    stages = known.get(key_of(text)) or [it for word in text.split(",") for it in known.get(key_of(word), [word])]
    if stages == text.split(","):
        return line
    if not any(argument.name == "--stages" for argument in line.row.arguments):
        return _replace(line, given, stages[-1]) if key_of(text) in known else line
    return _replace(line, given, ("--stages=" if given == "STAGE" else "") + ",".join(stages))


def _replace(line: CommandLine, name: str, value: str) -> CommandLine:
    """A folder may be named like the assignment, so the parser decides which word is the argument's value."""
    old = line.value(name)
    tries = (parse(line.row, [*line.words[:at], word.removesuffix(old) + value, *line.words[at + 1:]])
             for at, word in enumerate(line.words) if old in (word, word.partition("=")[2]))
    return next((it for it in tries if it.value(name) != old), line)


def of_stages(workspace: Workspace, line: CommandLine) -> list[str]:
    stages = _stages_in(line.value("--stages")) or _stages_of_course(line, None)
    return _labs_in_course(workspace, line, None, stages)


def of_names_in_course(workspace: Workspace, line: CommandLine) -> list[str]:
    course = _course_of(line, None)
    return labs_named(workspace, line.values[line.command.labs], course.own_labs if course else [])


def of_grading(workspace: Workspace, line: CommandLine) -> list[str]:
    """Each grading counts all grades of its folder again, so it also needs the tests of the stages that are there."""
    grades = Path(line.value("--out"))
    has_plan = "--part" in line.values or "--merge" in line.values
    asked = _stages_in(planned_stages(grades) if has_plan else line.value("--stages"))
    if not asked and "--withdraw" not in line.values:
        asked = _stages_of_course(line, grades)
    asked = asked or []
    stored = stored_stages(grades)
    if not asked and stored == []:
        return []  # the tool asks for --stages
    return _labs_in_course(workspace, line, grades, None if stored is None else asked + stored)


def of_limits(workspace: Workspace, line: CommandLine) -> list[str]:
    """Without limits, a course is checked with programs of its own. With them, our tests run on the reference."""
    course = None if "--no-build" in line.values else _course_of(line, None)
    asked = _stages_in(line.value("--stages") or line.value("STAGE"))
    # No labs stand for all, but an autograder needs an own lab only if it grades that lab.
    if course is None or not (course.limits or (asked and course.own_labs)):
        return []
    return _labs_of(workspace, asked or course.stages, course.own_labs)


def of_export(workspace: Workspace, line: CommandLine) -> list[str]:
    grades = Path(line.value("OUT_DIR"))
    if not grades.is_dir():
        return []  # the tool asks for a folder
    return _labs_in_course(workspace, line, grades, stored_stages(grades))


def of_known_bugs(workspace: Workspace, line: CommandLine) -> list[str]:
    """A known bug meets only the tests of its own lab. A variant, or '*vote*', may stand for any lab."""
    names = line.values.get("NAMES", [])
    if any(option in line.values for option in ("--tests", "--generate")):
        return _labs_of(workspace, None)
    if "--zoo" in line.values:
        present = [lab.folder for lab in workspace.labs if Path(line.value("--zoo"), lab.folder).is_dir()]
        return present or _labs_of(workspace, None)
    if not names:
        return _labs_of(workspace, _stages_in(line.value("--stage")))
    homes = [_homes_of_bug(workspace, name) for name in names]
    return [lab.folder for lab in workspace.labs if not all(homes) or any(lab.folder in home for home in homes)]


def _homes_of_bug(workspace: Workspace, name: str) -> set[str]:
    if not re.fullmatch(r"[A-Z]+[\d*?][\w*?]*", name):
        return set()
    return {bug.parents[1].name for bug in matching(workspace.root, "tests/*/known_bugs/*.bug")
            if fnmatchcase(f"{bug.stem}_", f"{name}_*")}


def _labs_in_course(workspace: Workspace, line: CommandLine, grades: Path | None,
                    stages: list[str] | None) -> list[str]:
    """Reads the course only if a stage may belong to one of its own labs."""
    are_ours = {stage[:1].upper() for stage in stages or []} <= {lab.name for lab in workspace.labs}
    course = None if are_ours else _course_of(line, grades)
    return _labs_of(workspace, stages, course.own_labs if course else [])


def _labs_of(workspace: Workspace, stages: Iterable[str] | None, of_course: Sequence[Manifest] = ()) -> list[str]:
    """A stage begins with the name of its lab. If no stage is known, all labs count."""
    wanted = [stage.upper() for stage in stages or []]
    labs = [lab.folder for lab in (*workspace.labs, *of_course) if any(stage.startswith(lab.name) for stage in wanted)]
    return labs or [lab.folder for lab in workspace.labs]


def _stages_in(text: str) -> list[str] | None:
    return text.split(",") if text else None


def _stages_of_course(line: CommandLine, grades: Path | None) -> list[str] | None:
    course = _course_of(line, grades)
    return course.stages if course else None


def _course_of(line: CommandLine, grades: Path | None) -> "Course | None":
    """Returns None without a course. The tool reports a course that cannot be read."""
    from handout.course.link import LINK, course_of  # a handout has no such module, and no command of the staff
    from handout.course.load import load_course

    folder = line.value("FOLDER" if line.row.name == "course" else "--course")
    named = Path(folder) if folder else None
    with contextlib.suppress(UsageError, OSError):
        if grades is not None and (grades / LINK).exists():
            return course_of(grades, named)
        if named is not None:
            return load_course(named)
    return None
