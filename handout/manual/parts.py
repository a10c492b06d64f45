# Part of Raftlab, under the MIT License (see LICENSE).
"""The marked parts of a lab page that need neither a run nor a build, for Raftlab's pages and for a course's.

handout/pages/make_figures explains the markers.
"""

from collections.abc import Callable
from functools import cache

from handout.course.tests import Test
from handout.cut import lines_to_write
from handout.files import Files
from handout.labs import Lab, lab_of
from handout.manual.steps import heading_of_step, list_of_steps, task_of_step
from handout.rules import as_text, folded

# A course may begin with any lab, so each lab's first page has this text.
LOCK_ANNOTATIONS = """
*Lock annotations* in a header say who locks the mutex. clang checks them, but g++ ignores them, and they never lock
anything themselves.

- `ABSL_GUARDED_BY(mu_)` on a field: hold `mu_` whenever you read or write the field.
- `ABSL_LOCKS_EXCLUDED(mu_)` on a function: the caller must not hold `mu_`, so lock it in the function.
- `ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_)` on a function: the caller must hold `mu_`, so locking it again is a deadlock.
"""


class Parts:
    def __init__(self, labs: list[Lab], tests: list[Test], own_files: Files = {}) -> None:
        """`own_files` are those of a course. Its tests come after Raftlab's, and its steps replace them."""
        def place_of(test: Test) -> tuple[bool, bool, str]:  # as in tests/harness/runner.cc
            return test.path in own_files, not test.path.endswith(f"_{test.stage.lower()}_test.cc"), test.path

        self._labs = labs
        self._tests = sorted((test for test in tests if not test.hidden), key=place_of)
        self.lines_of = cache(self._lines_of)
        # Each function takes the words after the colon of its marker.
        self.makers: dict[str, Callable[[str], str]] = {
            "lines": self.lines_of, "tests": self._table_of_tests,
            "steps": lambda stage: list_of_steps(stage, own_files),
            "step": lambda name: heading_of_step(name, own_files),
            "task": lambda name: task_of_step(name, own_files)}

    def tests_of(self, stage: str) -> list[Test]:
        """Returns only the public ones."""
        return [test for test in self._tests if test.stage == stage]

    def _table_of_tests(self, stage: str) -> str:
        lab_of(stage, self._labs)  # refuses an unknown stage
        rows = [f"`{test.name}` | {as_text(test.title)}" for test in self.tests_of(stage)]
        return folded(f"The tests of {stage}", table_of("test | subject", rows))

    def _lines_of(self, stage: str) -> str:
        lines = lines_to_write(lab_of(stage, self._labs), stage)
        return str(round(lines, -1) or lines)  # a hint, and no target


def table_of(head: str, rows: list[str]) -> str:
    return f"\n| {head} |\n{'|---' * (head.count('|') + 1)}|\n" + "".join(f"| {row} |\n" for row in rows)
