# Part of Raftlab, under the MIT License (see LICENSE).
"""What the page of `./lab play` saves, keeps and says. Its servers are loaded at run time, so no test needs a build."""

import contextlib
import json
import os
import re
import shlex
import tempfile
import threading
import unittest
from pathlib import Path
from unittest import mock

from play_page_test import PageCase

from handout.labs import ROOT
from selftest.scenarios.player import Player
from tools.launcher.local_server import LOOPBACK
from tools.launcher.workspace import open_tree
from tools.play.replay import Engine, TestRun
from tools.play.server import Server
from tools.play.session import Opening, Session

REFERENCE = Player("raft")
FIGURE_8 = ROOT / "tests/raft/play/figure8.play"
OLD_TERM_BUG = "R14"


class LoadedSession(Session):
    """Its code is the reference or a known bug, and its student's folder is `work`."""

    def __init__(self, work, solution, **opening):
        workspace = open_tree(ROOT)._replace(work=work)
        [lab] = [lab for lab in workspace.labs if lab.folder == "raft"]
        super().__init__(mock.Mock(workspace=workspace), Opening(lab, "2D", **{"seed": 1} | opening))
        self.work = work
        self.use(solution)

    def use(self, solution):
        tester, build = Player("raft", solution).tester, self.work / f"build-{solution}"
        program = build / "tests/raft_tests_play"
        program.parent.mkdir(parents=True)
        program.write_text(f'#!/bin/sh\nexport LD_LIBRARY_PATH={shlex.quote(str(REFERENCE.plugin.parent))}\n'
                           f'exec {shlex.quote(tester.program)} "$@" {shlex.join(tester.arguments)}\n')
        program.chmod(0o755)
        self.engine = Engine(build, "raft")

    def _code(self):
        return str(self.engine.build)

    def _engine(self):
        return self.engine


class SessionCase(PageCase):
    def start(self, solution="", **opening):
        self.folder = Path(tempfile.mkdtemp(dir=self.work))
        self.session = LoadedSession(self.folder, solution, **opening)
        server = self.enterContext(Server(self.session, 0, LOOPBACK))
        threading.Thread(target=server.serve_forever, kwargs={"poll_interval": 0.02}).start()
        self.addCleanup(server.shutdown)
        self.addCleanup(self.tab.open, "about:blank")
        self.url = server.url
        self.open(self.url)

    def type_steps(self, *steps):
        for step in steps:
            self.tab.value(f"inTurn(() => act({json.dumps(step)}))")
        self.await_idle()

    def save(self, name, *buttons):
        self.click("#save")
        self.tab.value(f"$('name').value = {json.dumps(name)}")
        self.click("#saver .main", *buttons)
        return (self.folder / f"tests/raft/{name}.play").read_text()

    def branches(self):
        """Returns the steps of each."""
        return [text.splitlines()[2:] for text in self.tab.value("game.branches.map((it) => it.text)")]


class Saving(SessionCase):
    def verdicts(self, text):
        return {run["verdict"] for run in REFERENCE.run([text], range(1, 11))}

    def test_clicks_that_depend_on_the_seed_pass_with_the_default_seeds(self):
        self.start(seed=2**63 + 1, strategy="pct")
        self.assertIn(f"seed {2**63 + 1}", self.text("#title"))
        self.click('[data-step="run 1s"]', ".node.leader", '[data-step^="submit"]', '[data-step="run 1s"]',
                   '[data-step^="expect applied"]')
        self.assertEqual(self.verdicts(self.tab.value("game.branch.text")), {"pass", "contract"})
        self.assertEqual(self.verdicts(self.save("clicks")), {"pass"})
        self.assertIn(f"It keeps seed {2**63 + 1}", self.text("#notice"))

        self.type_steps("run 1s")
        text = self.save("clicks", "#replace")
        self.assertEqual((self.verdicts(text), text.count("\nseed "), text.count("run 1s")), ({"pass"}, 1, 3))

    def test_goals_keep_all_seeds_and_a_misfit_is_left_out(self):
        self.start()
        self.type_steps("elect n0", "submit n1 a")
        self.assertEqual(self.text("#outcome"), "does not fit")
        self.assertEqual(self.save("goals"), "play 1\nlab 2D\nelect n0\n")
        self.assertIn("without the step that did not fit", self.text("#notice"))

    def test_the_menu_opens_the_present_text_of_each_file(self):
        def opened(name):
            find = f"[...$('library').options].findIndex((it) => it.text === '{name}')"
            self.assertTrue(self.tab.await_value(f"{find} > 0"))
            self.tab.value(f"$('library').selectedIndex = {find}; $('library').dispatchEvent(new Event('change'))")
            self.await_idle()
            return self.tab.value("script.plan.map((it) => it.text)")

        self.start()
        folder = self.folder / "tests/raft"
        folder.mkdir(parents=True)
        for step in ("elect n0", "elect n1"):
            (folder / "mine.play").write_text(step)
            self.assertEqual(opened("mine"), [step])


class Keeping(SessionCase):
    def test_two_tabs_lose_no_step(self):
        @contextlib.contextmanager
        def using(tab):
            with mock.patch.object(self, "tab", tab):
                tab.call("Page.bringToFront")
                self.show_motion(False)
                yield

        self.start()
        self.type_steps("elect n0")
        first, second = self.tab, self.tab.another()
        self.addCleanup(first.call, "Page.bringToFront")
        self.addCleanup(second.open, "about:blank")
        with using(second):
            self.open(self.url)
            self.assertEqual(self.branches(), [["elect n0"]])
        with using(first):
            self.type_steps("crash n1")
            self.press("Home")
            self.type_steps("elect n2")
        with using(second):
            self.type_steps("crash n2")
        for tab, last_step in ((first, "elect n2"), (second, "crash n2")):
            with using(tab):
                self.open(self.url)
                self.assertEqual(self.branches(), [["elect n0", "crash n1"], ["elect n2"], ["elect n0", "crash n2"]])
                self.assertEqual(self.tab.value("script.plan.at(-1).text"), last_step)

    def test_an_edit_survives_esc_and_a_reload_until_it_is_discarded(self):
        self.start()
        self.click("#edit")
        self.tab.value("$('source').setSelectionRange(999, 999)")
        self.press(*"heal")
        self.tab.call("Input.dispatchKeyEvent", type="keyDown", key="Escape", windowsVirtualKeyCode=27)
        self.assertTrue(self.tab.await_value("!$('editor').open"))
        self.open(self.url)
        self.click("#edit")
        self.assertEqual(self.tab.value("$('source').value"), "play 1\nlab 2D\nheal")
        self.click("#discard", "#edit")
        self.assertEqual(self.tab.value("$('source').value"), "play 1\nlab 2D\n")


class Words(SessionCase):
    def news(self, step):
        self.tab.value(f"goTo(script.ends[{step}])")
        self.await_idle()
        return self.tab.value("[...document.querySelectorAll('.news')].map((it) => it.textContent)")

    def test_figure_8_is_told_in_the_order_of_causes(self):
        self.start(file=FIGURE_8)
        for step in (3, 21):
            commits = {}
            for sentence in self.news(step):
                server = sentence.split()[0]
                for verb, index in re.findall(r"(commits through|applies) (\d+)", sentence):
                    self.assertEqual(verb == "applies", int(index) <= commits.get(server, int(step == 21)), sentence)
                    commits[server] = max(int(index), commits.get(server, 0))
            self.assertGreaterEqual(len(commits), 4)
        self.assertRegex("\n".join(self.news(21)), r"n1 takes entries through 3, which overwrites b at index 2")
        self.assertNotIn("commits through 2", "\n".join(self.news(21)))  # c is of an old term
        self.news(15)
        self.assertNotIn("impossible", self.text("#caption") + self.text("#steps"))
        self.assertIn("the scenario continues", self.text("#subline"))

    def test_the_page_says_that_followers_wait_for_a_heartbeat(self):
        self.start()
        self.type_steps("elect n0", "settle", "submit n0 a", "settle")
        self.assertIn("Only a heartbeat tells n1 and n2 that index 1 is committed", self.text("#subline"))
        self.type_steps("heartbeat n0", "settle")
        self.assertEqual((self.text("#subline"), self.count("#grid .entry.committed")), ("No message waits.", 3))

    def test_a_failed_test_has_the_story_of_the_terminal_and_passes_after_a_fix(self):
        test = TestRun("Raft2B.Figure8StepByStep", 1)
        self.start(OLD_TERM_BUG, run=test)
        terminal = Player("raft", OLD_TERM_BUG).replay_test(test.test, "--story")
        links = self.tab.value("[...document.querySelectorAll('#story [data-source]')].map((it) => it.textContent)")
        self.assertEqual(links, re.findall(r"[\w/]+\.(?:cc|h):\d+", terminal))
        self.assertTrue(links)
        self.press(str(self.tab.value("run.lines[run.marks.at(-1)].machine")))
        self.assertIn("commit_index_", self.tab.value(
            "[...document.querySelectorAll('.var-changed')].map((it) => it.textContent).join()"))

        self.session.use("")
        self.assertTrue(self.tab.await_value("$('notice').textContent.includes('The test passes')"))
        self.await_idle()
        self.assertEqual(self.text("#outcome"), "the test passes")

    def test_the_report_of_a_scenario_has_no_command_for_a_file_that_is_gone(self):
        with mock.patch.dict(os.environ, RAFTLAB_COLUMNS="60"):
            self.start(OLD_TERM_BUG, file=FIGURE_8)
            self.press("End")
        self.assertIn("raft.commit-own-term", self.text("#detail pre"))
        self.assertNotRegex(self.text("#detail"), r"lab replay|--state|--var")

    def test_the_logs_show_only_snapshots_that_a_server_has_saved(self):
        self.start(file=ROOT / "tests/raft/play/snapshot.play")
        self.press("End")
        self.assertEqual(self.tab.value("run.machines.map((it) => it.state.snapshot)"), [9, 9, 9])

        def line(*rows):
            return [["line", 0, 0, "INFO", 0], *rows]

        old, new = (line(["saved", 0, 0, 30, is_new]) for is_new in (False, True))
        offer, crash = line(["change", 0, "snapshot", 9, 0]), line(["change", 0, "power", 0, 0])
        request = line(["sent", 1, 1, 0, "Raft.InstallSnapshot", 0, 0]) + line(["arrived", 1])
        reply = line(["answered", 1, 0], ["change", 0, "snapshot", 9, 0])
        for rows, index in ((offer + old, 0), (offer + new, 9), (offer + crash + new, 0),
                            (new + request + old + reply, 0), (request + new + reply, 9), (request + reply + new, 9)):
            text = "{}\n" + json.dumps(old + rows)
            self.assertEqual(self.tab.value(f"readRun({json.dumps(text)}).machines[0].state.snapshot"), index, rows)


class Viewer(SessionCase):
    def open_picture(self, solution, test):
        page = self.work / "run.html"
        page.write_text(Player("raft", solution).tester.record(test, 1).page)
        self.tab.open(page.as_uri())
        self.assertTrue(self.tab.await_value("ui.width > 0 && !isAsked"))

    def test_each_message_of_the_list_is_drawn(self):
        self.open_picture(OLD_TERM_BUG, "Raft2B.Figure8StepByStep")
        hidden = """run.told.filter(({ line }) => {
            const { message } = run.lines[line];
            return message && !isShown(message, line >= message.answered);
        })"""
        self.assertEqual(self.tab.value(hidden), [])
        self.tab.value("""{
            const beat = [...run.messages.values()].find((it) => it.kind === "append" && !matters(it, false));
            run.told.push({ line: beat.sent, sentence: "" });
        }""")
        self.assertEqual(len(self.tab.value(hidden)), 1)
        self.assertEqual(self.tab.value(f"drawToldMessages(run); {hidden}"), [])

    def test_two_fingers_zoom_and_a_tap_closes_the_help(self):
        self.addCleanup(self.tab.call, "Page.bringToFront")
        with mock.patch.object(self, "tab", self.tab.another()):
            self.tab.call("Emulation.setDeviceMetricsOverride", width=390, height=844, deviceScaleFactor=1, mobile=True)
            self.tab.call("Emulation.setTouchEmulationEnabled", enabled=True, maxTouchPoints=2)
            self.open_picture("", "Raft2B.Backup")
            self.tab.touch([self.tab.middle_of('[data-key="?"]')])
            self.assertTrue(self.tab.await_value("$('help').open"))
            self.tab.touch([self.tab.middle_of("#closer button")])
            self.assertTrue(self.tab.await_value("!$('help').open"))
            # The taps come first, because the browser may swallow a tap that closely follows a gesture.
            zoom, (x, y) = self.tab.value("ui.zoom"), self.tab.middle_of("#lanes")
            self.tab.touch(*([(x - spread, y), (x + spread, y)] for spread in (30, 60, 90)))
            self.assertAlmostEqual(self.tab.value("ui.zoom") / zoom, 3, places=1)
            self.tab.call("Page.close")


if __name__ == "__main__":
    unittest.main()
