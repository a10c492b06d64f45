#!/usr/bin/env bash
# Part of Raftlab, under the MIT License (see LICENSE).
#
# `./lab search` finds the kind of bug that "When a test fails" gives as its example, with a single injected fault.
#
#   search_test.sh STAFF_TOOL
set -euo pipefail
tool=$1
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

server=$("$tool" mutants T08 --build-only --out "$work" | grep -o '/.*\.so$')
status=0
"$(dirname "$tool")/raft_tests_loaded" --server "$server" --search Raft2A.Windows --deviations 1 --seconds 600 --jobs 1 \
  --html "$work/search.html" >"$work/said" 2>&1 || status=$?
cat "$work/said"
((status == 1))
grep -q 'a run with 1 deviation fails' "$work/said"
grep -qE 'rule raft\.(lead-own-term|majority-vote)' "$work/said"
