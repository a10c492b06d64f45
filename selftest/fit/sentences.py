# Part of Raftlab, under the MIT License (see LICENSE).
"""Compares the sentences that pages and self-tests quote with the string literals of the programs, without a run."""

from __future__ import annotations

import re
import shutil
import subprocess
from collections.abc import Iterable, Iterator
from pathlib import Path

from grading.known_bugs.check import Finding
from handout.labs import load_labs
from handout.manual.runs import MARKED
from texts import texts_in

_PRINTERS = ("tests", "report", "sim", "labrpc", "labgob", "linearizability")  # with the labs, these folders word a run's output
_STRING = r'"(?:[^"\\\n]|\\.)*"'
_COMMENT_OR_STRINGS = re.compile(rf"//[^\n]*|'(?:\\.|[^'\\])'|((?:{_STRING}\s*)+)")
_GAP = re.compile(r" *(?:\n|\\n|%[-\d.*]*[a-z]) *")
# A run fills in numbers, servers and names, so only the plain words between them can be compared.
_PHRASE = re.compile(r"(?<![\w%\\'-])[a-z][a-z']*(?: [a-z][a-z']*)+(?![\w'-])")
_FIELD = re.compile(r"\b[a-z]\w*_\b")
_ADVICE = re.compile(r"^## How to read a failure\n.*?(?=^## |\Z)", re.MULTILINE | re.DOTALL)
_CODE = re.compile(r"```.*?```|`[^`]*`", re.DOTALL)
_ITALICS = re.compile(r"(?<= )\*([^\s*][^*]*)\*(?!\*)")  # at the start of a line, they are a caption
_SHORTEST_LOST_PHRASE = 10  # characters; shorter phrases occur in a test by chance


def findings_of_sentences(root: Path) -> Iterator[Finding]:
    places = (*_PRINTERS, *(lab.folder for lab in load_labs(root)))
    sources = {path: text for path, text in texts_in(root, *places, suffixes=(".h", ".cc")).items()
               if "/variants/" not in path}
    wording = wording_of(sources.values())
    fields = set(_FIELD.findall("\n".join(text for path, text in sources.items() if not path.startswith(_PRINTERS))))
    for path, page in texts_in(root, "handout/pages", suffixes=(".md",)).items():
        for quote in _quotes_in(page):
            lost = [phrase for phrase in _phrases_in(quote) if not _can_print(wording, phrase)]
            lost += [field for field in _FIELD.findall(quote) if field not in fields]
            if lost:
                yield Finding(path, f'it quotes "{quote}", but no source has "{lost[0]}".')
    yield from _warnings_for_tests(root, places, wording)


def wording_of(sources: Iterable[str]) -> str:
    """Returns the string literals in lower case, with a line break wherever a program may insert other text.

    Adjacent literals are joined, as in C++.
    """
    literals = (strings for source in sources for strings in _COMMENT_OR_STRINGS.findall(source) if strings)
    lines = ("".join(part[1:-1] for part in re.findall(_STRING, strings)) for strings in literals)
    return _GAP.sub("\n", "\n".join(lines)).lower()


def _can_print(wording: str, phrase: str) -> bool:
    """A program may also join the end of one literal to the start of the next."""
    if phrase in wording:
        return True
    splits = ((phrase[:at], phrase[at + 1:]) for at, character in enumerate(phrase) if character == " ")
    return any(f"{head}\n" in wording and _can_print(wording, f"\n{tail}") for head, tail in splits)


def _quotes_in(page: str) -> Iterator[str]:
    """Yields the words of the markers, and the italics in the advice on failures."""
    yield from (words for _, _, words, _ in MARKED.findall(page))
    for advice in _ADVICE.findall(page):
        yield from (" ".join(quote.split()) for quote in _ITALICS.findall(_CODE.sub("", advice)))


def _phrases_in(text: str) -> list[str]:
    return _PHRASE.findall(re.sub(r"^[A-Z][a-z]+ ", lambda word: word[0].lower(), text))


def _warnings_for_tests(root: Path, places: tuple[str, ...], wording: str) -> Iterator[Finding]:
    """A test's strings are not marked as quotes. So this looks for phrases that the uncommitted changes have removed.

    Such a match may be a coincidence, and only running the test can tell.
    """
    lost = {part for phrase in _phrases_in(wording_of(_committed_forms(root, places))) if phrase not in wording
            for part in _parts_of(phrase) if len(part) >= _SHORTEST_LOST_PHRASE and part not in wording}
    if not lost:
        return
    for path, text in texts_in(root, "selftest", "bench").items():
        code = re.sub(r"(?m)^\s*(?://|#).*", "", text).lower()
        if found := [part for part in sorted(lost) if part in code]:
            yield Finding(path, f'it may expect "{max(found, key=len)}", which is now reworded.', is_error=False)


def _parts_of(phrase: str) -> Iterator[str]:
    """Yields each run of two or more words."""
    words = phrase.split()
    for begin in range(len(words)):
        for end in range(begin + 2, len(words) + 1):
            yield " ".join(words[begin:end])


def _committed_forms(root: Path, places: tuple[str, ...]) -> list[str]:
    """Returns the changed sources as the last commit has them, or nothing if the tree is not a repository."""
    def git(*words: str) -> str:
        return subprocess.run(["git", *words], cwd=root, capture_output=True, errors="replace", check=False).stdout
    if not shutil.which("git"):
        return []
    paths = git("diff", "--name-only", "--relative", "HEAD", "--", *places).splitlines()
    return [git("show", f"HEAD:./{path}") for path in paths if path.endswith((".h", ".cc"))]
