# Part of Raftlab, under the MIT License (see LICENSE).
"""The pages and the menu of a site: for the staff, for a course, or for the handout of a stage."""

import html
import json
import re
from collections.abc import Iterable
from dataclasses import dataclass, field
from pathlib import Path

from handout.assignments import Assignment, assignments_in, late_policy_in, note_on_raft, printable
from handout.chapter import chapter_of
from handout.comments import without_comments
from handout.course.audience import given_files
from handout.course.contents import is_attachment
from handout.course.load import load_course
from handout.course.model import Course
from handout.course.page_warnings import warn_of_pages
from handout.course.pages import pages_of
from handout.course.publish import publication_of
from handout.course.published import PUBLISHED
from handout.course.students_build import find_helpers
from handout.files import Files
from handout.labs import ROOT, Lab, lab_of, load_labs, stages_of, stages_until
from handout.layout import matching, place_of, read_named
from handout.leaks import hidden_tests_in
from handout.manual.contents import CONTENTS, INDEX, STUDENT_PAGES, TITLES
from handout.manual.links import links_in, without_dead_links
from handout.marks import with_marked, without_marked
from handout.release import unpack_command
from handout.site.archives import released_archives
from handout.usage_error import say
from handout.site.first_day import (checksums_of, commands_with_archive, download_link, section_for_mac,
                                    section_of_downloads)
from handout.site.installers import CHECKSUMS, Installer, installers_of

PAGES = "handout/pages/"
HOME = "README.md"
_PICTURE = f"{PAGES}figures/failing-two-leaders.svg"

Menu = list[tuple[str, "str | Menu"]]  # titles, each with a page or a further menu


@dataclass
class Site:
    name: str
    labs: list[Lab]  # all labs, also those that the site does not show
    stages: list[str]  # those that it shows
    files: Files  # pages in Markdown and the files that they link to, by their paths in the tree
    is_for_students: bool
    hidden_tests: list[str] = field(default_factory=list)
    shares: dict[str, float] = field(default_factory=dict)  # of a course: the percent of each stage
    downloads: Files = field(default_factory=dict)  # of a course, by their names
    problems: list[str] = field(default_factory=list)  # of the file for the package
    course: Course | None = None
    published: Files = field(default_factory=dict)  # the contents of the file for the package, if the site offers it
    installers: list[Installer] = field(default_factory=list)  # they are large, so their `files` are empty

    @property
    def portable_archives(self) -> list[str]:
        """Their names among the downloads, or their addresses."""
        return [it.name for it in self.installers if it.processor] + (self.course.archives if self.course else [])

    @property
    def menu(self) -> Menu:
        by_lab: dict[str, Menu] = {}
        for stage in self.stages:
            lab = lab_of(stage, self.labs)
            by_lab.setdefault(f"Lab {lab.name}: {lab.title()}", []).append((f"{stage}: {lab.title(stage)}", f"{PAGES}{stage}.md"))
        readers = {"Manual": TITLES} if self.is_for_students else CONTENTS
        manual: dict[str, Menu] = {reader: [(title, path) for path, title in pages.items() if path in self.files]
                                   for reader, pages in readers.items()}
        others = [(_title_of(path, self.files[path]), path) for path in self.other_pages()]
        return [("Home", HOME), *others, *by_lab.items(), *manual.items()]

    def other_pages(self) -> list[str]:
        """Returns the pages that belong to no stage, and not to the manual."""
        known = {HOME, *TITLES, *(f"{PAGES}{stage}.md" for stage in self.stages)}
        return sorted(path for path in self.files.keys() - known if path.endswith(".md"))

    def remove_markers_and_dead_links(self) -> None:
        self.files |= {path: without_dead_links(path, without_comments(text), self.files)
                       for path, text in self.files.items() if path.endswith(".md")}


def site_of_project() -> Site:
    labs = load_labs()
    pages = _read([HOME, INDEX, *TITLES, *(f"{PAGES}{path.name}" for path in matching(ROOT, f"{PAGES}*.md"))])
    return Site("Raftlab", labs, stages_of(labs), pages | _read(_linked_files(pages)), is_for_students=False)


def site_of_stage(stage: str, skeleton: str) -> Site:
    labs = load_labs()
    stages = stages_until(stage, labs)
    later = {f"{PAGES}{name}.md" for name in stages_of(labs) if name not in stages}
    pages = {path: text for path, text in site_of_project().files.items() if path.startswith(PAGES) and path not in later}
    return _for_students(Site("Raftlab", labs, stages, pages, True, hidden_tests_in(ROOT)), skeleton)


def site_of_course(folder: Path) -> Site:
    course = load_course(folder)
    find_helpers(course)
    warn_of_pages(course)
    pages = pages_of(course, course.released)
    data = {path: text for path, text in given_files(course, course.released).items()
            if path.startswith("tests/") and is_attachment(path, text)}  # a page may link to these
    site = Site(course.name, course.labs, course.released, pages | data, True, course.secret_names, course.shares,
                course=course)
    site.installers = installers_of(course)
    if course.released:
        _add_downloads(site, course)
    if site.installers:
        site.downloads |= {it.name: "" for it in site.installers} | {CHECKSUMS: checksums_of(site.installers)}
    return _for_students(site, course.skeleton, own=[path for path in course.files if path in pages])


def _add_downloads(site: Site, course: Course) -> None:
    """Adds the released archives that lie in the course's folder. A stage without an archive needs the package."""
    site.downloads = released_archives(course)
    publication = publication_of(course)
    uncovered = [stage for stage in site.stages if not _archives_of(site, stage)]
    if site.installers or course.archives or uncovered:
        site.downloads[PUBLISHED], site.problems = publication.text, publication.problems
        site.published = publication.files
        for sentence in publication.obstacles:
            say(f"WARNING: {sentence}")


def _archives_of(site: Site, stage: str) -> list[str]:
    """An update helps only students who could get an earlier handout."""
    earlier = site.stages[:site.stages.index(stage) + 1]
    has_handout = any(f"handout-{name}.tar.gz" in site.downloads for name in earlier)
    return [name for name in site.downloads if has_handout and name.endswith(f"-{stage}.tar.gz")]


def _for_students(site: Site, skeleton: str, own: Iterable[str] = ()) -> Site:
    """Keeps the pages of the stages, the course's own ones, and the files that these link to. Adds the manual and a first page."""
    guide = with_marked if skeleton == "guided" else without_marked
    files = {path: text if is_attachment(path, text)
             else guide("LAB_GUIDE", path, without_marked("LAB_STAFF", path, text))
             for path, text in (site.files | _read(STUDENT_PAGES)).items()}
    site.files = {}
    pending = [f"{PAGES}when-a-test-fails.md", *own, *(f"{PAGES}{stage}.md" for stage in site.stages)]
    while pending:
        if (path := pending.pop()) in files and path not in site.files:
            site.files[path] = files[path]
            # The comments stay until the site is written, because they mark the figures that get a live picture.
            visible = without_comments(files[path]) if path.endswith(".md") else ""
            pending += [linked for linked, _ in links_in(path, visible)]
    site.files |= {path: files[path] for path in STUDENT_PAGES if path in files}
    site.files |= {f"downloads/{name}": text for name, text in site.downloads.items()}
    site.files[HOME] = _home_of(site)
    return site


def _home_of(site: Site) -> str:
    others = [f"- [{_plain(_title_of(path, site.files[path]))}]({path.replace(' ', '%20')})" for path in site.other_pages()]
    picture = [f"![Two servers that both lead the same term]({_PICTURE})", "",
               "*A failed run: two servers lead in the same term. Each server has a line, and the arrows are messages.*", ""]
    return "\n".join([
        f"# {_plain(site.name)}", "",
        "A service should keep working when some of its machines fail. In these labs, you write such servers in C++.",
        "They run on simulated machines, on a network that loses, delays and reorders messages.",
        "A failed test names the rule that your code violated. You can repeat that run exactly, and draw it:", "",
        *(picture if _PICTURE in site.files else []),
        *(_first_steps(site) if site.stages else ["No stage is released yet."]), "",
        *(["## Stages", "", *_stage_rows(site), ""] if site.stages else []),
        *(_schedule_of(site.course) if site.course else []), *_scoring_policy(site),
        *(section_for_mac(site.portable_archives) if _begins_with_archive(site) else []),
        *(section_of_downloads(site.installers) if site.installers else []),
        "## Read next", "", *others,
        "- [The simulated world](docs/world.md): fibers, locks, time and remote calls",
        f"- [When a test fails]({PAGES}when-a-test-fails.md): from a report to the bug",
        "- [Submitting your work](docs/handing-in.md), and [how runs become points](docs/points.md)", ""])


def _first_stage(site: Site) -> str:
    return site.stages[0] if site.shares else site.stages[-1]


def _begins_with_archive(site: Site) -> bool:
    return bool(site.stages and site.portable_archives)


def _first_steps(site: Site) -> list[str]:
    first = _first_stage(site)
    task = f"The tests fail until you write your part. [The page of {first}]({PAGES}{first}.md) explains the task."
    if _begins_with_archive(site):
        return ["## Begin", "", *commands_with_archive(first, site.portable_archives), task, ""]
    lines = ["## Begin", "", "You need Linux. On Windows or a Mac, [prepare your laptop](docs/install.md#windows) first.", ""]
    handout = f"handout-{first}.tar.gz"
    with_handout = ["```sh", unpack_command(handout), f"./lab test {first}", "```", ""]
    if PUBLISHED in site.downloads:
        how = "Download a [package](#downloads) and [install it](docs/install.md#debian-packages)." if site.installers \
            else "This site has no download of Raftlab, so ask your course for it and [install it](docs/install.md)."
        lines += [f"{how} `--course` takes the address of {download_link(PUBLISHED)}, "
                  "or the downloaded file:", "", "```sh",
                  f"raftlab start {first} my-labs --course {PUBLISHED} && cd my-labs", "raftlab test", "```", ""]
        if handout in site.downloads:
            lines += [f"Without the package, download {download_link(handout)}, and type:", "", *with_handout]
    else:
        how = f"Download {download_link(handout)}" if handout in site.downloads else "Get the handout from your course"
        lines += [f"{how}, and type:", "", *with_handout]
    return [*lines, task]


def _stage_rows(site: Site) -> list[str]:
    columns = {"stage": [f"[{stage}]({PAGES}{stage}.md)" for stage in site.stages],
               "subject": [_plain(lab_of(stage, site.labs).title(stage)) for stage in site.stages],
               "share": [f"{site.shares[stage]:g}%" if site.shares else "" for stage in site.stages],
               "begin with": [_ways_to_begin(site, stage) if site.shares else "" for stage in site.stages]}
    has_updates = any(name.startswith("update-") for name in site.downloads)
    return [*_table_of(columns),
            *(["", "Unpack an update inside your folder, and type `./lab build`. Your edits are preserved."] if has_updates else [])]


def _ways_to_begin(site: Site, stage: str) -> str:
    ways = [download_link(name) for name in site.downloads if name.endswith(f"-{stage}.tar.gz")]
    if PUBLISHED in site.downloads:
        if stage != site.stages[0]:
            ways.append(f"`{'./lab' if site.portable_archives else 'raftlab'} next {stage}`")
        elif site.portable_archives:
            ways.append("[the commands above](#begin)")
        else:
            ways.append(f"`raftlab start {stage} my-labs --course {PUBLISHED}`")
    return " or ".join(ways) or f"handout-{stage}.tar.gz, from your course"


def _schedule_of(course: Course) -> list[str]:
    def subject_of(stage: str) -> str:
        lab = lab_of(stage, course.labs)
        is_private = lab in course.own_labs and stage not in course.released
        return "" if is_private else _plain(lab.title(stage))

    fields = json.loads(course.for_students(course.released))
    stated = {it.stages[0]: it for it in assignments_in(fields)}
    joined = {stage for it in stated.values() for stage in it.stages[1:]}
    assignments = [stated.get(stage) or Assignment(stage, [stage], "", "", "")
                   for stage in course.stages if stage not in joined]
    columns = {"assignment": [_plain(it.name) for it in assignments],
               "stages": [", ".join(it.stages) for it in assignments],
               "due": [it.due for it in assignments],
               "last day": [it.last_day for it in assignments],
               "grading": [_plain(it.marking) for it in assignments],
               "share": [f"{sum(course.shares[stage] for stage in it.stages):g}%" for it in assignments],
               "subject": ["; ".join(filter(None, map(subject_of, it.stages))) for it in assignments]}
    late_policy = course.schedule.explained(late_policy_in(fields))
    notes = [f"Late work: {late_policy}." if late_policy else "", note_on_raft(fields)]
    return ["## Assignments", "", *_table_of(columns), "", *(f"{note}\n" for note in notes if note)]


def _scoring_policy(site: Site) -> list[str]:
    if site.course is None or not site.course.counting:
        return []
    return [f"This course's [scoring policy](docs/points.md#scoring-policies) is `{site.course.counting}`.", ""]


def _table_of(columns: dict[str, list[str]]) -> list[str]:
    """Leaves out the empty columns."""
    rows = zip(*([title, "---", *cells] for title, cells in columns.items() if any(cells)))
    return [f"| {' | '.join(row)} |" for row in rows]


def _read(paths: list[str]) -> Files:
    return {path: read_named(ROOT, path) for path in paths if place_of(ROOT, path).is_file()}


def _linked_files(pages: Files) -> list[str]:
    """Returns the images and other files beside the pages that they link to."""
    return [path for page, text in pages.items() for path, _ in links_in(page, text)
            if path.startswith((PAGES, "docs/")) and not path.endswith(".md")]


def _title_of(path: str, text: str) -> str:
    return printable(" ".join(chapter_of(text).title.split())) or Path(path).stem


def _plain(text: str) -> str:
    """No character may count as Markdown or HTML."""
    return re.sub(r"[\\`*_\[\]|#]", lambda found: f"&#{ord(found[0])};", html.escape(text, quote=False))
