# Part of Raftlab, under the MIT License (see LICENSE).
"""library_test.py BUILD CLASS...: uses Raftlab as a library, as docs/library.md says, with the example's project."""

import base64
import gzip
import json
import os
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
import unittest
import unittest.mock
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT))
from handout.layout import matching  # noqa: E402
from selftest.counted import at_least  # noqa: E402

BUILD = Path(sys.argv[1]).resolve()
LABS = [manifest.parent.name for manifest in matching(ROOT, "*/lab.json")]
SEEDS = "200"

# The blocks of the manual's walk, by their language.
WALK = dict(re.findall(r"```(\w+)\n(.*?)```", (ROOT / "docs/library.md").read_text().split("\n## ")[1], re.DOTALL))

# A project with its own flags, and with targets that have the names of ours.
PARENT = """cmake_minimum_required(VERSION 3.25)
project(parent LANGUAGES CXX)
foreach(name sim viewer labrpc report test_harness)
  add_library(${name} INTERFACE)
endforeach()
add_subdirectory("%s" raftlab)
add_library(plain plain.cc)
add_executable(user user.cc)
target_link_libraries(user raftlab::sim raftlab::labrpc raftlab::labgob raftlab::linearizability raftlab::harness)
"""


class Project(unittest.TestCase):
    def setUp(self) -> None:
        self.work = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="library ")))
        self.example = shutil.copytree(ROOT / "examples/register", self.work / "register")

    def other_example(self) -> Path:
        return Path(shutil.copytree(ROOT / "examples/primary_backup", self.work / "primary_backup"))

    def type(self, *words: str | Path, code: int = 0) -> str:
        run = subprocess.run(words, cwd=self.work, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        self.assertEqual(run.returncode, code, f"{words}:\n{run.stdout[-4000:]}")
        return run.stdout

    def edit(self, source: Path, old: str, new: str) -> None:
        text = source.read_text()
        self.assertEqual(text.count(old), 1, f"{source.name} must have `{old}` once")
        source.write_text(text.replace(old, new))

    def configure(self, source: Path, *options: str) -> None:
        self.type("cmake", "-S", source, "-B", "build", "-G", "Ninja", *options)

    def build(self) -> None:
        self.type("cmake", "--build", "build", "-j", os.environ.get("CMAKE_BUILD_PARALLEL_LEVEL", "1"))

    def install_and_move(self) -> Path:
        self.type("cmake", "--install", BUILD, "--component", "raftlab_library", "--prefix", self.work / "first")
        return (self.work / "first").rename(self.work / "moved")

    def expect_bug(self, program: Path) -> str:
        """Finds the bug, and replays it by the report's own command. Returns the run's hash."""
        report = self.type(program, "--seeds", SEEDS, code=1)
        self.assertIn("register.one-copy", report)
        self.assertNotIn("./lab", report)
        command = re.findall(r"replay: +(.* --seed \d+)", report.replace("\\\n", ""))[0]
        words = shlex.split(command)
        self.assertNotEqual(words[-1], "1", "the first seed must pass, or the example does not need seeds")
        replayed = self.type(*words, "--html", "run.html", code=1)
        parts = re.findall(r'id="data">([^<]*)', (self.work / "run.html").read_text())[0].split()
        drawn = b"".join(gzip.decompress(base64.b64decode(part)) for part in parts)
        self.assertTrue(b"register.one-copy" in drawn, "the picture does not name the rule")
        hashes: list[str] = re.findall(r"hash ([0-9a-f]{16})", replayed)
        return hashes[0]

    def begin_walk(self, prefix: Path) -> list[str]:
        """Writes the walk's files, and types its first command, which configures. Returns the other commands."""
        (self.work / "CMakeLists.txt").write_text(WALK["cmake"])
        (self.work / "counter_test.cc").write_text(WALK["cpp"])
        configure, *others = WALK["sh"].splitlines()
        self.type("sh", "-c", configure.replace("$HOME/.local", shlex.quote(str(prefix))))
        return others

    def expect_report_of_walk(self, command: str) -> None:
        report = self.type("sh", "-c", command, code=1)
        quoted = [line.strip() for line in WALK["text"].splitlines() if line.strip() != "..."]
        self.assertGreater(len(quoted), 3)
        for line in quoted:
            self.assertIn(line, report)

    def expect_same_bug_and_mend_it(self) -> None:
        program = self.work / "build/register_tests"
        self.build()
        self.assertEqual(self.expect_bug(program), self.expect_bug(BUILD / "selftest/library/example_tests"))
        self.edit(self.example / "register.cc", "kReadsWriteBack = false", "kReadsWriteBack = true")
        self.build()
        self.type("ctest", "--test-dir", "build", "--no-tests=error")


class InTree(Project):
    def test_a_seed_finds_the_bug(self) -> None:
        self.expect_bug(BUILD / "selftest/library/example_tests")

    def test_the_walk_of_the_manual_finds_its_bug(self) -> None:
        """This build has compiled the walk's program already. The class Installed also types the build command."""
        _, run = self.begin_walk(self.install_and_move())
        shutil.copy(BUILD / "selftest/library/counter_tests", self.work / "build")
        self.expect_report_of_walk(run)

    def test_one_call_shows_the_variables(self) -> None:
        if not (BUILD / "tests/libraftlab_variables.so").exists():
            self.skipTest("this build has no libdw")
        program = BUILD / "selftest/library/example_tests"
        test = json.loads(self.type(program, "--list").splitlines()[0])["name"]
        changes = self.type(program, "--replay", test, "--seed", "1", "--var", "version")
        self.assertRegex(changes, r"on Offer #\d+ from n\d\n  copy_.version: 0 -> 1 ")

    def test_the_mended_example_passes(self) -> None:
        self.assertIn("PASSED  ] 1 test", self.type(BUILD / "selftest/library/mended_example_tests", "--seeds", SEEDS))


class SplitBrain(Project):
    PROGRAM = BUILD / "selftest/library/primary_backup_tests"

    def test_the_story_has_both_primaries_and_both_operations(self) -> None:
        story = self.type(self.PROGRAM, "--explain", "WithoutArbiter.SplitBrain", "--seed", "1", code=1)
        for event in (r"n0 is now primary alone", r"n1 is now primary alone", r"client 0.*Write\(2\)", r"client 1.*Read\(\).*1"):
            self.assertRegex(story, rf"(?m)^ . +\d+\.\d+ +{event}")

    def test_seeds_and_search_pass_with_the_arbiter(self) -> None:
        output = self.type(self.PROGRAM, "--gtest_filter=WithArbiter.*", "--seeds", "20")
        self.assertIn("PASSED  ] 3 tests", output)
        self.assertNotIn("warning", output)
        self.assertRegex(self.type(self.PROGRAM, "--search", "WithArbiter.*", "--deviations", "1", "--seconds", "600"),
                         r"^All [\d,]+ runs of 1 scenario with up to 1 deviation pass, with the timers of seed 1.\n$")


class ProbeCase(Project):
    """Runs the tests of probes.cc."""

    PROGRAM = BUILD / "selftest/library/probes"

    def probe(self, test: str, *flags: str, code: int) -> str:
        return " ".join(self.type(self.PROGRAM, f"--gtest_filter={test}", *flags, code=code).split())


class Probes(ProbeCase):
    def test_correct_code_passes_without_a_warning(self) -> None:
        output = self.probe("Passes.*:Outside.*", "--seeds", "11", "--races", "rule", code=0)
        self.assertIn("PASSED ] 6 tests", output)
        self.assertNotIn("race", output)

    def test_nothing_passes_in_silence(self) -> None:
        for test, cause in (("Expectation", r"assertion of the test failed at probes\.cc:\d+"),
                            ("NoSuchClient", "n7, which is not a client"), ("PollForFile", r"called poll\(\)"),
                            ("StaleReadAmongManyOpenWrites", r"Write\(2\) by client 0 returned Read\(\) by client 0 returned 1")):
            report = self.probe(f"Fails.{test}", code=1)
            self.assertRegex(report, cause)
            self.assertNotRegex(report, r"course|clerk|runner\.cc:\d+: Failure")

    def test_the_story_has_the_last_changes_of_the_answering_server(self) -> None:
        story = self.probe("Fails.OldMessage", code=1).split("further events")[1]
        self.assertRegex(story, r"n1 gets Set from n0: 42 saves: 42 .*n1 gets Set from n0: 41 saves: 41 "
                                r"\S+ n1 gets Get from client 0: 0 replies: 41")

    def test_no_report_speaks_of_raft(self) -> None:
        self.assertNotRegex(self.probe("Fails.*:Limits.LongRun", code=1), r"\b(elect|leader|terms?\b|majorit)")

    def test_help_is_no_error(self) -> None:
        self.assertRegex(self.type(self.PROGRAM, "--help"), r"(?s)--seeds N.*--stack-kib N")

    def test_limits_are_options(self) -> None:
        for test, flag, small, large in (("DeepStack", "--stack-kib", "256", "1024"), ("MuchMemory", "--memory-mib", "50", "900"),
                                         ("LongRun", "--virtual-seconds", "120", "300")):
            self.assertIn(f"{flag} {small}", self.probe(f"Limits.{test}", flag, small, code=1).replace("\\ ", ""))
            self.probe(f"Limits.{test}", flag, large, code=0)

    def test_a_race_names_both_fibers_and_their_lines(self) -> None:
        for test in ("Number", "Memcpy", "String", "Map", "DifferentLocks"):
            output = self.probe(f"Races.{test}", "--seeds", "11", code=0)
            self.assertEqual(output.count("data race"), 1, output)
            for fiber in ("one", "other"):
                self.assertRegex(output, rf'"{fiber}" (reads|writes), and holds [^"]*: \S*probes\.cc:\d+')

    def test_a_proven_finding_is_a_warning_or_a_rule_whose_command_replays_it(self) -> None:
        for test, rule, what in (("Races.Number", "race", "data race"),
                                 ("Memory.SmallBlock", "memory-error", "reads freed memory.*freed here"),
                                 ("Memory.LargeBlock", "memory-error", "reads freed memory"),
                                 ("Memory.LuckyValue", "memory-error", "reads freed memory"),
                                 ("Memory.AfterAnotherType", "memory-error", "reads freed memory"),
                                 ("Memory.LocalOfAnEndedFiber", "memory-error", "a function that has returned"),
                                 ("Memory.UninitialisedDelay", "memory-error", "an uninitialised value")):
            with self.subTest(test):
                self.assertRegex(self.probe(test, "--seeds", "3", code=0), f"warning: .*{what}")
                report = self.type(self.PROGRAM, f"--gtest_filter={test}", "--seeds", "3", "--races", "rule", code=1)
                command = shlex.split(re.findall(r"replay: +(.*)", report.replace("\\\n", ""))[0])
                for text in (report, self.type(*command, code=1)):
                    self.assertRegex(" ".join(text.split()), rf"{what}.*probes\.cc:\d+.*rule run\.no-{rule}")

    def test_defined_behaviour_violates_no_rule(self) -> None:
        self.assertIn("the other side sends", self.probe("Harmless.*", "--races", "rule", code=0))
        self.assertIn("rule or warning", self.probe("Harmless.*", "--races", "error", code=2))

    def test_a_search_finds_the_window_and_its_replay_fails_again(self) -> None:
        report = self.type(self.PROGRAM, "--search", "Fails.*", code=1)
        self.assertIn("a run with 1 deviation fails", report)
        self.assertRegex(" ".join(report.split()), r"deviation: a fiber of n0 stops .*probes\.cc:\d+")
        self.assertTrue((self.work / "search.html").is_file())
        command = shlex.split(re.findall(r"replay: +(.*)", report.replace("\\\n", ""))[0])
        self.assertIn("assertion of the test", self.type(*command, code=1))
        self.assertIn("has not happened", " ".join(self.type(*command[:-1], "0+stop,n0,lock@gone.cc:1,1", code=1).split()))
        self.probe("Fails.Window", code=1)


class RealFiles(ProbeCase):
    def test_each_way_to_read_gets_a_warning_with_its_path_and_line(self) -> None:
        output = self.probe("Files.EachWayToRead", "--seeds", "3", code=0)
        lines = enumerate((ROOT / "selftest/library/probes.cc").read_text().splitlines(), 1)
        reads = [(path, str(number)) for number, line in lines for path in re.findall(r'"(\w+\.db)"', line)]
        self.assertEqual(re.findall(r'real file "(\S+)" at \S*probes\.cc:(\d+)', output), list(at_least(10, reads)))
        self.assertIn("sim::SaveState", output)

    def test_the_warning_heads_the_report_of_a_crash(self) -> None:
        self.assertRegex(self.probe("Files.BeforeACrash", code=1), r'may be its cause: a server reads the real file "missing"')

    def test_logs_the_system_and_the_test_get_no_warning(self) -> None:
        self.assertNotIn("warning", self.probe("Files.NoStateOfAServer", code=0))

    def test_the_warning_changes_no_run_and_shows_in_each_replay(self) -> None:
        replay = (self.PROGRAM, "--replay", "Files.OnRequest", "--seed", "2")
        without = self.type(*replay).splitlines()
        *log, warning, verdict = self.type("env", "PROBE_READS=1", *replay).splitlines()
        self.assertEqual([*log, verdict], without)
        self.assertIn('warning: a server reads the real file "requested"', warning)
        self.assertIn(warning, self.type("env", "PROBE_READS=1", *replay, "--check-determinism"))


class Seeds(ProbeCase):
    def expect_count(self, count: str, *flags: str) -> None:
        self.assertIn(f" {count} [", self.probe("Fails.OddSeeds", "--count", *flags, code=1), flags)

    def test_each_spelling(self) -> None:
        self.expect_count("1 of 1 seeds fail: 1")
        for flags in (["--seeds", "6"], ["--seeds=6"], ["--seeds=6", "--jobs", "2"], ["--jobs=9", "--seeds", "1..6"]):
            self.expect_count("3 of 6 seeds fail: 1, 3, 5", *flags)
        for flags in (["--seeds", "5..8"], ["--seeds=5..8"]):
            self.expect_count("2 of 4 seeds fail: 5, 7", *flags)

    def test_flags_override_the_environment_and_that_overrides_the_default(self) -> None:
        self.expect_count("2 of 3 seeds fail: 1, 3", "--default-seeds", "3")
        self.enterContext(unittest.mock.patch.dict(os.environ, RAFTLAB_SEEDS="5..8"))
        self.expect_count("2 of 4 seeds fail: 5, 7", "--default-seeds", "3")
        self.expect_count("1 of 2 seeds fail: 1", "--seeds", "2")
        self.expect_count("1 of 1 seeds fail: 9", "--seed=9")
        os.environ["RAFTLAB_SEEDS"] = "many"
        self.assertIn("RAFTLAB_SEEDS many: the number of seeds is a whole number", self.probe("Fails.OddSeeds", code=2))

    def test_jobs_report_the_first_seed_that_fails(self) -> None:
        report = self.probe("Fails.OddSeeds", "--seeds", "2..9", "--jobs", "4", code=1)
        self.assertEqual(re.findall(r"OddSeeds, seed (\d+)", report), ["3"])

    def test_released_values_still_work(self) -> None:
        self.probe("Fails.OddSeeds", "--seed", "0", code=0)
        self.probe("Fails.OddSeeds", "--seeds", "100000000", code=1)

    def test_bad_values_get_the_sentences_of_the_tool(self) -> None:
        self.assertIn("write the smaller seed first", self.probe("Fails.OddSeeds", "--seeds", "8..5", code=2))
        self.assertIn("the number of jobs is at least 1", self.probe("Fails.OddSeeds", "--jobs=0", code=2))


class WrongHandlers(Project):
    def test_each_mistake_gets_one_error_with_the_right_form(self) -> None:
        source = ROOT / "selftest/library/wrong_handlers.cc"
        said = self.type(os.environ["CXX"], "-std=c++20", "-fsyntax-only", "-DWRONG_HANDLERS", f"-I{ROOT}", source, code=1)
        errors = [line for line in said.splitlines() if " error: " in line]
        forms = re.findall(r"; +// (.*)", source.read_text())
        self.assertEqual(len(errors), len(forms), said)
        for form in at_least(4, set(forms)):
            self.assertEqual(sum(f"`{form}" in error for error in errors), forms.count(form), said)


def path_in(folder: Path) -> str:
    """A pattern for a path that begins with the folder, also after an option such as -I. lib/raftlab/ is not in /raftlab."""
    return rf"(?<![\w./}}-])(-\w+)?{re.escape(str(folder))}/"


class Configures(Project):
    def test_the_installed_package_is_complete_and_can_be_moved(self) -> None:
        prefix = self.install_and_move()
        for file in at_least(2, (prefix / "lib/cmake/raftlab").iterdir()):
            for folder in (ROOT, BUILD, self.work):
                self.assertNotRegex(file.read_text(), path_in(folder), file)
        headers = prefix / "include/raftlab"
        for header in at_least(1, (headers / "tests/cluster").glob("*.h")):
            self.assertNotIn("raft/", header.read_text(), header)
        for header in at_least(20, headers.rglob("*.h")):
            for name in re.findall(r'^#include "(?!absl/)(.*)"', header.read_text(), re.MULTILINE):
                self.assertTrue((headers / name).is_file(), f"{header} includes {name}, which is not installed")
        self.configure(self.example, f"-DCMAKE_PREFIX_PATH={prefix}")
        rules = (self.work / "build/build.ninja").read_text()
        self.assertNotRegex(rules, path_in(ROOT))
        for archive in at_least(3, (prefix / "lib/raftlab").glob("*.a")):
            self.assertTrue(f"/{archive.name}" in rules, f"the example does not link {archive.name}")

    def test_a_parent_project_keeps_its_settings_and_gets_no_lab(self) -> None:
        (self.work / "CMakeLists.txt").write_text(PARENT % ROOT)
        for name in ("plain.cc", "user.cc"):
            (self.work / name).touch()
        self.configure(self.work, "-DCMAKE_EXPORT_COMPILE_COMMANDS=ON")
        cache = (self.work / "build/CMakeCache.txt").read_text()
        self.assertIn("CMAKE_BUILD_TYPE:STRING=\n", cache)
        self.assertNotRegex(cache, r"(?m)^(CMAKE_UNITY_BUILD|LAB_|SECCOMP|CLI11|pugixml|OPENSSL|ICU_|yaml|PKG_CONFIG)")
        entries = json.loads((self.work / "build/compile_commands.json").read_text())
        commands = {Path(entry["file"]).name: entry["command"] for entry in entries}
        self.assertNotRegex(commands["plain.cc"], r" -(std|D|I|isystem|W|O|f)")
        self.assertIn(" -fsanitize=thread", commands["user.cc"])
        self.assertNotRegex(commands["user.cc"], r" -(W(?!no-tsan)|O|DNDEBUG|DLAB_)")
        self.assertEqual(re.findall(r" -g\S*", commands["user.cc"]), [" -gdwarf-4", " -g1"], "only line tables")
        for option in ("-fsanitize=thread", " -g1"):
            self.assertEqual([name for name, command in commands.items() if option in command], ["user.cc"])
        targets = self.type("ninja", "-C", "build", "-t", "targets", "all")
        self.assertNotRegex(targets, rf"(?m)^raftlab/({'|'.join(LABS)}|runner|grading|selftest)/")
        self.type("cmake", "--install", "build", "--prefix", "installed")
        self.assertFalse((self.work / "installed").exists())


class Installed(Project):
    def test_find_package(self) -> None:
        self.configure(self.example, f"-DCMAKE_PREFIX_PATH={self.install_and_move()}", "-DCMAKE_BUILD_TYPE=Debug")
        self.expect_same_bug_and_mend_it()
        self.edit(self.example / "register.cc", "sim::ShowVariables(new Server(image));", "std::abort();")
        self.build()
        self.assertRegex(self.type("build/register_tests", code=1), r"/register\.cc:\d+\s+raftlab_program")

    def test_the_walk_of_the_manual(self) -> None:
        build, run = self.begin_walk(self.install_and_move())
        self.type("sh", "-c", build)
        self.expect_report_of_walk(run)
        self.assertIn("Counting.AddsOnce, seed 6", self.type("ctest", "--test-dir", "build", "--output-on-failure", code=8))
        self.edit(self.work / "counter_test.cc", "// if (", "if (")
        self.type("sh", "-c", f"{build} && {run}")

    def test_address_sanitizer(self) -> None:
        example = self.other_example()
        self.configure(example, f"-DCMAKE_PREFIX_PATH={self.install_and_move()}", "-DCMAKE_CXX_FLAGS=-fsanitize=address -g1")
        self.build()
        self.type("ctest", "--test-dir", "build", "--no-tests=error")
        self.edit(example / "primary_backup.cc", "sim::ShowVariables(new Replica(image));", "delete new Replica(image);")
        self.build()
        self.assertIn("heap-use-after-free", self.type("build/primary_backup_tests", code=1))


class Fetched(Project):
    def test_fetch_content(self) -> None:
        """Fetches the last commit."""
        self.configure(self.example, f"-DRAFTLAB_URL={ROOT.as_uri()}")
        self.expect_same_bug_and_mend_it()
        # The other example takes the place of the first one, so that the libraries are compiled once.
        shutil.copytree(self.other_example(), self.example, dirs_exist_ok=True, copy_function=shutil.copy)
        self.build()
        self.type("ctest", "--test-dir", "build", "--no-tests=error", "-R", "split_brain")


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1] + sys.argv[2:])
