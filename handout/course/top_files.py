# Part of Raftlab, under the MIT License (see LICENSE).
"""The files in a course's folder/, which go to the top of each student's folder and handout.

Both the instructor's commands and the student's check their paths here, because a course.json may come from anywhere.
"""

from __future__ import annotations

import re
from collections.abc import Collection
from pathlib import PurePosixPath

from handout.files import CXX_SUFFIXES, Files

TOP = "folder/"
# No part of such a path is "..", or ends with a dot, which Windows would drop.
TOP_PATH = r"folder(/\.?[\w+-]([\w.+-]*[\w+-])?)+"
# The names that Raftlab, CMake or git use at the top of a student's folder or of a handout, besides the labs.
_TAKEN = re.compile(r"readme\.md|license|lab|cmake.*|manifest\.sha256|environment\.yml|course\.json|\.course-.*"
                    r"|\.?raftlab.*|given|build|disks|handin-.*|solution-.*|update-.*|\.update|\.cache|.*\.part"
                    r"|\.git(ignore|attributes|modules)|\.vscode|\.devcontainer(\.json)?|\.clangd|\.clang-format"
                    r"|docs|handout|labgob|labrpc|linearizability|report|sim|tests|tools|folder")


def top_files_in(files: Files) -> Files:
    """Returns those among a course's files, by their paths in a student's folder."""
    return {path.removeprefix(TOP): text for path, text in files.items() if path.startswith(TOP)}


def obstacle_of(name: str, others: Collection[str], labs: Collection[str]) -> str:
    """Returns why a student's folder cannot have the file, or "". Some disks ignore letter case, and so does this.

    `others` are the paths of all such files, and `labs` are the folders of the labs.
    """
    if not re.fullmatch(rf"(?=.{{,200}}\Z){TOP_PATH}", TOP + name, re.ASCII):
        return "its path may have only letters, digits, dots, - and _, and at most 200 characters"
    path = PurePosixPath(name.lower())
    if _TAKEN.fullmatch(path.parts[0]) or path.parts[0] in labs or ".git" in path.parts:
        return f"the name {'.git' if '.git' in path.parts else name.partition('/')[0]} is reserved there"
    if path.suffix in CXX_SUFFIXES:
        return "a solution could include it, and the grader would not have it"
    if rival := next((other for other in others if other != name and path.is_relative_to(other.lower())), None):
        return f"it collides with {rival}"
    return ""
