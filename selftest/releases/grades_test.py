#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""Grades folders of all earlier formats open with their points, findings and history. Unknown formats stay untouched."""

import csv
import io
import json
import re
import shutil
import subprocess
import unittest

from sample_case import ROOT, STAFF_TOOL, SampleCase, files_of

FORMATS = (1, 2, 3, 4, 5, 6, 7, 8)  # grades-9 also contains its course and its class, so it has its own tests


def grades_in(folder):
    return {path.parent.name: json.loads(path.read_text()) for path in folder.glob("submissions/*/grade.json")}


def points_of(grade):
    """The points of each stage and of each test, and the number of runs behind them."""
    points = {}
    for stage in grade["sheet"]["stages"]:
        points[stage["stage"]["name"]] = round(stage["points"], 6)
        for test in stage["tests"]:
            points[test["test"]] = (round(test["points"], 6), test["tally"]["passed"], test["tally"]["failed"])
    return points


def findings_of(grade):
    """Leaves out the note about a missing time, which comes from deadlines.csv and is never stored, and advice."""
    return {(finding["severity"], finding["kind"], finding["text"].partition(" To count it, add the row")[0])
            for finding in grade["findings"] if finding["kind"] != "no-time"}


def failures_of(grade):
    return {(run["test"], run["seed"], run["verdict"], run["message"], run["report"])
            for test in grade["results"]["tests"] for run in test["runs"] if run["verdict"] != "pass"}


def history_of(grade):
    return [(past["time"], past["stage"], past["points"], past["why"]) for past in grade.get("history", [])]


def stage_points(table, stages):
    """The columns of these stages in a table of the class, by submission."""
    return {row["submission"]: [row[stage] for stage in stages] for row in csv.DictReader(table.read_text().splitlines())}


def cells_of(table, names):
    """The filled cells of a platform's table, by student and title. The first `names` columns name the student."""
    titles, *rows = csv.reader(io.StringIO(table, newline=""))
    return {(tuple(row[:names]), title): cell for row in rows if row[0] != "Points Possible"
            for title, cell in zip(titles[names:], row[names:]) if cell}


def without_rounding(feedback):
    """Earlier releases hid the rounding of the lost points in their decimals. The scores keep theirs."""
    return re.sub(r"(?m)^  rounding: .*\n", "", re.sub(r"(?m)^(  .*: -\d+)\.\d+$", r"\1", feedback))


class GradesTest(SampleCase):
    def assert_kept(self, stored, folder):
        now = grades_in(folder)
        self.assertEqual(sorted(stored), ["ada", "bob", "eve"])
        for name, grade in stored.items():
            points = points_of(now[name])
            self.assertEqual({key: points.get(key) for key in points_of(grade)}, points_of(grade), name)
            self.assertLessEqual(findings_of(grade), findings_of(now[name]), name)
            self.assertLessEqual(failures_of(grade), failures_of(now[name]), name)
            self.assertEqual(history_of(now[name])[:len(history_of(grade))], history_of(grade), name)

    def assert_originals(self, before, folder):
        documents = [path for path in before if path.endswith(("grades.json", "grade.json", "gradings.json"))]
        self.assertEqual(len([path for path in documents if not path.startswith("received/")]), 4)
        copies = files_of(folder / "originals")
        for path in documents:
            schema = json.loads(before[path])["schema"]
            self.assertEqual(copies.get(f"{schema}/{path}"), before[path], path)

    def assert_files_kept(self, before, folder, *paths):
        for path in paths:
            if path == "canvas.csv":
                self.assert_final_grades_kept(cells_of(before[path].decode(), 5), folder)
            elif path == "received/decisions.json":  # today, a row that has matched a student gets an empty entry
                stored, today = (json.loads(text)["decisions"] for text in (before[path], (folder / path).read_text()))
                self.assertEqual([it for it in today if it["files"] or it["bases"] or it["reviews"]], stored)
            elif path.endswith(".csv"):
                self.assert_table_kept(before[path], folder / path)
            else:
                self.assertEqual((folder / path).read_text(), before[path].decode(), path)

    def exported_cells(self, folder, platform, names):
        """The cells of the folder's file, and of an export of each assignment."""
        cells = cells_of((folder / f"{platform}.csv").read_bytes().decode(), names)
        for assignment in json.loads((folder / "grades.json").read_text())["assignments"]:
            for stages in {"+".join(assignment["stages"]), *assignment["stages"]}:
                done = subprocess.run([STAFF_TOOL, "export", platform, folder, "--stage", stages], check=False,
                                      env=self.environment, capture_output=True)
                if done.returncode == 0:  # a stage may have no column, or no scores
                    cells |= cells_of(done.stdout.decode(), names)
        self.assertTrue(cells)
        return cells

    def assert_final_grades_kept(self, stored, folder):
        """A platform gets each stored grade again, unless it needs review."""
        cells = self.exported_cells(folder, "canvas", 5)
        self.assertLessEqual(cells.items(), stored.items())
        rows = csv.DictReader((folder / "grades.csv").read_text().splitlines())
        in_review = {row["student"] or row["submission"] for row in rows if row["look"]}
        self.assertLessEqual({student[0] for student, _ in stored.keys() - cells.keys()}, in_review)

    def hand_in(self, name, lab):
        folder = self.work / "class" / name
        shutil.copytree(ROOT / lab, folder / lab, dirs_exist_ok=True)
        return folder

    def test_export_all_keeps_everything(self):
        for number in FORMATS:
            with self.subTest(format=number):
                folder = self.unpack(f"grades-{number}")
                stored, before = grades_in(folder), files_of(folder)
                self.assertTrue(failures_of(stored["bob"]) and findings_of(stored["eve"]))
                for _ in range(2):  # the second time must not replace the originals
                    self.expect(0, STAFF_TOOL, "export", "all", folder)
                    self.assert_kept(stored, folder)
                    self.assert_originals(before, folder)
                for name, grade in grades_in(folder).items():
                    # A student now also reads why another submission does not count.
                    added = {it for it in findings_of(grade) - findings_of(stored[name]) if it[1] == "other-submission"}
                    if (number, name) == (7, "bob"):  # his deadline is earlier than the class's, which now needs review
                        added |= {it for it in findings_of(grade) if "gives an earlier deadline" in it[2]}
                    self.assertEqual(findings_of(grade) - added, findings_of(stored[name]))
                    if number >= 3:
                        self.assertEqual(history_of(grade), history_of(stored[name]))

    def test_reviews_cover_the_same_doubts(self):
        # In the sample of format 7, ada and eve are reviewed. Bob has got a new doubt after his review.
        for number, settled in ((6, {"ada": [], "bob": [], "eve": ["1A"]}), (7, {"ada": ["1A"], "bob": [], "eve": ["1A", "1B"]})):
            with self.subTest(format=number):
                folder = self.unpack(f"grades-{number}")
                statuses = stage_points(folder / "grades.csv", ["status"])
                for _ in range(2):  # the second time reads what the first has written
                    self.expect(0, STAFF_TOOL, "export", "all", folder)
                    self.assertEqual({name: grade["settled"] for name, grade in grades_in(folder).items()}, settled)
                    self.assertEqual(stage_points(folder / "grades.csv", ["status"]), statuses)

    def test_a_folder_of_format_8_keeps_its_tables(self):
        folder = self.unpack("grades-8")
        before = files_of(folder)
        self.assertNotIn("Changed grades", self.expect(0, STAFF_TOOL, "export", "all", folder))
        self.assert_files_kept(before, folder, "grades.csv", "canvas.csv", "received/decisions.json")
        stored = cells_of(before["moodle.csv"].decode(), 2)
        for cell, text in self.exported_cells(folder, "moodle", 2).items():
            # Students read the feedback, so it lacks the staff's doubts. That on late work also gives its dates.
            self.assertEqual(without_rounding(re.sub(r"1A was submitted at .*\n", "", text)),
                             without_rounding(stored[cell].replace("Status: needs a look\n", "")), cell)

    def test_a_folder_of_format_9_keeps_its_course_marks_and_documents(self):
        folder = self.unpack("grades-9") / "grades"
        stored, before = grades_in(folder), files_of(folder)
        self.assertNotIn("Changed grades", self.expect(0, STAFF_TOOL, "export", "all", folder))
        self.assert_kept(stored, folder)
        self.assert_originals(before, folder)
        self.assert_files_kept(before, folder, "grades.csv", "canvas.csv", "marks/Server-anna.csv",
                               "marks/Server-ben.csv", "received/decisions.json", "received/skeletons.json")
        report = (folder / "submissions/ada/report.html").read_text()
        self.assertIn("The clerk repeats a request", report)  # her document
        self.assertIn("Clear names.", report)  # the grader's comment

    def test_a_folder_of_47b1ae58_keeps_its_free_days_reports_and_warnings(self):
        folder = self.unpack("grades-47b1ae58") / "grades"
        stored, before = grades_in(folder), files_of(folder)
        self.assertTrue(failures_of(stored["bob"]) and findings_of(stored["bob"]))
        for _ in range(2):  # the second time reads what the first has written
            self.assertNotIn("Changed grades", self.expect(0, STAFF_TOOL, "export", "all", folder))
            self.assert_kept(stored, folder)
            self.assert_originals(before, folder)
            # Free days in deadline order would give 100 and 60.
            self.assertEqual(stage_points(folder / "grades.csv", ["1A", "1B"])["ada"], ["60", "100"])
            self.assert_files_kept(before, folder, "canvas.csv")
            self.assertIn("data race", (folder / "submissions/bob/report.html").read_text())
            runs = [run for test in grades_in(folder)["bob"]["results"]["tests"] for run in test["runs"]]
            self.assertEqual({record["kind"] for run in runs for record in run["warning_records"]}, {"race"})

    def test_a_folder_of_format_10_or_11_keeps_its_grades_and_settings(self):
        for sample in ("grades-10", "grades-772a2dc6", "grades-11", "grades-2ac824e0"):
            with self.subTest(sample):
                self.assert_grades_and_settings_are_kept(self.unpack(sample) / "grades")

    def test_a_folder_of_format_12_keeps_its_grades_log_and_exports(self):
        # Its course changes a limit. If that limit had another digest today, ada's grade would need review.
        folder = self.unpack("grades-f45411af") / "grades"
        stored, before = grades_in(folder), files_of(folder)
        self.assertNotIn("Changed grades", self.expect(0, STAFF_TOOL, "export", "all", folder))
        self.assert_kept(stored, folder)
        self.assert_files_kept(before, folder, "grades.csv", "marks/Retries.csv", "received/log.json",
                               "received/settings.json", "received/exports.json")
        self.assert_table_kept(before["canvas.csv"], folder / "canvas.csv")  # it has only final grades already

    def test_two_overlapping_downloads_of_de837617_keep_their_grades(self):
        folder = self.unpack("grades-de837617") / "grades"
        before = files_of(folder)
        self.assertNotIn("Changed grades", self.expect(0, STAFF_TOOL, "export", "all", folder))
        self.assertEqual([points_of(grade)["1A"] for _, grade in sorted(grades_in(folder).items())], [100, 100, 71.25])
        self.assert_files_kept(before, folder, "grades.csv", "canvas.csv")

    def test_a_download_is_withdrawn_with_the_gradings_log_of_format_1(self):
        sample = self.unpack("gradings-1")
        folder = sample / "grades"
        before = files_of(folder)
        self.assertEqual(json.loads(before["received/reedbob_4002/gradings.json"])["schema"], "raftlab-gradings-1")
        self.assertNotIn("Changed grades", self.expect(0, STAFF_TOOL, "export", "all", folder))
        self.assert_files_kept(before, folder, "grades.csv", "canvas.csv")
        self.expect(0, STAFF_TOOL, "grade", sample / "wednesday.zip", "--stages", "1A", "--seeds", "1..2",
                    "--collected", "2026-10-07 12:00", "--out", folder, "--withdraw")
        # Both downloads have ada's upload, so only the log shows that Monday's command has graded it too.
        self.assertEqual(stage_points(folder / "grades.csv", ["1A"]),
                         {"quillada_4001": ["100"], "reedbob_4002": ["71.25"], "eve": [""]})

    def test_the_commands_and_withdrawals_of_earlier_releases_become_entries(self):
        for sample in ("grades-11", "grades-2ac824e0"):
            with self.subTest(sample):
                folder = self.unpack(sample) / "grades"
                before = files_of(folder)
                self.expect(0, STAFF_TOOL, "export", "all", folder)
                self.assert_originals(before, folder)
                entries = json.loads((folder / "received/log.json").read_text())["entries"]
                self.assertEqual([(it["stages"], it["submissions"], it["is_withdrawn"]) for it in entries],
                                 [(["1A", "1B"], 3, False), (["1A", "1B"], 1, True)])
                self.expect(0, STAFF_TOOL, "grade", "--withdraw", "1", "--out", folder)
                self.assertEqual([grade["origins"] for grade in grades_in(folder).values() if grade["origins"]], [])

    def test_a_stage_of_an_earlier_release_keeps_the_warning_for_races(self):
        folder = self.unpack("gradings-1") / "grades"
        (self.work / "zoe/kvserver").mkdir(parents=True)
        (self.work / "zoe/kvserver/server.cc").write_text("int unfinished;")
        said = self.expect(0, STAFF_TOOL, "grade", "zoe", "--stages", "1A,1C", "--seeds", "1..1", "--out", folder)
        self.assertIn('races = "warning" for 1A.', said)
        runs = folder.glob("received/zoe/*/run-1.json")
        self.assertEqual({run.parent.name[:2]: json.loads(run.read_text())["races"] for run in runs},
                         {"1A": "warning", "1C": "rule"})

    def test_a_log_of_format_1_keeps_its_grades_and_its_withdrawal(self):
        folder = self.unpack("log-1") / "grades"
        before = files_of(folder)
        self.assertNotIn("Changed grades", self.expect(0, STAFF_TOOL, "export", "all", folder))
        self.assert_files_kept(before, folder, "grades.csv", "received/log.json")
        self.assertEqual(stage_points(folder / "grades.csv", ["1A"]),
                         {"quillada_4001": ["100"], "reedbob_4002": ["71.25"], "eve": [""]})

    def test_receipts_of_format_2_keep_their_grades_and_can_be_withdrawn(self):
        folder = self.unpack("receipts-2") / "grades"
        before = files_of(folder)
        self.assertNotIn("Changed grades", self.expect(0, STAFF_TOOL, "export", "all", folder))
        self.assert_files_kept(before, folder, "grades.csv", "canvas.csv", "received/log.json",
                               "received/settings.json")
        self.expect(0, STAFF_TOOL, "grade", "--withdraw", "2", "--out", folder)
        self.assertEqual(stage_points(folder / "grades.csv", ["1A"]),
                         {"quillada_4001": ["100"], "reedbob_4002": ["67.69"], "eve": [""]})

    def test_a_submission_that_was_moved_out_before_the_conversion_can_return(self):
        folder = self.unpack("gradings-1") / "grades"
        before = files_of(folder)
        shutil.move(folder / "received/reedbob_4002", self.work)
        self.expect(0, STAFF_TOOL, "export", "all", folder)
        shutil.move(self.work / "reedbob_4002", folder / "received")
        self.expect(0, STAFF_TOOL, "export", "all", folder)
        self.assert_files_kept(before, folder, "grades.csv")
        self.assertEqual(len(json.loads((folder / "received/log.json").read_text())["entries"]), 2)

    def test_a_column_may_be_added_only_at_the_end_of_grades_csv(self):
        stored = b"submission,total\r\nada,90\r\n"
        grades, canvas = self.work / "grades.csv", self.work / "canvas.csv"
        grades.write_bytes(b"submission,total,new\r\nada,90,1\r\n")
        self.assert_table_kept(stored, grades)
        for table, today, message in ((grades, b"submission,new,total\r\nada,1,90\r\n", "columns of grades.csv"),
                                      (canvas, b"submission,total,new\r\nada,90,1\r\n", "columns of canvas.csv"),
                                      (grades, b"submission,total\r\n", "rows of grades.csv"),
                                      (grades, b"submission,total\r\nada,80\r\n", "ada, total: '90' -> '80'")):
            table.write_bytes(today)
            with self.subTest(message), self.assertRaisesRegex(AssertionError, message):
                self.assert_table_kept(stored, table)

    def test_a_zip_from_submit_of_772a2dc6_is_graded(self):
        sample = self.unpack("grades-772a2dc6")
        self.expect(0, STAFF_TOOL, "grade", sample / "class/ada.zip", "--stages", "1A", "--seeds", "1..2", "--out", "new")
        [today] = grades_in(self.work / "new").values()
        self.assertEqual(points_of(today)["1A"], 100)

    def assert_grades_and_settings_are_kept(self, folder):
        stored, before = grades_in(folder), files_of(folder)
        self.assertNotIn("Changed grades", self.expect(0, STAFF_TOOL, "export", "all", folder))
        self.assert_kept(stored, folder)
        self.assert_files_kept(before, folder, "grades.csv", "canvas.csv")
        orders = [json.loads(files["received/settings.json"])["free_days_order"] for files in (before, files_of(folder))]
        self.assertEqual(*orders)

    def test_a_mark_of_format_9_still_belongs_to_its_files(self):
        sample = self.unpack("grades-9")
        folder = sample / "grades"
        self.expect(0, STAFF_TOOL, "grade", sample / "class/ada", "--stages", "1A,1B", "--seeds", "1..2",
                    "--collected", "2026-10-14 12:00", "--out", folder)
        # If the same files had another digest today, they would be a second version, and a late one.
        self.assertEqual(len(list(folder.glob("received/ada/1A-*"))), 1)
        self.assertEqual(stage_points(folder / "grades.csv", ["status", "assignment Server"])["ada"], ["graded", "97"])

    def test_a_team_has_the_folders_of_both_releases(self):
        folder = self.unpack("team-2ee17181")
        for _ in range(2):  # the second time reads the link
            self.expect(0, STAFF_TOOL, "export", "all", folder)
            self.assertEqual({name: grade["submission"] for name, grade in grades_in(folder).items()},
                             {"ada": "ada-kim", "ada-kim": "ada-kim", "ada-lee": "ada-lee"})
        self.assertTrue((folder / "submissions/ada/files/1A/kvserver/server.cc").is_file())

    def test_the_last_folder_of_format_7_keeps_its_columns(self):
        folder = self.unpack("grades-976fb4c4")
        stored, before = grades_in(folder), files_of(folder)
        self.assertNotIn("Changed grades", self.expect(0, STAFF_TOOL, "export", "all", folder))
        self.assert_kept(stored, folder)
        self.assert_originals(before, folder)
        self.assert_files_kept(before, folder, "grades.csv")

    def test_an_old_decision_knows_its_result(self):
        folder = self.unpack("grades-7")
        original = (folder / "received/decisions.json").read_bytes()
        for path in folder.glob("received/bob/1B-*/grade.json"):  # as after the repair of all tests that bob fails
            result = json.loads(path.read_text())
            result["results"]["tests"] = []
            for test in result["sheet"]["stages"][0]["tests"]:
                test["tally"].update(passed=2, failed=0, wrong_answers=0)
            path.write_text(json.dumps(result))
        self.expect(0, STAFF_TOOL, "export", "all", folder)
        self.assertIn("row 3 was written when the tests gave 77.4 points in 1B, and now they give 100",
                      (folder / "grades.html").read_text())
        self.assertEqual((folder / "originals/raftlab-decisions-1/received/decisions.json").read_bytes(), original)

    def test_other_exports_only_read(self):
        for number in FORMATS:
            with self.subTest(format=number):
                folder = self.unpack(f"grades-{number}")
                before = files_of(folder)
                stages = json.loads(before["grades.json"])["stages"]
                self.expect(0, STAFF_TOOL, "export", "csv", folder, "--out", "now.csv")
                self.assertEqual(stage_points(self.work / "now.csv", stages), stage_points(folder / "grades.csv", stages))
                page = self.expect(0, STAFF_TOOL, "export", "html", folder, "--submission", "bob")
                self.assertIn("./lab replay ", page)
                self.assertEqual(files_of(folder), before)

    def test_grading_another_stage_keeps_the_earlier_ones(self):
        ada = self.hand_in("ada", "kvserver")
        for number in FORMATS:
            with self.subTest(format=number):
                folder = self.unpack(f"grades-{number}")
                stored, before = grades_in(folder), files_of(folder)
                self.expect(0, STAFF_TOOL, "grade", ada, "--stages", "1C", "--seeds", "1..1", "--out", folder)
                self.assertEqual(points_of(grades_in(folder)["ada"])["1C"], 100)
                self.assert_kept(stored, folder)
                self.assert_originals(before, folder)

    def test_a_stage_that_has_begun_keeps_its_seeds(self):
        folder = self.unpack("grades-5")
        (self.work / "key").write_text("the key of no real course\n")
        seeds, digest = grades_in(folder)["bob"]["results"]["seeds"], json.loads((folder / "grades.json").read_text())["seed_commitment"]
        self.expect(0, STAFF_TOOL, "grade", self.hand_in("zoe", "kvserver"), "--stages", "1B,1C", "--seeds", "2", "--key", "key",
                    "--out", folder)
        begun, new = grades_in(folder)["zoe"]["origins"]
        self.assertEqual(begun["seeds"], seeds)
        self.assertFalse(set(new["seeds"]) & set(seeds))
        proofs = json.loads((folder / "grades.json").read_text())["seed_proofs"]
        self.assertEqual([(proof["stage"], proof["digest"] == digest) for proof in proofs], [("1A", True), ("1B", True), ("1C", False)])

    def test_deadlines_and_adjustments_apply_to_converted_grades(self):
        for number in (1, 2):
            with self.subTest(format=number):
                folder = self.unpack(f"grades-{number}")
                self.expect(0, STAFF_TOOL, "export", "all", folder)
                (folder / "adjustments.csv").write_text("submission,stage,points,comment\nada,2B,-30,no report\n")
                (folder / "deadlines.csv").write_text("what,submission,value\n2A,,2026-10-01 23:59\npercent a day,,10\n"
                                                      "handed in 2A,ada,2026-10-02 12:00\n")
                self.expect(0, STAFF_TOOL, "export", "all", folder)
                self.assertEqual(stage_points(folder / "grades.csv", ["2A", "2B"])["ada"], ["90", "70"])
                self.assertEqual([past[1:3] for past in history_of(grades_in(folder)["ada"])],
                                 [("2A", 100), ("2B", 100), ("2A", 90), ("2B", 70)])

    def test_an_unknown_version_is_refused_and_untouched(self):
        ada = self.hand_in("ada", "kvserver")
        # In the second case, the unknown grade is not the one that the command would replace.
        for path, schema in (("grades.json", "raftlab-class-99"), ("submissions/eve/grade.json", "raftlab-grade-99")):
            with self.subTest(path):
                folder = self.unpack("grades-3", schema)
                (folder / path).write_text(json.dumps(json.loads((folder / path).read_text()) | {"schema": schema}))
                before = files_of(folder)
                for command in (["export", "all"], ["grade", ada, "--stages", "1C", "--seeds", "1", "--out"]):
                    self.expect(2, STAFF_TOOL, *command, folder)
                    self.assertEqual(files_of(folder), before, command)


if __name__ == "__main__":
    unittest.main()
