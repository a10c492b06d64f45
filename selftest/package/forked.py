# Part of Raftlab, under the MIT License (see LICENSE).
"""The base of the tests that type hundreds of commands in a student's folder. Each command is a fork, which is cheap.

They use the students' package without its compiled files, so they must not import modules of the checkout.
"""

import functools
import importlib
import json
import os
import shutil
import subprocess
import sys
import tempfile
import traceback
import unittest
from collections.abc import Callable
from pathlib import Path
from unittest import mock

ROOT = Path(__file__).resolve().parents[2]
_MAKE_INPUTS = """
import sys
from pathlib import Path
from handout.labs import ROOT, version_of
from handout.release import update_of
from handout.tree import Edition, tree_of
from tools.install.package.__main__ import install_clone
from tools.install.package.sources import Sources

top, sources = Path(sys.argv[1]), Sources(ROOT)
install_clone(sources, version_of(ROOT), top / "prefix")
sources.write(top / "handout", tree_of(sources, Edition("1A")))
sources.write(top / "update", update_of(sources, Edition("1B"), tree_of(sources, Edition("1B")), {}))
"""


@functools.cache
def inputs() -> Path:
    """Returns a folder with the package in prefix/, the handout of 1A, and the update to 1B."""
    scratch = tempfile.TemporaryDirectory()
    unittest.addModuleCleanup(scratch.cleanup)
    top = Path(scratch.name).resolve()
    subprocess.run([sys.executable, "-Bc", _MAKE_INPUTS, top], cwd=ROOT, check=True)
    sys.path.insert(0, str(top / "prefix/share/raftlab"))
    for module in ("workspace", "commands"):
        importlib.import_module(f"tools.install.folder.{module}")
    return top


def raftlab(*words: str) -> int:
    from tools.install.folder.workspace import open_package
    from tools.launcher.routing import launch

    return launch(open_package(), list(words))


def finish_update() -> None:
    """Does what each ./lab does first, with the update's program in the same process."""
    from handout.usage_error import FAILED, exit_on_problem
    from handout.update import complete_updates
    from tools.launcher.updates import complete_update

    def run_program(command: object, folder: Path) -> int:
        complete_updates(folder.parent)
        return 0

    with mock.patch("tools.launcher.updates.run_in_foreground", run_program), exit_on_problem(FAILED):
        complete_update(Path.cwd())


def append(path: Path, text: str) -> None:
    path.write_text(path.read_text() + text)


class ForkedCase(unittest.TestCase):
    maxDiff = 2000

    def setUp(self) -> None:
        self.inputs = inputs()
        self.top = Path(self.enterContext(tempfile.TemporaryDirectory())).resolve()
        self.work, self.cache = self.top / "work", self.top / "work/cache"
        self.folder = self.work / "folder"
        self.folder.mkdir(parents=True)

    def attempt(self, command: Callable[[], int | None],
                prepare: Callable[[], object] = lambda: None) -> tuple[int, str]:
        """Calls the command in the folder. Returns its exit code, which is negative after a signal, and its output."""
        from handout.usage_error import exit_on_fault

        said = self.top / "said"
        if (child := os.fork()) == 0:
            code = 1
            try:
                output = os.open(said, os.O_WRONLY | os.O_CREAT | os.O_TRUNC)
                os.dup2(output, 1)
                os.dup2(output, 2)
                os.chdir(self.folder)
                os.environ.pop("RAFTLAB_FOLDER", None)
                os.environ.update(PWD=str(self.folder), XDG_CACHE_HOME=str(self.cache), LAB_NO_INSTALL="1")
                tempfile.tempdir = str(self.top)
                prepare()
                with exit_on_fault():
                    code = command() or 0
            except SystemExit as end:
                code = int(end.code or 0)
            except BaseException:
                traceback.print_exc()
            finally:
                os._exit(code)
        return os.waitstatus_to_exitcode(os.waitpid(child, 0)[1]), said.read_text(errors="replace")

    def must(self, *words: str) -> None:
        code, said = self.attempt(lambda: raftlab(*words))
        self.assertEqual(code, 0, said)

    def publish(self, *stages: str) -> str:
        """Writes a course with these stages, and returns its path."""
        rows = [{"name": stage, "share": 50, "percent": 50, "hidden_points": 0} for stage in stages]
        course = {"schema": "raftlab-course-1", "name": "Ours", "skeleton": "guided", "folder": "", "points": [],
                  "dropped": [], "stages": rows}
        (self.work / "published.json").write_text(json.dumps(course))
        return str(self.work / "published.json")

    def unpack_update(self) -> None:
        """The folder becomes a handout with some work, into which the update was unpacked."""
        shutil.copytree(self.inputs / "handout", self.folder, dirs_exist_ok=True)
        for path in ("kvserver/clerk.cc", "kvserver/server.h", ".vscode/tasks.json"):
            append(self.folder / path, "// Mine.\n")
        shutil.copytree(self.inputs / "update", self.folder, dirs_exist_ok=True)

    def save(self) -> None:
        shutil.copytree(self.work, self.top / "saved", symlinks=True)

    def restore(self) -> None:
        shutil.rmtree(self.work)
        shutil.copytree(self.top / "saved", self.work, symlinks=True, copy_function=shutil.copy)

    def state(self) -> dict[str, tuple[int, str | bytes | None]]:
        """Returns each path in the folder with its mode and its contents. Follows no link."""
        paths = [Path(place, name) for place, folders, names in os.walk(self.folder) for name in folders + names]
        return {str(path.relative_to(self.folder)): (path.lstat().st_mode, _contents_of(path)) for path in paths
                if not path.name.startswith(".lock-")}  # a lock names its last process


def _contents_of(path: Path) -> str | bytes | None:
    if path.is_symlink():
        return os.readlink(path)
    return path.read_bytes() if path.is_file() else None
