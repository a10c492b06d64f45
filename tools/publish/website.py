#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""Writes the manual and the lab pages as a static website. docs/site.md explains it."""

import os
import sys
import tempfile
from pathlib import Path

sys.dont_write_bytecode = True
sys.path[0] = str(Path(__file__).resolve().parents[2])

from handout.chapter import renderer  # noqa: E402
from handout.course.published import PUBLISHED  # noqa: E402
from handout.course.students_build import try_limits, try_published  # noqa: E402
from handout.labs import ROOT, load_labs, stages_of  # noqa: E402
from handout.site.exercises import add_exercises  # noqa: E402
from handout.site.folder import COURSE, STAFF, STAGE, Audience, SiteFolder  # noqa: E402
from handout.site.generator import generate  # noqa: E402
from handout.site.installers import PROCESSORS, archive_name, lacking_processors  # noqa: E402
from handout.site.leaks import secrets_in  # noqa: E402
from handout.site.pages import Site, site_of_course, site_of_project, site_of_stage  # noqa: E402
from handout.site.pictures import add_pictures  # noqa: E402
from handout.usage_error import FAILED, FAULT, USAGE, Fault, UsageError, Progress, exit_on_problem, say  # noqa: E402
from tools.launcher.command_line import CommandLine, read_own  # noqa: E402
from tools.launcher.request import add_fields
from tools.launcher.workspace import Kind, Workspace, open_tree  # noqa: E402
from tools.practice.pages import pages_of  # noqa: E402
from tools.practice.programs import build_of  # noqa: E402
from tools.publish.recordings import add_recordings  # noqa: E402


def check_options(line: CommandLine) -> None:
    if len(given := [option for option in (COURSE, STAGE, STAFF) if option in line.values]) > 1:
        raise UsageError(f"{given[0]} and {given[1]} both select the audience; give only one of them.")
    if "--skeleton" not in line.values:
        return
    if line.value("--skeleton") not in ("guided", "bare"):
        raise UsageError(f"--skeleton {line.value('--skeleton')}: choose guided or bare.")
    if not line.value("--stage"):
        raise UsageError("--skeleton needs --stage; a course names its skeleton in course.toml.")


def check_renderer() -> None:
    try:
        renderer()
    except ImportError as error:
        raise Fault(f"the site needs markdown-it-py and Pygments ({error}): install the packages python3-markdown-it "
                    "and python3-pygments.") from error


def choose_audience(line: CommandLine, out: SiteFolder) -> Audience:
    """A forgotten option publishes no more than the folder had. A new folder gets only the first stage."""
    earlier = out.audience or Audience(STAGE, stages_of(load_labs())[0], "guided")
    if "--stage" in line.values:
        skeleton = line.value("--skeleton") or earlier.skeleton or "guided"
        audience = Audience(STAGE, line.value("--stage").upper(), skeleton)
    elif "--staff" in line.values:
        audience = Audience(STAFF)
    elif line.path("--course"):
        audience = Audience(COURSE)
    elif earlier.option == COURSE:  # the site is public, so it does not store the place of the course
        raise UsageError(f"{out.folder} has a site for students, and a folder keeps its audience; "
                         "give --course or --stage as before, or name a new folder with --out.")
    else:
        audience = earlier
    out.check_audience(audience.option)
    return audience


def site_for(audience: Audience, line: CommandLine) -> Site:
    if course := line.path("--course"):
        return site_of_course(course)
    return site_of_project() if audience.option == STAFF else site_of_stage(audience.stage, audience.skeleton)


def build_labs_of(site: Site, workspace: Workspace) -> Path:
    """Builds the programs that draw the runs of the site's stages, and returns the build folder."""
    labs = [lab.folder for lab in workspace.labs if set(lab.stages) & set(site.stages)]
    # The staff's package has all these programs but the one for known bugs, which would need a build of Raftlab.
    kinds = ["tests", "server", *([] if workspace.kind is Kind.SOURCE else ["tests_loaded"])]
    targets = [f"{lab}_{kind}" for lab in labs for kind in kinds]
    build = workspace.provide(["raftlab_staff", *targets]).build
    os.environ.update(RAFTLAB_ROOT=str(ROOT), RAFTLAB_BUILD=str(build))
    add_fields(labs=labs)
    return build


def write_site(site: Site, out: SiteFolder, audience: Audience, workspace: Workspace, build: Path | None) -> None:
    """Without a build, the site has no live pictures, no recorded scenarios and no exercises."""
    if site.course:
        try_limits(site.course, may_build=build is not None)
    if build is not None:
        add_pictures(site, build, may_compile=workspace.kind is not Kind.SOURCE)
        add_recordings(site, workspace)
        add_exercises(site, pages_of(ROOT, site.stages))
    site.remove_markers_and_dead_links()
    if site.is_for_students and (secrets := list(secrets_in(site))):
        raise UsageError(*secrets, "no site was written: fix the problems above.")
    if site.course:
        try_published(site.course, site.published, may_build=build is not None)
    with tempfile.TemporaryDirectory() as work, Progress("writing the pages with MkDocs"):
        out.replace(generate(site, Path(work)), audience)
    pages = sum(path.endswith(".md") for path in site.files)
    readers = {STAFF: "the staff", COURSE: "students", STAGE: f"students of {audience.stage}"}[audience.option]
    say(f"wrote {pages} pages for {readers}: open {out.folder / 'index.html'}")
    if site.is_for_students:
        warn_of_lacking_archives(site)


def warn_of_lacking_archives(site: Site) -> None:
    # A site offers course.json for the stages that have no handout.
    if site.downloads and PUBLISHED not in site.downloads:
        return
    if site.course is None:
        say("WARNING: students have nothing to download and install. A site with --course offers Raftlab itself.")
        return
    advice = (f"Copy both files {archive_name('*')} of the release into {site.course.folder}, "
              "or list their addresses as `archives` in course.toml.")
    if site.portable_archives:
        for processor in lacking_processors(site.portable_archives):
            say(f"WARNING: students with {PROCESSORS[processor]} processors need an emulator, which has no debugger, "
                f"because the site lacks {archive_name(processor)}. {advice}")
    elif not site.installers:
        say(f"WARNING: students have nothing to download and install. {advice}")


def main() -> None:
    with exit_on_problem(USAGE):
        line = read_own("site", sys.argv[1:])
        check_options(line)
        check_renderer()
        out = SiteFolder(line.path("--out") or Path("site"))
        audience = choose_audience(line, out)
        site = site_for(audience, line)
    with exit_on_problem(FAULT):
        workspace = open_tree(ROOT, build_of(ROOT).name)
        build = None if "--no-runs" in line.values else build_labs_of(site, workspace)
    with exit_on_problem(FAILED):
        write_site(site, out, audience, workspace, build)


if __name__ == "__main__":
    main()
