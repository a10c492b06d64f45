# Part of Raftlab, under the MIT License (see LICENSE).
"""The base of the tests that use an installed Raftlab, as its users do."""

import contextlib
import os
import pty
import re
import subprocess
import tempfile
import termios
import unittest
from pathlib import Path
from typing import ClassVar

from handout.cut import solution_of
from handout.files import write_files
from handout.labs import ROOT, lab_of, load_labs

BUILD = Path(os.environ["BUILD"])


class InstalledCase(unittest.TestCase):
    work: ClassVar[Path]
    prefix: ClassVar[Path]
    environment: ClassVar[dict[str, str]]

    @classmethod
    def install(cls, prefix: Path) -> None:
        raise NotImplementedError

    @classmethod
    def setUpClass(cls) -> None:
        scratch = tempfile.TemporaryDirectory()
        cls.addClassCleanup(scratch.cleanup)
        cls.work = Path(scratch.name).resolve()
        cls.work.chmod(0o755)
        cls.install(cls.work / "first")
        cls.prefix = (cls.work / "first").rename(cls.work / "moved prefix")
        cls.environment = {name: value for name, value in os.environ.items()
                           if not name.startswith(("RAFTLAB_", "LAB_", "PYTHON", "CMAKE_"))}
        cls.environment |= {"PATH": f"{cls.prefix}/bin:{os.environ['PATH']}", "XDG_CACHE_HOME": str(cls.work / "cache")}

    def run_in(self, folder: Path, *words: str | Path, code: int = 0, says: str = "", typed: str = "") -> str:
        done = subprocess.run(words, cwd=folder, env=self.environment, input=typed, text=True, check=False,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        self.assertEqual(done.returncode, code, done.stdout[-4000:])
        self.assertIn(says, done.stdout)
        self.assertNotIn("Traceback", done.stdout)
        return done.stdout

    def run_in_terminal(self, folder: Path, *words: str | Path, code: int = 0, columns: int = 100) -> str:
        """Returns the lines that stay on the screen, without their colours."""
        ours, theirs = pty.openpty()
        termios.tcsetwinsize(theirs, (35, columns))
        said = b""
        with subprocess.Popen(words, cwd=folder, env=self.environment, stdin=theirs, stdout=theirs,
                              stderr=theirs) as child:
            os.close(theirs)
            with open(ours, "rb", buffering=0) as terminal, contextlib.suppress(OSError):  # after the last line
                while part := terminal.read(4096):
                    said += part
        text = re.sub(r".*\r|\x1b\[[\d;]*[mK]", "", said.decode().replace("\r\n", "\n"))
        self.assertEqual(child.returncode, code, text[-4000:])
        return text

    def raftlab(self, folder: Path, *words: str | Path, code: int = 0, says: str = "") -> str:
        return self.run_in(folder, "raftlab", *words, code=code, says=says)

    def start(self, stage: str, *words: str | Path, name: str = "") -> Path:
        folder = self.work / (name or f"{self._testMethodName} {stage}")
        self.raftlab(self.work, "start", stage, folder, *words)
        return folder

    def unpack(self, sample: str) -> Path:
        """Unpacks a sample of an earlier release into a folder below `work`."""
        folder = self.work / sample
        folder.mkdir()
        self.run_in(folder, "tar", "-xJf", ROOT / f"selftest/releases/samples/{sample}.tar.xz")
        return folder

    def solve(self, folder: Path, stage: str) -> None:
        write_files(folder, solution_of(lab_of(stage, load_labs()), stage))


def contents_of(folder: Path) -> dict[str, bytes]:
    """Does not follow links."""
    return {str(path.relative_to(folder)): path.read_bytes()
            for place, _, names in os.walk(folder) for path in (Path(place, name) for name in names)
            if not path.is_symlink()}
