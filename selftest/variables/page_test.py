#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""In Chromium, a click on a server shows its variables, and a click on a change moves the cursor."""

import os
import re
import subprocess
import tempfile
import unittest
from pathlib import Path

from handout.labs import lab_in
from selftest.manual.chromium import open_tab
from tools.practice.programs import Programs

BUILD = Path(os.environ["RAFTLAB_BUILD"])


class PageTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.work = Path(cls.enterClassContext(tempfile.TemporaryDirectory(ignore_cleanup_errors=True)))
        cls.tab = cls.enterClassContext(open_tab(cls.work / "profile"))

    def tearDown(self):
        self.assertEqual(self.tab.errors, [])

    def open_first_server_at_end(self, program, test):
        page = self.work / f"{test}.html"
        subprocess.run([BUILD / program, "--replay", test, "--seed", "1", "--html", page, "--variables"],
                       stdout=subprocess.DEVNULL, check=False)
        self.tab.open(page.as_uri())
        self.tab.await_value(f"run.about.test === '{test}' && document.querySelector('[data-machine]') !== null")
        self.tab.value("goTo(run.lines.length); drawAll()")
        self.click('[data-machine="0"] p')

    def await_frames(self):
        """The page draws in the next frame, and again if that has changed the size of the lanes."""
        for _ in range(3):
            self.tab.value("new Promise(requestAnimationFrame)")

    def click(self, selector):
        self.await_frames()
        self.tab.click(selector)
        self.await_frames()

    def text(self, selector):
        return " ".join(self.tab.value(f"document.querySelector('{selector}').innerText").split())

    def test_a_field_leads_to_its_changes(self):
        self.open_first_server_at_end("tests/raft_tests", "Raft2B.BasicAgree")
        # Quotes raft: `commit_index_`, `me_`
        self.assertRegex(self.text('[data-field="commit_index_"]'), r"^commit_index_ 2 -> 3 commit\.cc:\d+$")
        self.click('[data-field="commit_index_"]')
        self.assertRegex(self.text(".var-history"), r"starts as 0 .* 0 -> 1 \w+ \(raft/commit\.cc:\d+\).* 1 -> 2 .* 2 -> 3")
        self.click(".var-jump:nth-child(2)")
        self.assertEqual(self.text('.var-changed [data-field="commit_index_"]'), "commit_index_ 1")
        self.assertEqual(self.text('.var:not(.var-changed) [data-field="me_"]'), "me_ 0")
        self.assertIn('[{term: 1, command: "100"}]', self.text(".variables"))
        # The cursor is at the message that has caused the change.
        self.assertIn(f"#{self.tab.value('run.lines[ui.cursor].message.id')} ", self.text(".var-jump.at"))

    def test_the_first_view_has_the_heartbeat_behind_the_wrong_write(self):
        bug, page = Programs(lab_in("raft")).known_bug("E01"), self.work / "wrong.html"
        subprocess.run([bug.program, "--replay", "Raft2A.ManyElections", "--seed", "1", "--html", page,
                        "--variables", *bug.arguments], stdout=subprocess.DEVNULL, check=False)
        self.tab.open(page.as_uri())
        self.tab.await_value("run.fail >= 0 && ui.width > 0")
        self.await_frames()
        cause = int(re.search(r"went wrong: .*#(\d+)", self.text("#step"))[1])
        self.assertTrue(self.tab.value(f"""{{
            const message = run.messages.get({cause}), x = toScreen(message.arrived);
            isShown(message, false) && x > GUTTER && x < ui.width && toScreen(run.offence) < ui.width;
        }}"""))

    def test_the_students_text_stays_text(self):
        self.open_first_server_at_end("selftest/zoo", "Zoo.Crash")
        self.click('[data-field="text"]')
        self.assertIn("</script><img src=x>", self.text('[data-field="text"]'))
        self.assertIn('the timer of "<b>keeper"', self.text(".var-history"))
        self.assertEqual(self.tab.value("document.images.length"), 0)


if __name__ == "__main__":
    unittest.main()
