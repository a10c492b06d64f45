# Part of Raftlab, under the MIT License (see LICENSE).
"""    old_python_test.py [--real]

--help, read, completion and doctor work with Python 3.9, and install none. Without --real, this test reads the
modules that they load. With --real, it also runs them with conda-forge's Python 3.9.
"""

import ast
import os
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from handout.labs import ROOT

IS_REAL = "--real" in sys.argv
ENTRIES = ["tools.launcher.routing", "tools.install.folder.workspace", "tools.launcher.help_text",
           "tools.launcher.read", "tools.launcher.completion", "tools.launcher.page_server",
           "tools.launcher.doctor.command"]
NEW_NAMES = {"tomllib", "Self", "TypeAlias", "StrEnum", "pairwise", "Never", "assert_never"}


def objections_to(text):
    """Yields what Python 3.9 cannot load. A `|` between types fails only where it is evaluated."""
    module = ast.parse(text, feature_version=(3, 9))
    imports = [node for node in module.body if isinstance(node, (ast.Import, ast.ImportFrom))]
    names = {alias.name for node in imports for alias in node.names}
    yield from names & NEW_NAMES
    evaluated = [node.value for node in module.body
                 if isinstance(node, ast.Assign) and isinstance(node.value, ast.Subscript)]
    if "annotations" not in names:
        evaluated += [getattr(node, field, None) for node in ast.walk(module) for field in ("annotation", "returns")]
    for node in filter(None, evaluated):
        if any(isinstance(inner, ast.BitOr) for inner in ast.walk(node)):
            yield f"{ast.unparse(node)}; use `from __future__ import annotations`"


class OldPythonTest(unittest.TestCase):
    def test_the_loaded_modules_need_no_later_python(self):
        script = f"import sys, {', '.join(ENTRIES)}\nfor it in sys.modules.values(): print(getattr(it, '__file__', ''))"
        loaded = subprocess.check_output([sys.executable, "-Bc", script], cwd=ROOT, text=True).splitlines()
        ours = [Path(path) for path in loaded if path.startswith(f"{ROOT}/")]
        self.assertGreater(len(ours), 25)
        self.assertEqual([f"{path}: {why}" for path in ours for why in objections_to(path.read_text())], [])

    def test_each_kind_of_new_code_is_found(self):
        for text in ("import tomllib", "from typing import Self", "def f(a: int | None): pass", "A = list[int | str]"):
            self.assertEqual(len(list(objections_to(text))), 1, text)

    if IS_REAL:
        def test_the_commands_run(self):
            work = Path(self.enterContext(tempfile.TemporaryDirectory()))
            subprocess.run(["micromamba", "create", "-qy", "-p", work / "old", "--override-channels",
                            "-c", "conda-forge", "python=3.9"], check=True)
            tree = work / "tree"
            tree.mkdir()
            subprocess.run(f"git ls-files -z | xargs -0 cp --parents -t '{tree}'", shell=True, cwd=ROOT, check=True)
            script = (ROOT / "lab").read_text().replace("/usr/bin/python3", "/no/python3")
            (tree / "lab").write_text(script.replace("python3.{11..20}", ""))
            variables = os.environ | {"PATH": f"{work}/old/bin:{os.environ['PATH']}", "LAB_NO_INSTALL": "1"}
            for words, code, says in (("--help", 0, "Everyday commands"), ("start --help", 0, "--skeleton"),
                                      ("read 2A", 0, "2A.html"), ("completion -- te", 0, "test"),
                                      ("doctor", 3, "Raftlab needs 3.11"), ("test 2A", 3, "needs Python 3.11")):
                done = subprocess.run(["./lab", *words.split()], cwd=tree, env=variables, text=True, check=False,
                                      stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
                self.assertEqual((done.returncode, says in done.stdout), (code, True), done.stdout)


if __name__ == "__main__":
    unittest.main(argv=[word for word in sys.argv if word != "--real"])
