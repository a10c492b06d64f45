# Part of Raftlab, under the MIT License (see LICENSE).
"""Lets each figure open the live picture of its run."""

import gzip
import html
import json
import posixpath
import re
import subprocess
import tempfile
from dataclasses import dataclass
from pathlib import Path
from urllib.parse import quote

from handout.course.tests import stage_of
from handout.labs import load_labs
from handout.manual.runs import COMMAND, MARKED, STORIES, build_bugs, data_of, program_of, public_tests, with_data
from handout.site.pages import Site
from handout.usage_error import UsageError, Progress, counted, say

_IMAGE = re.compile(r"!\[[^\]]*\]\([^)\s]*?figures/([^)\s/]+)\.svg\)")
_ABOUT = '<div id="about">'  # in report/viewer/page.html
_NOT_SHOWN = "not shown for our solution"


@dataclass(frozen=True)
class Run:
    test: str
    seed: str
    bug: str = ""
    is_story: bool = False  # of ./lab explain
    begin: str = ""  # the virtual time at which the figure begins
    page: str = ""  # the first page with the figure


def add_pictures(site: Site, build: Path, may_compile: bool) -> None:
    """Adds runs/FIGURE.html, and links each use of the figure to it. The run of a known bug needs a compiler."""
    labs = [lab for lab in load_labs() if set(lab.stages) & set(site.stages)]  # only these are built
    runs = {name: run for name, run in _runs_in(site).items() if stage_of(run.test) in site.stages
            and (may_compile or run.is_story or not run.bug)}
    public = {test["name"] for lab in labs for test in public_tests(build, lab)}
    for name in [name for name, run in runs.items() if run.test not in public]:
        say(f"the figure {name} is static because {runs.pop(name).test} is not one of Raftlab's public tests.")
    if not runs:
        return
    with Progress("compiling the known bugs of the figures"):
        bugs = build_bugs(build / "grading/raftlab_staff", {run.bug for run in runs.values() if not run.is_story} - {""})
    any_test = min(test for test in public if stage_of(test) == labs[0].stages[0])
    empty_page = _picture_of(program_of(build, labs, any_test), Run(any_test, "1"))
    for name, run in counted("drawing the runs of the figures", runs.items()):
        data = _story_of(name) if run.is_story else data_of(_picture_of(program_of(build, labs, run.test, bugs.get(run.bug, "")), run))
        back = f'<a href="../{html.escape(quote(run.page.removesuffix(".md")))}.html" style="color: inherit">&larr; back to the page</a> '
        site.files[f"runs/{name}.html"] = with_data(empty_page.replace(_ABOUT, _ABOUT + back),
                                                    without_design(data) if site.is_for_students else data)
    for page in [path for path in site.files if path.endswith(".md")]:
        site.files[page] = _with_links(page, site.files[page], runs)


def without_design(data: str) -> str:
    """Removes our solution's fibers, its saved state and the places in its source. report/viewer/recording.h has the rows."""
    head, _, tail = data.partition("\n\n")
    about, _, body = head.partition("\n")
    rows, texts = json.loads(body), json.loads(tail)
    private = {number for row in rows if row[0] == "fibers" for number in row[2]} | {row[2] for row in rows if row[0] == "saved"}
    private -= {row[4] for row in rows if row[0] == "line"}
    texts = [_NOT_SHOWN if number in private else re.sub(r"\(?[\w./]+\.(?:cc|h):\d+\)? ?", "", text)
             for number, text in enumerate(texts)]
    rows = [[*row[:2], [len(texts)]] if row[0] == "fibers" else row for row in rows]
    about = json.dumps(json.loads(about) | {"places": [], "details": []})
    return f"{about}\n{json.dumps(rows, separators=(',', ':'))}\n\n{json.dumps([*texts, _NOT_SHOWN], indent=0)}"


def _runs_in(site: Site) -> dict[str, Run]:
    runs: dict[str, Run] = {}
    for page in [path for path in site.files if path.endswith(".md")]:
        for kind, bug, _, text in MARKED.findall(site.files[page]):
            image, command = _IMAGE.search(text), COMMAND.search(text)
            if kind in ("figure", "moments") and image and command:
                verb, test, seed, options = command.groups()
                begin = "".join(re.findall(r"--from ([\d.]+)", options))
                runs.setdefault(image[1], Run(test, seed, bug, verb == "explain", begin, page))
    return runs


def _story_of(name: str) -> str:
    if not (STORIES / f"{name}.gz").exists():
        raise UsageError(f"the figure {name} has no stored run; type handout/pages/make_figures.")
    return gzip.decompress((STORIES / f"{name}.gz").read_bytes()).decode()


def _picture_of(program: list[str], run: Run) -> str:
    with tempfile.TemporaryDirectory() as folder:
        page = Path(folder, "run.html")
        done = subprocess.run([*program, "--replay", run.test, "--seed", run.seed, "--html", page], capture_output=True, check=False)
        if not page.exists():
            raise UsageError(f"{run.test} with seed {run.seed} produced no picture (exit code {done.returncode}).")
        return page.read_text(encoding="utf-8")


def _with_links(page: str, text: str, runs: dict[str, Run]) -> str:
    def linked(image: re.Match[str]) -> str:
        if image[1] not in runs or text[image.end():].startswith("]("):
            return image[0]
        begin = runs[image[1]].begin
        target = posixpath.relpath(f"runs/{image[1]}.html", posixpath.dirname(page) or ".") + (f"#t={begin}" if begin else "")
        return f"[{image[0]}]({target})<br>[Open this run, and move through time]({target})"

    return _IMAGE.sub(linked, text)
