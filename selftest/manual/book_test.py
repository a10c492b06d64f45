#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""The book of `./lab read`: its boxes, its sidebar, and its links in each kind of tree."""

import html
import json
import os
import re
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path
from urllib.parse import unquote

from handout import chapter
from handout.files import Files, read_text, write_files
from handout.labs import ROOT
from handout.layout import matching, read_named
from handout.manual.links import anchors_of
from handout.manual.steps import steps_of
from handout.tree import Edition, tree_of
from selftest.manual.chromium import open_tab
from tools.install.package.sources import Sources
from tools.launcher.book.menu import marks_of_steps
from tools.launcher.read import write_pages

GUIDED = sorted(path.stem for path in matching(ROOT, "handout/pages/steps/*.json"))
TASK = r'(?s)<section class="task">.*?</section>'
HINTS = r'(?s)<details class="hints">.*?</details>'


def page_of(stage: str) -> str:
    return read_named(ROOT, f"handout/pages/{stage}.md")


def body_of(markdown: str) -> str:
    return chapter.chapter_of(markdown).body


def dead_links_in(book: Path) -> list[str]:
    """Also finds what a page would load from the network."""
    pages = {page: page.read_text() for page in book.rglob("*.html")}
    assert pages
    dead = []
    for page, text in pages.items():
        for tag, target in re.findall(r'<(\w+) [^>]*?(?:href|src)="([^"]*)"', text):
            file, _, anchor = (unquote(part) for part in html.unescape(target).partition("#"))
            path = Path(os.path.normpath(page.parent / file)) if file else page
            if re.match(r"\w+:|//", target):
                is_live = tag == "a" or target.startswith("data:")
            else:
                has_anchor = not anchor or f' id="{anchor}"' in pages.get(path, "")
                is_live = path.is_relative_to(book) and path.is_file() and has_anchor
            if not is_live:
                dead.append(f"{page.name}: {target}")
    return dead


def stop_at(root: Path, stage: str, number: int, title: str) -> None:
    """Writes what `./lab test` records when it stops at a step."""
    rung = {"stage": stage, "number": number, "steps": len(steps_of(stage)), "title": title}
    last = {"failed": [], "reported": {"test": "", "strategy": ""}, "stages": [],
            "rungs": [{"rung": rung, "code": ""}]}
    write_files(root, {".raftlab/last.json": json.dumps(last)})


class Chapters(unittest.TestCase):
    def test_each_step_has_a_box_that_ends_with_its_checks(self) -> None:
        for stage in GUIDED:
            with self.subTest(stage):
                boxes = re.findall(TASK, body_of(page_of(stage)))
                self.assertEqual(len(boxes), len(steps_of(stage)))
                for box in boxes:
                    self.assertRegex(box, r"(?s)<h3 .*<p><strong>Checked by:</strong>[^\n]*</p>\s*</section>")

    def test_hints_are_folded_without_what_follows_them(self) -> None:
        for page in ("## Hints\n\n- secret\n\n```sh\n# comment\n```\n\n### More\n\nsecret\n\n## Next\n\nplain\n",
                     "## Hints\n\nsecret\n\n<details><summary>Tolerances</summary>\n\nplain\n\n</details>\n",
                     "Hints:\n\n- secret\n  secret\n- secret\n\nplain\n",
                     "**Hints:** \n* secret\nsecret\n* secret\n\n1. plain\n",
                     "Hint:\n\n1. secret\n\n   secret\n2. secret\n## plain\n",
                     "- a\n\n  Hints:\n  + secret\n- plain\n",
                     "### Task 1  \n\nHints:\n- secret\n\n**Checked by:** plain\n",
                     "### Task 1\n\n#### Hints\n\nsecret\n\n**Checked by:** plain\n",
                     "1. **A step.**\n\n   Hints:\n   1) secret\n\n   **Checked by:** plain\n"):
            with self.subTest(page):
                [hints] = re.findall(HINTS, body_of(page))
                self.assertEqual((hints.count("secret"), "plain" in hints), (page.count("secret"), False))
                self.assertEqual(len(re.findall(TASK, body_of(page))), page.count("Checked by"))

    def test_a_fold_has_markdown_inside_however_it_is_written(self) -> None:
        for page in ("<details><summary>A `b`</summary>\n- **c**\n</details>\nafter",
                     "<details>\n<summary>A `b`</summary>\n\n- **c**\n\n</details>\n\nafter",
                     "<details><summary>A `b`</summary>**c**</details>\n\nafter",
                     "- item\n\n  <details><summary>A `b`</summary>\n\n  **c**\n\n  </details>\n- after"):
            self.assertRegex(body_of(page), r"(?s)<details><summary>A <code>b</code></summary>.*<strong>c</strong>"
                                            r".*</details>.*after")

    def test_unmatched_tags_are_balanced(self) -> None:
        for page in ("<details><summary>A</summary>\n\nb", "a\n\n</details>\n\n</section>",
                     "<section><details>a</section>"):
            body = body_of(page)
            self.assertEqual((body.count("<details"), body.count("<section")),
                             (body.count("</details>"), body.count("</section>")))

    def test_no_script_passes_and_code_stays_as_it_is(self) -> None:
        body = body_of("# Ours\n\n<details open><summary>A <script>b</script></summary>\n\n## Inside\n</details>\n\n"
                       "```\n</details>\n## Hints\n<!-- a -->\n```\n`</details>`\n\n"
                       "<!--\nFor TAs\n-->\n\nPress <kbd>F</kbd>.")
        self.assertRegex(body, r'(?s)<details open>.*<h2 id="inside">.*</details>')
        self.assertIn("<code>&lt;/details&gt;\n## Hints\n&lt;!-- a --&gt;\n</code>", body)
        self.assertIn("<code>&lt;/details&gt;</code>", body)
        self.assertNotRegex(body, "<script|For TAs")
        self.assertRegex(body, "(?s)&lt;script&gt;b.*<kbd>F</kbd>")
        for page in ("<img src=a onerror=b>", '<A HREF=" Java&#9;script:b">a</A>', "<div>\n<svg/onload=b>\n<img src='",
                     '<a href="data:text/html,b">a</a>', """<p title='"><script>'>"""):
            self.assertNotRegex(body_of(page), "(?i)onerror|href|<svg|<img src='|<script")

    def test_colours_change_no_character(self) -> None:
        code = 'if (a < 1\'000) Go("<b> // c");  // "d" & </code>\n./lab test --seed 1 # e\n'
        self.assertIn('<span class="k">if</span>', body_of(f"```cpp\n{code}```"))
        self.assertRegex(body_of(f"```cpp\n{code}```"), '<span class="s">("|&quot;)&lt;b&gt; // c("|&quot;)</span>')
        for language in ("cpp", "sh", "toml", "cmake", "text", "no-such-language", ""):
            body = body_of(f"```{language}\n\n{code}\n```")
            self.assertEqual(html.unescape(re.sub("<.*?>", "", body)), f"\n{code}\n\n")

    def test_a_page_has_its_anchors_boxes_folds_and_tables(self) -> None:
        page = page_of("2B") + "\n```sh\n## no heading\n```\n"
        rendered = chapter.chapter_of(page)
        self.assertEqual({heading.anchor for heading in rendered.headings}, anchors_of(page))
        self.assertEqual(len(re.findall(TASK, rendered.body)), len(steps_of("2B")))
        self.assertRegex(rendered.body, r"(?s)<summary>The tests of 2B</summary>.*?BasicAgree.*?</details>")
        self.assertIn("<td>raft.agreement</td>", rendered.body)


class Case(unittest.TestCase):
    def setUp(self) -> None:
        self.work = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="a 'b' ", ignore_cleanup_errors=True)))
        self.root, self.book = self.work / "tree", self.work / "book"

    def write_tree(self, files: Files) -> None:
        """The tree has 2A and the manifest of lab 2, cut as in a student's folder."""
        manifest = json.loads(read_text(ROOT / "raft/lab.json"))
        manifest["stages"] = manifest["stages"][:1]
        ours = {path: read_text(ROOT / path) for path in ("handout/pages/2A.md", "handout/pages/steps/2A.json")}
        write_files(self.root, {"raft/lab.json": json.dumps(manifest), **ours, **files})

    def part_of(self, page: str, name: str) -> str:
        text = read_text(self.book / f"handout/pages/{page}.html")
        return str(re.findall(rf'(?s)<nav class="{name}".*?</nav>', text)[0])


class Books(Case):
    def test_a_checkout_has_no_dead_link(self) -> None:
        write_pages(ROOT, self.book)
        self.assertEqual(dead_links_in(self.book), [])
        self.assertIn('href="../../docs/world.html"', read_text(self.book / "handout/pages/2A.html"))

    def test_a_bare_handout_writes_its_own_book_without_hints_or_dead_links(self) -> None:
        write_files(self.root, tree_of(Sources(ROOT), Edition("2B", "bare")))
        script = "from pathlib import Path; from tools.launcher.read import *; write_pages(Path(), Path('../book'))"
        subprocess.run([sys.executable, "-EBc", script], cwd=self.root, check=True)
        self.assertEqual(dead_links_in(self.book), [])
        self.assertNotRegex(read_text(self.book / "handout/pages/2A.html"), 'class="(hints|task|step)')
        self.assertEqual(re.findall(r">(2\w): ", self.part_of("2A", "sidebar")), ["2A", "2B"])

    def test_a_courses_page_keeps_its_live_links_and_the_words_of_the_others(self) -> None:
        live = ("[a](2A.md#hints) [b](2A.md#gone) [c](<my notes.md#été>) [d](../../tests/raft/a.csv) [e](more/a.md) "
                "[![f](a%20b.png)](https://example.org/a.md) [g][g]\n\n[g]: 2A.md\n\n")
        dead = "[h](2Z.md) [i](#gone) ![j](gone.png) [k](../../raft/lab.json) [l](/a) [m](more/) [n](../../../out)"
        self.write_tree({"handout/pages/weeks.md": live + dead, "handout/pages/my notes.md": "# Été\n", "../out": "",
                         "handout/pages/more/a.md": "[back](../weeks.md)", "handout/pages/a b.png": "",
                         "tests/raft/a.csv": ""})
        write_pages(self.root, self.book)
        self.assertEqual(dead_links_in(self.book), [])
        first, second = re.findall(r"<p>.*</p>", read_text(self.book / "handout/pages/weeks.html"))
        self.assertEqual((first.count("<a "), first.count("<img "), second), (7, 1, "<p>h i j k l m n</p>"))

    def test_a_withdrawn_page_leaves_the_book_with_its_attachments(self) -> None:
        self.write_tree({"handout/pages/exam/a.md": "[a](a.pdf)", "handout/pages/exam/a.pdf": ""})
        write_files(self.book, {"practice/2A.html": ""})
        write_pages(self.root, self.book)
        self.assertEqual(len(list(self.book.rglob("a.*"))), 2)
        (self.root / "handout/pages/exam/a.md").unlink()
        write_pages(self.root, self.book)
        self.assertEqual(list(self.book.rglob("a.*")), [])
        self.assertTrue((self.book / "practice/2A.html").exists())

    def test_titles_stay_text(self) -> None:
        title = r'\<img src=x> & "$body"'
        self.write_tree({'handout/pages/a"<i>.md': f"# {title}\n\n## {title}\n"})
        write_pages(self.root, self.book)
        for page in ('a"<i>', "2A"):
            text = read_text(self.book / f"handout/pages/{page}.html")
            self.assertIn("&lt;img src=x&gt; &amp; &quot;$body&quot;", text)
            self.assertNotRegex(text, "<img src=x|<i>")

    def test_a_folder_leads_to_the_next_stage_unless_a_course_sets_the_pace(self) -> None:
        self.write_tree({f"handout/pages/{name}.md": page_of(name) for name in ("2B", "3A", "when-a-test-fails")})
        write_pages(self.root, self.book)
        self.assertIn('href="2B.html" rel="next"', self.part_of("2A", "neighbours"))
        self.assertIn('href="2A.html" rel="prev"', self.part_of("2B", "neighbours"))
        self.assertNotIn("3A", self.part_of("2A", "sidebar"))
        self.write_tree({"course.json": "{}", "handout/pages/weeks.md": "# Our weeks\n"})
        write_pages(self.root, self.book)
        self.assertIn('href="weeks.html" rel="next"', self.part_of("2A", "neighbours"))
        self.assertNotIn("2B", self.part_of("2A", "sidebar"))

    def test_each_step_but_the_first_opens_at_its_heading(self) -> None:
        for stage in GUIDED:
            page = chapter.chapter_of(page_of(stage))
            for step in steps_of(stage):
                marks = marks_of_steps(page, {"number": step.number, "steps": 99, "title": step.title})
                self.assertEqual(list(marks.values()), ["done"] * (step.number - 1) + ["current"], step.title)
        self.write_tree({})
        for number, title, start in ((1, steps_of("2A")[0].title, ""), (3, "voting", "step-3-voting"),
                                     (2, "voting", "step-3-voting"), (3, "a step that is gone", ""), (99, "", "")):
            stop_at(self.root, "2A", number, title)
            self.assertEqual(write_pages(self.root, self.book)["handout/pages/2A.md"], start)

    def test_a_finished_stage_keeps_its_ticks(self) -> None:
        self.write_tree({})
        titles = [{"title": step.title} for step in steps_of("2A")]
        for points, passed, ticks in ((100, [], len(titles)), (80, titles, len(titles)), (80, titles[:2], 0)):
            score = {"name": "2A", "points": points, "possible": 100, "seeds": 10, "code": ""}
            last = {"failed": [], "reported": {"test": "", "strategy": ""}, "stages": [score], "rungs": []}
            write_files(self.root, {".raftlab/last.json": json.dumps(last), ".raftlab/passed-2A.json": json.dumps(passed)})
            write_pages(self.root, self.book)
            self.assertEqual(read_text(self.book / "handout/pages/2A.html").count('class="step done"'), ticks)


class Folders(Case):
    def test_a_students_folder_has_no_dead_link(self) -> None:
        variables = os.environ | {"XDG_CACHE_HOME": str(self.work / "cache"), "LAB_NO_INSTALL": "1"}
        for skeleton in ("guided", "bare"):
            folder = self.work / skeleton
            for place, words in ((ROOT, ["start", "2A", str(folder), "--skeleton", skeleton]), (folder, ["read"])):
                subprocess.run(["./lab", *words], cwd=place, env=variables, stdout=subprocess.DEVNULL, check=True)
            self.book = folder / "raftlab-pages"
            self.assertEqual(dead_links_in(self.book), [])
            self.assertIn('href="2B.html" rel="next"', self.part_of("2A", "neighbours"))
            hints = re.findall(HINTS, read_text(self.book / "handout/pages/2A.html"))
            self.assertEqual(bool(hints), skeleton == "guided")

    def test_an_unrelated_command_called_markdown_it_changes_nothing(self) -> None:
        variables = os.environ | {"XDG_CACHE_HOME": str(self.work / "cache"), "LAB_NO_INSTALL": "1"}
        subprocess.run(["./lab", "start", "1A", self.root], cwd=ROOT, env=variables, stdout=subprocess.DEVNULL,
                       check=True)
        write_files(self.work, {"node/bin/markdown-it": "#!/bin/sh\n"})  # as npm installs it
        (self.work / "node/bin/markdown-it").chmod(0o755)
        pages = []
        for path in (os.environ["PATH"], f"{self.work}/node/bin:{os.environ['PATH']}"):
            subprocess.run(["./lab", "read", "1A"], cwd=self.root, env=variables | {"PATH": path},
                           stdout=subprocess.DEVNULL, check=True)
            pages.append(read_text(self.root / "raftlab-pages/handout/pages/1A.html"))
        self.assertIn("<table>", pages[0])
        self.assertEqual(pages[1], pages[0])


class InBrowser(Case):
    def test_a_file_opens_at_the_current_step_and_fits_a_phone(self) -> None:
        self.write_tree({})
        stop_at(self.root, "2A", 3, "voting")
        write_pages(self.root, self.book)
        with open_tab(self.work / "profile") as tab:
            tab.call("Emulation.setDeviceMetricsOverride", width=400, height=800, deviceScaleFactor=1, mobile=False)
            tab.open((self.book / "handout/pages/2A.html").as_uri())
            self.assertEqual(tab.await_value("document.querySelector('.in-view').textContent"), "Step 3: voting")
            tab.value("document.querySelectorAll('#page details').forEach((fold) => { fold.open = true; })")
            self.assertTrue(tab.value("document.documentElement.scrollWidth <= innerWidth"))
            tab.click(".menu")
            tab.click(".sections .done")
            self.assertRegex(tab.value("location.hash"), "^#step-1-")
            self.assertEqual(tab.errors, [])


if __name__ == "__main__":
    unittest.main()
