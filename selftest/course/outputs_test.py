# Part of Raftlab, under the MIT License (see LICENSE).
"""Each of a course's five outputs gives students what is public, and nothing that is private."""

import base64
import json
import mailbox
import unittest
import zipfile
from contextlib import closing

from sample_course import (DOCUMENT, PART, PUBLIC_TESTS, SampleCourse, copy_without_own_lab, markers_in, read_folder,
                           solution)

from handout.course.published import parse_published
from handout.files import read_text, text_of, write_files
from selftest.handout.repository import REPOSITORY, WORK

PUBLIC_PAGES = {"zzpublicpage", "zzpublicnotes", "zzpublicfigure", "zzpublicslides", "zzpublicphoto"}
PUBLIC = PUBLIC_PAGES | {"zzpublictest", "zzpublicheader", "zzpublicscenario", "zzpubliclecture", "zzpublichelper"}
HIDDEN_TESTS = {"zzsecretpassing", "zzsecretfailing", "zzsecretmessage", "zzsecretscenario"}
MARKS = f"""submission,assignment,part,points,deductions,comment,note
ada,Election,{PART},,no-figure,Well argued.,zzSecretGradersNote
zzsecretclassmate,Election,{PART},3,,zzSecretClassmatesComment,
"""


def decode_published(text):
    return {"course.json": text} | parse_published(text.encode(), "course.json").files


class Outputs(SampleCourse):
    def grade(self):
        """Grades and marks two students, and returns the files that the staff has about ada."""
        write_files(self.work / "class/ada", solution() | {DOCUMENT: "My rationale."})
        # These files are incomplete, so nothing is compiled for the second student.
        write_files(self.work / "class/zzsecretclassmate", {"raft/raft.h": "", DOCUMENT: "zzSecretClassmatesText"})
        # At a fixed path, the tests of the course are compiled only once.
        course = copy_without_own_lab(self.folder, WORK / "graded-course")
        self.tool("grade", "class", "--stages", "2A", "--collected", "2026-10-08 12:00", "--out", "grades",
                  "--course", course)
        write_files(self.work / "grades", {"marks/Election.csv": MARKS})
        self.tool("export", "all", "grades")
        stored = read_folder(self.work / "grades/submissions/ada")
        self.assertLessEqual(HIDDEN_TESTS, markers_in(stored, "secret"))  # so a report could leak them
        return stored

    def export(self, platform):
        self.tool("export", platform, "grades", "--submission", "ada", "--out", platform)
        return read_text(self.work / platform)


class Everyday(Outputs):
    def test_the_published_file(self):
        files = decode_published(read_text(self.publish()))
        self.assert_nothing_private(files)
        self.assertEqual(markers_in(files, "public"), PUBLIC)
        self.assert_has_attachments(files)
        self.assert_mentions(files["course.json"], DOCUMENT, PART, *PUBLIC_TESTS)

    def test_the_website(self):
        said = self.expect(0, REPOSITORY / "lab", "site", "--course", self.folder, "--no-runs",
                           "--out", self.work / "site")
        self.assertIn("neither linked nor run", said)
        self.assertNotIn("which helpers", said)  # the symbols have decided
        files = read_folder(self.work / "site")
        download = decode_published(files.pop(next(path for path in files if path.endswith("course.json"))))
        self.assert_nothing_private(files | download)
        self.assertLessEqual(PUBLIC_PAGES, markers_in(files, "public"))
        self.assertEqual(markers_in(download, "public"), PUBLIC)
        self.assert_has_attachments(files)
        self.assert_mentions(files["index.html"], DOCUMENT, PART)

    def test_the_handout(self):
        files = self.handout("2A")
        self.assert_nothing_private(files)
        self.assertEqual(markers_in(files, "public"), PUBLIC)
        self.assert_has_attachments(files)
        self.assertIn("/handout/pages/timeouts.csv -text\n", files[".gitattributes"])
        self.assert_mentions(files["course.json"], DOCUMENT, PART)

    def test_the_autograder(self):
        """Only the staff can read this archive. Students read its results, which are among the reports."""
        self.expect(0, "env", f"PYTHONPATH={REPOSITORY}", "python3", "-BPm", "handout", "autograder",
                    f"--course={self.folder}", "2A", "1", "10",
                    "after_due_date", self.folder / "key.txt", self.work / "autograder.zip")
        with zipfile.ZipFile(self.work / "autograder.zip") as archive:
            # This check is in the archive, too, and names some markers.
            files = {name: text_of(archive.read(name)) for name in archive.namelist()
                     if not name.startswith("raftlab/selftest/")}
        found = markers_in(files, "(?:public|secret)")
        self.assertLessEqual(HIDDEN_TESTS | {"zzsecretkey", "zzpublictest", "zzpublicscenario"}, found)
        self.assertLessEqual({"zzpublichelper", "zzsecrethelper"}, found)
        self.assertNotIn("zzsecretreference", found)

    def test_the_reports(self):
        page = self.grade()["report.html"]
        results = self.export("gradescope")
        self.assert_nothing_private({"report.html": page, "results.json": results})
        self.assert_mentions(page, DOCUMENT, PART, *PUBLIC_TESTS, "No figure shows the states", "Well argued.")
        self.assert_mentions(results, PART, *PUBLIC_TESTS)


class Long(Outputs):
    def test_the_last_update_has_everything_but_the_secrets(self):
        files = self.handout("--update", "0A")
        self.assertEqual(markers_in(files, "secret"), set())
        self.assertEqual(markers_in(files, "later"), markers_in(read_folder(self.folder), "later"))

    def test_the_other_reports(self):
        self.grade()
        write_files(self.work / "class/ada", {"result.json": json.dumps({"classroom": "cs", "submission": "submit/1"})})
        reports = {platform: self.export(platform) for platform in ("html", "classroom50", "autolab", "prairielearn")}
        reports["github"] = text_of(base64.b64decode(self.export("github").removeprefix("stage2A=")))
        reports["mail"] = self.mail_to("ada")
        self.assert_nothing_private(reports)
        for name, report in reports.items():
            with self.subTest(name):
                self.assert_mentions(report, PART)

    def mail_to(self, login):
        """Returns the decoded text and attachment."""
        self.tool("export", "mail", "grades", "--from", "staff@example.edu", "--domain", "example.edu", "--out", "mbox")
        with closing(mailbox.mbox(self.work / "mbox")) as messages:
            [message] = [message for message in messages if f"{login}@" in message["To"]]
        return "\n".join(text_of(part.get_payload(decode=True)) for part in message.get_payload())


if __name__ == "__main__":
    unittest.main()
