# Part of Raftlab, under the MIT License (see LICENSE).
"""Checks a lab's reference and skeleton by their names. Each function yields one sentence for each finding."""

import re
from collections import Counter
from collections.abc import Iterator

from handout import cxx
from handout.cut import given_of, skeleton_of, solution_of
from handout.files import HEADER_SUFFIXES, Files
from handout.labs import Lab

# A name that cannot be a word of a sentence or a local variable: StepDown, kLeader, votes_.
_DISTINCT = re.compile(r"[A-Za-z][a-z0-9]*([A-Z][a-z0-9]*)+|\w+_")


def interface_differences(lab: Lab, stage: str) -> Iterator[str]:
    """Each public declaration of the skeleton must be in the solution, too. A solution may have more."""
    solution = [(found.name, _signature(found)) for _, found in _public_in(solution_of(lab, stage))]
    for path, found in _public_in(skeleton_of(lab, stage)):
        if (found.name, _signature(found)) not in solution:
            other = next((f"has `{signature}`" for name, signature in solution if name == found.name), "lacks it")
            yield (f"in {stage}, the skeleton's {path} has {found.name} as `{_signature(found)}`, "
                   f"but the solution {other}.")


def traces_of_later_stages(lab: Lab, stage: str) -> Iterator[str]:
    """A solution must not mention a name that only later code declares, or declare one that only later code uses."""
    solution, whole = solution_of(lab, stage), solution_of(lab, lab.stages[-1])
    known = Counter(re.findall(r"\w+", "\n".join((skeleton_of(lab, stage) | given_of(lab, stage)).values())))
    declared, uses, later_uses = _declared_in(solution), _uses_in(solution), _uses_in(whole)
    later = _declared_in(whole).keys() - declared.keys() - known.keys()
    for path, text in solution.items():
        for number, line in enumerate(text.split("\n"), 1):
            for name, call in re.findall(r"(?<![\w:])(\w+)(\(?)", line):
                if name in later and (_DISTINCT.fullmatch(name) or call and "//" in line and name[0].isupper()):
                    yield f"line {number} of {path} in the solution of {stage} mentions {name}, which comes later."
    for name, path in declared.items():
        if not uses[name] and later_uses[name] and name not in known:
            yield f"the solution of {stage} declares {name} in {path}, but only later stages use it. Give it a tag."


def _public_in(files: Files) -> Iterator[tuple[str, cxx.Declaration]]:
    for path, text in files.items():
        hidden: list[str] = []
        for found in cxx.declarations_of(text) if path.endswith(HEADER_SUFFIXES) else []:
            if found.access != "public" or found.name.startswith(tuple(hidden)):
                hidden.append(found.name + "::")
            elif not found.is_macro:
                yield path, found


def _signature(found: cxx.Declaration) -> str:
    """Parameters count by their types. The values of constants and the enumerators are the solution's own."""
    head = found.head()
    if not found.is_function:
        return " ".join(head[:head.index("=")] if "=" in head and head[0] != "using" else head)
    after = head[len(head) - head[::-1].index(")"):] if ":" not in head else []
    return " ".join(head[:head.index("(")]) + f"({', '.join(found.parameter_types())}) {' '.join(after)}".rstrip()


def _declared_in(files: Files) -> dict[str, str]:
    """Maps each short name to a file."""
    return {found.short_name: path for path, text in files.items() for found in cxx.declarations_of(text)}


def _uses_in(files: Files) -> Counter[str]:
    uses: Counter[str] = Counter()
    for text in files.values():
        uses.update(cxx.words_of(text))
        for found in cxx.declarations_of(text):
            uses.subtract([token.text for token in found.tokens] if found.is_macro else [found.short_name])
    return +uses
