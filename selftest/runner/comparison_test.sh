#!/usr/bin/env bash
# Part of Raftlab, under the MIT License (see LICENSE).
#
# usage: comparison_test.sh TOOL ROOT PROGRAM OBJECTS
# ROOT has a server of lab 1 that ignores empty values. PROGRAM tests it, and has its counters in OBJECTS.
set -euo pipefail
tool=$1
export RAFTLAB_ROOT=$2 RAFTLAB_REQUEST='{"labs": ["kvserver"]}' RAFTLAB_BUILD
RAFTLAB_BUILD=$(mktemp -d)
trap 'rm -r "$RAFTLAB_BUILD"' EXIT
mkdir -p "$RAFTLAB_BUILD/tests" "$RAFTLAB_BUILD/kvserver"
ln -s "$3" "$RAFTLAB_BUILD/tests/kvserver_tests"
ln -s "$3" "$RAFTLAB_BUILD/tests/kvserver_tests_covered"
ln -s "$4" "$RAFTLAB_BUILD/kvserver/covered"
rm -f "$4"/faulty/kvserver/*.gcda

fail() { echo "$1 The output was:"$'\n'"$output" >&2 && exit 1; }
failing_test() {
  local code=0
  output=$("$tool" test "$@") || code=$?
  ((code == 1)) || fail "The exit code is $code."
}

failing_test 1A
[[ $output == *'add --coverage to this command'* ]] || fail "Nothing leads to the comparison."
failing_test 1A --coverage
[[ $output == *'compared with passed runs'*'kvserver/server.cc:'*'if (args.value.empty()) return'* ]] || fail "The mistake is missing."
# Quotes kvserver/server.cc: `entries_[args.key] =`
[[ ${output#*compared with passed runs} != *'entries_[args.key] ='* ]] || fail "A line of all runs is listed."
[[ $output == *'compared with passed runs'*'among the lines that never ran?'* ]] || fail "Nothing leads to the lines that never ran."
[[ $(tail -n 30 <<<"$output") == *' fails with seed '*' --failed    Whole report: ./lab report' ]] || fail "The output does not end on the failure."
read -ra run < <(sed -n 's|^replay it: ./lab replay ||p' <<<"$output")
failing_test "${run[@]}" --coverage
[[ $output == *'Too few runs pass'* ]] || fail "One failed run cannot be compared."
