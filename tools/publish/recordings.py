# Part of Raftlab, under the MIT License (see LICENSE).
"""Puts the given scenarios on a site, as recordings of our solution that a reader can step through."""

from handout.manual.runs import data_of, with_data
from handout.site.pages import PAGES, Site
from handout.site.pictures import without_design
from handout.usage_error import counted
from tools.launcher import scenarios
from tools.launcher.workspace import Workspace
from tools.play.document import recorded_page
from tools.play.replay import Engine
from tools.play.session import read_scenario

_MANUAL = "docs/play.md"
_SECTION = """
## Recorded scenarios

Step through these runs of a correct solution: {links}.
"""


def add_recordings(site: Site, workspace: Workspace) -> None:
    """Adds play/NAME.html. The page of its stage links to it, and so does the manual."""
    paths = [path for path in scenarios.shipped_files(workspace) if scenarios.stage_of(path) in site.stages]
    labs = {path: scenarios.lab_of(workspace, path) for path in paths}
    build = workspace.provide(sorted({scenarios.target(lab) for lab in labs.values()})).build
    links: dict[str, list[str]] = {}
    for path in counted("recording the scenarios", paths):
        stage_page, recording = f"{PAGES}{scenarios.stage_of(path)}", f"play/{path.stem}.html"
        # The variables would give away our design.
        picture = Engine(build, labs[path], records_variables=False).play(read_scenario(path), seed=1).picture
        if site.is_for_students:
            picture = with_data(picture, without_design(data_of(picture)))
        site.files[recording] = recorded_page(picture, back=f"../{stage_page}.html")
        for page in (f"{stage_page}.md", _MANUAL):
            links.setdefault(page, []).append(f"[{path.stem}]({'../' * page.count('/')}{recording})")
    for page in links.keys() & site.files.keys():
        site.files[page] += _SECTION.format(links=", ".join(links[page]))
