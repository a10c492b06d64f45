# Part of Raftlab, under the MIT License (see LICENSE).
"""The part of a course's own labs that travels in course.json: all of the released stages, except the solution.

It has the layout of the course's folder, so a student's folder cuts the skeleton of a stage as it does for our labs.
"""

import json
from collections.abc import Iterator

from handout.course.contents import students_text
from handout.course.model import Course
from handout.course.published import check_manifest
from handout.cut import given_of, lines_to_write, marked_skeleton_of, skeleton_of
from handout.files import Files
from handout.labs import Lab
from handout.marks import has_sides
from handout.tree import manifest_of
from handout.usage_error import UsageError

SKELETONS = "handout/skeletons/"


def released_labs(course: Course) -> list[tuple[Lab, str]]:
    """Returns each own lab with its last released stage. A released lab may also need an unreleased one to compile."""
    return [(lab, last) for lab, last in course.labs_until(course.released[-1]) if lab in course.own_labs]


def files_of_labs(course: Course) -> Files:
    files: Files = {}
    for lab, last in released_labs(course):
        given = {path: students_text(course, path, text) for path, text in given_of(lab, last).items()}
        skeleton = skeleton_of(lab, last, bare=True) if course.skeleton == "bare" else marked_skeleton_of(lab, last)
        files |= given | {SKELETONS + path: text for path, text in skeleton.items()}
        files[f"{lab.folder}/lab.json"] = _students_manifest(course, lab, last, given | skeleton)
    return files


def problems_of_labs(course: Course, files: Files) -> Iterator[str]:
    """Finds what the search for lines of a solution cannot, because that search trusts the skeleton."""
    for lab, _ in released_labs(course):
        if lines_to_write(lab, lab.stages[0]) == 0:
            yield f"the skeleton of {lab.folder}/ contains your whole solution of {lab.stages[0]}."
        for path, text in files.items():
            if lab.folder in path.split("/")[:3] and not path.endswith(".md") and has_sides(text):
                yield f"{path} has a part of the solution under #if LAB_SOLUTION, and students would get it."
        try:
            check_manifest(f"{course.folder / lab.folder}/lab.json", files[f"{lab.folder}/lab.json"])
        except UsageError as problem:
            yield str(problem.args[0])


def _students_manifest(course: Course, lab: Lab, last: str, files: Files) -> str:
    stages = lab.stages[:lab.stages.index(last) + 1]
    manifest = json.loads(manifest_of(lab, course.files[f"{lab.folder}/lab.json"], stages))
    manifest["given"] = [name for name in lab.given if f"{lab.folder}/{name}" in files]
    # The first stage of a lab in one source brings all files.
    firsts = {path: lab.stages[0] if lab.is_one_source() else lab.edited[path] for path in lab.edited if path in files}
    for stage in manifest["stages"]:
        stage["edited"] = [path.partition("/")[2] for path, first in firsts.items() if first == stage["name"]]
    return json.dumps(manifest, indent=2, ensure_ascii=False) + "\n"
