# Part of Raftlab, under the MIT License (see LICENSE).
"""A student's folder from this clone, and the commands of the daily loop."""

import contextlib
import json
import os
import pty
import re
import signal
import subprocess
import unittest
from pathlib import Path

from installed import InstalledCase, contents_of

from handout.files import write_files
from handout.labs import ROOT
from selftest.package.installation import prepare_clone
from selftest.shortcuts.next_step_test import STEPS, versions_of


class LearnerTest(InstalledCase):
    @classmethod
    def install(cls, prefix: Path) -> None:
        prefix.mkdir()  # a clone needs no installation
        prepare_clone()

    def setUp(self):
        self.environment["LAB_NO_INSTALL"] = "1"
        self.folder = self.work / f"my {self._testMethodName}"
        self.run_in(self.work, ROOT / "lab", "start", "1A", self.folder, says="./lab watch")

    def lab(self, *words, **expected):
        return self.run_in(self.folder, "./lab", *words, **expected)

    def test_upgrade_adds_an_editor_task_that_locates_a_compile_error(self):
        tasks = self.folder / ".vscode/tasks.json"
        tasks.write_text("my own tasks")
        self.lab("upgrade")
        self.assertEqual(tasks.read_text(), "my own tasks")
        tasks.unlink()
        self.lab("upgrade")
        task = json.loads(tasks.read_text())["tasks"][0]
        (self.folder / "kvserver/server.cc").write_text("\nint broken = unknown;\n")
        screen = self.run_in_terminal(self.folder, task["command"], *task["args"], code=3)
        pattern = task["problemMatcher"]["pattern"]
        matches = filter(None, (re.match(pattern["regexp"], line) for line in screen.splitlines()))
        self.assertEqual({(self.folder / found[pattern["file"]], found[pattern["line"]]) for found in matches},
                         {(self.folder / "kvserver/server.cc", "2")})

    def test_from_the_skeleton_to_the_next_stage(self):
        self.assertRegex(self.run_in_terminal(self.folder, "./lab", "test", code=1),
                         r"(?s)1A, step 1 of.*add a table.*Next: write step 1")
        self.assertEqual(list((self.folder / "build/release").rglob("*.gch")), [], "the clone has that header")
        self.lab("status", says="at step 1 of")
        self.lab("test", "--seeds", "1", code=1, says="1A: 0.0 of 100.0")
        self.lab("replay", code=1, says="seed 1")
        self.lab("explain", code=1, says="Kv1A.")
        self.assertRegex(self.lab("status"), r"1A .* 0\.0")

        with subprocess.Popen(["./lab", "watch", "--seeds", "1"], cwd=self.folder, env=self.environment, text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT) as watch:
            def next_round():
                return "".join(iter(lambda: (watch.stdout.readline() or "Waiting").partition("Waiting")[0], ""))
            try:
                self.assertIn("still fails", next_round())
                self.solve(self.folder, "1A")
                self.assertRegex(next_round(), r"(?s)passes now.*1A: 100\.0.*\./lab next")
            finally:
                watch.send_signal(signal.SIGINT)

        server = self.folder / "kvserver/server.cc"
        server.write_text("#include <cstdio>\n" + re.sub(r"(Server::Get\(.*\{)", r'\1 printf("a Get\\n");', server.read_text()))
        self.lab("status", says="changed")
        self.assertRegex(self.lab("replay", "Kv1A.PutAndGet", "--seed", "1", "--node", "0"), r"\d\.\d{3}s n0 +INFO +a Get")
        self.assertNotIn("a Get", self.lab("replay", "Kv1A.PutAndGet", "--seed", "1", "--node", "1"))

        (self.folder / "tests/kvserver").mkdir(parents=True, exist_ok=True)
        (self.folder / "tests/kvserver/plain_test.cc").write_text('#include "gtest/gtest.h"\nTEST(Mine, Fails) { EXPECT_EQ(1, 2); }\n')
        self.lab("test", "--seeds", "1", code=1, says="Mine.Fails")
        self.assertNotIn("Kv1A", self.lab("test", "--failed", "--fail-fast", code=1, says="Mine.Fails"))

    def test_each_step_shows_its_task_on_arrival(self):
        """1A begins with stubs, and 1B has none."""
        for stage, following in (("1A", "`./lab next` adds 1B"), ("1B", "`./lab next 2A` adds 2A")):
            for number, (step, files) in enumerate(zip(STEPS[stage], versions_of(stage)[1:]), 1):
                task = " ".join(step["text"][0].split()[:8])
                screen = self.run_in_terminal(self.folder, "./lab", "test", code=1)
                self.assertIn(task, " ".join(screen.split()))
                self.assertRegex(screen, rf"Next: write step {number}, .* Hints: \./lab hint\n$")
                self.assertIn(task, " ".join(self.lab("hint", says=f"`./lab solution {stage} {number}`").split()))
                write_files(self.folder, files)
            screen = self.run_in_terminal(self.folder, "./lab", "test")
            self.assertRegex(screen, rf"Congratulations on stage {stage}!\n.*questions.*\nNext: {following}")
            self.assertNotRegex(screen, "submit|hidden|grader|confidence")
            self.lab("next")

    def test_a_student_keeps_their_place(self):
        """The first test comes after step 1, and a later edit breaks that step."""
        write_files(self.folder, versions_of("1A")[1])
        screen = self.run_in_terminal(self.folder, "./lab", "test", code=1)
        self.assertRegex(screen, r"Well done: step 1 .*\n1A, step 2 of 2 \(versions\): your task")
        self.assertNotIn("fails with seed", screen)
        server = self.folder / "kvserver/server.cc"
        server.write_text(re.sub(r"(Server::Get\(.*\{\n.*\n)", r"\1  if (!args.key.empty()) return {};\n", server.read_text()))
        screen = self.run_in_terminal(self.folder, "./lab", "test", code=1)
        self.assertRegex(screen, r"step 2 of 2 .*: step 1 passed before.*\nChanged since then: Server::Get\(\)\.\n")
        for command in ("status", "hint"):
            self.lab(command, says="step 2 of 2")

    def test_hint_gives_no_other_step_away(self):
        first, second = "a C string ends", "`ManyClients`"
        hints = " ".join(self.lab("hint", says='Explained in "The service"').split())
        self.assertEqual((first in hints, second in hints), (True, False))
        for number, shown in ((2, (False, True)), (3, (True, True))):
            rung = {"stage": "1A", "number": number, "steps": 2, "title": STEPS["1A"][1]["title"]}
            last = {"failed": [], "reported": {"test": "", "strategy": ""}, "stages": [], "rungs": [{"rung": rung, "code": ""}]}
            (self.folder / ".raftlab/last.json").write_text(json.dumps(last))
            hints = " ".join(self.lab("hint").split())
            self.assertEqual((first in hints, second in hints), shown)

    def test_git_diff_after_next_has_the_new_file_and_no_digests(self):
        for words in (["init"], ["add", "."], ["-c", "user.name=A", "-c", "user.email=a@example.org", "commit", "-m", "1A"]):
            self.run_in(self.folder, "git", *words)
        self.lab("next", "1C")
        added = self.run_in(self.folder, "git", "diff", "HEAD", says="+++ b/kvserver/lock.cc")
        self.assertNotRegex(added, r'(?m)^[-+] +"')
        self.assertEqual(self.run_in(self.folder, "git", "diff", "--cached", "--diff-filter=M"), "")
        self.run_in(self.folder, "git", "stash", "create")

    def test_a_stage_is_not_done_while_an_earlier_one_fails(self):
        self.lab("next")
        self.solve(self.folder, "1B")
        server = self.folder / "kvserver/server.cc"
        # Only a test of 1A has keys that differ behind a zero byte.
        # Quotes kvserver/server.cc: `find(args.key)`
        server.write_text(server.read_text().replace("find(args.key)", "find(args.key.c_str())"))
        for screen in (self.run_in_terminal(self.folder, "./lab", "test", code=1), self.lab("test", code=1)):
            self.assertRegex(screen, r"(?s)1B: 100\.0.*only if 1A still passes.*Next: run \./lab test 1A\n$")
            self.assertNotIn("Congratulations", screen)
        self.lab("test", "1A", "--failed", code=1, says="Kv1A.PutAndGet")

        self.solve(self.folder, "1B")
        freed = "  if (args.key.find('\\0') != std::string::npos) { volatile int* c = new int; delete c; *c = 1; }\n"
        # Quotes kvserver/server.cc: `  entries_[args.key] = {`
        server.write_text(server.read_text().replace("  entries_[args.key] = {", freed + "  entries_[args.key] = {"))
        self.lab("test", code=1, says="only if 1A still passes")

    def test_the_core_goes_on_after_an_elective_lab(self):
        for stage, advice in (("MA", "`./lab next` adds MB"), ("MB", "`./lab next 2A`"), ("2D", "`./lab next 3A`")):
            folder = self.work / f"after {stage}"
            self.run_in(self.work, ROOT / "lab", "start", stage, folder)
            script = ("from pathlib import Path; from tools.install.folder import electives, record; "
                      f"print(electives.advice_after(record.read_record(Path('{folder}'))))")
            self.run_in(ROOT, "python3", "-Bc", script, says=advice)

    def test_hint_needs_no_build_and_shows_only_what_the_folder_has(self):
        self.lab("hint", says="Hints for 1A")
        self.lab("hint", "1B", code=2, says="no stage 1B")
        self.assertFalse((self.folder / "build/release").exists())
        bare = self.work / "bare"
        self.run_in(self.work, ROOT / "lab", "start", "2A", bare, "--skeleton", "bare")
        self.assertNotIn("your task", self.run_in(bare, "./lab", "hint", says="has no hints"))

    def test_an_upgrade_may_renumber_the_steps(self):
        rung = {"stage": "1A", "number": 5, "steps": 7, "title": STEPS["1A"][1]["title"]}
        last = {"failed": [], "reported": {"test": "", "strategy": ""}, "stages": [], "rungs": [{"rung": rung, "code": ""}]}
        (self.folder / ".raftlab/last.json").write_text(json.dumps(last))
        for command in ("status", "hint", "solution"):
            self.lab(command, says="step 2 of 2")

    def test_watch_has_keys_for_the_hints_and_the_report(self):
        child, terminal = pty.fork()
        if child == 0:
            os.chdir(self.folder)
            os.execve("./lab", ["./lab", "watch"], self.environment)

        def answer_to(key):
            os.write(terminal, key)
            said = b""
            while b"Ctrl-C to stop" not in said:
                said += os.read(terminal, 4096)
            return said.decode()
        try:
            self.assertRegex(answer_to(b""), r"(?s)While the first build runs.*your task.*configuring.*h for the hints")
            self.assertIn("Hints for 1A", answer_to(b"h"))
            self.assertIn("Mistake 1 of 1", answer_to(b"r"))
        finally:
            os.kill(child, signal.SIGINT)
            os.waitpid(child, 0)
            os.close(terminal)

    def test_a_rule_of_a_later_step_is_not_offered_as_the_cause(self):
        folder = self.work / "before atomic writes"
        self.run_in(self.work, ROOT / "lab", "start", "MB", folder)
        write_files(folder, versions_of("MB")[2])
        (folder / ".raftlab/arrival-MB").write_text("3 earlier-code\n")
        screen = self.run_in_terminal(folder, "./lab", "test", code=1)
        self.assertRegex(screen, r"step 3 of 4 .* fails with seed(?s:.*)mapreduce/coordinator\.cc:\d+")
        self.assertNotRegex(screen, "made the final file|other mistake")

    def test_the_debugger_stops_at_the_line_of_a_broken_rule(self):
        self.solve(self.folder, "1A")
        server = self.folder / "kvserver/server.cc"
        server.write_text(re.sub(r"(Server::Get\(.*\{\n.*\n)", r"\1  return {};\n", server.read_text()))
        output = self.lab("replay", "Kv1A.PutAndGet", "--seed", "1", "--gdb", typed="run\nbt\nquit\n")
        self.assertRegex(output, r"framework and libraries: \d+ folded")
        self.assertNotRegex(output, "boost::|No such file|Pass to program")
        self.assertRegex(output, r"violates the rule:\n#\d+ .*kvserver::\w+::Get[^#]*kvserver/\w+\.cc:\d+")

    def test_only_a_terminal_gets_the_first_build_in_the_background(self):
        self.assertFalse((self.folder / "build/release").exists())
        folder = self.work / "at a terminal"
        said = self.run_in_terminal(self.work, ROOT / "lab", "start", "1B", folder)
        builder = int(re.search(r"in the background, at low priority \(`kill -- -(\d+)`", said)[1])
        while os.getpriority(os.PRIO_PROCESS, builder) != 19:
            os.sched_yield()
        # Other checks keep the machine busy, so that build would starve while it holds the lock.
        try:
            os.setpriority(os.PRIO_PGRP, builder, 0)
        except PermissionError:
            os.killpg(builder, signal.SIGTERM)
        self.solve(folder, "1B")
        self.assertIn("Next: `./lab next 2A` adds 2A",
                      self.run_in(folder, "./lab", "test", "--seeds", "1", says="1B: 100.0 of"))
        with contextlib.suppress(ProcessLookupError):
            os.killpg(builder, signal.SIGTERM)

    def test_the_folder_shows_no_solution(self):
        # Quotes kvserver: `entries_[args.key] =`, `RetryPut`, `Server::Get(`, `Server::Put(`
        line = "entries_[args.key] ="
        self.assertIn(line, (ROOT / "kvserver/server.cc").read_text())
        self.assertEqual(self.run_in(self.folder, "sh", "-c", f"grep -RIlsF --exclude-dir=.folder '{line}' . | cat"), "")
        self.assertIn("given/sim/sim.h", self.run_in(self.folder, "sh", "-c", "grep -RIlsF --exclude-dir=.folder SleepFor . | cat"))

    def test_a_crash_in_the_code_of_another_step_shows_its_line(self):
        self.lab("next")
        self.solve(self.folder, "1B")
        server = self.folder / "kvserver/server.cc"
        server.write_text(re.sub(r"(Server::Put\(.*\{)", r"\1 std::string().at(1);", server.read_text()))
        screen = self.run_in_terminal(self.folder, "./lab", "test", code=1)
        self.assertRegex(screen, r"stops here: +Put \(kvserver/server.cc:\d+\)\s+\| .*at\(1\)")

    def test_solution_shows_one_step_and_changes_nothing(self):
        before = contents_of(self.folder)
        self.assertIn("Clerk::Get", self.lab("solution", says="1A, step 1 of 2"))
        self.assertNotIn("Clerk::Get", self.lab("solution", "2", says="entries_[args.key] ="))
        self.assertNotIn("RetryPut", self.lab("solution", "1a", says="Clerk::Put"))
        self.lab("solution", "1A", "3", code=2, says="it has steps 1 to 2")
        self.assertEqual(contents_of(self.folder), before)

    def test_a_learner_goes_on_from_our_earlier_stages(self):
        folder = self.work / "from ours"
        said = self.run_in(self.work, ROOT / "lab", "start", "2B", folder, "--our-solutions")
        self.assertNotIn("compiling", said)
        # Quotes raft/election.cc: `voted_for = me_`
        self.assertIn("voted_for = me_", (folder / "raft/election.cc").read_text())
        self.assertIn("Your code here (2B)", (folder / "raft/commit.cc").read_text())
        self.run_in(self.work, ROOT / "lab", "start", "2B", "from the clone", "--from", ROOT, says="--our-solutions")

    def test_the_page_has_its_figures(self):
        self.environment["BROWSER"] = "true"
        self.lab("read", says="1A.html")
        page = self.folder / "raftlab-pages/handout/pages/when-a-test-fails.html"
        images = re.findall(r'<img[^>]* src="([^"]+)"', page.read_text())
        self.assertTrue(images and all((page.parent / image).is_file() for image in images), images)

    def test_completion(self):
        for words, offered in (("./lab wa", "watch"), ("./lab test Kv1A.Ver", "Kv1A.Versions"), ("./lab test --fail-", "--fail-fast")):
            script = f"source <(./lab completion); COMP_WORDS=({words}); COMP_CWORD={words.count(' ')}; _raftlab; echo ${{COMPREPLY[*]}}"
            self.assertEqual(self.run_in(self.folder, "bash", "-c", script).split(), [offered])


if __name__ == "__main__":
    unittest.main()
