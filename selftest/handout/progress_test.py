#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""Long work in Python says what it does, and how far it is. The time limit of ctest ends a test that waits in vain."""

import contextlib
import io
import tempfile
import threading
import time
import unittest
from pathlib import Path
from unittest import mock

from handout.usage_error import Progress, counted, run_with_progress


class ProgressTest(unittest.TestCase):
    def setUp(self):
        self.said = self.enterContext(contextlib.redirect_stderr(io.StringIO()))
        self.enterContext(mock.patch.object(Progress, "longest_silence", 0.01))

    def await_text(self, text):
        while text not in self.said.getvalue():
            time.sleep(0.01)

    def test_a_loop_is_counted(self):
        for number in counted("sorting", [0, 1]):
            self.await_text(f"lab: sorting, {number} of 2, ")
        self.assertRegex(self.said.getvalue(), r"\A(lab: sorting, [01] of 2, \d+ s\n)+\Z")

    def test_silent_work_leaves_no_line_in_a_terminal(self):
        with mock.patch.object(self.said, "isatty", return_value=True), Progress("sorting", prints_nothing=True):
            self.await_text("lab: sorting, ")
        self.assertRegex(self.said.getvalue(), r"\A(\r\x1b\[Klab: sorting, \d+ s)+\r\x1b\[K\Z")

    def test_quick_work_says_nothing(self):
        with mock.patch.object(Progress, "longest_silence", 1e6), Progress("sorting"):
            pass
        self.assertEqual(self.said.getvalue(), "")

    def test_a_build_shows_its_steps_and_keeps_its_output(self):
        folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        threading.Thread(target=lambda: (self.await_text("lab: building, 3 of 7, "), (folder / "go").touch())).start()
        script = "echo '[3/7] Building a.o'; until [ -e go ]; do sleep 0.01; done; echo error >&2; exit 5"
        self.assertEqual(run_with_progress("building", ["sh", "-c", script], folder), (5, "[3/7] Building a.o\nerror\n"))


if __name__ == "__main__":
    unittest.main()
