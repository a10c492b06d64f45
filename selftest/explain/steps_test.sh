#!/usr/bin/env bash
# Part of Raftlab, under the MIT License (see LICENSE).
#
#   steps_test.sh RAFTLAB_STAFF
#
# Checks that the reports of some known bugs name the step with the mistake (tests/oracles/diagnosis/).
set -uo pipefail
staff=$1
failures=0

# names BUG PATTERN: the report of the bug's witness has the pattern under "where to look".
names() {
  local said
  said=$("$staff" mutants "$1" --quick 2>&1)
  tr -s ' \n' ' ' <<<"$said" | grep -qE -- "where to look: $2" && return
  echo "$1: wanted /$2/ in: $said"
  failures=$((failures + 1))
}

names E61 'The handler of RequestVote on n.: its comparison of the two logs'
names S47 'The sending of InstallSnapshot on n.: after a call without a reply'
names H14 'The end of a transfer on n.'
names L12 'Release\(\): the condition that ends its loop'  # after 50,000 calls

[[ $failures == 0 ]] && echo "all passed"
exit $((failures > 0))
