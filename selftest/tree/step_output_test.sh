#!/usr/bin/env bash
# Part of Raftlab, under the MIT License (see LICENSE).
#
# A failed check shows its assertion in a short output, however much it prints before and after (selftest/step.sh).
set -uo pipefail
# shellcheck source=selftest/checks.sh
. "$(dirname "$0")/../checks.sh"

# fails_with: runs a step that prints $work/output and fails.
fails_with() {
  RAFTLAB_STEPS=$work exits 1 "$(dirname "$0")/../step.sh" check sh -c "cat '$work/output' && false"
  cmp -s "$work/output" "$work/check.log" || fail "the log is not complete"
  (($(wc -l <"$work/said") <= 110 && $(wc -L <"$work/said") <= 400)) || fail "the output is too long"
}

passing_tests() { seq 200 | sed 's/.*/[ RUN      ] Many.Passes&\n[       OK ] Many.Passes& (0 ms)/'; }

{
  printf '%s\n' '[ RUN      ] First.Fails' 'many_test.cc:3: Failure' 'the reason' '[  FAILED  ] First.Fails (0 ms)'
  passing_tests
  seq 500
  echo '[ RUN      ] Last.Crashes'
} >"$work/output"
fails_with
says 'many_test.cc:3: Failure'
says 'the reason'
says Last.Crashes
! grep -q Many.Passes "$work/said" || fail "the output has tests that passed"

python3 - >"$work/output" 2>&1 <<'PYTHON'
import unittest

class Test(unittest.TestCase):
    def descend(self, depth):
        return self.ascend(depth - 1) if depth else self.assertNotIn("x", "x" * 1_000_000 + "y", "the reason")

    def ascend(self, depth):
        self.descend(depth)

    def test_with_a_deep_traceback(self):
        self.descend(20)

    def test_with_many_lines(self):
        self.fail("\n".join(map(str, range(500))))

unittest.main()
PYTHON
fails_with
says 'FAIL: test_with_a_deep_traceback'
matches "^AssertionError: 'x' unexpectedly found in .* the reason$"
says 'FAILED (failures=2)'

{ seq 500 && (rm "$work/said" && is "the answer" 41 42) && seq 500; } >"$work/output"
fails_with
says 'FAILED: the answer is 41, wanted 42'

finish
