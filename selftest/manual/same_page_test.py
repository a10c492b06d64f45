# Part of Raftlab, under the MIT License (see LICENSE).
"""A course's page is the same in the book and on the site."""

import json
import re
import tempfile
import unittest
from pathlib import Path

from handout.course.load import load_course
from handout.course.publish import publication_of
from handout.files import read_text, write_files
from handout.labs import ROOT
from handout.site.generator import generate
from handout.site.pages import site_of_course
from selftest.manual.chromium import open_tab
from tools.launcher.read import write_pages

NOTES = """Topic: the first line
# Café <i>&amp;</i> `a_b` *hours*

10<sup>3</sup> calls<br>to a vector<int>, ~~not~~ <img width="90" src="figures/lines.svg" alt="lines">
| day | room |
|---|---|
| Friday | [Été](#été--automne) |

## Été & automne

- [released][a], [later][b], ![a figure](figures/2A-terms.svg), ![gone](figures/gone.png)
  1. nested

[a]: 2A.md#hints
[b]: 2B.md

## 1 * 2 _a_ \\<b> [c] {d} #

### Task 1

Hints:
* secret

**Checked by:** `Raft2A.ReElection`
"""
COURSE = {"course.toml": 'name = "C"\n[stages]\n2A = 50\n2B = 50\n',
          "handout/pages/notes.md": NOTES.replace("Café", "Caf\udce9"),
          "handout/pages/figures/lines.svg": '<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 9 9">'
                                             '<path d="M0 0L9 9" stroke="black"/></svg>'}
PAGE = "handout/pages/notes.html"


def text_in(folder):
    """Without the classes and links that only the theme needs."""
    article = re.findall(r"(?s)<article[^>]*>(.*)</article>", read_text(folder / PAGE))[0]
    return re.sub(r'<a class="headerlink".*?</a>| class="highlight"', "", article).strip()


class Case(unittest.TestCase):
    maxDiff = None

    @classmethod
    def setUpClass(cls):
        cls.work = Path(cls.enterClassContext(tempfile.TemporaryDirectory(ignore_cleanup_errors=True)))
        write_files(cls.work / "course", COURSE)
        site = site_of_course(cls.work / "course")
        site.remove_markers_and_dead_links()
        cls.site, cls.book = generate(site, cls.work), cls.work / "book"
        ours = {path: read_text(ROOT / path) for path in ("handout/pages/2A.md", "handout/pages/figures/2A-terms.svg")}
        write_files(cls.work / "view", ours | publication_of(load_course(cls.work / "course")).files)
        write_pages(cls.work / "view", cls.book)


class Texts(Case):
    def test_both_have_the_same_html_and_lose_nothing(self):
        text = text_in(self.site)
        self.assertEqual(text, text_in(self.book))
        for part in ("Topic: the first line", "Café <i>", "10<sup>3</sup> calls<br>to a vector&lt;int&gt;",
                     'src="figures/lines.svg"', "<td>Friday</td>", 'href="#été--automne"', 'id="été--automne"',
                     '<a href="2A.html#hints">released</a>, later, <img', '<details class="hints">'):
            self.assertIn(part, text)
        self.assertTrue(all((it / "handout/pages/figures/lines.svg").exists() for it in (self.site, self.book)))

    def test_the_menu_of_the_site_has_the_titles_as_text(self):
        links = dict(re.findall(r'href="([^"]*)" class="md-nav__link[^>]*>\s*(.*)', read_text(self.site / PAGE)))
        self.assertEqual(links["notes.html"], "Café &amp; a_b hours")
        self.assertEqual(links["#été--automne"], "Été &amp; automne")
        self.assertEqual(links["#1--2-a-b-c-d"], "1 &#42; 2 a &lt;b&gt; &#91;c&#93; &#123;d&#125;")

    def test_the_search_has_the_text_of_a_step_and_the_parts_of_names(self):
        index = json.loads(read_text(self.site / "search/search_index.json"))
        texts = {it["location"]: it["text"] for it in index["docs"]}
        self.assertIn("Every server starts as a follower", texts["handout/pages/2A.html#step-1-the-election-timer"])
        self.assertLessEqual({"SleepFor", "ReElection", "Raft2A.ReElection"},
                             set(texts["handout/pages/2A.html"].split()))


class InBrowser(Case):
    def test_the_search_finds_names_and_a_picture_keeps_its_paper_in_the_dark(self):
        with open_tab(self.work / "profile") as tab:
            tab.call("Emulation.setEmulatedMedia", features=[{"name": "prefers-color-scheme", "value": "dark"}])
            for query in ("SleepFor", "sim::SleepFor", "raft.one-vote"):
                tab.open(f"{(self.site / 'index.html').as_uri()}?q={query}")
                links = "[...document.querySelectorAll('.md-search-result__link')].map(link => link.href).join(' ')"
                self.assertIn("2A.html#", tab.await_value(f"location.search.includes('{query}') && {links}"))
            for folder in (self.site, self.book):
                tab.open((folder / PAGE).as_uri())
                tab.await_value(f"location.href == '{(folder / PAGE).as_uri()}' && document.readyState == 'complete'")
                styles = tab.value("[...document.querySelectorAll('article img')].map(it => getComputedStyle(it))"
                                   ".map(it => [it.colorScheme, it.backgroundColor])")
                self.assertEqual(styles, [["light", "rgb(255, 255, 255)"], ["dark", "rgba(0, 0, 0, 0)"]])


if __name__ == "__main__":
    unittest.main()
