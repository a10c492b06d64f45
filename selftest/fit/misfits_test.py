#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""After a rename and a rewording in a copy of the tree, `grading.known_bugs check` names the files to update."""

import os
import re
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from code_quotes import findings_of_code_quotes
from handout.labs import ROOT, load_labs
from step_edits import STEPS, omissions_file

# This test owns the names and sentences that it changes, so that a real rename or rewording does not break it.
FIELD = "sample_field_"
EDIT = f"In: Raft::{FIELD}\n- int {FIELD} = 0;\n+ int {FIELD} = 1;\n"
USE = f"In: Raft::GetState\n+ ++{FIELD};\n"
BUG = "tests/raft/known_bugs/ZZ2_sample.bug"
ADDITIONS = {
    "selftest/class/changes.txt": f"\n== sample\n{USE}",
    "selftest/shortcuts/ablations/2A_sample.shortcut": f"Stage: 2A\n\n{EDIT}",
    "selftest/shortcuts/sample.shortcut": f"Stages: 2B\nBuilds on: 2A\n\n{EDIT}",
    "selftest/shortcuts/omissions/2A.txt": f"Step: 1\nTitle: t\n{EDIT}",
    "selftest/sample/raft/known_bugs/ZZ1_sample.bug": f"Title: t\n\n{EDIT}",
    "selftest/sample/quote_test.sh": f"# Quotes raft: `{FIELD}`\ngrep {FIELD}\n",
    "selftest/sample/sentence_test.sh": "grep 'n1 lost its marbles'\n",
    "handout/pages/marker.md": "<!-- report: n1 lost its marbles -->\n<!-- end -->\n",
    "handout/pages/field.md": f"<!-- log: {FIELD} -->\n<!-- end -->\n",
    "handout/pages/advice.md": "## How to read a failure\n\n- *Lost its\n  marbles ... in term 3*: look for them.\n",
    BUG: f"Title: t\n\n{EDIT}",
}


def append(path, text):
    path.parent.mkdir(parents=True, exist_ok=True)
    with path.open("a", encoding="utf-8") as file:
        file.write(text)


def replace(path, old, new):
    path.write_text(path.read_text(encoding="utf-8").replace(old, new, 1), encoding="utf-8")


class MisfitsTest(unittest.TestCase):
    def setUp(self):
        work = tempfile.TemporaryDirectory()
        self.addCleanup(work.cleanup)
        self.tree = Path(work.name)

    def copy_tree(self):
        """Leaves out the real known bugs, which take most of the time, and the omissions that name them."""
        folders = ("cmake", "grading", "handout", "labgob", "labrpc", "linearizability", "report", "sim", "tests")
        for folder in (*folders, "selftest/fit", "selftest/shortcuts", "electives", *(lab.folder for lab in load_labs() if lab.home == ROOT)):
            ignored = shutil.ignore_patterns("*.bug", "*.shortcut", "*.xz", "*_test.py", "omissions", "variants")
            shutil.copytree(ROOT / folder, self.tree / folder, ignore=ignored)
        for path in (ROOT / "lab", ROOT / "CMakeLists.txt", *ROOT.glob("selftest/shortcuts/*/2A_*.shortcut")):
            append(self.tree / path.relative_to(ROOT), path.read_text(encoding="utf-8"))

    def known_bugs(self, *words, no_archives=""):
        environment = os.environ | {"PYTHONPATH": "", "RAFTLAB_NO_ARCHIVES": no_archives}
        return subprocess.run([sys.executable, "-Bm", "grading.known_bugs", *words], cwd=self.tree, text=True,
                              env=environment, stdout=subprocess.PIPE, check=False)

    def test_a_rename_and_a_rewording_name_each_kind_of_file(self):
        self.copy_tree()
        # Quotes raft/raft.h: `sim::Mutex mu_;`
        replace(self.tree / "raft/raft.h", "  sim::Mutex mu_;", f"  int {FIELD} = 0;\n  sim::Mutex mu_;")
        append(self.tree / "tests/oracles/sample.cc", 'auto text = "n%d lost its "\n    "marbles in term %d";\n')
        for path, text in ADDITIONS.items():
            append(self.tree / path, text)
        subprocess.run("git init -q && git add tests/oracles && git -c user.name=a -c user.email=a@b commit -qm a",
                       shell=True, cwd=self.tree, check=True)
        before = self.known_bugs("check", "--paths")
        self.assertEqual((before.stdout, before.returncode), ("", 0))

        self.assertIn("wrote grading/known_bugs/releases/raft/reference-", self.known_bugs("archive").stdout)
        replace(self.tree / "raft/raft.h", FIELD, f"other_{FIELD}")
        replace(self.tree / "tests/oracles/sample.cc", "marbles", "keys")
        self.assertNotIn("wrote", self.known_bugs("archive").stdout)
        after = self.known_bugs("check", "--paths")
        self.assertEqual((after.stdout.split(), after.returncode), (sorted(ADDITIONS), 1))

        # Only without the archives is an outdated bug an error.
        for no_archives, exit_code in (("", 0), ("1", 1)):
            for words in (("write", "--unchecked", "raft", BUG, "out"), ("check", "raft")):
                self.assertEqual(self.known_bugs(*words, no_archives=no_archives).returncode, exit_code)
        self.assertIn(f"{BUG}: it fits only the solution of an earlier", self.known_bugs("check", "raft").stdout)

    def test_a_declared_quote_must_be_in_the_test(self):
        append(self.tree / "raft/raft.h", "int new_name_;\n")
        append(self.tree / "selftest/a_test.sh", "# Quotes raft: `new_name_`\ngrep old_name_\n")
        [finding] = findings_of_code_quotes(self.tree)
        self.assertIn("its code does not", finding.reason)

    def test_no_python_test_hides_edits_from_the_check(self):
        exempt = {"known_bug_edits_test.py", "misfits_test.py"}  # they test the edits themselves
        scripts = [path for folder in ("selftest", "bench") for path in (ROOT / folder).rglob("*.py")]
        edit = re.compile(r'(^|")(In|Before|After): \w+::', re.MULTILINE)
        self.assertEqual({path.name for path in scripts if edit.search(path.read_text(encoding="utf-8"))}, exempt)

    def test_each_stage_with_steps_has_omissions(self):
        self.assertEqual([stage for stage in STEPS if not omissions_file(stage).exists()], [])


if __name__ == "__main__":
    unittest.main()
