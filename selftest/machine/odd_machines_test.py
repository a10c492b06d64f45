# Part of Raftlab, under the MIT License (see LICENSE).
"""    odd_machines_test.py [--slow] [--machine=PART_OF_A_NAME]...

Types a student's first commands on each machine of odd_machines.py, with our solution of 1A and folders from
this clone. With --slow, they come from the installed package. Each machine then makes its own first build, and also
gets `submit`, `doctor` and `grade`.
"""

import os
import re
import resource
import shutil
import subprocess
import sys
import time
import unittest
from pathlib import Path

from odd_machines import MACHINES, OddMachine
from refusals import refuse

from handout.labs import ROOT
from selftest.package.installation import install_package, prepare_clone
from selftest.package.installed import BUILD, InstalledCase
from tools.install.package.__main__ import write_share
from tools.install.package.sources import Sources

IS_SLOW = "--slow" in sys.argv
WANTED = [word.removeprefix("--machine=") for word in sys.argv if word.startswith("--machine=")]
NOT_CHECKED = "Could not check whether the grader gets the same results"
ALL_POINTS = "1A: 100.0 of 100.0"


class Visit:
    """Runs commands on one machine."""

    def __init__(self, case, machine, work):
        self.case, self.machine, self.work = case, machine, work
        (work / "bin").mkdir(parents=True)
        for name, script in machine.programs.items():
            (work / "bin" / name).write_text(f"#!/bin/sh\n{script}\n")
            (work / "bin" / name).chmod(0o755)
        variables = case.environment | {"PATH": f"{work}/bin:{case.environment['PATH']}", "LOCPATH": str(case.locales)}
        variables |= {name: value and value.format(work=work) for name, value in machine.variables.items()}
        self.variables = {name: value for name, value in variables.items() if value is not None}
        self.hand_over(work)

    def hand_over(self, folder):
        if self.machine.user is not None:
            subprocess.run(["chown", "-R", f"{self.machine.user}:{self.machine.user}", folder], check=True)

    def type(self, folder, *words, code=0, says=""):
        done = subprocess.run(words, cwd=folder, env=self.variables, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT, encoding="utf-8", preexec_fn=self.imitate, check=False)
        self.case.assertEqual(done.returncode, code, f"{words}: {done.stdout[-4000:]}")
        self.case.assertIn(says, " ".join(done.stdout.split()))
        self.case.assertNotRegex(done.stdout, "Traceback|the wrong .* was called")
        return done.stdout

    def imitate(self):
        machine = self.machine
        os.umask(machine.umask)
        if machine.refusals:
            refuse(machine.refusals)
        if machine.user is not None:
            os.setgroups([])
            os.setgid(machine.user)
            os.setuid(machine.user)
        for limit, value in machine.limits.items():
            resource.setrlimit(limit, (value, value))


class OddMachinesTest(InstalledCase):
    @classmethod
    def install(cls, prefix):
        if not IS_SLOW:
            (prefix / "bin").mkdir(parents=True)
            (prefix / "bin/raftlab").symlink_to(ROOT / "tools/install/clone/raftlab")
            prepare_clone()
            return
        install_package(BUILD, prefix)

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.environment["LAB_NO_INSTALL"] = "1"
        cls.locales = cls.work / "locales"
        cls.locales.mkdir()
        # Without the package locales, only the variables are German. The check `launcher` has a German apt.
        if IS_SLOW and Path("/usr/share/i18n/locales/de_DE").exists():
            subprocess.run(["localedef", "-i", "de_DE", "-f", "UTF-8", cls.locales / "de_DE.UTF-8"], check=True)

    def built_folder(self):
        folder = self.work / "built"
        if not folder.exists():
            self.solve(self.start("1A", name=folder.name), "1A")
            self.raftlab(folder, "test", "--seeds", "1", says=ALL_POINTS)
        return folder

    def test_the_first_commands(self):
        machines = [machine for machine in MACHINES if machine.user is None or (IS_SLOW and os.geteuid() == 0)]
        self.assertGreaterEqual(len(machines), 20)
        machines = [machine for machine in machines if any(part in machine.name for part in WANTED or [""])]
        for number, machine in enumerate(machines):
            with self.subTest(machine.name):
                visit = Visit(self, machine, self.work / f"machine-{number}")
                is_new = IS_SLOW or machine.needs_own_folder
                folder = self.begin(visit) if is_new else self.built_folder()
                if IS_SLOW or not is_new:
                    self.run_tests(visit, folder)
                if IS_SLOW or machine.is_everyday:
                    self.see_doctor(visit, folder)
                    self.grade(visit, folder)
                if IS_SLOW and not machine.no_tests:
                    said = visit.type(folder, "./lab", "submit", says="Your files earn 100.0 points")
                    self.assertEqual(NOT_CHECKED in said, bool(machine.no_isolation), said)

    def begin(self, visit):
        folder = visit.work / (visit.machine.folder or "labs")
        visit.type(visit.work, "raftlab", "start", "1A", folder, says="has stage 1A")
        page = Path(visit.type(folder, "./lab", "read").splitlines()[-1].strip())
        self.assertTrue(page.resolve().is_relative_to(folder), page)
        self.assertIn("<h1", page.read_text())
        visit.type(folder, "./lab", "status", says="not tested")
        self.solve(folder, "1A")
        visit.hand_over(folder)
        return folder

    def run_tests(self, visit, folder):
        machine = visit.machine
        if machine.no_tests:
            said = visit.type(folder, "./lab", "test", code=3, says=machine.no_tests)
            self.assertRegex(said, r"\A.*doctor` checks this machine.\n\Z")
            return
        if machine.files_ahead:
            self.set_clock_back_and_break_the_code(visit, folder)
        said = visit.type(folder, "./lab", "test", "--seeds", "1", says=ALL_POINTS)
        if not IS_SLOW:  # another check may make the clone build, but not this folder
            self.assertNotRegex(said, "rebuilding from scratch|kvserver/server.cc")
        notes = [line for line in said.splitlines() if NOT_CHECKED in line]
        self.assertEqual(len(notes), bool(machine.no_isolation), said)
        self.assertLessEqual(said.count("randomisation"), 1, said)
        if machine.no_isolation:
            self.assertRegex(notes[0], f"{re.escape(machine.no_isolation)}.*doctor")
            said = visit.type(folder, "./lab", "test", "--isolated", code=3, says=machine.no_isolation)
            self.assertEqual(len(said.splitlines()), 1, said)
        visit.type(folder, "./lab", "status", says="100.0 of 100.0 with 1 seed")

    def set_clock_back_and_break_the_code(self, visit, folder):
        """An edit must count although its date is before that of the build."""
        visit.type(folder, "./lab", "build")
        later = time.time() + visit.machine.files_ahead
        for top in (folder, (folder / "given").resolve()):
            subprocess.run(["find", top, "-type", "f", "-exec", "touch", f"--date=@{later}", "{}", "+"], check=True)
        with open(folder / "kvserver/server.cc", "a") as source:
            source.write("#error this edit counts\n")
        visit.type(folder, "./lab", "test", code=3, says="this edit counts")
        self.solve(folder, "1A")

    def see_doctor(self, visit, folder):
        machine = visit.machine
        said = visit.type(folder, "./lab", "doctor", code=3 if machine.no_tests else 0,
                          says=machine.no_tests or machine.no_isolation or "ok isolation")
        self.assertIn("Tests cannot run" if machine.no_tests else "Tests can run", said)
        problems = re.findall(r"^  (?:warning|PROBLEM) +([^:]*)", said, re.MULTILINE)
        self.assertEqual([said.count("Consequence:"), said.count("Cure:")], [len(problems)] * 2)
        if machine.warning:
            self.assertIn(machine.warning, problems)

    def grade(self, visit, folder):
        """A machine that cannot isolate servers gives no grade at all."""
        machine, grades = visit.machine, visit.work / "grades"
        if machine.user is not None or not (IS_SLOW or machine.no_isolation):  # that user may not see this checkout
            return
        shutil.copytree(folder / "kvserver", visit.work / "class/ada/kvserver")
        command = [ROOT / "lab", "grade", "class", "--stages", "1A", "--seeds", "1", "--out", grades]
        if cause := machine.no_isolation or machine.no_tests:
            self.assertIn("doctor", visit.type(visit.work, *command, code=3, says=cause))
        else:
            visit.type(visit.work, *command, says="ada 1A 100.0")
            return
        self.assertFalse(grades.exists())
        if machine.no_tests:  # an export runs no test, so it gets as far as looking for the grades
            visit.type(visit.work, ROOT / "lab", "export", "csv", grades, code=2, says="name the folder")

    if IS_SLOW:
        def test_a_second_machine_with_the_same_package_shares_the_build(self):
            folder = self.built_folder()
            for path in (path for path in self.prefix.rglob("*") if not path.is_symlink()):
                path.chmod(path.stat().st_mode)  # dpkg keeps the dates of its files, but not their ctime
            self.raftlab(folder, "status", says="100.0 of 100.0")
            self.assertNotIn("building", self.raftlab(folder, "test", "--seeds", "1", says=ALL_POINTS))

    def test_an_edit_of_a_page_in_a_clone_leaves_all_other_files_alone(self):
        share = self.work / "share"

        def dates_after(files):
            write_share(Sources(ROOT), "1.0.0", share, files)
            dates = {str(path.relative_to(share)): path.stat().st_mtime for path in share.rglob("*.*")}
            for path in dates:
                os.utime(share / path, (0, 0))
            return {path: date != 0 for path, date in dates.items()}

        dates_after({"sim/sim.h": "code", "docs/world.md": "old", "docs/gone.md": ""})
        self.assertEqual(dates_after({"sim/sim.h": "code", "docs/world.md": "new"}),
                         {"sim/sim.h": False, "docs/world.md": True})

    def test_the_points_survive_the_cache_and_a_move(self):
        folder = self.start("1A")
        shutil.copy(self.built_folder() / ".raftlab/last.json", folder / "build")  # where 0.13.1 kept them
        self.raftlab(folder, "status", says="100.0 of 100.0")
        shutil.rmtree((folder / "given").resolve())
        moved = folder.rename(self.work / "moved")
        self.run_in(moved, "env", "PATH=/usr/bin:/bin", "./lab", "status", says="100.0 of 100.0")
        self.assertTrue((moved / "given/.raftlab/last.json").is_file())
        self.run_in(moved, "git", "init", "-q")
        self.assertNotIn(".raftlab", self.run_in(moved, "git", "status", "--short", says="raftlab.json"))

    def test_upgrade_teaches_an_old_folder_the_way_to_its_raftlab(self):
        folder = self.start("1A")
        script = (folder / "lab").read_text()
        (folder / "lab").write_text(re.sub(r".*\.raftlab/.*\n", "", script) + "# Mine.\n")
        self.raftlab(folder, "upgrade")
        self.assertEqual((folder / "lab").read_text(), script + "# Mine.\n")

    def test_the_doctor_names_a_missing_program(self):
        visit = Visit(self, OddMachine("", programs={"cmake": "echo no CMake here; exit 1"}), self.work / "no cmake")
        visit.type(self.work, "raftlab", "doctor", code=3, says="PROBLEM compiler and libraries: no CMake here")


if __name__ == "__main__":
    unittest.main(argv=[word for word in sys.argv if not word.startswith(("--slow", "--machine="))])
