# Part of Raftlab, under the MIT License (see LICENSE).
"""`doctor` blames the age of a clangd only if it is old. Scripts imitate clangd and conda-forge's compiler."""

import os
import tempfile
import unittest
from pathlib import Path
from types import SimpleNamespace
from unittest import mock

from handout.files import write_files
from handout.labs import ROOT
from tools.launcher.doctor.toolchain import try_clangd

ERRORS = "I[10:00:00.000] Loading\nE[10:00:00.001] [pp_file_not_found] Line 1: 'map' file not found"


class ClangdTest(unittest.TestCase):
    def finding(self, version, output, code=1):
        script = f"""#!/bin/sh
[ "$1" = --version ] && echo "Debian clangd version {version}" && exit
echo "{output}"
exit {code}
"""
        with tempfile.TemporaryDirectory() as top, mock.patch.dict(os.environ, PATH=f"{top}/bin", clear=True):
            write_files(Path(top), {"bin/clangd": script, "conda-meta/history": ""})
            Path(top, "bin/clangd").chmod(0o755)
            (finding,) = try_clangd(SimpleNamespace(framework=ROOT), f"{top}/bin/g++")
            return finding

    def test_an_old_one_is_too_old_even_if_it_lacks_the_option(self):
        self.assertIn("version 14.0.6, is too old", self.finding("14.0.6", ERRORS).seen)
        self.assertIn("version 11.0.1, is too old", self.finding("11.0.1-2", "Unknown command line argument").seen)

    def test_a_new_one_shows_its_error(self):
        self.assertRegex(self.finding("22.1.0", ERRORS).seen, r"clangd fails: \[pp_file_not_found\] Line 1")

    def test_one_that_works_is_accepted_at_any_age(self):
        self.assertEqual(self.finding("15.0.7", "0 errors", code=0).consequence, "")


if __name__ == "__main__":
    unittest.main()
