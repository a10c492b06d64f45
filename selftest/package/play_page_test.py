# Part of Raftlab, under the MIT License (see LICENSE).
"""`./lab play` with the mouse and the keys of a real Chromium."""

import contextlib
import http.client
import json
import subprocess
import unittest
from urllib.parse import urlsplit

from installed import InstalledCase

from handout.labs import ROOT
from selftest.manual.chromium import open_tab

# Quotes raft: `persistent_.log.TermAt(n) == persistent_.current_term`, `election_deadline_`, `role_`
OWN_TERM = "persistent_.log.TermAt(n) == persistent_.current_term"  # without it, a leader has the bug of Figure 8
MARKUP = "</script><img src=x>"
IS_IDLE = "game.report !== null && !document.querySelector('.busy, .stale') && !stage.motion && !isAsked"


def post(url, route, body, query=None, **headers):
    """Returns the status of the answer."""
    address = urlsplit(url)
    with contextlib.closing(http.client.HTTPConnection(address.netloc)) as connection:
        connection.request("POST", f"/{route}?{address.query if query is None else query}", json.dumps(body), headers)
        return connection.getresponse().status


class PageCase(InstalledCase):
    @classmethod
    def install(cls, prefix):
        prefix.mkdir()  # neither workspace needs the package

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.tab = cls.enterClassContext(open_tab(cls.work / "profile"))

    def setUp(self):
        self.show_motion(False)

    def tearDown(self):
        self.assertEqual(self.tab.errors, [])

    def lab(self, *words, **expected):
        self.run_in(self.folder, "./lab", *words, **expected)

    def show_motion(self, is_on):
        feature = {"name": "prefers-reduced-motion", "value": "no-preference" if is_on else "reduce"}
        self.tab.call("Emulation.setEmulatedMedia", features=[feature])

    @contextlib.contextmanager
    def serving(self, *words):
        with subprocess.Popen(["./lab", "play", *words], cwd=self.folder, env=self.environment, text=True,
                              stdout=subprocess.PIPE) as server:
            try:
                yield next(line.strip() for line in server.stdout if "http://" in line)
            finally:
                server.terminate()

    def open(self, url):
        self.tab.open("about:blank")
        self.tab.open(url)
        self.await_idle()

    def await_idle(self):
        self.assertTrue(self.tab.await_value(IS_IDLE), self.tab.errors)

    def click(self, *selectors):
        for selector in selectors:
            self.tab.click(selector)
            self.await_idle()

    def press(self, *keys):
        self.tab.press(*keys)
        self.await_idle()

    def text(self, selector):
        return " ".join(self.tab.value(f"document.querySelector({json.dumps(selector)}).textContent").split())

    def count(self, selector):
        return self.tab.value(f"document.querySelectorAll({json.dumps(selector)}).length")


class Checkout(PageCase):
    folder = ROOT

    def test_an_election_by_clicks(self):
        with self.serving("2A") as url:
            self.open(url)
            self.show_motion(True)
            self.click('[data-node="0"]', '[data-step="timeout n0"]')
            self.assertEqual((self.count(".node.candidate"), self.count(".chip")), (1, 2))
            self.assertRegex(self.text("#detail .variables"), "current_term.*0 -> 1")
            self.show_motion(False)
            deliver = '#chosen [data-step^="deliver"]'
            self.click(".chip", deliver, ".chip.reply", deliver)
            self.assertEqual(self.text(".node.leader"), "n0 leaderterm 1")
            self.assertEqual(self.count("#grid .cell"), 0)

            self.press("1", "s")  # a follower takes no command
            self.assertEqual(self.text("#outcome"), "does not fit")
            self.press("0", "s", "s", "r")  # quick keys wait for their turns, and replace the misfit
            self.assertEqual((self.count("#grid .entry.applied"), self.count("#branches option")), (6, 1))

            self.press("/", *"elcet n1", "Enter")
            self.assertIn("elect", self.text("#notice"))
            self.assertEqual(self.text("#headline"), "Step 6: replicate n0")

    def test_the_lanes_of_a_scenario_end_at_the_current_step(self):
        leaders = "(draw(), ui.reigns.length)"
        with self.serving("split-vote") as url:
            self.open(url)
            self.tab.value("showWhole()")
            self.assertEqual(self.tab.value(leaders), 0)
            self.press("End")
            self.assertEqual(self.tab.value(leaders), 1)

    def test_votes_sources_and_a_cluster_that_runs_by_itself(self):
        with self.serving("2A") as url:
            self.open(url)
            self.press("0", "/", *"timeout", "Enter", "Escape", "0")  # the label of a button is a step
            self.assertIn("1 of 3 votes", self.text('[data-node="0"]'))
            self.assertRegex(self.text("#detail"), r"election_deadline_ .* -> in \d+ ms")
            heights = self.tab.value("[...document.querySelectorAll('.var-changed')].map((it) => it.offsetHeight)")
            self.assertEqual((len(heights) > 3, max(heights) < 25), (True, True), heights)
            self.click('[data-field="role_"] [data-source]')
            self.assertTrue(self.tab.await_value("$('listing').open"))
            self.assertIn("kCandidate", self.text("#listing .at"))
            self.assertEqual(post(url, "source", {"file": "raft/../lab", "line": 1}), 400)
            self.click("#listing button")
            self.tab.click("#slow")  # on a busy machine, the page is not idle until it stops
            self.assertTrue(self.tab.await_value("slowRun.current.millis >= 300"))
            self.click("#slow")
            self.assertEqual((self.count(".node.leader"), self.tab.value("script.plan.length")), (1, 2))
            self.press("Escape", "1", "t", "2", "t", "1", "t")  # the clock of the leader stands meanwhile
            self.assertEqual(self.count('.leader[data-node="0"]'), 1)

    def test_entries_of_lab_3_show_their_operations(self):
        with self.serving("repeated-request") as url:
            self.open(url)
            self.press("End")
            self.assertRegex(self.text("#grid"), r"n1\s*Put a\s*Append b\s*Append b\s*Get")

    def test_text_stays_text_in_a_file_from_windows(self):
        path = self.work / "markup.play"
        path.write_bytes(f'title {MARKUP}\r\nsay {MARKUP}\r\nelect n0\r\nsubmit n0 "{MARKUP}"\r\n'.encode("utf-16"))
        with self.serving(path) as url:
            self.open(url)
            for key in ("End", "0", "m"):
                self.press(key)
                self.assertEqual((self.text("#headline"), self.count("img")), (MARKUP, 0))

    def test_the_server_answers_only_its_page(self):
        body = {"text": "elect n0", "variables": False}
        with self.serving("2") as url:
            for wrong in ({"query": ""}, {"query": "token=0"}, {"Host": "other.test"}, {"Origin": "http://other.test"}):
                self.assertEqual(post(url, "run", body, **wrong), 403, wrong)
            self.assertEqual(post(url, "run", body | {"text": 1}), 400)
            self.assertEqual(post(url, "run", body, Host="localhost:9", Origin="http://localhost:9"), 200)  # forwarded
            self.assertEqual(post(url, "run", body, Host="localhost:9", Origin="https://localhost:9"), 200)

            self.open(url)  # as if the page were left from an earlier `play` on this port
            self.tab.value("history.replaceState(null, '', '?token=0')")
            self.assertTrue(self.tab.await_value("document.querySelector('#notice').textContent.includes('token')"))
            self.assertNotIn("has ended", self.text("#notice"))
            self.tab.open("about:blank")
            self.tab.errors[:] = [error for error in self.tab.errors if "403" not in str(error)]

    def test_wrong_command_lines(self):
        self.lab("play", "figure9", code=2, says="figure8")
        self.lab("play", "gone.play", code=2, says="gone.play: No such file")
        self.lab("play", "--port", "70000", code=2, says="0 to 65535")
        self.lab("play", "--listen", "everywhere", code=2, says="an IPv4 address")


class Folder(PageCase):
    def setUp(self):
        """The tests share one folder, because its first build is most of their cost."""
        super().setUp()
        self.folder = self.work / "my raft"
        if not self.folder.exists():
            self.run_in(ROOT, "./lab", "start", "2C", self.folder)
            self.solve(self.folder, "2C")
            self.edit(OWN_TERM, "/*bug*/ true")

    def edit(self, old, new):
        [path] = [path for path in (self.folder / "raft").glob("*.cc") if old in path.read_text()]
        path.write_text(path.read_text().replace(old, new))

    def test_from_a_failed_test_to_a_fix_and_a_saved_scenario(self):
        self.lab("test", "Raft2B.Figure8StepByStep", "--seed", "1", code=1)
        with self.serving() as url:
            self.open(url)
            self.assertEqual(self.text("#title"), "Raft2B.Figure8StepByStep, seed 1")
            self.assertEqual(self.text("#outcome"), "safety")
            self.press("Home")
            self.click("[data-takeover]", '[data-node="3"]', '[data-step="elect n3"]')
            self.assertEqual((self.text("#outcome"), self.count('.leader[data-node="3"]')), ("no rule violated", 1))

        with self.serving("figure8") as url:
            self.open(url)
            self.press("End")
            self.assertIn("raft.commit-own-term", self.text("#detail"))

            self.press("ArrowUp")
            self.assertEqual(self.text("#outcome"), "no rule violated yet")
            self.click('[data-node="0"]', '[data-partner="1"]', '[data-partner="3"]',
                       '[data-step="replicate n0 to n1 n3"]')
            steps = self.text("#steps")
            self.open(url)
            self.assertEqual((self.text("#steps"), self.count("#branches option")), (steps, 2))
            self.assertEqual(self.text("#outcome"), "safety")

            self.click("#save")
            self.press(*"old-term", "Enter")
            self.assertIn("./lab test Play.old-term", self.text("#notice"))
            self.lab("test", "Play.old-term", "--seed", "1", code=1, says="raft.commit-own-term")

            self.edit("/*bug*/ true", "no_such_name")
            self.assertTrue(self.tab.await_value("!$('problem').hidden"))
            self.assertRegex(self.text("#problem"), "does not compile.*no_such_name")
            self.edit("no_such_name", OWN_TERM)
            self.assertTrue(self.tab.await_value("$('problem').hidden"))
            self.await_idle()
            self.assertEqual((self.text("#outcome"), self.text("#steps")), ("no rule violated", steps))
        self.lab("test", "Play.old-term", "--seed", "1")

    def test_saving_stays_in_tests_and_asks_before_it_replaces(self):
        path = self.folder / "tests/raft/kept.play"
        with self.serving("2") as url:
            def save(name, text="elect n0", replace=False):
                return post(url, "save", {"name": name, "text": text, "replace": replace})

            self.assertEqual([save(name) for name in ("../kept", "", "two words", "Figure8", "kept")], [400, 400, 400, 400, 200])
            self.assertEqual((save("Kept", "elect n1"), path.read_text()), (409, "elect n0"))
            self.assertEqual((save("kept", "elect n1", replace=True), path.read_text()), (200, "elect n1"))


if __name__ == "__main__":
    unittest.main()
