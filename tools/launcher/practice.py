# Part of Raftlab, under the MIT License (see LICENSE).
"""`./lab practice`: opens the exercises of a stage. Only a tree with the known bugs can make their pages."""

from __future__ import annotations

import os
import shutil
from pathlib import Path

from handout.usage_error import UsageError
from tools.launcher.browser import show_page
from tools.launcher.call import Call
from tools.launcher.packages import provide_packages
from tools.launcher.processes import become, python_module
from tools.launcher.table import STAFF
from tools.launcher.workspace import Kind, typed_words


def open_exercises(call: Call) -> None:
    workspace, line = call.workspace, call.line
    pages = workspace.framework / "handout/practice"
    if workspace.kind in (Kind.CHECKOUT, Kind.SOURCE):
        if workspace.kind is Kind.SOURCE:  # a package without exercises has set this variable for its releases
            os.environ.pop("LAB_NO_PRACTICE", None)
        provide_packages(workspace, line.command._replace(needs_compiler=True))
        become(python_module(workspace.framework, ["tools.practice", "practice", *line.words]))
    if workspace.kind is Kind.CLONE and workspace.installer is not None:
        become(["bash", workspace.installer / "lab", *typed_words(workspace, line)])
    if STAFF in workspace.audiences and not pages.is_dir():  # a package that was made without exercises
        workspace.delegates[STAFF](workspace, line)
    is_in_folder = workspace.is_folder and workspace.work is not None and os.access(workspace.work, os.W_OK)
    copies = workspace.place_for_pages() / "practice" if is_in_folder else None
    open_page_of(pages, line.values.get("STAGE", []), copies)


def open_page_of(pages: Path, wanted: list[str], copies: Path | None = None) -> None:
    """`pages` is a folder with the files STAGE.html, and `wanted` should name one stage. `copies` gets that page."""
    stages = sorted(page.stem for page in pages.glob("*.html"))
    if not stages:
        raise UsageError("this copy of Raftlab has no exercises; a course's website links them from each stage's page.")
    if len(wanted) != 1:
        raise UsageError(f"name one stage, as in `./lab practice {stages[-1]}`. These have exercises: {' '.join(stages)}.")
    stage = wanted[0].upper()
    if stage not in stages:
        raise UsageError(f"there are no exercises for {wanted[0]}. These stages have some: {' '.join(stages)}.")
    page = pages / f"{stage}.html"
    if copies is not None:
        copies.mkdir(exist_ok=True)
        page = shutil.copyfile(page, copies / page.name)
    show_page(f"The exercises of {stage} are in this page. Open it in your browser:", page)
