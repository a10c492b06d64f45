# Part of Raftlab, under the MIT License (see LICENSE).
"""A part of folder_test.py: a report has the same evidence wherever a student works."""

import re
from pathlib import Path

from installed import BUILD, InstalledCase

from handout.labs import ROOT

RUN = ("Raft2A.VoteOutlastsHeartbeat", "--seed", "1")
QUOTE = "| int spare; persistent_.voted_for = -1;"
TITLES = ("what the judge saw", "what happened", "compiler warnings")


def evidence_in(output: str, with_quotes: bool = True) -> dict[str, str]:
    """Returns the report's sections by title, without their line breaks. Ignores a later excerpt."""
    if not with_quotes:
        output = re.sub(r"\| .*?(?=  |\n)| in \w+ \(\S+\)", "", output)  # a shorter quote leaves room for a caller
    sections = re.findall(r"^  (\w.*):\n((?:    .*\n)+)", output, re.MULTILINE)
    return {title: " ".join(text.split()) for title, text in reversed(sections) if title in TITLES}


class EvidenceInFolder(InstalledCase):
    def write_wrong_raft(self, folder: Path) -> int:
        """StepDown() forgets the vote within a term, and has an unused variable. Returns the line of both."""
        self.solve(folder, "2A")
        source = folder / "raft/raft.cc"
        # Quotes raft: `void Raft::StepDown(int64_t term) {`, `persistent_.voted_for`
        before, head, after = source.read_text().partition("void Raft::StepDown(int64_t term) {")
        source.write_text(f"{before}{head}\n  int spare; persistent_.voted_for = -1;{after}")
        return before.count("\n") + 2

    def test_a_wrong_raft_gets_the_same_evidence_everywhere(self) -> None:
        guided, bare = self.start("2A", name="guided"), self.start("2A", "--skeleton", "bare", name="bare")
        line = self.write_wrong_raft(guided)
        self.write_wrong_raft(bare)
        output = self.raftlab(bare, "test", *RUN, code=1)
        expected = evidence_in(output)
        self.assertEqual(set(expected), set(TITLES))
        self.assertIn(f"StepDown (raft/raft.cc:{line})", expected["what happened"])
        self.assertIn(QUOTE, expected["what happened"])
        self.assertIn(f"raft/raft.cc:{line}: unused variable", expected["compiler warnings"])

        # The checkout's own Raft must stay correct, so its runner borrows the programs of the bare folder.
        # Their path has a symbolic link, which must not cost the source lines. It has other code to quote.
        in_checkout = ["env", f"RAFTLAB_ROOT={ROOT}", f"RAFTLAB_BUILD={bare}/build/release", 'RAFTLAB_REQUEST={"labs": ["raft"]}',
                       f"{BUILD}/runner/raftlab"]
        for place, launcher in ((guided, ["raftlab"]), (bare, ["raftlab"]), (ROOT, in_checkout)):
            command = [*launcher, "test", *RUN]
            with_quotes = place != ROOT
            wanted = evidence_in(output, with_quotes)
            with self.subTest("in a pipe", place=place.name):
                self.assertEqual(evidence_in(self.run_in(place, *command, code=1), with_quotes), wanted)
            with self.subTest("in a terminal", place=place.name):
                screen = self.run_in_terminal(place, *command, code=1)
                self.assertIn(f"StepDown (raft/raft.cc:{line})", screen)
                self.assertEqual(QUOTE in screen, with_quotes)
                self.assertIn("1 compiler warning", screen)
                if with_quotes:
                    self.assertIn(f"raft/raft.cc:{line}: warning: unused variable", screen)

        with self.subTest("the whole report, also after an edit that does not compile"):
            report = self.raftlab(bare, "report")
            self.assertIn(expected["what happened"], " ".join(report.split()))
            self.assertEqual(evidence_in(report)["compiler warnings"], expected["compiler warnings"])
            (bare / "raft/raft.cc").write_text("half a line")
            self.assertIn(report, self.raftlab(bare, "report", says="Your code has changed"))

        with self.subTest("a passing test repeats the warnings of an earlier build"):
            self.raftlab(guided, "test", "Raft2A.InitialElection", "--seed", "1", says="unused variable")
        with self.subTest("the variables fit the terminal, and lose no word"):
            state = self.run_in_terminal(guided, "raftlab", "replay", *RUN, "--state", code=1, columns=80)
            self.assertLessEqual(max(map(len, state.splitlines())), 80)
            self.assertEqual(state.split(), self.raftlab(guided, "replay", *RUN, "--state", code=1).split())
