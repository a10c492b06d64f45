# Part of Raftlab, under the MIT License (see LICENSE).
"""Finds things in a students' tree that do not belong there. Each function yields one sentence for each finding."""

import os
import posixpath
import re
import subprocess
import tempfile
from collections.abc import Callable, Iterable, Iterator
from pathlib import Path

from handout.commit import Commit
from handout.course.contents import is_attachment, is_binary, searchable
from handout.course.model import Course
from handout.course.top_files import top_files_in
from handout.files import CXX_SUFFIXES, Files, bytes_of, read_text, text_of
from handout.labs import ROOT, Lab
from handout.layout import matching, name_of
from handout.manual.links import DESTINATION
from handout.tree import tests_in
from handout.usage_error import Fault

# A condition of the preprocessor counts even in a comment. The students' tool may name the macro in its own code.
_MARK = r"(?m)LAB_(STAFF|GUIDE)|^[\s/*]*#\s*(el)?if.*LAB_SOLUTION|-DLAB_SOLUTION|[(:{](NOT )?LAB_SOLUTION"
_OTHER_CXX_SUFFIXES = (".c", ".cp", ".ixx", ".txx")
_SHORTEST_LINE = 16  # shorter lines, such as "while (true) {", are too common to count
_FEWEST_LINES_OF_A_COPY = 3  # another version's given code may share a few lines with today's solutions


def problems_in(commit: Commit, tree: Files) -> Iterator[str]:
    of_course = commit.course.files if commit.course else {}
    at_top = top_files_in(of_course)
    own = {path: text for path, text in tree.items() if path in of_course or path in at_top}
    attachments = searchable({path: text for path, text in own.items() if is_attachment(path, text)})
    tree = tree | attachments
    # A course's binary attachments are searched only for secrets. A PDF often records the paths of its sources.
    texts = {path: text for path, text in tree.items() if not (path in attachments and is_binary(text))}
    for path, text in texts.items():
        if "\0" in text and not path.endswith(".png"):
            yield f"{path} is not plain text, so it cannot be checked; leave it out of the handout."
    for lab in (lab for lab in commit.labs if not lab.is_one_source()):
        for path in tree.keys() - lab.given_files().keys() - lab.edited.keys():
            if path.startswith(f"{lab.folder}/") and path.endswith(_OTHER_CXX_SUFFIXES):
                yield f"{path} may be a part of the solution. Name it .h or .cc, or list it as given in lab.json."
    # A file at the top also goes into folders, where its links lead to other files.
    yield from problems_of_pages({path: "" if path in at_top else text for path, text in tree.items()})
    if commit.course:
        yield from private_files_in(commit.course, {path: tree[path] for path in own if path in at_top})
    yield from _lines_with(texts, _MARK, "has a marker for staff-only text")
    # A path of one word, such as /raftlab in the container, tells nothing about a machine.
    for folder in (str(commit.root), f"{Path.home()}/"):
        if re.match("/.+/.", folder):
            yield from _lines_with(texts, re.escape(folder), "contains a local path")
    yield from names_of_hidden_tests(hidden_tests_of(commit), tree)
    given = commit.read([path for path in commit.paths if is_given_code(path, commit.labs)])
    yield from lines_of_the_solution(commit.labs, given, tree)


def names_of_hidden_tests(tests: list[str], tree: Files) -> Iterator[str]:
    for test in tests:
        yield from _lines_with(tree, test.replace(".", r"(\.|_|, *)") + r"(?![A-Za-z0-9])", "names a hidden test")


def private_files_in(course: Course, files: Files) -> Iterator[str]:
    """Looks for the course key, and for the names of the course's files with hidden tests."""
    has_key = os.access(course.key_file, os.R_OK) and course.key_file.is_file()
    key = read_text(course.key_file).strip() if has_key else ""
    hidden_files = {posixpath.basename(test.path) for test in course.declared if test.hidden}
    for path, text in sorted(files.items()):
        yield from (f"{path} names the hidden file {name}." for name in sorted(hidden_files) if name in text)
        if key and key in text:
            yield f"{path} has the course key."


def hidden_tests_of(commit: Commit) -> list[str]:
    own = commit.course.secret_names if commit.course else []
    return own + [test for test in hidden_tests_in(commit.root) if test not in own]


def hidden_tests_in(root: Path) -> list[str]:
    return [test for path in matching(root, "tests/**/*_hidden_test.cc")
            for test in tests_in(path.read_text(encoding="utf-8", errors="replace"))]


def solution_lines(labs: list[Lab]) -> dict[str, str]:
    """Maps each line that only a reference has to its place. No skeleton contains it, even within a longer line."""
    skeletons = _squeezed("\n".join(text for lab in labs for text in lab.skeleton().values()))
    return {line: f"{path}:{number}" for lab in labs for path, text in lab.reference().items()
            for number, line in enumerate(map(str.strip, _squeezed(text).split("\n")), 1)
            if len(line) >= _SHORTEST_LINE and not line.startswith("#") and line not in skeletons}


def secret_lines_of(labs: list[Lab]) -> set[str]:
    """Returns the lines of the solutions that no given code has, for is_copy_of_solution()."""
    sources = (path for top in matching(ROOT, "*") if top.name == "tests" or (top / "CMakeLists.txt").exists() or (top / "lab.json").exists()
               for path in top.rglob("*") if is_given_code(name_of(path.relative_to(ROOT)), labs))
    given = [*sources, *ROOT.glob("tools/**/*.cc")]
    return solution_lines(labs).keys() - {line for path in given for line in _lines_of(read_text(path))}


def is_copy_of_solution(text: str, secret_lines: set[str]) -> bool:
    """Judges a file of an archive that any version of Raftlab may have written."""
    return len(_lines_of(text) & secret_lines) >= _FEWEST_LINES_OF_A_COPY


def secret_strings(commit: Commit, tree: Files) -> list[str]:
    """Returns the strings that would give away a solution or a hidden test, if a binary had them."""
    sources = re.sub(r'"\n *"', "", "\n".join(tree.values()))
    literals = {text for line in solution_lines(commit.labs) for text in line.split('"')[1::2] if len(text) >= 8}
    return ([text for text in literals if "\\" not in text and text not in sources]
            + [name for test in hidden_tests_of(commit) for name in (test, test.replace(".", "_"))])


def is_given_code(path: str, labs: list[Lab]) -> bool:
    is_for_staff = re.match("(bench|examples|grading|selftest|handout|tests/[^/]*/(known_bugs|variants))/", path)
    return path.endswith(CXX_SUFFIXES) and not is_for_staff and not any(lab.is_solution(path) for lab in labs)


def lines_of_the_solution(labs: list[Lab], given: Files, tree: Files) -> Iterator[str]:
    """A line does not count if students also find it in the code of another folder. LAB/ and tests/LAB/ are one."""
    tree = {path: _squeezed(text) for path, text in tree.items()}
    secrets = solution_lines(labs)
    suspects = _lines_with_any(secrets, "\n".join(tree.values()))
    for line, place in secrets.items():
        if line in suspects and not any(line in text and _folder_of(path) != _folder_of(place)
                                        for path, text in given.items()):
            yield from _lines_with(tree, re.escape(line), "has a line of the solution", lambda _: f"{line} ({place})")


def problems_of_pages(tree: Files) -> Iterator[str]:
    words = {word for path, text in tree.items() if path.endswith(CXX_SUFFIXES) for word in re.findall(r"\w+", text)}
    for path in sorted(path for path in tree if path.endswith(".md")):
        for number, line in enumerate(tree[path].split("\n"), 1):
            without_titles = re.sub(rf"\]{DESTINATION}", r"](\g<target>)", line)
            for link in re.findall(r"\]\(([^#):][^):]*)\)", without_titles):
                target = posixpath.normpath(posixpath.join(posixpath.dirname(path), link.split("#")[0]))
                if target not in tree and not any(other.startswith(target + "/") for other in tree):
                    yield f"{path}:{number} links to {link}, which is not in this handout."
            for name in re.findall(r"`([A-Za-z_:]+)\(\)`", line):
                if name.split(":")[-1] not in words:
                    yield f"{path}:{number} names a function that is not in this handout: `{name}()`"


def _lines_with(tree: Files, pattern: str, why: str, show: Callable[[str], str] = str.strip) -> Iterator[str]:
    for path in sorted(path for path, text in tree.items() if re.search(pattern, text)):
        for number, line in enumerate(tree[path].split("\n"), 1):
            if re.search(pattern, line):
                yield f"{path}:{number} {why}: {show(line)[:160]}"


def _lines_with_any(strings: Iterable[str], text: str) -> str:
    """grep looks for thousands of strings in one pass. Python would read the megabytes of a tree once for each."""
    with tempfile.NamedTemporaryFile() as patterns:
        patterns.write(bytes_of("".join(f"{string}\n" for string in strings)))
        patterns.flush()
        found = subprocess.run(["grep", "-aFf", patterns.name], input=bytes_of(text), stdout=subprocess.PIPE,
                               env=os.environ | {"LC_ALL": "C"}, check=False)
    if found.returncode not in (0, 1):  # 1 means that no line has any
        raise Fault("grep failed, so the files could not be searched for lines of the solution.")
    return text_of(found.stdout)


def _lines_of(text: str) -> set[str]:
    return {" ".join(line.split()) for line in text.split("\n")}


def _squeezed(text: str) -> str:
    return re.sub(r"[ \t]{2,}|\t", " ", text)


def _folder_of(path: str) -> str:
    return path.removeprefix("tests/").removeprefix("tools/").split("/")[0]
