#!/usr/bin/env bash
# Part of Raftlab, under the MIT License (see LICENSE).
#
# usage: coverage_test.sh TOOL
# The tests of 1A never use the lock, and those of 1C do. Each command counts only its own runs.
set -euo pipefail
coverage() { RAFTLAB_REQUEST='{"labs": ["kvserver"]}' "$tool" test "$@" --coverage; }
fail() { echo "$1 The output was:"$'\n'"$output" >&2 && exit 1; }
tool=$1

output=$(coverage 1C --seeds 2)
[[ $output == *'Situations of 1C: the runs reached'* ]] || fail "1C has no situations."
# Quotes kvserver: `Lock::Acquire`, `entries_[args.key] =`
[[ $output != *'Lock::Acquire'* ]] || fail "The tests of 1C acquire a lock."
[[ $output != *'entries_[args.key] ='* ]] || fail "The tests of 1C write a key."
output=$(coverage "$(RAFTLAB_REQUEST='{"labs": ["kvserver"]}' "$tool" list 1A | grep -om1 '\w*1A\.\w*')" --seeds 1)
[[ $output == *'kvserver/lock.cc:'*'Lock::Acquire'* ]] || fail "No test of 1A acquires a lock."
[[ $output == *'These were not observed:'* ]] || fail "One test of 1A cannot reach all situations."
