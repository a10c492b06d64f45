# Part of Raftlab, under the MIT License (see LICENSE).
"""A lab's skeleton and solution, as they are in one stage."""

import re
import textwrap
from collections import Counter
from pathlib import PurePosixPath

from handout import cxx
from handout.files import SOURCE_SUFFIXES, Files
from handout.labs import Lab
from handout.marks import with_marked, without_marked
from handout.stages import has_tags, is_mark, stages_by_line
from handout.usage_error import UsageError

_COLUMNS = 100
_COMMENTED_LINES = re.compile(r'(^ *[^ /\n].*  //[^"\n]*\n)+(?! {20,}//)', re.MULTILINE)
_HINT = re.compile(r"^( *// Your code here(?: \([^)]*\))?).*(?:\n *//.*)*", re.MULTILINE)


def skeleton_of(lab: Lab, stage: str, bare: bool = False) -> Files:
    """Returns the files that students begin with. The bare skeleton leaves the design to them."""
    files = marked_skeleton_of(lab, stage)
    if bare and lab.has_guide():
        rest = {path: _tidy(_HINT.sub(r"\1.", without_marked("LAB_GUIDE", path, text))) for path, text in files.items()}
        emptied = [path for path in rest if cxx.declarations_of(files[path]) and not cxx.declarations_of(rest[path])]
        return {path: text for path, text in rest.items() if path not in emptied or not path.endswith(SOURCE_SUFFIXES)}
    return {path: with_marked("LAB_GUIDE", path, text) for path, text in files.items()}


def marked_skeleton_of(lab: Lab, stage: str) -> Files:
    """Returns the guided skeleton with the marks of its guide, so that the bare one can still be made from it."""
    skeleton = lab.skeleton()
    # The given files of a lab in one source may include the files of any stage.
    firsts = {path: lab.stages[0] if lab.is_one_source() else lab.edited.get(path, lab.stages[0]) for path in skeleton}
    files = _cut(lab, skeleton, firsts, stage, "" if lab.is_one_source() else "handout/skeletons/")
    return {path: without_marked("LAB_STAFF", path, text) for path, text in files.items()}


def solution_of(lab: Lab, stage: str) -> Files:
    """Returns the reference without later stages. A function that is still declared has the skeleton's stub."""
    reference = lab.reference(stage)
    files = skeleton_of(lab, stage) if lab.is_one_source() else {}
    for path, text in _cut(lab, reference, _first_stages_of(lab), stage).items():
        files[path] = with_marked("LAB_GUIDE", path, without_marked("LAB_STAFF", path, text))
    stubs = _definitions_in(skeleton_of(lab, lab.stages[-1])) | _definitions_in(skeleton_of(lab, stage))
    complete, defined = _definitions_in(reference), _definitions_in(files)
    for header, text in list(files.items()):
        for name in [found.name for found in cxx.declarations_of(text) if found.is_function]:
            if name in complete and name not in defined:
                if name not in stubs:
                    raise UsageError(f"{header} declares {name} in {stage}, but its definition belongs to a later stage. "
                                     "Tag the declaration, or give the skeleton a stub.")
                homes = [complete[name][0], stubs[name][0], str(PurePosixPath(header).with_suffix(".cc"))]
                home = next((path for path in homes if path in files), homes[-1])
                files[home] = _with_stub(files.get(home) or _empty_source(header, text), stubs[name][1])
    return files


def given_of(lab: Lab, stage: str) -> Files:
    given = lab.given_files()
    return _cut(lab, given, dict.fromkeys(given, lab.stages[0]), stage)


def lines_to_write(lab: Lab, stage: str) -> int:
    """Counts the lines of code that the stage adds to the solution, and that its skeleton does not bring."""
    def count(files: Files) -> Counter[str]:
        lines = (line.split("//")[0].strip() for text in files.values() for line in text.split("\n"))
        return Counter(line for line in lines if line and not line.startswith(("#", "namespace")))

    totals = [(count(solution_of(lab, name)) - count(skeleton_of(lab, name))).total()
              for name in lab.stages[:lab.stages.index(stage) + 1][-2:]]
    return totals[-1] - sum(totals[:-1])


def stages_of_reference(lab: Lab, path: str) -> list[str]:
    """Returns the stage of each line in a file of the reference."""
    return stages_by_line(path, lab.reference()[path], tuple(lab.stages), _first_stages_of(lab)[path])


def _first_stages_of(lab: Lab) -> dict[str, str]:
    """Maps each file of the reference to the stage of its untagged lines."""
    return {path: lab.stages[0] if has_tags(text) else lab.edited.get(path, lab.stages[0])
            for path, text in lab.reference().items()}


def _cut(lab: Lab, files: Files, firsts: dict[str, str], stage: str, place: str = "") -> Files:
    shown = lab.stages[:lab.stages.index(stage) + 1]
    kept = {}
    for path, text in files.items():
        stages = stages_by_line(place + path, text, tuple(lab.stages), firsts[path])
        if stages[0] in shown:
            kept[path] = "\n".join(line for line, of in zip(text.split("\n"), stages) if of in shown or is_mark(line))
    for path, text in kept.items():
        for gone in files.keys() - kept.keys():
            names = f"{re.escape(gone)}|{re.escape(PurePosixPath(gone).name)}"
            text = re.sub(rf'^#include "({names})".*\n', "", text, flags=re.MULTILINE)
        kept[path] = text if text == files[path] else _tidy(_with_true_descriptions(text, files[path]))
    return kept


def _with_true_descriptions(text: str, whole: str) -> str:
    """Removes the types and fields that were cut from BOOST_DESCRIBE_STRUCT and its relatives."""
    before, after = _words_by_type(whole), _words_by_type(text)
    for macro in reversed([found for found in cxx.declarations_of(text) if found.is_macro]):
        words = [token.text for token in macro.tokens]
        name = words[words.index(",") - 1] if words[0].startswith("BOOST_DESCRIBE") and "," in words else ""
        line = text.rfind("\n", 0, macro.begin) + 1
        if name in before and name not in after:
            text = text[:line] + text[macro.end:].partition("\n")[2]
        elif gone := (before.get(name, set()) - after.get(name, set())) & set(words):
            code = " ".join(text[macro.begin:macro.end].split())
            for word in gone:
                code = re.sub(rf", {word}\b|\b{word}\b(, )?", "", code)
            indent = text[line:macro.begin]
            lines = textwrap.wrap(indent + code, _COLUMNS, subsequent_indent=" " * len(f"{indent}{words[0]}("))
            text = text[:line] + "\n".join(lines) + text[macro.end:]
    return text


def _words_by_type(text: str) -> dict[str, set[str]]:
    """Maps each struct to the names of its members, and each enum to its words."""
    return {found.short_name: {member.short_name for member in found.members}
            if found.tokens[0].text != "enum" else {token.text for token in found.tokens}
            for found in cxx.declarations_of(text) if found.body and not found.is_function}


def _tidy(text: str) -> str:
    """Removes the gaps, empty lines and empty namespaces that a cut leaves."""
    text = _COMMENTED_LINES.sub(_realigned, text)
    text = re.sub(r"^namespace \{\s*\}.*\n", "", text, flags=re.MULTILINE)
    text = re.sub(r"\n{3,}", "\n\n", text)
    text = re.sub(r"^((?!namespace| *//).*[{:])\n\n", r"\1\n", text, flags=re.MULTILINE)
    return re.sub(r"\n\n( *\}(?! +// namespace))", r"\n\1", text).rstrip("\n") + "\n"


def _realigned(lines: re.Match[str]) -> str:
    """Moves the comments after these lines to one column, if they fit."""
    rows = [(code.rstrip(), comment) for code, _, comment in (line.partition("  //") for line in lines[0].splitlines())]
    width = max(len(code) for code, _ in rows)
    aligned = [f"{code:{width}}  //{comment}\n" for code, comment in rows]
    return "".join(aligned) if max(map(len, aligned)) <= _COLUMNS + 1 else lines[0]


def _definitions_in(files: Files) -> dict[str, tuple[str, str]]:
    """Maps each function to the file and the text of its definition."""
    return {found.name: (path, text[found.begin:found.end]) for path, text in files.items()
            for found in cxx.declarations_of(text) if found.is_function and found.body}


def _empty_source(header: str, text: str) -> str:
    namespace = re.search(r"^namespace ([\w:]+) \{", text, re.MULTILINE)
    body = f"\n{namespace[0]}\n\n}}  // namespace {namespace[1]}\n" if namespace else ""
    return f'#include "{header}"\n{body}'


def _with_stub(text: str, stub: str) -> str:
    end = text.rfind("\n}  // namespace ")
    return f"{text}\n{stub}\n" if end < 0 else f"{text[:end]}\n{stub}\n{text[end:]}"
