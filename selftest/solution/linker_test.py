# Part of Raftlab, under the MIT License (see LICENSE).
"""lld links the test programs where it works, and no build depends on it (cmake/link_test_program.sh)."""

import os
import subprocess
import tempfile
import unittest
from pathlib import Path

SCRIPT = Path(__file__).resolve().parents[2] / "cmake/link_test_program.sh"
# Prints the linker that it would use. $BROKEN names the linkers that fail.
COMPILER = """
case "$*" in *-fuse-ld=lld*) linker=lld ;; *) linker=usual ;; esac
case $BROKEN in *$linker*) echo "$linker fails" >&2; exit 1 ;; esac
echo $linker
"""


class LinkerTest(unittest.TestCase):
    def link(self, has_lld: bool, broken: str = "") -> tuple[int, str, str]:
        with tempfile.TemporaryDirectory() as programs:
            if has_lld:
                Path(programs, "ld.lld").symlink_to("/bin/sh")
            done = subprocess.run(["/bin/sh", SCRIPT, "/bin/sh", "-c", COMPILER, "compiler", "main.o"],
                                  env={"PATH": programs, "BROKEN": broken}, capture_output=True, text=True, check=False)
        return done.returncode, done.stdout, done.stderr

    def test_an_installed_lld_links(self) -> None:
        self.assertEqual(self.link(has_lld=True), (0, "lld\n", ""))

    def test_the_usual_linker_links_without_lld(self) -> None:
        self.assertEqual(self.link(has_lld=False), (0, "usual\n", ""))

    def test_an_lld_that_fails_goes_unnoticed(self) -> None:
        self.assertEqual(self.link(has_lld=True, broken="lld"), (0, "usual\n", ""))

    def test_only_the_usual_linker_reports_an_error(self) -> None:
        self.assertEqual(self.link(has_lld=True, broken="lld usual"), (1, "", "usual fails\n"))

    def test_a_judge_is_the_same_with_and_without_lld(self) -> None:
        def link_command_of(target: str) -> str:
            return subprocess.check_output(["ninja", "-C", os.environ["BUILD"], "-t", "commands", "-s", target], text=True)

        self.assertIn(SCRIPT.name, link_command_of("tests/raft_tests"))
        self.assertNotIn(SCRIPT.name, link_command_of("tests/raft_judge"))


if __name__ == "__main__":
    unittest.main()
