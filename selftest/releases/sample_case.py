# Part of Raftlab, under the MIT License (see LICENSE).
"""The base of the tests in this folder. RAFTLAB_BUILD names the build that they test."""

import csv
import io
import os
import subprocess
import tempfile
import unittest
from itertools import zip_longest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
SAMPLES = ROOT / "selftest/releases/samples"
BUILD = Path(os.environ["RAFTLAB_BUILD"])
STAFF_TOOL = BUILD / "grading/raftlab_staff"
RELEASES = ("62a7c7d", "0218729", "3cfb6420", "7d3ec6a7", "229f2654", "976fb4c4", "fc0ba328", "47b1ae58", "772a2dc6",
            "de837617", "2ac824e0", "f45411af")


def releases_with(sample: str) -> list[str]:
    """Returns the releases that have this kind of sample. An early release may lack a feature."""
    releases = [release for release in RELEASES if any(SAMPLES.glob(f"{sample}-{release}.*"))]
    assert releases, f"no release has the sample {sample}"
    return releases


def files_of(folder: Path) -> dict[str, bytes]:
    """Returns the contents of all files below the folder, by relative path."""
    return {str(path.relative_to(folder)): path.read_bytes() for path in folder.rglob("*") if path.is_file()}


def _rows_of(table: bytes) -> list[list[str]]:
    return list(csv.reader(io.StringIO(table.decode(), newline="")))


class SampleCase(unittest.TestCase):
    """A test with an empty folder of its own, `work`, in which its commands run."""

    maxDiff = 4000

    def setUp(self) -> None:
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.work = Path(folder.name)
        self.environment = dict(os.environ, TZ="UTC")

    def unpack(self, sample: str, to: str = "") -> Path:
        """Unpacks samples/SAMPLE.tar.xz into a folder below `work`."""
        folder = self.work / (to or sample)
        folder.mkdir(parents=True)
        self.expect(0, "tar", "-xJf", SAMPLES / f"{sample}.tar.xz", "-C", folder)
        return folder

    def assert_table_kept(self, stored: bytes, table: Path) -> None:
        """Only grades.csv may have new columns, and only at its right end (docs/formats.md)."""
        (old_titles, *old_rows), (titles, *rows) = _rows_of(stored), _rows_of(table.read_bytes())
        kept = len(old_titles) if table.name == "grades.csv" else None
        self.assertEqual(titles[:kept], old_titles, f"the columns of {table.name} have changed; see docs/formats.md")
        self.assertEqual([row[0] for row in rows], [row[0] for row in old_rows], f"the rows of {table.name}")
        changed = [f"{row[0]}, {title}: {old!r} -> {new!r}" for old_row, row in zip(old_rows, rows)
                   for title, old, new in zip_longest(old_titles, old_row, row[:kept]) if old != new]
        if changed:
            self.fail("\n  ".join([f"cells of {table.name} have changed:", *changed]))
        self.assertEqual(table.read_bytes().endswith(b"\r\n"), stored.endswith(b"\r\n"), f"line ends of {table.name}")

    def expect(self, code: int, *words: str | Path) -> str:
        """Runs a command that must end with this exit code, and returns all its output."""
        done = subprocess.run(words, cwd=self.work, env=self.environment, stdin=subprocess.DEVNULL, check=False,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, errors="replace")
        self.assertEqual(done.returncode, code, f"{' '.join(map(str, words))}\n{done.stdout[-3000:]}")
        return done.stdout
