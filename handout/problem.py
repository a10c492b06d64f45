# Part of Raftlab, under the MIT License (see LICENSE).
"""Messages for the user."""

import sys


class Problem(Exception):
    """A fault in the input, which ends the command. Each argument is one sentence."""

    def __str__(self) -> str:
        return "\n".join(f"lab: {sentence}" for sentence in self.args)


def say(sentence: str) -> None:
    print(f"lab: {sentence}", file=sys.stderr)
