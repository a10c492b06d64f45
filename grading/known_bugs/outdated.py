# Part of Raftlab, under the MIT License (see LICENSE).
"""Finds the edits that a change of the reference has left behind, though they can still be applied.

An edit may fit only an earlier release's reference. Or its old text fits, and its new text uses a name that is gone. A
compiler would find such a name, but needs an hour for all known bugs. So this module only compares words.
"""

import functools
import re
import shutil
import subprocess
from pathlib import Path

from grading.known_bugs.solutions import Solution, solution_of, stored_references
from handout.cxx import words_of
from handout.labs import Files, Lab, lab_in
from handout.layout import place_of

_LIBRARY = ("labgob", "labrpc", "sim", "linearizability")  # a solution may use the names of these folders
_OTHERS_NAMESPACES = ("std", "absl", "boost")
_OTHERS_METHODS = frozenset({"IgnoreError", "contains"})  # Abseil's and the standard's, which look like our names
_WORD = re.compile(r"[A-Za-z_]\w*")
_OUR_STYLE = re.compile(r"k?[A-Z]\w*[a-z]\w*|\w+_")  # Function, kConstant or field_; no standard name looks like these
# Any other word before a name is a type, so the name is declared there.
_BEFORE_AN_EXPRESSION = ("return", "else", "case", "new", "delete", "throw", "do", "const")


def why_outdated(mutant: Path, lab: Lab, reference: Files) -> str:
    """Returns a sentence, or nothing if the mutant is up to date. Raises Misfit if it fits no release."""
    solution = solution_of(mutant, lab, reference)
    if mutant.is_dir():
        return ""  # a whole variant does not depend on the reference
    if solution.is_of_earlier_release:
        return "it fits only the solution of an earlier release."
    return why_names_are_lost(solution, lab)


def why_names_are_lost(solution: Solution, lab: Lab) -> str:
    """Returns a sentence, or nothing if the solution has every name that the change uses."""
    lost = lost_names(solution, lab)
    return f"it uses {', '.join(lost)}, which the solution does not have." if lost else ""


def lost_names(solution: Solution, lab: Lab) -> list[str]:
    """Returns the names that the change uses, and that neither the change nor the code around it declares."""
    known = _words_around(lab.root, lab.folder).union(_OTHERS_METHODS, *map(_words_in, solution.base.values()))
    # A variant may read the limits from a table of rules.
    tables = re.findall(r'#include "(tests/\w+/rules\.h)"', "".join(solution.files.values()))
    known = known.union(*(_words_in(place_of(lab.root, table).read_text()) for table in set(tables)))
    used: set[str] = set()
    declared: set[str] = set()
    for path, text in solution.files.items():
        if text == solution.base.get(path):
            continue
        words = words_of(text)
        for at, word in enumerate(words):
            if _WORD.fullmatch(word) and word not in known and not _is_of_other_library(words, at):
                (declared if _is_declared(words, at) else used).add(word)
    return sorted(name for name in used - declared
                  if _OUR_STYLE.fullmatch(name) or name in _earlier_words(lab.root, lab.folder))


def _is_of_other_library(words: list[str], at: int) -> bool:
    return words[at - 1] == "::" and words[at - 2] in _OTHERS_NAMESPACES


def _is_declared(words: list[str], at: int) -> bool:
    before = words[at - 1]
    follows_a_type = before in (">", ">>", "&", "*") or bool(_WORD.fullmatch(before))
    return follows_a_type and before not in _BEFORE_AN_EXPRESSION or _is_in_list_of_new_names(words, at)


def _is_in_list_of_new_names(words: list[str], at: int) -> bool:
    """As in `auto [key, value]`, `[copy = value]` and `enum class Kind : uint8_t { kOne, kTwo }`."""
    if words[at - 1] in ("[", ",") and words[at + 1] == "=":
        return True
    while words[at - 1] == ",":
        at -= 2
    head = words[max(at - 6, 0):at]
    return (head[-1] == "[" and "auto" in head[-3:]) or (head[-1] == "{" and "enum" in head)


@functools.lru_cache
def _words_in(text: str) -> frozenset[str]:
    return frozenset(words_of(text))


@functools.cache
def _words_around(root: Path, folder: str) -> frozenset[str]:
    """Returns the words in the headers of the library and of the labs below, and in the lab's given files."""
    lab = lab_in(folder, root)
    headers = [header for part in (*_LIBRARY, *lab.builds_on) for header in place_of(root, part).glob("*.h")]
    texts = [*(header.read_text() for header in headers), *lab.given_files().values()]
    return frozenset().union(*map(_words_in, texts))


@functools.cache
def _earlier_words(root: Path, folder: str) -> frozenset[str]:
    """Returns the words of the released references, and of the last commit if the tree has one."""
    texts = [text for files in stored_references(lab_in(folder, root)) for text in files.values()]
    if shutil.which("git"):
        texts.append(subprocess.run(["git", "grep", "-h", "", "HEAD", "--", f"{folder}/*.h"],
                                    cwd=lab_in(folder, root).home, capture_output=True, text=True).stdout)
    return frozenset().union(*map(_words_in, texts))
