# Part of Raftlab, under the MIT License (see LICENSE).
"""Makes two exercises of 2A and a correct run, and solves them in a browser."""

import contextlib
import io
import re
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

from claims import Claims, run_practice
from handout.labs import ROOT, lab_in, load_labs
from handout.rules import load_tables
from handout.site.exercises import add_exercises
from handout.site.leaks import secrets_in
from handout.site.pages import site_of_stage
from handout.usage_error import UsageError
from selftest.manual.chromium import open_tab
from tools.launcher.practice import open_page_of
from tools.practice.events import plain_fields
from tools.practice.exercises import Search
from tools.practice.material import bugs_of, clear_rules, notes_of, wrong_choices
from tools.practice.pages import page_of

RAFT = lab_in("raft")


class Exercises(Claims):
    @classmethod
    def setUpClass(cls):
        search = Search(RAFT, "2A")
        cls.exercises = search.exercises(["E01", "E60"])
        cls.work = Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        (cls.work / "2A.html").write_text(page_of("2A", search.page, cls.exercises))

    def solve(self, rule, event_offset, choice):
        """Clicks through the exercise whose answer is this rule. Returns the page before and after the last click."""
        [(number, exercise)] = [it for it in enumerate(self.exercises, 1) if it[1]["answer"]["rule"] == rule]
        script = f"""document.querySelector('[data-event="{exercise["answer"]["moment"] + event_offset}"]').click(); drawAll();
            document.querySelector('[value="{choice}"]').click(); drawAll();
            say("before", document.title + document.body.innerText.replace(/[^\\w .]/g, " ")); $("check").click();
            say("after", $("question").innerText.replace(/[^\\w .]/g, " "))"""
        done = subprocess.run(["bash", "-c", '. selftest/browser.sh; [[ $chromium ]] || exit 77; ask_page "$1" "$2"; cat "$work/dom" "$work/console"',
                               "-", f"{self.work}/2A.html#{number}", script], cwd=ROOT, capture_output=True, text=True, check=False)
        if done.returncode == 77:
            self.skipTest("no Chromium")
        self.assertNotIn(":CONSOLE", done.stdout)
        return [re.search(rf' data-{name}="([^"]*)"', done.stdout)[1] for name in ("before", "after")]

    def test_exercises_hide_their_answers_and_the_solution(self):
        self.assertCountEqual([it["answer"]["rule"] for it in self.exercises], ["raft.one-vote", "raft.old-term", ""])
        for exercise in self.exercises:
            self.check_exercise(RAFT, exercise)

    def test_right_answer_shows_the_story_and_the_public_report(self):
        before, after = self.solve("raft.one-vote", 0, "raft.one-vote")
        self.assertNotRegex(before, "etcd|voted twice|Raft2A")
        self.assertRegex(after, "Right .*voted twice.*etcd had this bug.*The story")

    def test_earlier_event_is_a_wrong_answer(self):
        self.assertIn("You have found the rule  but it is first violated by event", self.solve("raft.old-term", -1, "raft.old-term")[1])

    def test_correct_run_breaks_no_rule(self):
        self.assertRegex(self.solve("", 0, "none")[1], "Right  no rule is violated")

    @unittest.skipUnless(shutil.which("chromium-headless-shell"), "no Chromium")
    def test_an_exercise_can_be_tried_again(self):
        with open_tab(self.work / "profile") as tab:
            tab.open(f"{(self.work / '2A.html').as_uri()}#2")
            for _ in range(2):
                self.assertTrue(tab.await_value("ui.width > 0 && $('check').disabled"))
                self.assertEqual(tab.value("[current, document.querySelectorAll('.mark, .evidence').length]"), [2, 0])
                tab.click('[value="none"]')
                self.assertTrue(tab.await_value("!$('check').disabled"))
                tab.click("#check")
                self.assertTrue(tab.await_value("$('result').textContent"))
                tab.click("#again")
            self.assertEqual(tab.errors, [])

    def test_a_site_links_the_page_and_finds_no_secret_in_it(self):
        site = site_of_stage("2A", "guided")
        add_exercises(site, {"2A": (self.work / "2A.html").read_text()})
        site.remove_markers_and_dead_links()
        self.assertIn("](../../practice/2A.html)", site.files["handout/pages/2A.md"])
        self.assertEqual(list(secrets_in(site)), [])

    def test_student_opens_the_page_without_a_build(self):
        with contextlib.redirect_stdout(io.StringIO()) as said:
            open_page_of(self.work, ["2a"])
        self.assertIn(f"{self.work}/2A.html", said.getvalue())
        for words in (["2B"], [], ["2A", "2B"]):
            with self.assertRaisesRegex(UsageError, ": 2A.$"):
                open_page_of(self.work, words)


class Parts(unittest.TestCase):
    def test_fields_of_the_solution_are_removed(self):
        value = 'Reply{own: Hint{term: 1, list: [1, 2]}, term: 3, entries: [Entry{term: 2, own: "a, }"}], text: "own: 1", own: 4}'
        self.assertEqual(plain_fields(value, {"term", "entries", "text"}), 'term: 3, entries: [{term: 2}], text: "own: 1"')

    def test_notes_name_only_bugs_and_rules_that_exist(self):
        rules = {rule.id for rule in load_tables().rules.values()}
        for lab in load_labs():
            notes = notes_of(lab)
            named = [*notes.unclear, *notes.commits, *notes.remarks, *sum(notes.overlaps, []),
                     *(it["rule"] for it in [*notes.alarms.values(), *notes.moments.values()])]
            self.assertEqual(set(named) - rules, set())
            for stage, numbers in (notes.bugs or {}).items():
                self.assertEqual(set(numbers) - {bug.header["Number"] for bug in bugs_of(lab, stage)}, set())

    def test_no_form_of_a_true_answer_is_offered_as_a_wrong_one(self):
        def offered(rule, lab=RAFT, stage="2D"):
            return {it.id for it in wrong_choices(rule, clear_rules(lab, stage), notes_of(lab))}

        for rule, true in (("raft.one-vote", "raft.one-vote.late"), ("raft.one-vote.late", "raft.one-vote"),
                           ("raft.old-term", "raft.one-vote.late"), ("raft.one-leader", "raft.majority-vote.never"),
                           ("raft.majority-vote.never", "raft.one-leader"), ("raft.save-vote", "raft.save-entries.never"),
                           ("raft.apply-order", "raft.snapshot-order.repeat")):
            self.assertNotIn(true, offered(rule))
        self.assertIn("raft.one-vote.late", offered("raft.one-leader"))
        for lab in load_labs():
            for rule in clear_rules(lab, lab.stages[-1]):
                forms = [it for it in offered(rule.id, lab, lab.stages[-1]) if it.split(".")[:2] == rule.id.split(".")[:2]]
                self.assertEqual(forms, [])

    def test_wrong_command_lines_get_one_sentence(self):
        for words, sentence in ((["practice", "9Z"], "no stage is called 9Z"), (["practice", "2A", "2B"], "name one stage"),
                                (["interview", "nowhere", "--stage", "2B"], "nowhere has no readable grades.json"),
                                (["repair", "nowhere"], "--stage")):
            done = run_practice(*words)
            self.assertEqual((done.returncode, done.stderr.count("\n")), (2, 1), done.stderr)
            self.assertIn(sentence, done.stderr)


if __name__ == "__main__":
    unittest.main()
