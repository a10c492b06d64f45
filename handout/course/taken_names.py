# Part of Raftlab, under the MIT License (see LICENSE).
"""Keeps a course working after a later version of Raftlab has taken the name of one of its tests or files.

Every build and output gets such a file under an alias, so Raftlab's sources still find their own file. Of two tests
with the same name, a program keeps the one whose source has an alias (Register() in tests/harness/runner.cc).
"""

import posixpath
import re
from collections.abc import Collection

from handout.files import CXX_SUFFIXES, Files


def alias_of(path: str) -> str:
    folder, name = posixpath.split(path)
    return posixpath.join(folder, f"course-{name}")


def with_aliases(files: Files, taken: Collection[str]) -> Files:
    """Renames the files in `taken`, also in each #include of the course."""
    def updated(path: str, text: str) -> str:
        def include(found: re.Match[str]) -> str:
            relative = posixpath.normpath(posixpath.join(posixpath.dirname(path), found[2]))
            return found[1] + alias_of(found[2]) if found[2] in taken or relative in taken else found[0]

        if path in taken:  # Raftlab's header may have the same include guard
            text = re.sub(r"\bRAFTLAB_TESTS_\w+_H_\b", r"COURSE_\g<0>", text)
        return re.sub(r'(#\s*include\s*["<])([^">]*)', include, text)

    return {alias_of(path) if path in taken else path: updated(path, text) if path.endswith(CXX_SUFFIXES) else text
            for path, text in files.items()}
