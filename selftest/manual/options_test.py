#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""The help text of each command names exactly the options that its program takes."""

import os
import re
import subprocess
import unittest
from pathlib import Path

from handout.labs import ROOT
from handout.manual.commands import arguments_in, help_texts

BUILD = Path(os.environ["RAFTLAB_BUILD"])
PROGRAMS = {"grade --reference": [BUILD / "grading/raftlab_reference", "grade"], "linearize": [BUILD / "runner/linearize_command"],
            "serve": [BUILD / "serve/raftlab_serve"], "wordcount": [BUILD / "wordcount/raftlab_wordcount"],
            "site": [ROOT / "tools/publish/website.py"], "lint": [ROOT / "tools/lint/main.py"],
            "read": [ROOT / "tools/launcher/read.py"],
            **{name: ["python3", "-BPm", "tools.install.folder", name] for name in ("start", "next", "upgrade")},
            "release": ["python3", "-BPm", "tools.publish.release"],
            **{name: ["python3", "-BPm", "tools.practice", name] for name in ("practice", "repair", "interview")}}
SCRIPTS = {"package": "tools/install/package/package.sh", "selftest": "selftest/selftest.sh", "soak": "selftest/selftest.sh"}


def options_of(name):
    if name in ("install", "completion", "watch"):
        return set()
    if name in SCRIPTS:
        options = set(re.findall(r"^    (--[\w-]+)[ )]", (ROOT / SCRIPTS[name]).read_text(), re.MULTILINE))
        return options - {"--long", "--quick", "--others"} if name == "soak" else options
    # The parsers list their options, without a meaning.
    listed = subprocess.run([*PROGRAMS.get(name, [BUILD / "grading/raftlab_staff", name]), "--help"], stdout=subprocess.PIPE,
                            text=True, check=True, env=os.environ | {"PYTHONDONTWRITEBYTECODE": "1"}).stdout
    return set(re.findall(r"^  (--[\w-]+)", listed, re.MULTILINE)) - {"--reference"}


class OptionsTest(unittest.TestCase):
    def test_each_option_is_explained(self):
        for name, text in help_texts(ROOT).items():
            with self.subTest(name):
                explained = {argument.split()[0] for argument, _ in arguments_in(text) if argument.startswith("--")}
                self.assertEqual(explained, options_of(name), "see tools/runner/options.txt and grading/staff_options.txt")


if __name__ == "__main__":
    unittest.main()
