# Part of Raftlab, under the MIT License (see LICENSE).
"""The moments and sheets of an interview, on the reference in the run's own process. class_test.py uses the sandbox."""

import dataclasses
import re
import tempfile
import unittest
from pathlib import Path

from claims import Claims
from handout.files import write_files
from handout.labs import lab_in
from tools.practice.facts import FACTS
from tools.practice.material import notes_of
from tools.practice.moments import is_explained, moment_in, moments_of
from tools.practice.programs import Programs
from tools.practice.repair import without_inner_comments
from tools.practice.sheets import Interview, Sheets, changes_in, must_save
from tools.practice.students import Student

RAFT = lab_in("raft")
REFERENCE = Programs(RAFT).reference()
NOTES = notes_of(RAFT).moments


class Interviews(Claims):
    def test_moments_agree_with_the_replay(self):
        # In a run of "a", the server saves a term, and crashes before any message shows it.
        for stage, student in (("2A", "ada"), ("2B", "ada"), ("2C", "ada"), ("2C", "a"), ("2D", "ada")):
            moments = moments_of(RAFT, stage, REFERENCE, student)
            self.assertEqual(len({moment.situation for moment in moments}), 4)
            for moment in moments:
                self.check_moment(REFERENCE, moment)
                self.assertTrue(moment.saves or not must_save(moment), moment)

    def test_each_note_names_facts_that_the_reference_shows(self):
        tests = {situation["id"]: situation["tests"] for situation in REFERENCE.ask("--list-situations")}
        for situation, note in NOTES.items():
            with self.subTest(situation):
                self.assertLessEqual({*note["given"].split(), *note["answer"].split()}, FACTS.keys())
                moments = (moment_in(REFERENCE.record(test, seed), situation) for seed in (1, 2, 3) for test in tests[situation])
                if moment := next(filter(None, moments), None):
                    self.assertTrue(is_explained(moment, note), moment)
                    self.check_moment(REFERENCE, moment)
                else:  # the reference's runs never show its state beyond doubt there
                    self.assertEqual(situation, "raft.entries-in-snapshot")

    def test_a_follower_does_not_adopt_the_term_that_it_has(self):
        moment = moment_in(REFERENCE.record("Raft2A.OverruledLeader", 3), "raft.newer-term-in-request")
        self.assertIn(f"its term goes from {moment.before.term} to {moment.asked('term')}", changes_in(moment))
        for fails_here in (False, True):
            same_term = dataclasses.replace(moment, before=moment.after, fails_here=fails_here)
            self.assertFalse(is_explained(same_term, NOTES[moment.situation]))

    def test_a_wrong_answer_is_called_wrong(self):
        moment = moment_in(REFERENCE.record("Raft2A.OldTermGetsNoVote", 1), "raft.old-candidate")
        unusual = dataclasses.replace(moment, is_yes=True)
        wrong = dataclasses.replace(unusual, fails_here=True)
        self.assertEqual([is_explained(it, NOTES[moment.situation]) for it in (moment, unusual, wrong)], [True, False, True])
        for it in (moment, wrong):
            page = Sheets(RAFT, "2A").page([Interview(Student("ada", "Ada"), Path("none"), [it], "")], with_answers=True)
            self.assertEqual("This answer is wrong" in page, it.fails_here)

    def test_each_student_has_own_moments_that_never_change(self):
        ada, again, bob = (moments_of(RAFT, "2A", REFERENCE, name) for name in ("ada", "ada", "bob"))
        self.assertEqual(ada, again)
        self.assertNotEqual(ada, bob)

    def test_only_the_answers_have_the_reply_and_the_source_line(self):
        [moment, *_] = moments_of(RAFT, "2A", REFERENCE, "ada")
        moment = dataclasses.replace(moment, logged=["<script>"], message=dataclasses.replace(moment.message, reply="R{secret: <b>}"))
        home = Path(self.enterContext(tempfile.TemporaryDirectory()))
        write_files(home / "files/2A", RAFT.reference())
        interview = Interview(Student("ada", "<img src=x> & \u202eAda"), home, [moment], "")
        sheet, answers = (Sheets(RAFT, "2A").page([interview], with_answers) for with_answers in (False, True))
        self.assertNotRegex(sheet, r"secret|\.cc|raft\.")
        self.assertIn("secret: &lt;b&gt;", answers)
        self.assertRegex(answers, r"handles it: <code>raft/\w+\.cc:\d+</code> <code class=line>\w+Reply Raft::")
        self.assertNotRegex(sheet + answers, "<img|<script|\u202e")

    def test_every_second_moment_shows_the_students_handler(self):
        moments = moments_of(RAFT, "2A", REFERENCE, "ada")
        home = Path(self.enterContext(tempfile.TemporaryDirectory()))
        # Quotes raft: `MutexLock lock(`
        write_files(home / "files/2A", {path: text.replace("MutexLock lock(", "MutexLock /* <mine> */ lock(")
                                        for path, text in RAFT.reference().items()})
        sheet = Sheets(RAFT, "2A").page([Interview(Student("ada", "Ada"), home, moments, "")], with_answers=False)
        listings = re.findall(r"(?s)<pre>(.*?)</pre>", sheet)
        self.assertEqual(len(listings), 2)
        for listing, moment in zip(listings, moments[1::2]):
            self.assertIn(moment.message.method.replace(".", "::"), listing.split("\n")[1])
            self.assertIn("&lt;mine&gt;", listing)
            self.assertRegex(listing, r"\d  }$")

    def test_functions_of_a_repair_have_no_comments(self):
        self.assertEqual(without_inner_comments('// Stays.\nint F() {\n  // Rule 1.\n\n  G("// no");  // why\n  return 1;\n}\n'),
                         '// Stays.\nint F() {\nG("// no");\nreturn 1;\n}\n')


if __name__ == "__main__":
    unittest.main()
