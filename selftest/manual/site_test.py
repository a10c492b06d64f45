#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""./lab site: its folder, its links, and its secrets."""

import base64
import gzip
import hashlib
import html
import os
import re
import shutil
import subprocess
import tarfile
import tempfile
import unittest
from pathlib import Path
from urllib.parse import unquote

from chromium import await_text
from handout.files import read_text, write_files
from handout.labs import ROOT, load_labs, stages_of
from handout.layout import matching, read_named
from handout.leaks import solution_lines
from handout.manual.contents import STUDENT_PAGES, TITLES
from handout.manual.runs import MARKED
from handout.manual.steps import steps_of
from handout.site.folder import COURSE as FOR_COURSE
from handout.site.folder import STAFF, Audience, SiteFolder
from handout.site.generator import generate
from handout.site.installers import archives_of_version
from handout.site.leaks import secrets_in, unpacked
from handout.site.pages import Site, site_of_course, site_of_stage
from handout.site.pictures import _runs_in
from handout.usage_error import UsageError
from selftest.counted import at_least

LIST = SiteFolder.list_name
NAME = 'Systèmes <b>& "more": #1'
COURSE = {
    "course.toml": f"name = '{NAME}'\nskeleton = 'bare'\nreleased = '2A'\n[stages]\n2A = 40\n2B = 60\n",
    "tests/raft/raft_2a_hidden_test.cc": 'LAB_TEST(Raft2A, SecretBallot, 1, "Nobody knows") {}\n',
    "handout/pages/weeks.md": "\ufeff# Our weeks\r\n\r\n[Soon](2B.md), ![dot](figures/dot.png)\r\n<!-- LAB_STAFF begin -->\r\nStaffonly\r\n<!-- LAB_STAFF end -->\r\n",
    "handout/pages/2B-notes.md": "# Laterword\n",
    "handout/pages/2A-notes.md": "<!--\n# Staffonly\n-->\n# Notes\n",
    "handout/pages/figures/dot.png": "\udc89PNG\r\n\x1a\n\0\udcff",
}
SOLUTION = solution_lines(load_labs())
A_LINE = next(line for line in SOLUTION if "voted_for = " in line)


def replace_site(out, made, option=FOR_COURSE):
    SiteFolder(out).replace(made, Audience(option))


def texts_of(folder):
    return {str(path.relative_to(folder)): read_text(path) for path in folder.rglob("*") if path.is_file()}


class Case(unittest.TestCase):
    maxDiff = 3000

    def setUp(self):
        self.work = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="a 'b' ")))
        self.out = self.work / "out"

    def site(self, *words, code=0):
        done = subprocess.run([ROOT / "lab", "--preset", "release", "site", "--out", "out", *words], cwd=self.work, check=False,
                              env=os.environ | {"LAB_NO_INSTALL": "1"}, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        self.assertEqual(done.returncode, code, done.stdout)
        return done.stdout

    def assert_closed(self, files):
        """Each link leads to a file and an anchor of the site, and nothing is loaded from elsewhere."""
        ids = {path: set(re.findall(r' id="([^"]*)"', text)) for path, text in files.items() if path.endswith(".html")}
        for page in at_least(2, ids.keys() - {"404.html"}):
            text = re.sub(r"(?s)(<script[^>]*>).*?</script>", r"\1", files[page])
            for tag, target in re.findall(r'<(\w+) [^>]*?(?:href|src)="([^"]*)"', text):
                if re.match(r"\w+:|//", target):
                    self.assertTrue(tag == "a" or target.startswith("data:"), f"{page} loads {target}")
                    continue
                file, _, anchor = unquote(html.unescape(target)).partition("#")
                path = os.path.normpath(os.path.join(os.path.dirname(page), file)) if file else page
                self.assertIn(path, files.keys(), page)
                self.assertTrue(not anchor or path.startswith("runs/") or anchor in ids[path], f"{page}: {target}")
        self.assertEqual([path for path, text in files.items() if path.endswith(".css") and re.search(r"url\(.?(http|//)|@import", text)], [])


class Folder(Case):
    def made(self, *paths):
        shutil.rmtree(self.work / "made", ignore_errors=True)
        write_files(self.work / "made", dict.fromkeys(paths, "new"))
        return self.work / "made"

    def test_other_folders_stay(self):
        for files in ({"index.html": "mine"}, {LIST: "raftlab-site-3\nindex.html\n", "index.html": "newer"}):
            write_files(self.out, files)
            self.assertIn("name a new", self.site(code=2))
            self.assertEqual(texts_of(self.out), files)

    def test_only_the_files_of_the_site_are_replaced(self):
        write_files(self.out, {".git/HEAD": "mine"})
        replace_site(self.out, self.made("index.html", "docs/staff.html"))
        write_files(self.out, {"CNAME": "mine"})
        replace_site(self.out, self.made("index.html"))
        self.assertEqual({path.name for path in self.out.iterdir()}, {".git", "CNAME", LIST, "index.html"})
        self.assertRaisesRegex(UsageError, "CNAME exists already", replace_site, self.out, self.made("CNAME"))
        self.assertEqual(read_text(self.out / "CNAME"), "mine")

    def test_an_edited_page_stays(self):
        replace_site(self.out, self.made("index.html"))
        write_files(self.out, {"index.html": "mine"})
        self.assertRaisesRegex(UsageError, "index.html has changed", replace_site, self.out, self.made("other.html"))
        self.assertEqual(read_text(self.out / "index.html"), "mine")

    def test_a_folder_keeps_its_audience(self):
        replace_site(self.out, self.made("index.html"))
        before = texts_of(self.out)
        for words in ([], ["--staff"], ["--stage", "4B"]):
            self.assertIn("keeps its audience", self.site(*words, code=2))
        self.assertEqual(texts_of(self.out), before)

    def test_a_folder_of_the_first_format_keeps_its_audience(self):
        for page, own, other in (("docs/grading.html", STAFF, FOR_COURSE), ("docs/world.html", FOR_COURSE, STAFF)):
            out = self.work / own
            write_files(out, {LIST: f"raftlab-site-1\n{page}\nindex.html\n", page: "old", "index.html": "old"})
            self.assertRaisesRegex(UsageError, "keeps its audience", replace_site, out, self.made("index.html"), other)
            replace_site(out, self.made("index.html"), own)
            self.assertEqual(texts_of(out) | {LIST: ""}, {LIST: "", "index.html": "new"})

    def test_only_the_staffs_site_is_private(self):
        self.addCleanup(os.umask, os.umask(0o022))
        for option, modes in ((STAFF, [0o700, 0o700, 0o600]), (FOR_COURSE, [0o755, 0o755, 0o644])):
            replace_site(self.work / option, self.made("docs/a.html"), option)
            self.assertEqual([(self.work / option / it).stat().st_mode & 0o777 for it in ("", "docs", "docs/a.html")], modes)

    def test_without_options_a_site_has_the_first_stage(self):
        self.assertIn("for students of 1A", self.site("--no-runs"))
        self.assertEqual([path for path in texts_of(self.out) if re.search(r"grading|/[1-5][B-Z]\.html", path)], [])

    def test_the_list_reaches_no_file_outside(self):
        write_files(self.work, {"mine": "", f"out/{LIST}": f"raftlab-site-1\n../mine\n{self.work}/mine\nup/mine\n"})
        (self.out / "up").symlink_to(self.work)
        replace_site(self.out, self.made("index.html"))
        self.assertTrue((self.work / "mine").exists())

    def test_wrong_command_lines(self):
        self.assertIn("no stage is called 9Z", self.site("--stage", "9z", code=2))
        self.assertIn("nowhere", self.site("--course", "nowhere", code=2))
        self.out.write_text("mine")
        self.assertIn("not a folder", self.site(code=2))


class Folds(Case):
    def test_a_folded_table_is_rendered(self):
        site = Site("Folds", [], [], {"README.md": read_text(ROOT / "handout/pages/1A.md")}, is_for_students=True)
        site.remove_markers_and_dead_links()
        page = read_text(generate(site, self.work) / "index.html")
        self.assertEqual(len(re.findall(r"<details>\s*<summary>.*</summary>\s*<table>", page)), 3)

    def test_tasks_are_boxed_and_hints_are_folded(self):
        pages = {"README.md": read_text(ROOT / "handout/pages/2A.md"), "a.md": read_text(ROOT / "handout/pages/1A.md")}
        site = Site("Boxes", [], [], pages, is_for_students=True)
        site.remove_markers_and_dead_links()
        files = texts_of(generate(site, self.work))
        for stage, page in (("2A", files["index.html"]), ("1A", files["a.html"])):
            boxes = re.findall(r'(?s)<section class="task">\s*<h3.*?<strong>Checked by.*?</section>', page)
            self.assertEqual(len(boxes), len(steps_of(stage)))
            self.assertRegex(page, r'<details class="hints">\s*<summary>.*</summary>\s*<(ul|p)>')
            self.assertIn('href="assets/boxes.css"', page)
        self.assertIn(".task", files["assets/boxes.css"])


class Students(Case):
    def test_the_site_of_a_course(self):
        write_files(self.work / "course", COURSE)
        self.site("--course", "course")
        files = texts_of(self.out)
        self.assert_closed(files)
        pages = {path.replace(".html", ".md") for path in files if path.endswith(".html") and not path.startswith(("runs/", "practice/", "play/"))}
        self.assertEqual(pages, {"index.md", "404.md", *(path for path in STUDENT_PAGES if (ROOT / path).exists()),
                                 *(f"handout/pages/{name}.md" for name in ("2A", "2A-notes", "weeks", "when-a-test-fails"))})
        self.assertIn(f"<title>{html.escape(NAME)}</title>", files["index.html"])
        self.assertEqual(files["handout/pages/figures/dot.png"], COURSE["handout/pages/figures/dot.png"])
        self.assertIn("Our weeks", files["search/search_index.json"])

        runs = {path: unpacked(text) for path, text in files.items() if path.startswith("runs/")}
        self.assertEqual({re.search(r'"test": ?"\w+?(..)\.', text)[1] for text in runs.values()}, {"2A"})
        self.assertIn('href="../../runs/2A-terms.html"', files["handout/pages/2A.html"])
        self.assertIn('href="../handout/pages/2A.html"', files["runs/2A-terms.html"])
        self.assertNotRegex("".join(runs.values()), r"\w\.cc:\d|voted_for|applier")
        self.assertEqual([path for path in files if path.startswith("play/")], ["play/split-vote.html"])
        self.assertIn('href="../../play/split-vote.html"', files["handout/pages/2A.html"])
        self.assertNotRegex(unpacked(files["play/split-vote.html"]), r'\w\.cc:\d|voted_for|\["variables"')

        # As a reader sees it: without the tags that colour code.
        seen = [unpacked(text) for path, text in files.items() if not path.startswith("assets/")]
        seen += [html.unescape(re.sub("<[^>]*>", "", text)) for path, text in files.items() if path.startswith(("docs/", "handout/"))]
        everything = "\n".join({line for text in seen for line in text.split("\n")})
        bugs = [path.stem for path in matching(ROOT, "tests/*/known_bugs/*.bug")]
        later = [f"Lab {stage}:" for stage in stages_of(load_labs()) if stage != "2A"]
        page = read_text(ROOT / "handout/pages/2A.md")
        guide = re.search(r"(?s)### Task 1\n(?:(?!LAB_GUIDE end).)*?([A-Za-z ,]{40})", page)[1]
        secrets = ["SecretBallot", "Nobody knows", "Staffonly", "Laterword", "lab mutants", "course.key", guide, *bugs, *later, *SOLUTION]
        self.assertEqual([secret for secret in secrets if secret in everything], [])

    def test_a_secret_on_a_page_stops_the_site(self):
        page = f"# Oops\n\nRaft2A.SecretBallot finds E02_votes_for_everybody.\n\n    {A_LINE}\n"
        write_files(self.work / "course", COURSE | {"handout/pages/oops.md": page})
        said = self.site("--course", "course", "--no-runs", code=1)
        for finding in ("names the hidden test", "names the known bug", "has a line of the solution"):
            self.assertIn(f"handout/pages/oops.md {finding}", said)
        self.assertFalse(self.out.exists())

    def test_a_secret_in_a_picture_is_found(self):
        site = site_of_stage("1A", "guided")
        site.files = {"runs/a.html": base64.b64encode(gzip.compress(A_LINE.encode())).decode()}
        self.assertIn(f"runs/a.html has a line of the solution ({SOLUTION[A_LINE]}).", list(secrets_in(site)))


class StartPage(Case):
    def course(self, *archives):
        write_files(self.work / "course", COURSE | dict.fromkeys(archives, "\x1f\udc8b\r\n"))
        return site_of_course(self.work / "course").files

    def test_it_offers_only_the_released_archives(self):
        files = self.course("handout-2A.tar.gz", "update-2B.tar.gz", "solution-2A.tar.gz")
        self.assertEqual({path: text for path, text in files.items() if path.startswith("downloads/")},
                         {"downloads/handout-2A.tar.gz": "\x1f\udc8b\r\n"})
        self.assertRegex(files["README.md"], r"(?s)!\[.*\(downloads/handout-2A.tar.gz\).*mkdir my-labs.*\./lab test 2A")
        self.assertNotIn("raftlab start", files["README.md"])

    def test_an_archive_is_judged_by_its_contents(self):
        solution = (ROOT / "raft/election.cc").read_text()
        wrong = {"solutions": {"solution-2A/README.md": ""}, "such as mine/vote.cc": {"mine/vote.cc": solution},
                 "names a hidden test": {"notes.md": "Raft2A.SecretBallot"},
                 "page of 2B": {"handout/pages/2B.md": ""}, "it is the update of 2A": {".update/2A.json": "{}"},
                 "it is the handout of 1B": {"handout/received.json": '{"stage": "1B"}'}}
        write_files(self.work / "inner", {"vote.cc": solution})
        inner = read_text(Path(shutil.make_archive(str(self.work / "inner"), "zip", self.work / "inner")))
        wrong["such as extra.zip/vote.cc"] = {"extra.zip": inner}
        write_files(self.work / "course", COURSE)
        for number, (why, files) in enumerate(wrong.items()):
            write_files(self.work / f"packed{number}", files)
            with tarfile.open(self.work / "course/handout-2A.tar.gz", "w:gz") as archive:
                archive.add(self.work / f"packed{number}", ".")
            with self.subTest(why), self.assertRaisesRegex(UsageError, why):
                site_of_course(self.work / "course")

    def test_without_archives_it_offers_the_file_for_the_package(self):
        files = self.course()
        self.assertIn("raftlab start 2A my-labs --course course.json", files["README.md"])
        self.assertNotRegex(files["downloads/course.json"], "2B|SecretBallot")

    def test_the_pages_still_name_the_runs_of_their_figures(self):
        write_files(self.work / "course", COURSE)
        self.assertIn("2A-terms", _runs_in(site_of_course(self.work / "course")))

    def test_a_strict_course_names_its_policy_and_no_deduction(self):
        write_files(self.work / "course", {"course.toml": 'name = "C"\ncounting = "strict"\n[stages]\n2A = 100\n'})
        files = site_of_course(self.work / "course").files
        self.assertIn("is `strict`", files["README.md"])
        self.assertIn("docs/points.md", files["handout/pages/2A.md"])
        self.assertNotRegex(files["handout/pages/2A.md"], r"2\.5%|half the points")

    def test_the_schedule_has_all_assignments_before_any_is_released(self):
        write_files(self.work / "course", {"course.toml": (
            'name = "C"\nreleased = ""\ntime_zone = "UTC"\n[stages]\n2A = 20\n2B = 50\n2C = 30\n'
            '[[assignments]]\nname = "Log"\nstages = ["2B", "2C"]\ndue = 2027-10-01\n')})
        self.assertIn("| 2A | 2A |  | 20% | Leader election |\n"
                      "| Log | 2B, 2C | Fri 2027-10-01 23:59 UTC | 80% | The log; Persistence",
                      site_of_course(self.work / "course").files["README.md"])

    def test_a_released_stage_without_an_archive_begins_with_the_package(self):
        write_files(self.work / "course", {"handout-2A.tar.gz": "", "course.toml": (
            'name = "C"\nreleased = "2B"\ntime_zone = "UTC"\n[stages]\n2A = 50\n2B = 50\n'
            '[[assignments]]\nname = "<Raft>"\nstages = ["2A", "2B"]\ndue = 2027-10-01\n'
            'documents = ["DESIGN.md"]\nparts = [{ name = "<design>", points = 20 }]\n')})
        files = site_of_course(self.work / "course").files
        self.assertIn("downloads/course.json", files)
        self.assertRegex(files["README.md"], r"\| \[2B\].*`raftlab next 2B` \|")
        self.assertIn("| &lt;Raft&gt; | 2A, 2B | Fri 2027-10-01 23:59 UTC | "
                      "tests 80, &lt;design&gt; 20 points; students submit DESIGN.md |", files["README.md"])


class Installers(Case):
    ARCHIVE = "raftlab-linux-x86_64.tar.gz"

    def provide(self, name, files=(), processor="x86_64"):
        top = Path(tempfile.mkdtemp(dir=self.work)) / "raftlab-portable"
        write_files(self.work / "course", COURSE)
        share = "usr/share" if name.endswith(".deb") else "share"
        write_files(top, {f"{share}/raftlab/VERSION": "0.1.0\n", "libexec/raftlab/facts.sh": f"processor={processor}\n",
                          "DEBIAN/control": "Package: raftlab\nVersion: 1\nArchitecture: all\n"} | dict(files))
        path = self.work / "course" / name
        command = ["dpkg-deb", "-b", top, path] if name.endswith(".deb") else ["tar", "-czf", path, top.name]
        subprocess.run(command, cwd=top.parent, check=True, capture_output=True)
        return path

    def test_the_site_has_them_with_checksums(self):
        archive = self.provide("raftlab-linux-x86_64 (1).tar.gz")
        self.provide("raftlab-linux-aarch64.tar.gz", processor="aarch64")
        self.provide("raftlab_1 [bookworm].deb")
        said = self.site("--course", "course", "--no-runs")
        self.assertIn("is Raftlab 0.1.0", said)
        self.assertNotRegex(said, "nothing to download|emulator")
        files = texts_of(self.out)
        self.assert_closed(files)
        self.assertIn(f"{hashlib.sha256(archive.read_bytes()).hexdigest()}  {self.ARCHIVE}", files["index.html"])
        self.assertIn("raftlab-linux-$(uname -m).tar.gz", re.sub("<[^>]*>", "", files["index.html"]))
        verified = subprocess.check_output(["sha256sum", "-c", "SHA256SUMS"], cwd=self.out / "downloads")
        self.assertEqual(len(verified.splitlines()), 3)

    def test_solutions_are_refused_under_any_name(self):
        for name, secret in ((self.ARCHIVE, {"notes.txt": read_text(ROOT / "raft/election.cc")}),
                             ("raftlab_1.deb", {"usr/lib/raftlab-staff/digest": ""})):
            path = self.provide(name, secret)
            self.assertRaisesRegex(UsageError, "contains solutions", site_of_course, path.parent)
            path.unlink()

    def test_a_cut_off_file_is_refused(self):
        for name in (self.ARCHIVE, "raftlab_1.deb"):
            path = self.provide(name)
            path.write_bytes(path.read_bytes()[:-6])
            self.assertRaisesRegex(UsageError, "damaged or incomplete", site_of_course, path.parent)
            path.unlink()

    def test_a_site_without_any_says_so(self):
        write_files(self.work / "course", COURSE)
        self.assertRegex(self.site("--course", "course", "--no-runs"), "nothing to download.*Copy both files")

    def link(self, *addresses):
        settings = f"archives = {list(addresses)}\n" + COURSE["course.toml"]
        write_files(self.work / "course", COURSE | {"course.toml": settings})
        return self.work / "course"

    def test_a_course_may_link_to_the_archives_and_hears_of_a_lacking_one(self):
        intel, arm = (f"https://example.edu/v1/raftlab-linux-{name}.tar.gz" for name in ("x86_64", "aarch64"))
        home = site_of_course(self.link(intel, arm)).files["README.md"]
        self.assertIn('curl -fLo ~/raftlab.tar.gz "https://example.edu/v1/raftlab-linux-$(uname -m).tar.gz"', home)
        self.assertNotRegex(home, "has no archive|--platform")
        self.assertRegex(site_of_course(self.link(arm)).files["README.md"], "(?s)no archive for Intel.*linux/arm64")
        self.assertRegex(self.site("--course", self.link(intel), "--no-runs"), "Arm processors.*linux-aarch64")
        files = texts_of(self.out)
        self.assert_closed(files)
        self.assertEqual([path for path in files if path.startswith("downloads/")], ["downloads/course.json"])
        self.assertRegex(re.sub("<[^>]*>", "", files["index.html"]), f"(?s)no archive for Arm.*{intel}")
        for wrong in ([intel.replace("https", "http")], [intel.replace("v1", "$(id)")], ["https://example.edu/"], [1],
                      [intel, arm.replace("v1", "v2")]):
            self.assertRaisesRegex(UsageError, "course.toml: .*archives", site_of_course, self.link(*wrong))
        self.provide(self.ARCHIVE)
        self.assertRaisesRegex(UsageError, "keep one of the two", site_of_course, self.link(intel))

    def test_the_staffs_package_takes_only_the_archives_of_its_version(self):
        archive = self.provide(self.ARCHIVE)
        self.assertEqual([archives_of_version(archive.parent, it) for it in ("0.1.0", "0.2.0")], [[archive], []])


class Project(Case):
    def test_the_last_stage_of_each_lab_has_no_secret(self):
        for lab in at_least(8, load_labs()):
            site = site_of_stage(lab.stages[-1], "guided")
            site.remove_markers_and_dead_links()
            self.assertEqual(list(secrets_in(site)), [])
        self.site("--stage", stages_of(load_labs())[-1])

    def test_all_pages_and_runs(self):
        self.site("--staff")
        files = texts_of(self.out)
        self.assert_closed(files)
        for path in [*TITLES, *(f"handout/pages/{stage}.md" for stage in stages_of(load_labs()))]:
            page, text = files[path.replace("/README.md", "/index.md").replace(".md", ".html")], read_named(ROOT, path)
            for kind, _, _, part in MARKED.findall(text):
                if kind in ("figure", "moments"):
                    self.assertIn("runs/" + re.search(r"figures/(\S+)\.svg", part)[1] + ".html", page)
            self.assertNotRegex(page, r"```|\|---|<!--", path)
        self.assertIn("handout/pages/2F.html", self.search("learner"))

    def search(self, word):
        """Returns the links of the results, with the site on a disk."""
        links = "[...document.querySelectorAll('.md-search-result__link')].map(link => link.href).join(' ')"
        return await_text(f"{(self.out / 'index.html').as_uri()}?q={word}", links, self.work / "profile")


if __name__ == "__main__":
    unittest.main()
