# Part of Raftlab, under the MIT License (see LICENSE).
"""Draws bugs that nobody has planted, for `./lab mutants --generate`. Each is a file in the format of a known bug."""

import hashlib
import re
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

from grading.known_bugs.edits import Misfit, apply_edits, parse_edits
from grading.known_bugs.mistakes import Mistake, mistakes_in
from grading.known_bugs.solutions import mutants_of, solution_of
from handout.cut import stages_of_reference
from handout.cxx import Declaration, comments_of, declarations_of, words_of
from handout.files import read_text
from handout.labs import Files, Lab

_MOST_CONTEXT = 8  # lines before the changed ones


@dataclass(frozen=True)
class Source:
    """A correct solution to make mistakes in."""

    lab: Lab
    variant: str  # empty for the reference
    files: Files


@dataclass(frozen=True)
class Candidate:
    source: Source
    path: str
    function: Declaration
    mistake: Mistake
    name: str  # stays the same while the function's tokens stay the same


def sources_named(names: list[str], labs: list[Lab]) -> list[Source]:
    """A name is a lab, the folder of a lab, or a variant. No name stands for all labs."""
    sources = []
    for name in dict.fromkeys(names or [lab.folder for lab in labs]):
        found = [Source(lab, "", lab.reference()) for lab in labs if name in (lab.name, lab.folder)]
        found += [Source(lab, path.stem, solution_of(path, lab, lab.reference()).files) for lab in labs
                  for path in mutants_of(lab) if path.parent.name == "variants"
                  and name in (path.stem, f"variant-{path.stem}", f"control-{path.stem}")]
        if not found:
            raise Misfit(f"--generate takes variants and labs ({', '.join(lab.folder for lab in labs)}), and {name} is neither.")
        sources += found
    return sources


def candidates_in(source: Source) -> Iterator[Candidate]:
    for path, text in source.files.items():
        for function in declarations_of(text):
            for mistake in mistakes_in(function, text):
                changed = text[function.begin:mistake.begin] + mistake.new + text[mistake.end:function.end]
                digest = _digest(source.lab.folder, *words_of(changed))
                name = "_".join([*re.findall(r"\w+", function.name), digest[:6]])
                yield Candidate(source, path, function, mistake, f"{name}-in-{source.variant}" if source.variant else name)


def harmless_in(lab: Lab) -> dict[str, str]:
    """Returns the reasons by the names of the edits. A file has a line `NAME: reason` for each."""
    path = lab.home / "tests" / lab.folder / "known_bugs" / "harmless.txt"
    reasons = {}
    for number, line in enumerate(read_text(path).removeprefix("\ufeff").splitlines() if path.exists() else [], 1):
        name, _, reason = map(str.strip, line.partition(":"))
        if name and not name.startswith("#"):
            if not reason:
                raise Misfit(f"{path.relative_to(lab.root)}:{number}: write the edit's name, a colon, and why the edit is harmless.")
            reasons[name] = reason
    return reasons


def generate(sources: list[Source], count: int, sample: str, zoo: Path) -> str:
    """Replaces the generated bugs in `zoo` by the drawn ones. Returns a sentence about the draw."""
    harmless = {name for source in sources for name in harmless_in(source.lab)}
    candidates = {candidate.name: candidate for source in sources for candidate in candidates_in(source)}
    drawn: dict[str, str] = {}
    for name in sorted(candidates, key=lambda name: _digest(sample, name)):
        if len(drawn) < count and (text := bug_file(candidates[name])):
            drawn[name] = text
    for old in zoo.glob("*/known_bugs/*.bug"):
        if "\nClass: generated\n" in read_text(old):
            old.unlink()
    for name in drawn.keys() - harmless:
        path = zoo / candidates[name].source.lab.folder / "known_bugs" / f"{name}.bug"
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(drawn[name], encoding="utf-8")
    return f"Drew {len(drawn)} of {len(candidates)} possible edits. Known to be harmless, and not run: {len(drawn.keys() & harmless)}."


def bug_file(candidate: Candidate) -> str | None:
    """Returns nothing if no edit can name the place."""
    source, mistake = candidate.source, candidate.mistake
    edit = next((edit for edit in _edits(candidate) if _makes_the_mistake(edit, candidate)), None)
    if edit is None:
        return None
    line = source.files[candidate.path].count("\n", 0, mistake.begin)
    stage = source.lab.stages[0] if source.variant else stages_of_reference(source.lab, candidate.path)[line]
    return (f"Number: {candidate.name}\nTitle: {mistake.kind} in {candidate.function.name}, at {candidate.path}:{line + 1}\n"
            + (f"Builds on: {source.variant}\n" if source.variant else "")
            + f"Rule: unknown\nClass: generated\nHard: 2\nStage: {stage}\n\n{edit}")


def _edits(candidate: Candidate) -> Iterator[str]:
    """Yields the edit with more and more lines before it, because its old text must be unique."""
    text, function, mistake = candidate.source.files[candidate.path], candidate.function, candidate.mistake
    begin = max(text.rfind("\n", 0, mistake.begin) + 1, function.begin)
    end = min((text + "\n").find("\n", mistake.end), function.end)
    new = _code_lines(text[begin:mistake.begin] + mistake.new + text[mistake.end:end])
    change = [f"- {line}\n" for line in _code_lines(text[begin:end])] + [f"+ {line}\n" for line in new]
    before = [f"  {line}\n" for line in _code_lines(text[function.begin:begin])]
    file = Path(candidate.path)
    for name in (function.name, f"{file.name}/{function.name}")[:2 if file.suffix == ".cc" else 1]:
        for context in range(min(len(before), _MOST_CONTEXT) + 1):
            yield "".join([f"In: {name}\n", *before[len(before) - context:], *change])


def _makes_the_mistake(edit: str, candidate: Candidate) -> bool:
    text, mistake = candidate.source.files[candidate.path], candidate.mistake
    try:
        changed = apply_edits(candidate.source.files, parse_edits(edit))[candidate.path]
    except Misfit:
        return False
    return words_of(changed) == words_of(text[:mistake.begin] + mistake.new + text[mistake.end:])


def _code_lines(text: str) -> list[str]:
    for comment in reversed(comments_of(text)):
        text = text[:comment.begin] + text[comment.end:]
    return [line.rstrip() for line in text.splitlines() if line.strip()]


def _digest(*words: str) -> str:
    return hashlib.sha256(" ".join(words).encode(errors="replace")).hexdigest()
