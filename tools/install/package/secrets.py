# Part of Raftlab, under the MIT License (see LICENSE).
"""Finds the staff's secrets in the students' package. Each function yields one sentence for each finding."""

import os
import re
import subprocess
from collections.abc import Iterator
from pathlib import Path

from handout.cut import skeleton_of
from handout.files import Files, text_of
from handout.leaks import problems_in, secret_strings
from tools.install.package.sources import Sources


def secrets_in_texts(sources: Sources, tree: Files) -> Iterator[str]:
    skeletons = {path: text for lab in sources.labs for path, text in skeleton_of(lab, lab.stages[-1]).items()}
    yield from problems_in(sources, tree | skeletons)
    for path in sorted(tree):
        if re.search(r"/(known_bugs|variants|releases)/|_hidden_test\.cc$", path):
            yield f"{path} is only for the staff."


def secrets_in_binaries(sources: Sources, tree: Files, folder: Path) -> Iterator[str]:
    """A binary must have no string of a solution or a hidden test, and no code from a file of a solution."""
    skeletons = {path: text for lab in sources.labs for path, text in lab.skeleton().items()}
    binaries = [path for path in sorted(folder.rglob("*")) if path.is_file() and path.suffix != ".gch"]
    # An object has the name of its source, in its symbols or in its debug information.
    names = [path for lab in sources.labs for path in lab.reference() if path.endswith((".cc", ".cpp"))]
    texts = "\n".join(tree.values())
    secrets = secret_strings(sources, tree | skeletons) + [f"/{path}" for path in names if path not in texts]
    found = subprocess.run(["grep", "-aoHFf", "-", *binaries], input="\n".join(secrets).encode(), check=False,
                           stdout=subprocess.PIPE, env=os.environ | {"LC_ALL": "C"})
    if found.returncode > 1:
        yield f"grep cannot read the binaries in {folder}."
    for line in sorted(set(text_of(found.stdout).splitlines())):
        yield f"a binary holds a string of a solution or of a hidden test: {line}"
