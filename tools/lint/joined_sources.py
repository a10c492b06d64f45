# Part of Raftlab, under the MIT License (see LICENSE).
"""Lets clang-tidy check many sources as one file, so that it reads their headers once (batches.py)."""

import bisect
import functools
import itertools
import re
import tempfile
from dataclasses import dataclass, field, replace
from pathlib import Path

from tools.lint.linters import Job

_FILTER = "--header-filter="
# A larger batch saves little more, needs more memory than a compiler, and costs more when a finding makes it run again.
_MOST_LINES = 9000

# In formatted code, each declaration of a namespace begins in the first column.
_DECLARATION = re.compile(r"""
    ^namespace\ (?P<opened>[\w:]+)\ \{
  | ^\}\ \ //\ namespace\ (?P<closed>[\w:]+)
  | ^using\ (?P<imported>[\w:]+::\w+);
  | ^extern\ "C"\ .*\ (?P<c_function>\w+)\(
  | ^(?:struct|class|union|enum|enum\ class|using|concept)\ (?P<type>\w+)\ (?:[{=:]|final)
  | ^(?!using|namespace)\w[^(=\n]*?[ *&](?P<function_or_variable>[\w:]+)(?:\(|\ =|[\[{])
""", re.MULTILINE | re.VERBOSE)

# By qualified name: the files that declare it, or the name that a using-declaration imports.
_Names = dict[str, set[str]]


@dataclass
class _Batch:
    jobs: list[Job] = field(default_factory=list)
    names: _Names = field(default_factory=dict)
    lines: int = 0

    def conflicts_with(self, names: _Names) -> bool:
        """Two sources may use the same name for different things, as in their unnamed namespaces."""
        return any(name in self.names and self.names[name].isdisjoint(owners) for name, owners in names.items())


def divide(jobs: list[Job], root: Path) -> list[list[Job]]:
    """Puts each source into the first batch that has room and no conflict. A missed conflict costs only time."""
    batches: list[_Batch] = []
    for job in jobs:
        source = root / job.files[0]
        names = _names_of(source, [path for path in job.inputs if path.suffix == ".h"])
        text = source.read_bytes()
        # The names of the libraries are not known here, so a source that replaces some of them fills a whole batch.
        lines = _MOST_LINES if re.search(rb"(?m)^namespace (absl|boost|std)\b", text) else text.count(b"\n")
        roomy = (batch for batch in batches if batch.lines + lines <= _MOST_LINES)
        batch = next((batch for batch in roomy if not batch.conflicts_with(names)), _Batch())
        if not batch.jobs:
            batches.append(batch)
        batch.jobs.append(job)
        batch.names |= names
        batch.lines += lines
    return [batch.jobs for batch in batches]


def _names_of(source: Path, headers: list[Path]) -> _Names:
    """A name that a header declares belongs to that header, but only one source of a batch may define it."""
    names: _Names = {}
    for header in headers:
        for name, owner in _declared_in(header).items():
            names.setdefault(name, set()).add(owner)
    own = {name: {owner} for name, owner in _declared_in(source).items()}
    return own | names | {f"definition of {name}": owners for name, owners in own.items()}


@functools.cache
def _declared_in(file: Path) -> dict[str, str]:
    owners = {}
    namespace = ""
    for found in _DECLARATION.finditer(file.read_text(errors="replace")):
        if found["opened"]:
            namespace += f"::{found['opened']}"
        elif found["closed"]:
            namespace = namespace.removesuffix(f"::{found['closed']}")
        elif found["c_function"]:  # it belongs to no namespace
            owners[found["c_function"]] = str(file)
        elif imported := found["imported"]:
            owners[f"{namespace}::{imported.rpartition('::')[2]}"] = imported.removeprefix("::")
        else:
            owners[f"{namespace}::{found['type'] or found['function_or_variable']}"] = str(file)
    return owners


def find_suspects(batch: list[Job], root: Path) -> list[Job]:
    if len(batch) < 2:
        return batch
    # The texts are joined, and not included, because some warnings are only for the main file.
    texts = [(root / job.files[0]).read_bytes().removeprefix(b"\xef\xbb\xbf") + b"\n" for job in batch]
    with tempfile.NamedTemporaryFile(suffix=".cc") as joined:
        Path(joined.name).write_bytes(b"".join(texts))
        run = replace(batch[0], command=_command_for(batch, root, joined.name)).run(root)
    if run.returncode == 0:
        return []
    ends = list(itertools.accumulate(text.count(b"\n") for text in texts))
    lines = re.findall(rf"^{re.escape(joined.name)}:(\d+):\d+: error", run.stdout, re.MULTILINE)
    named = {bisect.bisect_left(ends, int(line)) for line in lines}
    # An error may hide other findings, so the remaining sources are checked again.
    rest = [job for at, job in enumerate(batch) if at not in named]
    if len(rest) == len(batch):
        return batch
    return [job for job in batch if job not in rest] + find_suspects(rest, root)


def _command_for(batch: list[Job], root: Path, joined: str) -> list[str]:
    """Returns the first job's command for the joined file, with the headers and compiler options of all jobs."""
    first = batch[0].command
    headers = dict.fromkeys(header for job in batch for word in job.command if word.startswith(_FILTER)
                            for header in word.removeprefix(_FILTER).split("|"))
    command = [_FILTER + "|".join(headers) if word.startswith(_FILTER) else word for word in first]
    command[command.index("--") - 1] = joined
    options = [word for job in batch for word in job.command[job.command.index("--"):]]
    options += [f"-iquote{root / job.files[0].parent}" for job in batch]
    return command + [option for option in dict.fromkeys(options) if option not in first]
