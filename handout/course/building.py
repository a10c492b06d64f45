# Part of Raftlab, under the MIT License (see LICENSE).
"""Runs CMake or ninja on a copy of a course's files, and reports a failure with the paths of the originals."""

import re
from pathlib import Path

from handout.course.model import Course
from handout.layout import place_of
from handout.usage_error import UsageError, run_with_progress

_MOST_LINES = 30  # of a compiler's output


def run_build(course: Course, tree: Path, failure: str, command: list[str]) -> None:
    """`tree` has the copies. `failure` begins the message, unless one of the course's sources does not compile."""
    code, output = run_with_progress("building the course's tests and labs", command, tree)
    if code == 0:
        return
    failed = "".join(re.findall(r"^FAILED: .*", output, re.MULTILINE))
    broken = [path for path in course.files if f"/{path.removeprefix('tests/')}.o" in failed]
    if broken:
        failure = f"{course.folder / broken[0]} does not compile"
    # The line after "FAILED: " is the compiler's whole command.
    noise = r"^(FAILED: .*\n.*|ninja: (Entering|build stopped).*|-- .*|\[\d+/\d+\] .*)\n"
    output = re.sub(noise, "", output, flags=re.MULTILINE)
    output = re.sub(rf"{re.escape(str(tree))}/([\w./+-]*)",
                    lambda path: str(place_of(course.folder if path[1] in course.files else course.root, path[1])), output)
    raise UsageError("\n".join([f"{failure}:", *output.splitlines()[:_MOST_LINES]]))
