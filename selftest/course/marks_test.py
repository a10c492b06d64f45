# Part of Raftlab, under the MIT License (see LICENSE).
"""Marks by hand, from course.toml to Canvas, and a report in a real browser (docs/marks.md)."""

import csv
import io
import json
import unittest
import zipfile
from pathlib import Path

from course_case import CourseCase

from handout.cut import solution_of
from handout.labs import lab_in
from handout.usage_error import UsageError
from selftest.manual.chromium import open_tab
from tools.launcher.command_line import parse
from tools.launcher.staff_labs import with_stages_of_assignments
from tools.launcher.table import FRAMEWORK, read_table
from tools.launcher.workspace import open_tree

ASSIGNMENT = '[[assignments]];name = "Server";stages = ["1A"];documents = ["DESIGN.md"];'
PART = '[[assignments.parts]];name = "design";points = 20;'
# Quotes kvserver/server.cc: `const int64_t version`, `entries_`
CRASH = "  const int64_t version = entries_.at(args.key).version;"
DOCUMENT = "# Design\n<script>document.title = 'owned'</script>\n![states](states.svg)\n"
PICTURE = '<svg xmlns="http://www.w3.org/2000/svg" width="70" height="9" onload="top.document.title = 1"/>'


def rubric(price):
    return f'rubric.no-figure = {{ points = {price}, text = "No figure shows it." }};'


def zip_of(files):
    packed = io.BytesIO()
    with zipfile.ZipFile(packed, "w") as archive:
        for path, data in files.items():
            archive.writestr(path, data)
    return packed.getvalue()


class CourseFileTest(CourseCase):
    def test_students_get_the_documents_and_no_rubric(self):
        self.settle("1A = 50;1B = 50", points=ASSIGNMENT.replace("1A", "1B") + PART + rubric(2))
        course = self.load()
        self.assertNotIn("markings", course.for_students(["1A"]))
        self.assertEqual(json.loads(course.for_students(["1A", "1B"]))["markings"],
                         [{"assignment": "Server", "stages": ["1B"], "documents": ["DESIGN.md"],
                           "parts": [{"name": "design", "points": 20, "rubric": []}]}])

    def test_an_assignment_stands_for_its_stages(self):
        self.settle("1A = 40;1B = 40;2A = 20", points='[[assignments]];name = "KV";stages = ["1A", "1B"];')
        for command, typed, meant in (("grade", "KV --stages KV --out KV", "KV --stages 1A,1B --out KV"),
                                      ("grade --reference", "--stages=kv,2A", "--stages=1A,1B,2A"),
                                      ("grade", "--stages Quiz", "--stages Quiz"),
                                      ("gradescope", "KV", "--stages=1A,1B"),
                                      ("release", "--out KV KV", "--out KV 1B"),
                                      ("export", "worksheet g --stage KV", "worksheet g --stage KV")):
            line = parse(read_table(FRAMEWORK).commands[command], [f"--course={self.folder}", *typed.split()])
            self.assertEqual(with_stages_of_assignments(open_tree(FRAMEWORK), line).words[1:], meant.split())

    def test_each_mistake_is_named(self):
        for text, why in ((ASSIGNMENT + PART.replace("20", "100"), "none are left for the tests"),
                          (ASSIGNMENT + PART + PART.replace("design", "Design"), "two parts of Server are called"),
                          (ASSIGNMENT + PART.replace("20", '"ten"'), "needs points from 0 to 100"),
                          (ASSIGNMENT + PART + rubric(-2), "no-figure in the part design of Server needs points"),
                          (ASSIGNMENT + PART + "rubric.vague = 2", "needs its points and a sentence"),
                          (ASSIGNMENT + PART + 'due = "2026-10-01"', "move it above"),
                          (ASSIGNMENT + PART.replace("[[", "[").replace("]]", "]"), "in double brackets"),
                          (ASSIGNMENT.replace("DESIGN.md", "../DESIGN.md"), "a plain name"),
                          (ASSIGNMENT.replace(".md", ".docx"), "ends in .md, .txt or .pdf")):
            with self.subTest(text):
                self.settle("1A = 100", points=text)
                self.assertRaisesRegex(UsageError, why, self.load)


class MarkingTest(CourseCase):
    """Ada and Bo are a team, whose server crashes. Cy's files are incomplete, so only one solution is compiled."""

    def grade(self, cys_document):
        files = solution_of(lab_in("kvserver"), "1A")
        lines = files["kvserver/server.cc"].split("\n")
        files["kvserver/server.cc"] = "\n".join(CRASH if "const int64_t version" in line else line for line in lines)
        (self.work / "download.zip").write_bytes(zip_of({
            "quillada_1_91_handin.zip": zip_of(files | {"DESIGN.md": DOCUMENT, "states.svg": PICTURE}),
            "mosscy_3_93_clerk.cc": "// Not begun.\n", **cys_document}))
        self.tool("grade", "download.zip", "--stages", "1A", "--seeds", "1", "--out", "grades", "--course", self.folder)

    def fill(self, name, **cells):
        """Saves the sheet as Excel's "Unicode text" does."""
        path = self.work / "grades/marks" / name
        row, = csv.DictReader(path.read_text(encoding="utf-8-sig").splitlines())
        with open(path, "w", encoding="utf-16", newline="") as file:
            csv.writer(file, delimiter="\t").writerows([row, (row | cells).values()])
        return row

    def canvas(self):
        self.tool("export", "canvas", "grades", "--out", "canvas.csv")
        rows = csv.DictReader((self.work / "canvas.csv").read_text().splitlines())
        return {row["SIS Login ID"]: row["Server (7)"] for row in rows if row["ID"]}

    def test_from_the_download_to_canvas_and_to_the_line_of_a_failure(self):
        self.settle("1A = 100", points=ASSIGNMENT + PART + rubric(2))
        (self.work / "grades").mkdir()
        (self.work / "grades/roster.csv").write_text(
            "Student,ID,SIS Login ID,Server (7),submission\nPoints Possible,,,50,\n"
            "Ada,1,ada,,quillada_1\nBo,2,bo,,quillada_1\nCy,3,cy,,\n")
        self.grade({})
        page = next(self.work.glob("grades/submissions/quillada_1*/grader.html")).read_text()
        self.assertRegex(page, r"(?s)Next student: Cy.*No figure shows it.*<h1>Design</h1>\s*<pre><code>&lt;")
        self.assertNotIn("No figure", next(self.work.glob("grades/submissions/quillada_1*/report.html")).read_text())
        self.assertNotIn("No figure", self.tool("export", "html", "grades", "--submission", "bo"))
        self.tool("export", "marks", "grades", "--graders", "anna,ben")
        row = self.fill("Server-anna.csv", deductions="no-figure", line="DESIGN.md:2", comment="<b>Why?</b>")
        self.assertEqual((row["submission"], row["student"]), ("all of quillada_1", "Ada + Bo"))
        self.assertEqual(self.canvas(), {"ada": "9", "bo": "9"})
        self.assertIn("needs no new sheet", self.tool("export", "marks", "grades", "--graders", "anna,ben"))

        # Cy brings a document after his mark, and the rubric changes.
        self.fill("Server-ben.csv", points="0")
        self.settle("1A = 100", points=ASSIGNMENT + PART + rubric(6))
        self.grade({"mosscy_3_94_design.pdf": b"%PDF-1.4"})
        self.tool("export", "marks", "grades", "--graders", "anna,ben")
        self.fill("Server-ben.2.csv", points="15/20")
        (self.work / "grades/adjustments.csv").write_text("cy,1A,ok\n")  # his files are still incomplete
        self.assertEqual(self.canvas(), {"ada": "7", "bo": "7", "cy": "7.5"})
        of_bo = self.tool("export", "html", "grades", "--submission", "bo")
        self.assertIn("<title>Grade of Bo<", of_bo)
        self.assertNotIn("mosscy", of_bo)
        of_cy = self.tool("export", "json", "grades", "--submission", "cy")
        self.assertRegex(of_cy, "mosscy_3 .*total: from 0 to 15")
        self.assertIn("the files of 1A", self.tool("export", "dolos", "grades", "--stage", "Server", "--out", "dolos"))
        self.assertIn('href="data:application/pdf;base64,JVBERi0xLjQ="',
                      (self.work / "grades/submissions/mosscy_3/report.html").read_text())
        self.follow_failure()

    def follow_failure(self):
        with open_tab(self.work / "profile") as tab:
            def follow(link, arrived):
                tab.click(link)
                return tab.await_value(f"document.readyState === 'complete' && {arrived}")

            tab.open((self.work / "grades/grades.html").as_uri())
            tab.await_value("document.readyState === 'complete' && document.title")
            self.assertEqual(follow("#grades tbody a", "document.querySelector('#assignments') && document.title"),
                             "Grade of Ada")
            line = "document.querySelector(':target')"
            self.assertEqual(follow("#mistake-1 .places a", f"{line}?.textContent"), CRASH + "\n")
            self.assertTrue(0 < tab.value(f"{line}.getBoundingClientRect().top") < 700, "the line is out of sight")
            self.assertIn("out_of_range", tab.value(f"{line}.nextElementSibling.textContent"))
            if Path("/usr/share/nodejs/prismjs").exists():  # conda-forge has no such package
                self.assertEqual(tab.await_value(f"{line}.querySelector('.t-keyword')?.textContent"), "const")
                self.assertEqual(tab.value(f"{line}.textContent"), CRASH + "\n")
            self.assertNotIn("Your code here", tab.value("document.body.innerText"))
            tab.click(".only")
            self.assertIn("Your code here", tab.value("document.body.innerText"))
            self.assertIn("<script>", follow("#marks-0 li a", f"{line}.closest('.lines:not(.cxx)')?.textContent"))
            self.assertEqual(tab.value(f"{line}.nextElementSibling.textContent"), "No figure shows it. <b>Why?</b>")
            self.assertEqual(tab.value("document.querySelector('[data-n=\"3\"] + img').naturalWidth"), 70)
            self.assertEqual((tab.value("document.title"), tab.errors), ("Grade of Ada", []))


if __name__ == "__main__":
    unittest.main()
