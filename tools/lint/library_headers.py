# Part of Raftlab, under the MIT License (see LICENSE).
"""Precompiles the most used headers of the libraries, for the batches of clang-tidy (joined_sources.py).

The bodies of the libraries' functions are left out. clang-tidy reports nothing in them, but without this it spends
half of its time on instantiating and searching them.
"""

import collections
import re
import shutil
import subprocess
from pathlib import Path

from tools.lint import compilation
from tools.lint.linters import FAST_CLANG_TIDY, Job

_INCLUDE = re.compile(r'^#include [<"]((?:absl|gmock|gtest)/[\w/]+\.h|boost/describe\.hpp|\w+)[>"]', re.MULTILINE)
# Each header in the precompiled file slows down every batch, so it must serve this many files.
_LEAST_USERS = 10


def precompile(jobs: list[Job], root: Path, folder: Path) -> Path | None:
    """Returns a file in `folder`, or None if there are too few sources, or if this version of clang cannot skip bodies."""
    jobs = [job for job in jobs if job.program == FAST_CLANG_TIDY]
    files = {root / path for job in jobs for path in job.files}
    users = collections.Counter(name for file in files for name in _INCLUDE.findall(file.read_text(errors="replace")))
    common = sorted(name for name, count in users.items() if count >= _LEAST_USERS)
    if not common:
        return None
    header, precompiled = folder / "libraries.h", folder / "libraries.pch"
    header.write_text("".join(f"#include <{name}>\n" for name in common))
    # Only the compiler of the same release writes a file that clang-tidy can read.
    compiler = Path(shutil.which(FAST_CLANG_TIDY) or FAST_CLANG_TIDY).resolve().with_name("clang++")
    options = dict.fromkeys(word for job in jobs for word in job.command if compilation.concerns_libraries(word))
    subprocess.run([compiler, "-xc++-header", *options, "-w", "-fpch-instantiate-templates",
                    "-Xclang", "-skip-function-bodies", header, "-o", precompiled], check=True)
    return precompiled
