# Part of Raftlab, under the MIT License (see LICENSE).
"""A scenario is an own test in each kind of workspace. Arguments name the tests to run."""

import unittest

import workspaces_test

from tools.launcher.workspace import Kind


class Scenarios(workspaces_test.WorkspacesTest):
    """Takes the test of each kind from its base class, and types other commands in it."""

    def try_in(self, kind):
        place = self.workspace(kind, "2A")
        foreign = self.work / f"from {kind.name}.play"
        foreign.write_text("elect n0\n\nexpect leader n1\n")
        self.run_in(place, "./lab", "replay", foreign, "--seed", "1", code=1, says=".play:3")
        self.run_in(place, "./lab", "replay", f"Play.from_{kind.name}", "--seed", "1", code=1, says="in step 2")
        self.run_in(place, "./lab", "replay", "Play.split-vote", "--seed", "1", "--html", self.work / "run.html",
                    says="pass: Play.split-vote")
        self.run_in(place, "./lab", "test", "absent.play", code=2, says="there is no file absent.play")
        if kind is not Kind.CHECKOUT:  # other checks use that tree meanwhile
            self.try_own_file(place)

    def try_own_file(self, place):
        namesake = self.work / "split-vote.play"
        namesake.write_text("expect leader n0\n")
        self.run_in(place, "./lab", "replay", namesake, "--seed", "1", code=1, says="(split-vote.play:1")
        self.run_in(place, "./lab", "replay", "Play.split-vote", "--seed", "1", says="pass: Play.split-vote")
        own = place / "tests/raft/mine.play"
        own.parent.mkdir(parents=True, exist_ok=True)
        own.write_text("elcet n0\n")
        self.run_in(place, "./lab", "test", "tests/raft/mine.play", code=1, says="Did you mean `elect`?")
        self.run_in(place, "./lab", "replay", code=1, says="mine.play:1")
        own.write_text("elect n0\n")
        self.assertNotIn("building", self.run_in(place, "./lab", "test", "--failed", says="1 passed"))
        (place / "tests/mine.play").write_text("")
        self.run_in(place, "./lab", "test", "own", code=2, says="rename one of them")


if __name__ == "__main__":
    unittest.main()
