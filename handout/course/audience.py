# Part of Raftlab, under the MIT License (see LICENSE).
"""Decides who gets each file of a course, and from which stage on. Every output follows audience_of().

A file is private unless it is a page, a public test, an example, part of a custom lab, or needed by one of these.
"""

import posixpath
import re
from dataclasses import dataclass

from handout.course.contents import is_binary, searchable, students_text
from handout.course.folder import PAGES, is_secret
from handout.course.model import Course
from handout.course.scenarios import header_line, source_path
from handout.course.symbols import Needs, helpers_of, known_needs
from handout.course.tests import without_comments
from handout.course.top_files import TOP
from handout.files import CXX_SUFFIXES, Files, sha256_of
from handout.labs import stages_of
from handout.layout import place_of

_ABSENT = "its stage is not in [stages]"
_SECRET = "its path says hidden or private"
# Up to 0.22.0, `course --new` wrote a page weeks.md, which does not follow course.toml. These are its two digests.
_GENERATED_SCHEDULES = ("4df038e3f52e949be013b885ec06f94f62d980b5f12188e533ea15ab3f0901e5",
                        "43d979554a0ecdf835821d324f4b8750ca3d23d678e1d15eed9e4b79a64a3770")
_LINK = re.compile(r"""(?:\]\(|\]: +|\b(?:src|href)=)["'<]?([\w./+-]+)""")
_IMAGE = re.compile(r"""(?:!\[[^\]]*\]\(|\bsrc=)["'<]?([\w./+-]+)""")
_QUOTED_PATH = re.compile(r'["<]([\w./+-]+)[">]')  # in an #include, or the name of a data file
# Raftlab finds these by their location, so no test refers to them.
_FOUND_BY_PLACE = re.compile(r"tests/[^/]*/(costs\.csv|play/[^/]*\.(play|cc)|(diagnosis|situations)/[^/]*\.cc)")


@dataclass(frozen=True)
class Audience:
    stage: str  # the first stage whose students get the file; empty if students never do
    reason: str
    has_autograder: bool = True


def audience_of(course: Course) -> dict[str, Audience]:
    decided = {path: audience for path in course.files if (audience := _by_kind(course, path))}
    needs = known_needs(course)
    # Earlier stages come first, so a shared file is released with the first file that needs it.
    for stage in course.stages:
        _add_needed(course, stage, needs, decided)
    # The autograder compiles every helper, so it also gets their data files.
    unneeded = "not compiled, so not known to be needed" if needs is None else "no public test uses its symbols"
    for path in helpers_of(course):
        decided.setdefault(path, Audience("", unneeded))
    _add_needed(course, "", needs, decided)
    for path in course.files.keys() - decided.keys():
        reason = _SECRET if is_secret(path) else "no page or public test needs it"
        reason = _ABSENT if _is_for_absent_stage(course, path) else reason
        decided[path] = Audience("", reason, has_autograder=path.endswith(CXX_SUFFIXES))
    return decided


def given_files(course: Course, stages: list[str]) -> Files:
    """Returns the course's files for students of these stages. The texts still have their marks."""
    return {path: course.files[path] for path, audience in audience_of(course).items() if audience.stage in stages}


def has_unpaired_helper(course: Course) -> bool:
    """Whether a helper lacks a header of its own name, so that only its symbols show who needs it."""
    return any(_header_of(path) not in course.files for path in helpers_of(course) if not is_secret(path))


def included_by(course: Course, path: str, text: str) -> list[str]:
    """Returns the files of the course that a source includes directly."""
    if not path.endswith(CXX_SUFFIXES):
        return []
    names = re.findall(r'^\s*#\s*include\s*["<]([^">]*)', text, re.MULTILINE)
    return sorted(_resolved(path, names) & course.files.keys())


def stage_of_our_page(course: Course, path: str) -> str:
    """Raftlab's pages and figures begin with their stage, as in 2B.md. Returns "" for one that all stages share."""
    word = _words_of(posixpath.basename(path))[0]
    return word if word in stages_of(course.labs) else ""


def _by_kind(course: Course, path: str) -> Audience | None:
    """Returns None for a file whose audience is that of the files that need it."""
    def from_stage(stages: list[str], kind: str) -> Audience:
        stage = _latest(course, stages)
        return Audience(stage, kind if stage else _ABSENT)

    for lab in course.own_labs:
        if lab.is_solution(path):
            return Audience("", "your solution", has_autograder=False)
        is_built = path.endswith((*CXX_SUFFIXES, "/lab.json", "/CMakeLists.txt", ".cmake"))
        is_given = path in lab.given_files() or (is_built and posixpath.dirname(path) == lab.folder)
        if is_given or (is_built and path.startswith(f"handout/skeletons/{lab.folder}/")):
            return Audience(lab.stages[0], "part of your lab")
    if tests := [test for test in course.declared if path in (test.path, source_path(test, course.replaced))]:
        stages = [test.stage for test in tests]
        return Audience("", "hidden test") if tests[0].hidden else from_stage(stages, "public test")
    if is_secret(path):
        return Audience("", _SECRET) if path.endswith(CXX_SUFFIXES) else None
    if path == f"{PAGES}weeks.md" and sha256_of(course.files[path]) in _GENERATED_SCHEDULES:
        return Audience("", "unedited since `course --new`; students get the schedule of course.toml")
    if path.startswith(PAGES) and place_of(course.root, path).exists():
        return from_stage([stage_of_our_page(course, path) or course.stages[0]], "replaces ours")
    if re.fullmatch(rf"{PAGES}(.*\.md|steps/\w\w\.json)|{TOP}.*", path):
        named = [course.stages[0], *_words_of(path), *_first_stages_of_labs(course, path)]
        kind = "goes to the top of their folder" if path.startswith(TOP) else "page"
        return from_stage([] if _is_for_absent_stage(course, path) else named, kind)
    if _FOUND_BY_PLACE.fullmatch(path):
        lab = next(lab for lab in course.labs if lab.folder == path.split("/")[1])
        words = [lab.stages[0], header_line("lab", course.files[path]).upper(), *_words_of(path)]
        last = [stage for stage in lab.stages if stage in words][-1]  # it needs the code of that stage
        return from_stage(words if last in course.stages else [],
                          "example scenario" if path.endswith(".play") else "supports the lab's tests")
    return None


def _add_needed(course: Course, stage: str, needs: Needs | None, decided: dict[str, Audience]) -> None:
    """Adds all that the files of this stage need, directly or not. The empty stage stands for the autograder."""
    pending = [path for path, audience in decided.items() if audience.stage == stage and audience.has_autograder]
    for user in pending:
        required, optional = _named_by(course, user, for_students=bool(stage))
        if needs is not None:
            required.update(needs.get(user, []))
        else:
            for helper in _presumed_helpers(course, user):
                (required if _header_of(helper) == user else optional).add(helper)
        for path in sorted((required | optional) & (course.files.keys() - decided.keys())):
            if path not in required and _is_for_absent_stage(course, path):
                continue
            first = _latest(course, [stage, *_words_of(path)]) if stage and path not in required else stage
            decided[path] = Audience(first, f"needed by {posixpath.basename(user)}")
            if first == stage:
                pending.append(path)


def _named_by(course: Course, user: str, for_students: bool) -> tuple[set[str], set[str]]:
    """Returns the paths that a page or source requires, and those that can wait for a later stage in their name."""
    def allowed(paths: set[str]) -> set[str]:
        return {path for path in paths if not (for_students and is_secret(path))}

    text = searchable({user: course.files[user]})[user]
    if is_binary(text) or user.lower().endswith((".svg", ".play")) or user.startswith(TOP):
        return set(), set()
    text = students_text(course, user, text) if for_students else text
    if user.lower().endswith((".md", ".html", ".htm")):
        text = re.sub("<!--.*?-->", "", text, flags=re.DOTALL)
        images = _resolved(user, _IMAGE.findall(text))
        figures = {path for path in images if posixpath.dirname(path) == f"{PAGES}figures"}
        return figures, allowed(_resolved(user, _LINK.findall(text)))
    names = _QUOTED_PATH.findall(without_comments(text))
    # A test may compose the name of a data file. Only a subfolder counts, and never all of tests/LAB/.
    folders = tuple(f"{folder}/" for name in names if (folder := posixpath.normpath(name)).count("/") > 1)
    data = {path for path in course.files if path.startswith(folders) and not _is_for_hidden_test(course, path, text)}
    return allowed(_resolved(user, names)), allowed(data)


def _resolved(user: str, names: list[str]) -> set[str]:
    return {*names, *(posixpath.normpath(posixpath.join(posixpath.dirname(user), name)) for name in names)}


def _is_for_hidden_test(course: Course, path: str, source: str) -> bool:
    """Whether hidden code names this data file, while `source` names only its folder."""
    name = f'{posixpath.basename(path)}"'
    return name not in source and any(name in text for other, text in course.files.items() if is_secret(other))


def _presumed_helpers(course: Course, header: str) -> list[str]:
    """Without symbols, steps.cc goes with steps.h, and a source without such a header goes with those it includes.

    A leak cannot be undone, so the latter is withheld if it shares a header with hidden code.
    """
    def goes_with_header(helper: str) -> bool:
        if _header_of(helper) in course.files:
            return _header_of(helper) == header
        included = included_by(course, helper, course.files[helper])
        return header in included and _hidden_code(course).isdisjoint(included)

    return list(filter(goes_with_header, helpers_of(course)))


def _hidden_code(course: Course) -> set[str]:
    """Returns the hidden files, and all that they include."""
    found = list(filter(is_secret, course.files))
    for path in found:
        found += [other for other in included_by(course, path, course.files[path]) if other not in found]
    return set(found)


def _header_of(source: str) -> str:
    return source.removesuffix(".cc") + ".h"


def _words_of(path: str) -> list[str]:
    """A stage with a digit needs no separator, as in lab2b.md or 2Banswers.md."""
    joined = re.findall(r"(?<!\d)\d(?:[A-Z]|[a-z](?![a-z]))", path)
    return [word.upper() for word in re.findall("[A-Za-z0-9]+", path) + joined]


def _first_stages_of_labs(course: Course, path: str) -> list[str]:
    """For a path such as lab4-exam.md or lab-p/notes.md. A lab that the course lacks has the stage ""."""
    labs = re.findall(r"(?<![A-Z])LAB(?:[-_ ]?(\d)|[-_ ]([A-Z]))(?![A-Z\d])", path.upper())
    return [next((stage for stage in course.stages if stage.startswith(digit or letter)), "") for digit, letter in labs]


def _is_for_absent_stage(course: Course, path: str) -> bool:
    """For pages and their attachments. A word such as 7B is a stage, even if its lab has been deleted."""
    named = set(_words_of(path)) & set(course.absent) | set(re.findall(r"(?<![^\W_])\d[A-Z](?![^\W_])", path))
    named.update(_first_stages_of_labs(course, path))
    return path.startswith((PAGES, TOP)) and not named <= set(course.stages)


def _latest(course: Course, words: list[str]) -> str:
    return next((stage for stage in reversed(course.stages) if stage in words), "")
