# Part of Raftlab, under the MIT License (see LICENSE).
"""The sample course that has every feature, and the search for its markers.

The files of the course contain markers, which are words that say who may read them:

    zzPublic...   students get this text now, with 2A
    zzLater...    students get this text with a stage that is not released yet
    zzSecret...   students never get this text
"""

import re
import shutil
from pathlib import Path

from repository_case import CourseInRepository

from handout.cut import solution_of
from handout.files import Files, read_text
from handout.labs import ROOT, lab_of, load_labs
from handout.site.leaks import unpacked

SAMPLE = ROOT / "selftest/releases/samples/course-all-features.tar.xz"
DOCUMENT, PART = "RATIONALE.md", "write-up"
PUBLIC_TESTS = ("Raft2A.EvenCluster", "Raft2A.FirstLeader")  # one in C++, and one scenario
ATTACHMENTS = [f"handout/pages/{name}" for name in ("slides.pdf", "figures/Board.JPG", "timeouts.csv")]


def read_folder(folder: Path) -> Files:
    return {str(path.relative_to(folder)): read_text(path) for path in folder.rglob("*") if path.is_file()}


def markers_in(files: Files, kind: str) -> set[str]:
    """Returns the markers in lower case. It also searches file names, and the compressed data of a run's picture."""
    return {marker for path, text in files.items()
            for marker in re.findall(f"zz{kind}[a-z]*", f"{path} {unpacked(text)}".lower())}


def solution() -> Files:
    return solution_of(lab_of("2A", load_labs()), "2A")


def copy_without_own_lab(course: Path, copy: Path) -> Path:
    """For commands that compile tests: a custom lab costs them some seconds, and own_lab_test.py covers it."""
    shutil.rmtree(copy, ignore_errors=True)
    shutil.copytree(course, copy, ignore=shutil.ignore_patterns("toy", "0A.md"))
    settings = copy / "course.toml"
    settings.write_text(settings.read_text().replace("2B = 40\n0A = 20", "2B = 60"))
    return copy


class SampleCourse(CourseInRepository):
    def setUp(self) -> None:
        super().setUp()
        self.work.chmod(0o755)  # for the sandbox's user
        shutil.unpack_archive(SAMPLE, self.folder)

    def publish(self) -> Path:
        self.tool("course", self.folder, "--no-build", "--publish", "course.json")
        return self.work / "course.json"

    def assert_nothing_private(self, files: Files) -> None:
        self.assertTrue(files)
        found = {path: markers_in({path: text}, "(?:secret|later)") for path, text in files.items()}
        self.assertEqual({path: markers for path, markers in found.items() if markers}, {})

    def assert_has_attachments(self, files: Files) -> None:
        for path in ATTACHMENTS:
            self.assertEqual(files[path], read_text(self.folder / path), path)

    def assert_mentions(self, text: str, *words: str) -> None:
        self.assertEqual([word for word in words if word not in text], [], text[-3000:])
