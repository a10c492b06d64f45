#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""The links, paths, options and words in README, the manual and the lab pages."""

import re
import unittest

from handout.cut import solution_of
from handout.files import is_folder_guide
from handout.labs import ROOT, load_labs, stages_of
from handout.layout import matching, place_of
from handout.manual.contents import INDEX, STUDENT_PAGES, TITLES
from handout.manual.links import anchors_of, links_in, without_dead_links
from handout.marks import without_marked
from tools.install.package.sources import Sources, students_tree
from tools.launcher.table import read_table

GUIDES = [f"{folder}/README.md" for folder in
          ("raft", "kvraft", "shardkv", "labrpc", "labgob", "sim", "report", "tests", "tests/raft", "handout", "grading", "tools",
           "electives", "tools/install", "tools/practice")]
MANUAL = {path: (ROOT / path).read_text() for path in ["README.md", INDEX, *TITLES] if (ROOT / path).exists()}
PAGES = MANUAL | {str(path.relative_to(ROOT)): path.read_text()
                  for pattern in ("handout/pages/*.md", "examples/*/README.md", *GUIDES) for path in matching(ROOT, pattern)}
# Files of the reader, of a handout, or of an earlier release.
ELSEWHERE = re.compile(r"[A-Z]{3}|batch/|mine|6A|hidden|_own_|weeks|notes|lost-entry|lecture|received\.json|facts\.py|rubric\.csv|release\.sh|handout/practice|handout/new|\.\.\.")


def dead_links(page, text):
    return [f"{page}: {path}#{anchor}" for path, anchor in links_in(page, text)
            if not (ROOT / path).exists() or anchor and anchor not in anchors_of((ROOT / path).read_text())]


def broken_rows(text):
    """Returns the rows of tables that have more or fewer cells than their header. A browser shows them as garbage."""
    rows = []
    for table in re.findall(r"^\|.*\n\|[-:| ]+\n(?:[^\n<].*\n)*", text, re.MULTILINE):
        header, *body = table.replace("\\|", "").splitlines()
        rows += [row for row in body if row.count("|") != header.count("|")]
    return rows


class PagesTest(unittest.TestCase):
    maxDiff = None

    def test_the_contents_list_each_page(self):
        self.assertEqual({path for path in TITLES if path.startswith("docs/")},
                         {f"docs/{path.name}" for path in ROOT.glob("docs/*.md")} - {INDEX})

    def test_links_and_anchors(self):
        self.assertEqual([link for page, text in PAGES.items() for link in dead_links(page, text)], [])

    def test_a_dead_link_is_found(self):
        text = "[a](none.md) [b](world.md#none) [c](world.md#fibers) `[&](int)` [d\ne](https://raft.github.io)\n```\n[=](x)\n```"
        self.assertEqual(len(dead_links("docs/any.md", text)), 2)
        self.assertEqual(without_dead_links("docs/any.md", text, ["docs/world.md"]), text.replace("[a](none.md)", "a"))

    def test_each_row_fits_its_table(self):
        self.assertEqual(broken_rows("| a | b |\n|---|---|\n| 1 | x \\| y |\n|\n2 | 3 |\n"), ["|", "2 | 3 |"])
        self.assertEqual([f"{page}: {row}" for page, text in PAGES.items() for row in broken_rows(text)], [])

    def test_students_need_no_anchor_of_the_staff(self):
        texts = {path: without_marked("LAB_STAFF", path, MANUAL[path]) for path in STUDENT_PAGES}
        self.assertEqual([f"{page}: {path}#{anchor}" for page, text in texts.items() for path, anchor in links_in(page, text)
                          if anchor and path in texts and anchor not in anchors_of(texts[path])], [])

    def test_students_are_not_sent_to_the_solutions(self):
        paths = [*STUDENT_PAGES, "handout/student_README.md", "tools/install/folder/files/README.md", *(path for path in PAGES if path.startswith("handout/pages/"))]
        self.assertEqual([f"{path}: {words}" for path in paths for words in re.findall(
            r"git clone|raftlab-staff|raftlab source|lab package|checkout", without_marked("LAB_STAFF", path, (ROOT / path).read_text()))], [])

    def test_each_container_may_switch_address_randomisation_off(self):
        commands = re.findall(r"docker run -.*", "\n".join([*PAGES.values(), (ROOT / "lab").read_text()]))
        self.assertTrue(commands)
        self.assertEqual([command for command in commands if "--security-opt seccomp=unconfined" not in command], [])

    def test_each_stage_has_a_difficulty(self):
        stages = stages_of(load_labs())
        rows = re.findall(r"^\| (?:easy|medium|hard) \|.*", MANUAL["docs/syllabus.md"], re.MULTILINE)
        self.assertCountEqual(re.findall(r"\b[0-9A-Z][A-Z]\b", "".join(rows)), stages)

    def test_named_files_exist(self):
        folders = "|".join(path.name for path in ROOT.iterdir() if path.is_dir() and not path.name.startswith(("build", ".", "site")))
        self.assertEqual([f"{page}: {path}" for page, text in MANUAL.items()
                          for path in re.findall(rf"`((?:{folders})/[\w./-]*)`", text)
                          if not place_of(ROOT, path).exists() and not ELSEWHERE.search(path)], [])

    def test_the_files_in_folder_guides_exist(self):
        self.assertEqual([f"{page}: {path}" for page in GUIDES
                          for path in re.findall(r"`([a-z][\w/]*(?:/|\.(?:h|cc|py|toml|ini|cmake)))`", PAGES[page])
                          if not place_of(ROOT, path).exists() and not ((ROOT / page).parent / path).exists()
                          and not path.startswith("build/")], [])

    def test_students_receive_no_folder_guide(self):
        self.assertEqual([page for page in GUIDES if not is_folder_guide(ROOT / page)], [])
        sources = Sources(ROOT)
        received = set(students_tree(sources, "guided"))  # all handouts; the package and its folders derive from them
        received.update(*(solution_of(lab, lab.stages[-1]) for lab in sources.labs))
        self.assertLessEqual({"raft/apply.h", "raft/raft.cc", "sim/threads/README.md"}, received)
        self.assertEqual(received.intersection(GUIDES), set())

    def test_commands_and_options_exist(self):
        options = {it.name: {"--help", *(argument.name for argument in it.arguments)} for it in read_table(ROOT).documented()}
        for name in [name for name in options if " --" in name]:  # as "grade --reference"
            options[name.split()[0]] |= {name.split()[1], *options[name]}
        unknown = [f"{page}: ./lab {name} {word}" for page, text in MANUAL.items() if page != "docs/commands.md"
                   for name, rest in re.findall(r"\./lab ([a-z]+)\b((?: (?!#|&&|\|)[^ `\n]+)*)", text)
                   for word in ["--help", *re.findall(r"(?<= )--[\w-]+", rest)] if word not in options.get(name, ())]
        self.assertEqual(unknown, [])

    def test_readme_has_no_figure_of_its_own(self):
        figures = re.findall(r"([\d.]+)\sCPU\s", MANUAL["README.md"])
        self.assertTrue(figures)
        self.assertEqual([figure for figure in figures if f" {figure} " not in MANUAL["docs/measurements.md"]], [])


if __name__ == "__main__":
    unittest.main()
