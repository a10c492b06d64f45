# Part of Raftlab, under the MIT License (see LICENSE).
"""The error that ends a command of this package."""


class Problem(Exception):
    """A fault in the input. Each argument is one sentence for the user."""

    def __str__(self) -> str:
        return "\n".join(f"lab: {sentence}" for sentence in self.args)
