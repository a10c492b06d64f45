# Part of Raftlab, under the MIT License (see LICENSE).
"""The marked parts of the lab pages, and the programs behind them. handout/pages/make_figures explains the markers."""

import base64
import gzip
import json
import re
import subprocess
from collections.abc import Collection
from pathlib import Path
from typing import Any

from handout.course.tests import stage_of
from handout.labs import ROOT, Lab, lab_of
from handout.usage_error import UsageError

MARKED = re.compile(r"<!-- (figure|moments|report|log|lines|tests|steps|step|task)"
                    r"(?: ([\w+]+))?(?:: (.*?))? -->(.*?)<!-- end -->", re.S)
RUN_KINDS = ("figure", "moments", "report", "log")  # the markers whose text has a command
COMMAND = re.compile(r"\./lab (replay|explain) (\S+) --seed (\d+)([^`\n]*)")
# The data of the pictures of ./lab explain, by their figures. Another machine would find another story.
STORIES = ROOT / "handout/pages/stories"
_DATA = re.compile(r'(?<=id="data">)[^<]*')  # in report/viewer/page.html


def build_bugs(tool: Path, names: Collection[str]) -> dict[str, str]:
    """Maps each known bug to its shared object. The tool is ./lab, or the staff's program."""
    if not names:
        return {}
    done = subprocess.run([tool, "mutants", "--build-only", *sorted(names)], stdout=subprocess.PIPE, text=True, check=False)
    if done.returncode != 0:
        raise UsageError("the known bugs of the pages could not be built.")
    # The folder of each is NAME.DIGEST.
    return {Path(path).parent.stem: path for path in done.stdout.splitlines()}


def program_of(build: Path, labs: list[Lab], test: str, library: str = "") -> list[str]:
    """Returns the command that runs the tests of the test's lab: on our solution, or on this shared object."""
    folder = lab_of(stage_of(test), labs).folder
    if library:
        return [str(build / "grading" / f"{folder}_tests_loaded"), "--server", library]
    return [str(build / "tests" / f"{folder}_tests")]


def public_tests(build: Path, lab: Lab) -> list[dict[str, Any]]:
    """Returns each tests::Test that is not hidden."""
    lines = subprocess.run([build / "tests" / f"{lab.folder}_tests", "--list"], check=True, capture_output=True, text=True).stdout
    return [test for test in map(json.loads, lines.splitlines()) if not test["hidden"]]


def data_of(picture: str) -> str:
    """Returns the run in a picture, in the form of viewer::PageData()."""
    parts = "".join(_DATA.findall(picture)).split()
    return "\n\n".join(gzip.decompress(base64.b64decode(part)).decode("utf-8", "replace") for part in parts)


def with_data(picture: str, data: str) -> str:
    parts = (base64.b64encode(gzip.compress(part.encode(), 6, mtime=0)).decode() for part in data.split("\n\n", 1))
    return _DATA.sub(" ".join(parts), picture)
