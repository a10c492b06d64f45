# Part of Raftlab, under the MIT License (see LICENSE).
"""Finds secrets in a site for students, also in the packed data of its pictures."""

import base64
import gzip
import re
import zlib
from collections.abc import Iterator

from handout.course.contents import searchable
from handout.course.published import PUBLISHED
from handout.files import text_of
from handout.labs import ROOT
from handout.layout import matching
from handout.leaks import solution_lines
from handout.site.pages import Site


def secrets_in(site: Site) -> Iterator[str]:
    """Yields one sentence for each finding."""
    solution = {_essence(line): place for line, place in solution_lines(site.labs).items()}
    bugs = {path.stem for path in matching(ROOT, "tests/*/known_bugs/*") if path.suffix in (".bug", ".patch")}
    # The file for the package has its own search, because its tests may share lines with a solution's given code.
    yield from site.problems
    texts = {path: unpacked(text) for path, text in searchable(site.files).items() if path != f"downloads/{PUBLISHED}"}
    for path, text in sorted(texts.items()):
        if has_variables(text):
            yield f"{path} has the variables of a solution."
        for test in site.hidden_tests:
            if re.search(test.replace(".", r"(\.|_|, *)") + r"\b", text):
                yield f"{path} names the hidden test {test}."
        for bug in sorted(bugs.intersection(re.findall(r"\b[A-Z]+\d+_\w+", text))):
            yield f"{path} names the known bug {bug}."
    lines = {path: set(_essence(text).split("\n")) for path, text in texts.items()}
    everything = "\n".join(set().union(*lines.values()))
    for line, place in solution.items():
        if line in everything:
            yield from (f"{path} has a line of the solution ({place})."
                        for path in sorted(lines) if any(line in own for own in lines[path]))


def has_variables(text: str) -> bool:
    """Looks for the row of a recording (sim/variables/README.md), also inside of a JSON string."""
    return re.search(r'\[\\?"variables\\?", ?\\?"\{', text) is not None


def unpacked(text: str) -> str:
    """Unpacks all gzip data in Base64."""
    def unpack(found: re.Match[str]) -> str:
        try:
            return f"\n{text_of(gzip.decompress(base64.b64decode(found[0])))}\n"
        except (ValueError, EOFError, OSError, zlib.error):  # other data with the same beginning
            return found[0]

    return re.sub(r"H4sI[A-Za-z0-9+/]{20,}=*", unpack, text)


def _essence(text: str) -> str:
    """Without their numbers, the many lines of a run become few."""
    return re.sub(r"[ \t]+", " ", re.sub(r"\d+", "0", text))
