# Part of Raftlab, under the MIT License (see LICENSE).
"""A student's folder, with only the students' part installed. packages_test.py has the commands that compile much."""

import json
import re
import shutil
import subprocess
import unittest
from pathlib import Path

import course_in_folder
import evidence
import lab_of_course_in_folder
from installed import BUILD, contents_of

from handout.files import write_files
from handout.labs import ROOT, load_labs
from handout.layout import place_of
from selftest.package.installation import install_package
from tools.install.package.sources import Sources


class FolderTest(course_in_folder.CourseInFolder, evidence.EvidenceInFolder,
                 lab_of_course_in_folder.LabOfCourseInFolder):
    @classmethod
    def install(cls, prefix: Path) -> None:
        install_package(BUILD, prefix)

    def test_a_small_folder_gives_the_run_of_the_checkout(self):
        folder = self.start("1A")
        self.solve(folder, "1A")
        # An active conda environment has an Abseil of its own, which does not fit the system's compiler.
        conda = self.work / "conda"
        write_files(conda, {"conda-meta/history": "", "bin/tool": "",
                            "lib/cmake/absl/abslConfig.cmake": "message(FATAL_ERROR conda)"})
        self.run_in(folder / "kvserver", "env", f"PATH={conda}/bin:{self.environment['PATH']}",
                    "raftlab", "test", "--seeds", "1", "--json", "../../runs.json", says="1A: 100.0 of")
        self.assertLessEqual(len(contents_of(folder)), 25)
        if not list(BUILD.glob("CMakeFiles/*/*.pch")):  # only g++ has the package's precompiled header
            self.assertEqual(list((folder / "build/release").rglob("*.gch")), [])
        self.assertNotIn("1B", self.run_in(folder, "./lab", "list", says="1A"))
        subprocess.run([BUILD / "runner/raftlab", "test", "1A", "--seeds", "1", "--json", self.work / "ours.json"],
                       check=True, stdout=subprocess.DEVNULL, env=self.environment)
        runs, ours = ({run["test"]: run["hash"] for run in json.loads((self.work / name).read_text())["runs"]}
                      for name in ("runs.json", "ours.json"))
        self.assertTrue(runs and runs.items() <= ours.items())

    def test_no_text_names_the_checkout(self):
        found = subprocess.run(["grep", "-rIlF", "-e", f"{BUILD}", "-e", f"{ROOT}/CMakeLists.txt", self.prefix],
                               capture_output=True, text=True, check=False)
        self.assertEqual(found.stdout, "")

    def test_a_tree_without_git_installs_the_same_sources(self):
        tree, paths = self.work / "download", Sources(ROOT).paths
        for path in (place_of(ROOT, name).relative_to(ROOT) for name in paths):
            (tree / path).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(ROOT / path, tree / path, follow_symlinks=False)
        self.assertEqual(set(Sources(tree).paths), set(paths))

    def test_submit_packs_a_lab_whose_given_files_the_package_has_compiled(self):
        folder = self.start("2A")
        self.solve(folder, "2A")
        self.raftlab(folder, "submit", "--no-tests", "--out", self.work / "ready.zip", says="They build")
        self.assertIn(b"raft/raft.cc", (self.work / "ready.zip").read_bytes())

    def test_start_overwrites_nothing(self):
        folder = self.start("2A")
        before = contents_of(folder)
        self.raftlab(self.work, "start", "2A", folder, code=2, says="raftlab next")
        (folder / "raftlab.json").unlink()
        self.raftlab(self.work, "start", "2A", folder)  # as after an interruption
        self.assertEqual(contents_of(folder), before)
        (folder / "raftlab.json").unlink()
        (folder / "raft/raft.cc").write_text("// Mine.\n")
        self.raftlab(self.work, "start", "2A", folder, code=2, says="does not overwrite")
        self.assertEqual((folder / "raft/raft.cc").read_text(), "// Mine.\n")

    def test_a_link_of_the_student_stays(self):
        folder = self.start("1A")
        (folder / "build").unlink()
        (folder / "build").symlink_to(self.work)
        self.raftlab(folder, "status")
        self.assertEqual((folder / "build").readlink(), self.work)

    def test_a_service_needs_a_raft(self):
        self.raftlab(self.work, "start", "3A", "service", code=2, says="raftlab start 3A service --from YOUR_FOLDER")
        self.assertFalse((self.work / "service").exists())
        self.solve(self.work / "solution-2D", "2D")
        folder = self.start("3A", "--from", "solution-2D")
        self.assertEqual(contents_of(folder / "raft"), contents_of(self.work / "solution-2D/raft"))
        self.assertEqual(json.loads((folder / "raftlab.json").read_text())["labs"], {"raft": "2D", "kvraft": "3A"})

    def test_a_published_solution_gets_the_same_skeleton_as_a_copy_by_hand(self):
        self.solve(self.work / "solution-2A", "2A")
        by_hand = self.start("2A")
        self.solve(by_hand, "2A")
        self.assertNotIn("compiling", self.raftlab(by_hand, "next"))
        folder = self.start("2B", "--from", "solution-2A")
        # Quotes raft: `AdvanceCommitIndex`, `RunElectionTimer`
        self.assertIn("AdvanceCommitIndex", (folder / "raft/commit.cc").read_text())
        self.assertEqual(contents_of(folder / "raft"), contents_of(by_hand / "raft"))

    def test_the_students_package_has_no_solution_to_show(self):
        self.raftlab(self.start("2A"), "solution", code=2, says="this installation has no solutions")
        self.raftlab(self.work, "start", "2B", "ours", "--our-solutions", code=2, says="has no solutions")
        self.assertFalse((self.work / "ours").exists())

    def test_from_keeps_subfolders_and_names_what_it_leaves(self):
        first = self.start("2A")
        mine = {"raft/util/quorum.hh": "int Quorum();\n", "raft/util/quorum.cxx": "int Quorum() { return 2; }\n",
                "tests/raft/fixture.h": "// For my tests.\n", "tests/top.play": "elect n0\n", "tests/raft/inner.play": "",
                "raft/util/debug.h": '#include "../../common/table.def"\n', "common/table.def": "// Mine.\n"}
        write_files(first, mine | {"raft/notes.md": "Mine.\n", "raft/README.md": (ROOT / "raft/README.md").read_text()})
        said = self.raftlab(self.work, "start", "2A", "rescued", "--from", first)
        self.assertEqual({path: (self.work / "rescued" / path).read_text() for path in mine}, mine)
        self.assertIn("were not copied: notes.md.", said)

    def test_next_finds_code_in_a_subfolder_and_ignores_a_broken_experiment(self):
        folder = self.start("1A")
        (folder / "kvserver/src").mkdir()
        (folder / "kvserver/clerk.cc").rename(folder / "kvserver/src/clerk.cc")
        (folder / "kvserver/try.cc").write_text("int main() { not ready\n")
        self.assertNotIn("Paste this", self.raftlab(folder, "next", says="The current stage is 1B"))
        self.assertFalse((folder / "kvserver/clerk.cc").exists())

    def test_next_names_the_core_before_it_adds_an_elective(self):
        folder = self.start("2D")
        said = self.raftlab(folder, "next", says="The current stage is 2E")
        self.assertTrue(said.startswith("The next stage, 2E, is an elective. `raftlab next 3A` follows the core."), said)
        self.assertNotIn("elective", self.raftlab(self.start("2C"), "next", "2C"))

    def test_git_for_windows_leaves_the_scripts_alone(self):
        git = ["git", "-c", "user.name=a", "-c", "user.email=a@example.edu", "-c", "core.autocrlf=true"]
        tree = self.work / "part of the clone"
        write_files(tree, {path: (ROOT / path).read_text() for path in ("lab", ".gitattributes", "CMakeLists.txt")})
        (tree / "lab").chmod(0o755)
        for place in (self.start("2A"), tree):
            for words in (["init", "-q"], ["add", "-A"], ["commit", "-qm", "work"], ["clone", "-q", ".", f"{place} copy"]):
                self.run_in(place, *git, *words)
            self.run_in(Path(f"{place} copy"), "./lab", "--version", says="Raftlab ")

    def test_a_page_without_its_renderer_names_the_packages_and_its_markdown(self):
        folder = self.start("2A")
        for module in ("markdown_it", "pygments"):
            write_files(self.work, {f"{module}/{module}.py": "raise ImportError"})
            said = self.run_in(folder, "env", f"PYTHONPATH={self.work}/{module}", self.prefix / "bin/raftlab", "read",
                               code=3, says="python3-markdown-it and python3-pygments")
            self.assertIn("handout/pages/2A.md as text", said)

    def test_an_upgraded_folder_finds_a_moved_archive(self):
        folder, home = self.start("2A"), self.work / "Bo's home"
        lines = (folder / "lab").read_text().splitlines(keepends=True)
        (folder / "lab").write_text("".join(line for line in lines if "moved" not in line))
        self.raftlab(folder, "upgrade")
        write_files(home, {"my-labs/lab": (folder / "lab").read_text(), "elsewhere/libexec/raftlab/first_use.sh": "",
                           "elsewhere/bin/raftlab": 'echo "it runs $1"'})
        (home / "elsewhere/bin/raftlab").chmod(0o755)
        said = self.run_in(home, "env", f"HOME={home}", "PATH=/usr/bin:/bin", "sh", "my-labs/lab", "test", code=3)
        self.run_in(home, "sh", "-c", said.partition("Type this here: ")[2], says="it runs upgrade")

    def test_another_version_says_so(self):
        folder = self.start("2A")
        record = json.loads((folder / "raftlab.json").read_text())
        for change in ({"version": "99.0.0"}, {"version": "99.0.0", "schema": "raftlab-folder-2"}):
            (folder / "raftlab.json").write_text(json.dumps(record | change))
            before = contents_of(folder)
            for command in ("test", "next", "upgrade"):
                self.raftlab(folder, command, code=2, says="made for Raftlab 99.0.0")
            self.assertEqual(contents_of(folder), before)
        (folder / "raftlab.json").write_text("\ufeff" + json.dumps(record | {"version": "0.1.0"}))
        (folder / ".devcontainer.json").write_bytes(
            b'// Mine.\r\n{"postStartCommand": "raftlab build", "image": "example.edu/raftlab:0.1.0"}\r\n')
        self.raftlab(folder, "test", code=2, says="raftlab upgrade")
        self.raftlab(folder, "upgrade", says="it was for 0.1.0")
        self.assertEqual((folder / ".devcontainer.json").read_bytes().decode(),
                         '// Mine.\r\n{"postStartCommand": "raftlab build || true", '
                         f'"image": "example.edu/raftlab:{record["version"]}"}}\r\n')
        self.assertEqual(json.loads((folder / "raftlab.json").read_text()), record)
        (folder / "raftlab.json").write_text("<<<<<<< HEAD")
        self.raftlab(folder, "test", code=2, says="is damaged")

    def test_a_course_gives_the_order_and_the_skeleton(self):
        course = {"schema": "raftlab-course-1", "name": "Ours", "skeleton": "bare", "folder": "", "points": [],
                  "dropped": [], "stages": [{"name": "2A", "share": 100, "percent": 100, "hidden_points": 0}]}
        (self.work / "course.json").write_text(json.dumps(course))
        self.raftlab(self.work, "start", "1A", "other", "--course", "course.json", code=2, says="its stages are 2A")
        folder = self.start("2A", "--course", "course.json")
        self.assertNotIn("RunElectionTimer", (folder / "raft/raft.h").read_text())
        self.assertNotIn("RunElectionTimer", (folder / "given/handout/pages/2A.md").read_text())
        self.raftlab(folder, "next", code=2, says="--course NEW_FILE")
        course["stages"].append(course["stages"][0] | {"name": "PA"})
        (self.work / "course.json").write_text(json.dumps(course))
        self.raftlab(folder, "next", "--course", "../course.json", says="The current stage is PA")
        self.raftlab(folder, "solution", code=2, says="follows a course")
        course["stages"] += [course["stages"][0] | {"name": name} for name in ("PB", "MA")]
        (self.work / "course.json").write_text(json.dumps(course))
        self.raftlab(folder, "next", "MA", "--course", "../course.json", says="passes over your course's PB")

    def test_a_stage_that_the_folder_lacks_is_named(self):
        folder = self.start("2A")
        for command, missing, first in [("test 3", "lab 3", "3A"), ("test 2A lab3", "lab 3", "3A"), ("test PA", "stage PA", "PA"),
                                        ("list pa", "stage PA", "PA"), ("test 2B", "stage 2B", "2B"), ("submit 3A", "stage 3A", "3A"),
                                        ("replay Raft2B.Backup --seed 1", "stage 2B", "2B")]:
            self.raftlab(folder, *command.split(), code=2, says=f"no {missing}; its current stage is 2A. `raftlab next {first}`")

    def test_the_help_names_both_commands(self):
        text = self.raftlab(self.work, "--help", says="in your folder, ./lab also works")
        self.assertEqual(text.count("./lab"), 1)

    def test_the_files_in_the_commands_of_lab_m_exist(self):
        folder = self.start("MA")
        for stage in ("MA", "MB"):
            blocks = re.findall(r"```sh\n(.*?)```", (folder / f"given/handout/pages/{stage}.md").read_text(), re.DOTALL)
            patterns = re.findall(r"(?<= )\w+/\S+", "".join(blocks))
            self.assertTrue(patterns)
            self.assertEqual([pattern for pattern in patterns if not list(folder.glob(pattern))], [])

    def test_wrong_places_and_commands(self):
        self.raftlab(self.work, "test", code=2, says="raftlab start")
        self.raftlab(self.work, "test", "--help", says="--seeds")
        self.raftlab(self.work, "grade", "class", code=2, says="raftlab-staff")
        self.raftlab(self.work, "practice", "2A", "--out", "pages", code=2, says="raftlab-staff")
        folder = self.start("2A")
        self.raftlab(folder, "wordcount", "README.md", code=2, says="comes with stage MA")
        self.assertNotIn("wordcount", self.raftlab(folder, "--help", says="replay"))
        self.raftlab(self.work, "--help", says="wordcount")
        self.raftlab(self.work, "tset", code=2, says="the nearest is test")
        self.raftlab(self.work, "start", "9Z", "new", code=2, says="no stage is called 9Z")
        listing = self.raftlab(self.work, "start")
        self.assertEqual([stage for lab in load_labs() for stage in lab.stages if f"  {stage}  " not in listing], [])


if __name__ == "__main__":
    unittest.main()
