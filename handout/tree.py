# Part of Raftlab, under the MIT License (see LICENSE).
"""The students' tree of a stage: the framework, and the labs up to this stage with their tests and pages."""

import json
import re
from dataclasses import dataclass

from handout.comments import without_comments
from handout.commit import Commit
from handout.course.audience import given_files
from handout.course.contents import is_attachment
from handout.course.folder import is_secret
from handout.course.model import Course
from handout.course.pages import about_course, fitted
from handout.course.top_files import TOP
from handout.cut import given_of, skeleton_of
from handout.files import (MANIFEST, RECEIVED_SKELETONS, SHARED_MODULES, SOURCE_SUFFIXES, Files, is_folder_guide,
                           read_text, sha256_of, sums_in)
from handout.labs import ROOT, Lab, lab_of, stages_of, version_of
from handout.layout import SUBFOLDER, place_of
from handout.manual.contents import STUDENT_PAGES, TITLES
from handout.manual.links import links_in, without_dead_links
from handout.marks import has_sides, with_marked, without_marked
from handout.pieces import digests_of
from handout.update import RECEIPT, Receipt
from handout.usage_error import UsageError

_FRAMEWORK = re.findall(r"^each (\S+)", read_text(ROOT / "cmake/framework_folders.txt"), re.MULTILINE)
# Regular expressions for paths.
_EVERYWHERE = [r"CMakeLists\.txt|CMakePresets\.json|LICENSE|lab|\.clang-format|\.gitignore|tests/CMakeLists\.txt",
               r"\.gitattributes|tools/__init__\.py", *(re.escape(path) for path in SHARED_MODULES),
               r"\.devcontainer/[^/]*", *(f"{re.escape(folder)}/.*" for folder in _FRAMEWORK),
               r"handout/pages/(when-a-test-fails\.md|figures/failing-.*)",
               r"environment\.yml", *(re.escape(page) for page in STUDENT_PAGES)]
_WITH_LAB = {"mapreduce": r"tools/wordcount/.*",
             "raft": r"tests/(oracles|play)/.*|tools/play/.*",
             "kvraft": r"tools/serve/((?!labs/).*|labs/(raft|clerks|kv_commands|stored_value)\.(cc|h))|handout/pages/serve\.md"}
# These files would give away a lab. A course with that lab gets them only after the lab's last stage.
_AFTER_LAB = {"storage": r"tools/serve/.*|handout/pages/serve\.md"}


@dataclass(frozen=True)
class Edition:
    stage: str
    kind: str = "guided"  # or bare
    has_explain: bool = True


def skeletons_of(commit: Commit, stage: str, kind: str) -> Files:
    return {path: text for lab, last in commit.labs_until(stage)
            for path, text in skeleton_of(lab, last, kind == "bare").items()}


def sources_as_json(files: Files) -> str:
    return json.dumps({path: text for path, text in files.items() if path.endswith(SOURCE_SUFFIXES)},
                      indent=1, sort_keys=True) + "\n"


def tree_of(commit: Commit, edition: Edition, exercises: Files | None = None) -> Files:
    labs = commit.labs_until(edition.stage)
    stages = [stage for lab, last in labs for stage in lab.stages[:lab.stages.index(last) + 1]]
    files = commit.read(_paths_of(commit, edition, stages))
    files["README.md"] = commit.read(["handout/student_README.md"])["handout/student_README.md"]
    for lab, last in labs:
        for path in lab.given_files():
            del files[path]
        files |= given_of(lab, last)
        files[f"{lab.folder}/lab.json"] = manifest_of(lab, files[f"{lab.folder}/lab.json"], stages)
    _name_stage_in_examples(files, edition.stage, commit.course.dropped if commit.course else [])
    if commit.course:
        files = _for_course(commit.course, edition.stage, files)
    attachments = _attachments_in(commit.course, files)
    files = {path: text if path in attachments else _for_students(path, text, edition, stages)
             for path, text in files.items()}
    # Otherwise git would convert their line ends in a student's repository.
    files[".gitattributes"] += "".join(f"/{path.removeprefix(TOP)} -text\n" for path in attachments)
    files = _without_unused_figures(commit, files)
    files |= {path: without_dead_links(path, files[path], files) for path in STUDENT_PAGES if path in files}
    # A lab page may link to any page of the manual. Its other dead links are errors (leaks.py).
    absent = TITLES.keys() - files.keys()
    files |= {path: without_dead_links(path, text, {target for target, _ in links_in(path, text)} - absent)
              for path, text in files.items() if path.startswith("handout/pages/") and path.endswith(".md")}
    files = {path.removeprefix(TOP): text for path, text in files.items()} | (exercises or {})
    skeleton = skeletons_of(commit, edition.stage, edition.kind)
    files[RECEIVED_SKELETONS] = sources_as_json(skeleton)
    version = f"Raftlab {version_of(commit.root)}"
    files["README.md"] += f"\nThis handout is part of {version}.\n"
    manifest = (f"# {version}, handout {edition.stage}, {edition.kind} skeleton, made from commit {commit.name}.\n"
                f"# Raftlab's own files; sha256sum -c --quiet {MANIFEST} shows the changed ones.\n"
                + "".join(f"{sha256_of(text)}  {path}\n" for path, text in sorted(files.items())))
    kinds = {lab.folder: edition.kind for lab, _ in labs}
    receipt = Receipt(edition.stage, kinds, digests_of(skeleton), sums_in(manifest))
    return files | skeleton | {MANIFEST: manifest, RECEIPT: receipt.text()}


def _paths_of(commit: Commit, edition: Edition, stages: list[str]) -> list[str]:
    """Subfolders of a lab, known bugs and variants stay out. So do hidden tests, and tests with a later stage in their name."""
    labs = [lab for lab, _ in commit.labs_until(edition.stage)]
    shown = commit.stages_until(edition.stage)
    wanted = _EVERYWHERE + [rf"handout/pages/({stage}\.md|figures/{stage}-.*)" for stage in shown]
    wanted += [rf"handout/pages/steps/{stage}\.json" for stage in shown if edition.kind == "guided"]
    wanted += ["tests/explain/.*"] if edition.has_explain else []
    for lab in labs:
        wanted += [rf"(tests/)?{re.escape(lab.folder)}/[^/]*|tools/serve/labs/{re.escape(lab.folder)}\.cc"]
        wanted += [rf"tests/{re.escape(lab.folder)}/({SUBFOLDER}|play/)[^/]*", _WITH_LAB.get(lab.folder, "")]
    later = [re.escape(stage.lower()) + "(_.*)?" for stage in stages_of(commit.labs) if stage not in stages]
    unwanted = "|".join([rf".*_({'|'.join(['hidden', *later])})_test\.(cc|play)",
                         *_held_back(commit.course, edition.stage)])
    paths = [path for path in commit.paths if re.fullmatch("|".join(wanted), path) and not re.fullmatch(unwanted, path)
             and not any(lab.is_solution(path) for lab in labs) and not is_folder_guide(place_of(commit.root, path))]
    course = commit.course
    if not course:
        return paths
    ours = [path for path in paths if path not in course.files and not (path.startswith("tests/") and is_secret(path))]
    # A custom lab may be needed to compile another one, before its own stage and pages are released.
    early = [lab.stages[0] for lab in labs if lab in course.own_labs]
    unneeded = ("handout/skeletons/", *(["handout/pages/steps/"] if edition.kind == "bare" else []))
    return (ours + [path for path in given_files(course, shown) if not path.startswith(unneeded)]
            + [path for path in given_files(course, early) if path in paths])


def _attachments_in(course: Course | None, files: Files) -> list[str]:
    return [path for path in (course.files if course else []) if path in files and is_attachment(path, files[path])]


def _without_unused_figures(commit: Commit, files: Files) -> Files:
    """Applies to Raftlab's figures. audience_of() has already selected those that a course adds."""
    pages = "".join(text for path, text in files.items() if path.endswith(".md"))
    ours = [path for path in files if path.startswith("handout/pages/figures/") and place_of(commit.root, path).exists()]
    unused = {path for path in ours if path.removeprefix("handout/pages/") not in pages}
    return {path: text for path, text in files.items() if path not in unused}


def _held_back(course: Course | None, stage: str) -> list[str]:
    if not course:
        return []
    unfinished = {lab_of(name, course.labs).folder for name in course.stages[course.stages.index(stage):]}
    return [paths for lab, paths in _AFTER_LAB.items() if lab in unfinished]


def _for_course(course: Course, stage: str, files: Files) -> Files:
    stages = course.stages_until(stage)
    pages = {path: text for path, text in files.items() if path.startswith("handout/pages/")}
    files = files | fitted(course, stages, pages)
    files["README.md"] += about_course(course, stages, files)
    return course.with_index(files, course.for_students(stages))


def manifest_of(lab: Lab, text: str, stages: list[str]) -> str:
    manifest = json.loads(text.removeprefix("\ufeff"))
    last = [stage for stage in lab.stages if stage in stages][-1:] or lab.stages
    manifest |= {"builds_on": lab.builds_on_in(last[0]), "given": lab.given, "optional": [],
                 "core": [stage for stage in lab.core if stage in stages],
                 "stages": [stage for stage in manifest["stages"] if stage["name"] in stages]}
    return json.dumps(manifest, indent=2, ensure_ascii=False) + "\n"


def _for_students(path: str, text: str, edition: Edition, stages: list[str]) -> str:
    text = without_marked("LAB_STAFF", path, text)
    text = (with_marked if edition.kind == "guided" else without_marked)("LAB_GUIDE", path, text)
    if has_sides(text):
        raise UsageError(f"{path} holds a part of the solution, and no lab.json lets students edit it.")
    if path.endswith(".md"):
        text = without_comments(text)
    if re.fullmatch(r"tests/.*/(costs|seeds)\.csv", path):
        return "".join(re.findall(rf"^(?:test,|[A-Za-z]+(?:{'|'.join(stages)})\.).*\n", text, re.MULTILINE))
    if not edition.has_explain and path == "README.md":
        return re.sub(r".*lab explain.*\n", "", text)
    return text


def _name_stage_in_examples(files: Files, stage: str, dropped: list[str]) -> None:
    """Examples and defaults name 2A and its first test. In a handout, they name its stage and its first test."""
    sources = [path for rest in ("", "_.*") for path in sorted(files)
               if re.fullmatch(rf"tests/.*_{stage.lower()}{rest}_test\.cc", path)]
    tests = [test for path in sources for test in tests_in(files[path]) if test not in dropped]
    if not tests:
        raise UsageError(f"there is no tests/LAB/..._{stage.lower()}_test.cc with a test.")
    for path in files.keys() & {"README.md", ".vscode/tasks.json", ".vscode/launch.json"}:
        files[path] = re.sub(r"\b2A\b", stage, files[path].replace("Raft2A.InitialElection", tests[0]))


def tests_in(text: str) -> list[str]:
    return [".".join(test) for test in re.findall(r"^LAB_TEST\(\s*(\w+),\s*(\w+)", text, re.MULTILINE)]
