# Part of Raftlab, under the MIT License (see LICENSE).
"""The cases that run `grade`, and the stored results from which all generated semesters are assembled."""

import functools
import json
import shutil
from dataclasses import dataclass
from datetime import datetime
from pathlib import Path

from outcome import Case, Outcome, table_output
from release import Release

from grading.known_bugs.solutions import solution_of
from handout.files import Files, write_files
from handout.labs import ROOT, lab_in
from selftest.manual.downloads import write_downloads

STAGES = ["1A", "1B", "1C"]
# Every seed catches these bugs, so their scores survive most changes to the tests.
_BUGS = {"doubtful": "F10_doubt_at_once", "greedy": "L01_takes_a_held_lock"}
BUILDING = ["right", *_BUGS]
SOLUTIONS = [*BUILDING, "broken"]


def _files_of(solution: str) -> Files:
    lab = lab_in("kvserver")
    files = lab.reference()
    if solution in _BUGS:
        files = solution_of(ROOT / f"tests/kvserver/known_bugs/{_BUGS[solution]}.bug", lab, files).files
    if solution == "broken":
        return files | {"kvserver/clerk.cc": "no C++\n"}
    return files


@functools.cache
def graded_solutions(release: Release) -> Path:
    """Returns the grades folder of SOLUTIONS. Compiling is the expensive part, so each release does it once."""
    for solution in SOLUTIONS:
        write_files(release.home / "class" / solution, _files_of(solution))
    release.require(release.home, "grade", "class", "--stages", ",".join(STAGES), "--seeds", "1..1", "--out", "grades")
    return release.home / "grades"


@dataclass(frozen=True)
class Upload:
    submission: str
    solution: str
    stages: list[str]
    time: datetime | None
    is_flagged_late: bool = False
    is_draft: bool = False


def store_uploads(release: Release, uploads: list[Upload], grades: Path) -> None:
    """Copies the release's own results under other names and times, like bench/roster.sh."""
    originals = graded_solutions(release)
    (grades / "received").mkdir(parents=True)
    for path in ("grades.json", "received/log.json"):
        shutil.copy(originals / path, grades / path)
    for upload in uploads:
        for stage in upload.stages:
            [original] = originals.glob(f"received/{upload.solution}/{stage}-*")
            _store_record(upload, original, grades / "received" / upload.submission / original.name)


def _receipt_of(upload: Upload) -> dict[str, object]:
    return {"assignment": upload.stages[-1], "stages": upload.stages, "late": upload.is_flagged_late,
            "time": int(upload.time.timestamp()) if upload.time else None, "draft": upload.is_draft,
            "has_our_solution": False}


def _store_record(upload: Upload, original: Path, copy: Path) -> None:
    document = json.loads((original.parent / "receipts.json").read_bytes())
    [record] = (it for it in document["records"] if original.name.startswith(f"{it['stage']}-"))
    receipt = record["receipts"][0] | _receipt_of(upload)
    path = copy.parent / "receipts.json"
    records = json.loads(path.read_bytes())["records"] if path.exists() else []
    if copy.exists():  # the same files again, which add a receipt to their record
        [known] = (it for it in records if (it["stage"], it["digest"]) == (record["stage"], record["digest"]))
        known["receipts"].append(receipt)
    else:
        shutil.copytree(original, copy)
        records.append(record | {"source": f"class/{upload.submission}", "receipts": [receipt]})
    path.write_text(json.dumps(document | {"submission": upload.submission, "records": records}))


class Solutions(Case):
    name = "solutions"

    def run(self, release: Release, folder: Path) -> Outcome:
        shutil.copytree(graded_solutions(release), folder / "grades")
        return {"grades.csv": table_output(0, folder / "grades/grades.csv")}

    def reopen(self, release: Release, folder: Path) -> Outcome:
        code = release.run(folder, "export", "all", "grades")
        return {"grades.csv": table_output(code, folder / "grades/grades.csv")}


class Downloads(Case):
    """Matches each platform's download to a roster. The downloads lack lab 1, so nothing has to be compiled."""

    name = "downloads"
    _INPUTS = {"canvas": ["submissions.zip"], "moodle": ["download.zip", "worksheet.csv"], "gradescope": ["export.zip"]}

    def run(self, release: Release, folder: Path) -> Outcome:
        write_downloads(folder)
        outcome = {}
        for platform, inputs in self._INPUTS.items():
            write_files(folder / platform, {
                "roster.csv": (folder / "gradebook.csv").read_text(),
                "adjustments.csv": "submission,stage,points\nada,1A,set 90\nBob Reed,1A,+40\n"})
            code = release.run(folder, "grade", *inputs, "--stages", "1A", "--seeds", "1..1", "--out", platform)
            outcome[platform] = table_output(code, folder / platform / "grades.csv")
        return outcome

    def reopen(self, release: Release, folder: Path) -> Outcome:
        return {platform: table_output(release.run(folder, "export", "all", platform), folder / platform / "grades.csv")
                for platform in self._INPUTS}
