# Part of Raftlab, under the MIT License (see LICENSE).
"""The Debian packages: they are made, checked, unpacked to a moved prefix, and used."""

import json
import os
import re
import shutil
import subprocess
import sys
import unittest
from pathlib import Path

from installed import BUILD, InstalledCase, contents_of

from handout.cut import skeleton_of, solution_of
from handout.labs import ROOT, load_labs, version_of
from tools.install.package.secrets import secrets_in_binaries
from tools.install.package.sources import Sources, students_tree

OWN_TEST = """#include "tests/harness/registry.h"
#include "tests/raft/cluster.h"

LAB_TEST(%s, Mine, 50, "A test of my own") {
  tests::Cluster cluster(world, {.servers = 3});
  cluster.AwaitOneLeader();
}
"""


def package(name: str) -> Path:
    return next((ROOT / "build/packages").glob(f"{name}_*.deb"))


def symbols_of(kinds: str, *files: Path) -> set[str]:
    listing = subprocess.run(["nm", "--format=posix", *files], capture_output=True, text=True, check=False).stdout
    return set(re.findall(rf"^(\S+) [{kinds}] ", listing, re.MULTILINE))


class PackagesTest(InstalledCase):
    @classmethod
    def install(cls, prefix: Path) -> None:
        subprocess.run([ROOT / "lab", "package"], check=True)
        for name, place in (("raftlab", "students"), ("raftlab", "both"), ("raftlab-staff", "both")):
            subprocess.run(["dpkg-deb", "--extract", package(name), cls.work / place], check=True)
        (cls.work / "both/usr").rename(prefix)

    def solved(self, stage: str) -> Path:
        """The folder is shared, so that it is built once."""
        folder = self.work / f"Ada's {stage} (new)"
        if not folder.exists():
            self.solve(self.start(stage, name=folder.name), stage)
        return folder

    def first_test(self, folder: Path) -> str:
        stage = json.loads((folder / "raftlab.json").read_text())["stage"]
        return self.raftlab(folder, "list", stage).split(f"\n{stage} ")[1].split()[0]

    def test_lintian_reports_no_error(self):
        self.run_in(self.work, "lintian", "--fail-on", "error", package("raftlab"), package("raftlab-staff"))

    def test_main_job(self):
        print(self.run_in(self.work, ROOT / "selftest/package/main_job.sh"), file=sys.stderr)

    def test_students_have_no_solution(self):
        students = self.work / "students"
        files = contents_of(students)
        self.assertEqual([path for path in files if re.search(r"known_bugs|/variants/|_hidden|\.bug$|staff/", path)], [])
        # No function of a solution is in any binary.
        secret = set()
        for lab in load_labs():
            objects = [file for path in lab.reference() if path.endswith(".cc")
                       for file in (BUILD / lab.folder).glob(f"objects/{Path(path).stem}-*.o")]
            self.assertTrue(symbols_of("T", *objects))
            secret |= symbols_of("T", *objects)
        binaries = [students / path for path, data in files.items() if data.startswith((b"\x7fELF", b"!<arch>"))]
        self.assertEqual(secret & symbols_of("A-Za-z", *binaries), set())
        # No text has three lines in a row that a student must write.
        texts = "\n".join(re.sub(r"\s+", "", data.decode(errors="replace")) for path, data in files.items()
                          if students / path not in binaries and not path.endswith(".gch"))
        self.assertEqual([lines for lines in lines_to_write() if lines in texts], [])

    def test_the_installation_would_find_a_solution(self):
        planted = self.work / "planted"
        planted.mkdir()
        shutil.copy(BUILD / "libraft.a", planted)
        sources = Sources(ROOT)
        self.assertIn("libraft.a", "".join(secrets_in_binaries(sources, students_tree(sources, "guided"), planted)))

    def test_every_lab_builds_and_fails(self):
        folder = self.solved("2D")
        for lab in load_labs():
            with self.subTest(lab.folder):
                new = self.start(lab.stages[0], *(["--from", folder] if lab.stages[0] in lab.needs else []))
                self.raftlab(new, "test", self.first_test(new), "--seeds", "1", code=1, says="replay")

    def test_the_commands_of_all_lab_pages(self):
        """With one seed. Commands with another preset would build everything again."""
        for lab in load_labs():
            needs_raft = "raft" in lab.builds_on
            folder = self.start(lab.stages[-1], *(["--from", self.solved("2H")] if needs_raft else []))
            self.solve(folder, lab.stages[-1])
            pages = "".join((folder / f"given/handout/pages/{stage}.md").read_text() for stage in lab.stages)
            lines = [line.split("  #")[0].strip() for block in re.findall(r"(?s)```sh\n(.*?)```", pages) for line in block.splitlines()]
            script = [re.sub(r"(^\./lab test .*?)( --seeds \d+)?$", r"\1 --seeds 1", line) for line in lines if "LAB_PRESET" not in line]
            with self.subTest(lab.folder):
                self.run_in(folder, "bash", "-exc", "\n".join(dict.fromkeys(script)), says="100.0 of")

    def test_a_later_stage_brings_its_program_and_needs_a_raft(self):
        folder = self.solved("SB")
        self.raftlab(folder, "submit", says="They build")
        self.raftlab(folder, "next", code=2, says="raftlab next SC --from YOUR_FOLDER")
        self.raftlab(folder, "next", "--from", self.solved("2D"), says="The current stage is SC")
        self.solve(folder, "SC")
        self.raftlab(folder, "test", "--seeds", "1", says="SC: 100.0 of")

    def test_real_processes_count_words(self):
        folder = self.solved("MB")
        (folder / "words.txt").write_text("to be or not to be")
        self.assertRegex(self.raftlab(folder, "wordcount", "words.txt"), r"\b2 be\n")

    @unittest.skipIf(os.environ.get("LAB_NO_PRACTICE"), "the packages have no exercises")
    def test_students_have_the_exercises(self):
        said = self.run_in(self.solved("2A"), self.work / "students/usr/bin/raftlab", "practice")
        self.assertIn('id="exercises"', Path(said.splitlines()[-1].strip()).read_text())

    def test_the_tools_of_a_student(self):
        folder = self.solved("2D")
        run = ["Raft2A.ReElection", "--seed", "3"]
        hashes = set()
        for words in ([], ["--isolated"]):
            self.raftlab(folder, "test", *run, *words, "--json", self.work / "run.json")
            hashes.add(json.loads((self.work / "run.json").read_text())["runs"][0]["hash"])
        self.assertEqual(len(hashes), 1)
        self.raftlab(folder / "raft", "replay", *run, "--html", self.work / "run.html")
        self.assertIn("<html", (self.work / "run.html").read_text())
        self.raftlab(folder, "test", *run, "--coverage", says="raft/snapshot.cc:")
        self.run_in(folder / "raft", "raftlab", "replay", *run, "--gdb", typed="break Raft::GetState\nrun\nlist\nquit\n",
                    says="sim::MutexLock")
        self.raftlab(folder, "submit", "--out", self.work / "handin.zip", says="They build")
        for entry in json.loads((folder / "build/compile_commands.json").read_text())[:1]:
            self.run_in(folder, *entry["arguments"], "-fsyntax-only")

    def test_a_failure_is_explained_and_a_memory_error_is_found(self):
        folder = self.start("1A")
        first = self.first_test(folder)
        self.raftlab(folder, "explain", first, "--seed", "1", code=1, says=first)
        self.solve(folder, "1A")
        with open(folder / "kvserver/server.cc", "a") as source:
            source.write("static int Bad() { int* volatile p = new int; delete p; return *p; }\n")
        text = (folder / "kvserver/server.cc").read_text()
        # Quotes kvserver/server.cc: `Server::Get(`
        text = re.sub(r"(Server::Get\(.*\{\n)", r"\1  volatile int bad = Bad(); (void)bad;\n", text, count=1)
        (folder / "kvserver/server.cc").write_text("static int Bad();\n" + text)
        said = self.raftlab(folder, "--preset", "asan", "test", first, "--seeds", "1", code=1, says="heap-use-after-free")
        self.assertIn("kvserver/server.cc:", said)

    def test_own_tests_earn_no_points(self):
        folder = self.solved("2A")
        (folder / "tests/raft").mkdir(parents=True)
        (folder / "tests/raft/my_test.cc").write_text("".join(OWN_TEST % suite for suite in ("Mine", "M", "Raft2A", "MyRPC")))
        self.addCleanup(shutil.rmtree, folder / "tests")
        self.assertIn("M.Mine", self.raftlab(folder, "test", "--seeds", "1", says="2A: 100.0 of 100.0\n"))
        self.raftlab(folder, "replay", "MyRPC.Mine", "--seed", "1")

    def test_next_keeps_edits_and_the_folder_can_move(self):
        folder = self.start("2A")
        self.solve(folder, "2A")
        with open(folder / "raft/election.cc", "a") as source:
            source.write("// My note.\n")
        record = (folder / "raftlab.json").read_bytes()
        self.raftlab(folder / "raft", "next", says="raft/commit.cc")
        after = contents_of(folder)
        (folder / "raftlab.json").write_bytes(record)  # as after an interruption
        self.raftlab(folder, "next", says="The current stage is 2B")
        self.raftlab(folder, "next", "2B", says="None of your files")
        self.assertEqual(contents_of(folder / "raft"), {path[5:]: data for path, data in after.items() if path[:5] == "raft/"})
        folder = folder.rename(self.work / "moved; [to] $here")
        self.assertIn("// My note.", (folder / "raft/election.cc").read_text())
        self.run_in(folder, "./lab", "test", "2A", "--seeds", "1", says="2A: 100.0 of")

    def test_a_folder_of_an_earlier_release_goes_on(self):
        self.go_on_with("folder-3cfb6420", "0.7.8")
        self.go_on_with("folder-7d3ec6a7", "0.10.0")
        self.go_on_with("folder-229f2654", "0.11.0")
        self.go_on_with("folder-976fb4c4", "0.13.1")
        self.go_on_with("folder-fc0ba328", "0.15.0")
        self.go_on_with("folder-47b1ae58", "0.17.0")
        self.go_on_with("folder-772a2dc6", "0.20.0")
        self.go_on_with("folder-de837617", "0.21.0")
        self.go_on_with("folder-2ac824e0", "0.22.0")
        if version_of(ROOT) != "0.23.0":  # until the version is raised, there is nothing to upgrade
            self.go_on_with("folder-f45411af", "0.23.0")

    def test_the_last_failure_and_the_course_tests_of_an_earlier_release_run(self):
        for sample in ("course-fc0ba328", "course-47b1ae58", "course-772a2dc6", "course-de837617", "course-2ac824e0",
                       "course-f45411af"):
            with self.subTest(sample):
                self.run_course_tests(self.unpack(sample))

    def test_a_guided_folder_of_an_earlier_release_remembers_its_failed_test(self):
        reported = {  # as in each sample's .raftlab/last.json
            "failed-test-47b1ae58": ("Raft2A.ManyElections", 65.0),
            "failed-test-772a2dc6": ("Raft2A.VoteOutlastsHeartbeat", 65.0),
            "failed-test-de837617": ("Raft2A.VoteOutlastsHeartbeat", 65.0),
            "failed-test-2ac824e0": ("Raft2A.VoteOutlastsHeartbeat", 65.5),
            "failed-test-f45411af": ("Raft2A.VoteOutlastsHeartbeat", 65.5),
        }
        for sample, (test, points) in reported.items():
            with self.subTest(sample):
                self.repeat_failed_test(self.unpack(sample), test, points)

    def repeat_failed_test(self, folder, test, points):
        self.raftlab(folder, "upgrade")
        self.raftlab(folder, "status", says=f"{points} of 100.0 with 2 seeds")
        self.raftlab(folder, "replay", code=1, says=test)
        self.raftlab(folder, "test", "--failed", code=1, says="raft.one-leader")
        self.assertRegex(self.run_in_terminal(folder, "raftlab", "test", code=1), r"2A, step [2-9] of")

    def run_course_tests(self, old):
        folder = old / "folder"
        self.raftlab(folder, "upgrade")
        self.raftlab(folder, "replay", code=1, says="Kv1A.Versions")
        self.raftlab(folder, "test", "EmptyAtFirst", "--seeds", "1", says="1 passed")
        self.raftlab(old, "test", "FourServers", "--seeds", "1", "--course", "course", says="1 passed")

    def go_on_with(self, sample, version):
        folder = self.unpack(sample)
        before = contents_of(folder / "raft")
        self.run_in(folder, "./lab", "upgrade", says=f"it was for {version}")
        self.assertNotIn(version, (folder / ".devcontainer.json").read_text())
        self.assertNotIn("Paste this", self.raftlab(folder, "next", says="The current stage is 2F"))
        for name, text in before.items():
            self.assertLessEqual(set(text.splitlines()), set((folder / "raft" / name).read_bytes().splitlines()), name)
        self.run_in(folder, "./lab", "test", "2E", "--seeds", "1", says="2E: 100.0 of")

    def test_staff_releases_without_a_checkout(self):
        self.raftlab(self.work, "release", "2A", "--no-verify", "--out", "handout.tar.gz", says="wrote")
        self.raftlab(self.work, "grade", "--reference", "--stages", "1A", says="100")


def lines_to_write() -> set[str]:
    """Returns each three long lines in a row that a stage adds to the solution, unless they only declare fields."""
    rows = set()
    for lab in load_labs():
        for stage in lab.stages:
            given = re.sub(r"\s+", "", "".join(skeleton_of(lab, stage).values()))
            for text in solution_of(lab, stage).values():
                lines = [re.sub(r"\s+", "", line) for line in text.split("\n")]
                rows |= {"".join(three) for three in zip(lines, lines[1:], lines[2:])
                         if all(len(line) > 16 and line[0] not in "#/" and line not in given for line in three)
                         and re.search(r"\)[;{]", "".join(three))}
    return rows


if __name__ == "__main__":
    unittest.main()
