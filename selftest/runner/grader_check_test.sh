#!/usr/bin/env bash
# Part of Raftlab, under the MIT License (see LICENSE).
#
#   grader_check_test.sh TOOL BUILD HABITS
#
# ./lab test repeats some runs in the grader's way. HABITS has the programs of habits.cc, in a folder for each habit.
set -uo pipefail
tool=$1 build=$2 habits=$3 here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=selftest/checks.sh
. "$here/../checks.sh"
mkdir -p "$work/root/build" "$work/root/tests"
ln -s "$here/../../kvserver" "$work/root/"
ln -s "$here/../../tests/kvserver" "$work/root/tests/"
export RAFTLAB_ROOT=$work/root RAFTLAB_BUILD=$work/build RAFTLAB_REQUEST='{"labs": ["kvserver"]}'
differs='Your servers run differently in the grader'

# use FOLDER: the next commands have the test program and the servers of this build folder.
use() {
  rm -rf "$work/build" && mkdir -p "$work/build/tests"
  ln -s "$build/tests/kvserver_judge" "$build/tests/node_host" "$work/build/tests/"
  cp "$1/tests/kvserver_tests" "$work/build/tests/"  # a program finds its source lines only under its real path
  ln -s "$1/kvserver" "$work/build/"
}
place_of() { echo "selftest/runner/habits.cc:$(grep -n "$1" "$here/habits.cc" | cut -d: -f1)"; }
says_first() { head -n 1 "$work/said" | grep -qF "$1" || fail "the first line lacks: $1"; }
says_in_words() { tr '\n' ' ' <"$work/said" | grep -qF "$1" || fail "the output lacks: $1"; }

use "$build"
exits 0 "$tool" test 1A --seeds 1
says_first 'verdict'
! grep -qE "$differs|Could not check|warning" "$work/said" || fail "the check is not silent about the reference"

use "$habits/STATIC"
exits 0 "$tool" test 1A --seeds 1
says_first "$differs"
says "raftlab_program::boots, changed at $(place_of 'the changed variable')"
says '1A: 100.0 of 100.0'

use "$habits/DANGLING"
exits 1 "$tool" test 1A --seeds 1
says "$(place_of 'the dangling read')"
! grep -qE 'in the grader|unrepeatable' "$work/said" || fail "a failure with a C++ error is also told as a difference"

use "$habits/FILE"
exits 1 "$tool" test 1A --seeds 1
says_first "$differs"
says_in_words "\"openat\" at $(place_of 'the refused call')"
says 'Just before, a server asked'
says '1A: 0.0 of 100.0'
RAFTLAB_REQUEST='{"labs": ["kvserver"], "grader_check": "after"}' exits 1 "$tool" test 1A --seeds 1
says '1A: 100.0 of 100.0'
says "$differs"
RAFTLAB_REQUEST='{"labs": ["kvserver"], "grader_check": "never"}' exits 0 "$tool" test 1A --seeds 1

rm "$work/build/tests/kvserver_judge"
exits 0 "$tool" test 1A --seeds 1
says_first 'the programs for isolated servers are not built'

printf '\nLAB_SANITIZE:STRING=address\n' >"$work/build/CMakeCache.txt"
exits 0 "$tool" test 1A --seeds 1
[[ $(grep -c 'Could not check .* sanitizer' "$work/said") == 1 ]] || fail "no single line about the sanitizer"

finish
