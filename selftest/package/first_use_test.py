# Part of Raftlab, under the MIT License (see LICENSE).
"""The first use of a portable archive. Scripts stand in for micromamba and the tools, so nothing is downloaded."""

import os
import platform
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

from handout.files import read_text, write_files
from handout.labs import ROOT
from tools.install.portable.archive import packed

OWN = "libexec/raftlab"
MICROMAMBA = """#!/bin/bash
echo "$4" >>"$CREATED"
mkdir -p ~/.conda && echo "$4" >>~/.conda/environments.txt
mkdir -p "$4/bin" "$CONDA_PKGS_DIRS/half" && touch "$CONDA_PKGS_DIRS/half.conda"
eval "$FAULT"
ln -s /bin/true "$4/bin/g++"
printf '#!/bin/sh\\necho "launched with $CXX"\\n' >"$4/bin/python3" && chmod +x "$4/bin/python3"
"""


class FirstUse(unittest.TestCase):
    def setUp(self):
        self.work = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.top, self.home = self.work / "raftlab-portable", self.work / "home"
        write_files(self.home, {"created": ""})
        self.unpack()

    def unpack(self, pins="first", extra="old.txt", processor=platform.machine(), megabytes=1):
        prefix = Path(tempfile.mkdtemp(dir=self.work))
        write_files(prefix, {
            f"{OWN}/micromamba": MICROMAMBA, f"{OWN}/packages.txt": pins, "share/raftlab/VERSION": "1.0.0", extra: "x",
            f"{OWN}/facts.sh": f"processor={processor} download_megabytes=3 disk_megabytes={megabytes} "
                               "header_megabytes=1",
            "share/raftlab/tools/launcher/commands.ini": read_text(ROOT / "tools/launcher/commands.ini"),
            "lib/raftlab/programs/package.cmake": 'set(compiler "/builder/g++")\n'})
        (prefix / OWN / "micromamba").chmod(0o755)
        shutil.copy(ROOT / "lab", prefix / "share/raftlab")
        for script in ("cmake/conda.sh", "tools/install/portable/first_use.sh"):
            shutil.copy(ROOT / script, prefix / OWN)
        (prefix / "bin").mkdir()
        (prefix / "bin/raftlab").symlink_to("../share/raftlab/lab")
        subprocess.run(["tar", "-xz"], input=packed(prefix), cwd=self.work, check=True)

    def raftlab(self, command="test", code=0, **variables):
        done = subprocess.run(["env", "--default-signal=INT", self.top / "bin/raftlab", *command.split()], text=True,
                              env={"PATH": os.defpath, "HOME": self.home, "CREATED": self.home / "created", **variables},
                              start_new_session=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False)
        self.assertEqual(done.returncode, code, done.stdout)
        return [line for line in done.stdout.splitlines() if "downloading and unpacking" not in line]

    def created(self):
        return [Path(line) for line in read_text(self.home / "created").splitlines()]

    def test_it_states_the_sizes_and_installs_once(self):
        self.assertIn("a download of 3 MB; 2 MB on disk", self.raftlab()[0])
        said = self.raftlab()
        [environment] = self.created()
        self.assertEqual(said, [f"launched with {environment}/bin/g++"])
        self.assertIn(str(environment), read_text(self.top / "lib/raftlab/programs/package.cmake"))
        self.assertEqual(list(self.top.glob("environments/*")), [environment])

    def test_clangd_comes_on_request_and_stays_across_an_upgrade(self):
        self.assertIn(f"use {self.top}/bin/clangd", self.raftlab("install --clangd", FAULT='touch "$4/bin/clangd"')[-1])
        self.unpack(pins="second")
        self.raftlab()
        self.assertTrue((self.top / "bin/clangd").samefile(self.created()[1] / "bin/clangd"))
        self.assertFalse((self.home / ".conda").exists())

    def test_clangd_follows_the_archive_and_the_compiler(self):
        self.raftlab("install --clangd", FAULT='touch "$4/bin/clangd"')
        self.top = self.top.rename(self.work / "moved")
        self.raftlab()
        self.assertTrue((self.top / "bin/clangd").exists())
        self.raftlab("install", LAB_CONDA_DIR=self.work / "scratch")
        self.assertTrue((self.top / "bin/clangd").resolve(strict=True).is_relative_to(self.work / "scratch"))
        self.assertEqual(list(self.top.glob("environments/*")), [])

    def test_each_failure_gets_one_sentence_and_keeps_the_downloads(self):
        for fault, code, words in (("echo 'Download error (6) Could not resolve'; exit 1", 3, "check your network"),
                                   ("echo 'Disk quota exceeded'; exit 1", 3, "is full"),
                                   ("kill -INT 0", 130, "interrupted")):
            _, sentence = self.raftlab(code=code, FAULT=fault)
            self.assertIn(words, sentence)
            self.assertTrue(any(self.top.glob("environments/*.downloads/half.conda")))
        self.assertIn("launched", self.raftlab()[-1])

    def test_obstacles_are_found_before_the_download(self):
        self.assertIn("bin/raftlab install", self.raftlab("doctor", code=3)[0])
        self.assertIn("no command strat", self.raftlab("strat", code=2)[0])
        self.assertIn("LAB_NO_INSTALL", self.raftlab(code=3, LAB_NO_INSTALL="1")[0])
        self.assertIn("without spaces", self.raftlab(code=3, LAB_CONDA_DIR=self.work / "a b")[0])
        self.unpack(megabytes=10**12)
        self.assertIn("MB free", self.raftlab(code=3)[0])
        self.unpack(processor="vax")
        self.assertIn("is for vax", self.raftlab(code=3)[0])
        self.unpack()
        write_files(self.top, {"old.txt": ""})
        self.assertIn("incomplete", self.raftlab(code=3)[0])
        self.assertEqual(self.created(), [])

    def test_an_upgrade_removes_only_what_the_old_archive_brought(self):
        elsewhere = self.work / "scratch"
        write_files(self.work, {"scratch/mine": "", "raftlab-portable/notes.txt": ""})
        self.raftlab(LAB_CONDA_DIR=elsewhere)
        self.unpack(pins="second", extra="new.txt")
        self.raftlab()
        self.assertEqual(sorted(elsewhere.iterdir()), [elsewhere / "mine", self.created()[1]])
        self.assertEqual(sorted(path.name for path in self.top.glob("*.txt")), ["new.txt", "notes.txt"])

    def test_the_same_packages_are_not_downloaded_again(self):
        self.raftlab()
        self.unpack()
        self.raftlab()
        self.assertEqual(len(self.created()), 1)
        self.assertNotIn("builder", read_text(self.top / "lib/raftlab/programs/package.cmake"))

    def test_the_home_stays_untouched(self):
        self.raftlab()
        self.assertEqual(list(self.home.iterdir()), [self.home / "created"])

    def test_micromamba_reads_all_settings_of_the_user(self):
        micromamba = shutil.which("micromamba") or self.skipTest("no micromamba")
        places = [".condarc", ".conda/.condarc", ".config/conda/.condarc", ".mamba/.mambarc", ".mambarc",
                  "micromamba/.condarc"]
        write_files(self.home, {place: f"channels: [from{number}]\n" for number, place in enumerate(places)})
        # Either variable would hide the system's settings.
        self.raftlab(FAULT=f'{micromamba} config list channels >"$CREATED.settings"; '
                           'echo "$CONDARC$MAMBARC" >"$CREATED"')
        for number, place in enumerate(places):
            self.assertIn(f"from{number}", read_text(self.home / "created.settings"), place)
        self.assertEqual(read_text(self.home / "created").strip(), "")
        self.assertFalse((self.home / ".conda/environments.txt").exists())

    def test_it_finds_a_folder_for_the_compiler_in_any_locale(self):
        for name, locale in (("Bo Lee", "C.UTF-8"), ("jos\xe9", "C"), ("zo\xeb", "C.UTF-8")):
            self.unpack()
            self.top = (self.work / "raftlab-portable").rename(self.work / name)
            said = self.raftlab(LC_ALL=locale)
            self.addCleanup(shutil.rmtree, self.created()[-1])
            self.assertRegex(said[-1], "^launched with /var/(lib|tmp)/raftlab")

    def test_a_named_folder_may_have_an_accent_in_any_locale(self):
        for locale in ("C", "C.UTF-8"):
            folder = self.work / f"jos\xe9-{locale}"
            self.raftlab("install", LC_ALL=locale, LAB_CONDA_DIR=folder)
            self.assertEqual(self.created()[-1].parent, folder)

    def test_a_moved_installation_gets_a_new_environment(self):
        self.raftlab()
        self.top = self.top.rename(self.work / "moved")
        self.raftlab()
        self.assertEqual(list(self.top.glob("environments/*")), [self.created()[1]])


if __name__ == "__main__":
    unittest.main()
