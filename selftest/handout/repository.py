# Part of Raftlab, under the MIT License (see LICENSE).
"""An instructor's repository for tests: a copy of this tree, with the lab of selftest/tree/new_lab/ and a hidden test.

HANDOUT_WORK names its folder. The compiler's cache stays there for the next time.
"""

import os
import shutil
import subprocess
import unittest
from pathlib import Path

from handout.commit import files_in
from handout.labs import ROOT

WORK = Path(os.environ["HANDOUT_WORK"]).resolve()
REPOSITORY = WORK / "repository"
# A release tries its tree in this folder. A student in the same folder finds all objects in the compiler's cache.
STUDENT = REPOSITORY / "build/handout/tried"
HIDDEN_TEST = '#include "tests/harness/registry.h"\nLAB_TEST(Raft2A, SecretBallot, 1, "nobody knows") {}\n'
ENVIRONMENT = {"CCACHE_DIR": str(WORK / "ccache"), **os.environ, "GIT_CONFIG_GLOBAL": "/dev/null",
               "GIT_CONFIG_SYSTEM": "/dev/null", "LAB_PRESET": "release", "LAB_NO_INSTALL": "1", "PYTHONPATH": "",
               "LAB_NO_PRACTICE": "1",
               "CMAKE_CXX_COMPILER_LAUNCHER": "ccache" if shutil.which("ccache") else ""}


def git(*words: str) -> None:
    subprocess.run(["git", "-C", REPOSITORY, "-c", "user.name=Ada", "-c", "user.email=ada@example.edu", *words],
                   env=ENVIRONMENT, check=True)


def commit() -> None:
    git("add", "--all")
    git("commit", "--quiet", "--message=work")


def append(path: Path, text: str) -> int:
    """Returns the number of the last line."""
    with path.open("a", encoding="utf-8") as file:
        file.write(text + "\n")
    return path.read_bytes().count(b"\n")


def write_toy_in_one_source() -> None:
    """Gives the lab the form of release 3c3e426."""
    shutil.rmtree(REPOSITORY / "handout/skeletons/toy")
    manifest, source = REPOSITORY / "toy/lab.json", REPOSITORY / "toy/sum.cc"
    manifest.write_text("".join(line for line in manifest.read_text().splitlines(True) if '"given"' not in line))
    source.write_text(source.read_text().replace("  AddReply answer;", "#if LAB_SOLUTION\n  AddReply answer;").replace(
        "  return answer;", "  return answer;\n#else\n  // Your code here (0A).\n  return {};\n#endif"))
    commit()


class RepositoryCase(unittest.TestCase):
    maxDiff = 4000

    @classmethod
    def setUpClass(cls) -> None:
        shutil.rmtree(REPOSITORY, ignore_errors=True)
        shutil.copytree(ROOT, REPOSITORY, symlinks=True, ignore=lambda folder, names: [
            name for name in names if Path(folder) == ROOT and (name in (".git", "out") or name.startswith("build"))])
        cls.addClassCleanup(shutil.rmtree, REPOSITORY)
        shutil.copytree(ROOT / "selftest/tree/new_lab", REPOSITORY, dirs_exist_ok=True)
        (REPOSITORY / "tests/raft/raft_2a_hidden_test.cc").write_text(HIDDEN_TEST)
        git("init", "--quiet", "--initial-branch=main")
        commit()
        git("tag", "start")

    def tearDown(self) -> None:
        git("reset", "--quiet", "--hard", "start")
        git("clean", "--quiet", "-fd")

    def expect(self, code: int, *words: str | Path, cwd: Path = WORK) -> str:
        """Runs a command that must end with this exit code, and returns all its output."""
        done = subprocess.run(words, cwd=cwd, env=ENVIRONMENT, stdin=subprocess.DEVNULL, check=False,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, errors="replace")
        self.assertEqual(done.returncode, code, f"{' '.join(map(str, words))}\n{done.stdout[-3000:]}")
        return done.stdout

    def release(self, *words: str, code: int = 0, out: str = "made.tar.gz") -> str:
        (WORK / out).unlink(missing_ok=True)
        said = self.expect(code, REPOSITORY / "lab", "release", *words, "--out", out)
        self.assertEqual((WORK / out).exists(), code == 0)
        return said

    def released(self, *words: str, out: str = "made.tar.gz") -> dict[str, str]:
        self.release("--no-verify", *words, out=out)
        return files_in(WORK / out)

    def unpack(self, archive: str = "made.tar.gz", fresh: bool = False) -> None:
        if fresh:
            shutil.rmtree(STUDENT, ignore_errors=True)
            STUDENT.mkdir(parents=True)
        self.expect(0, "tar", "-xzf", archive, "-C", STUDENT)

    def lab(self, *words: str, code: int = 0) -> str:
        """Types a command as the student."""
        return self.expect(code, "./lab", *words, cwd=STUDENT)
