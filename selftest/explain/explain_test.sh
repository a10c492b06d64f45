#!/usr/bin/env bash
# Part of Raftlab, under the MIT License (see LICENSE).
#
#   explain_test.sh RAFTLAB_STAFF BUILD
#
# Tests the stories of failed runs (tests/explain/) with known bugs. Without Chromium, it does not look at the pages.
set -uo pipefail
staff=$1 build=$2
export RAFTLAB_EXPLAIN_SECONDS=600  # a slow machine must find the same stories
# shellcheck source=selftest/browser.sh
. "$(dirname "$0")/../browser.sh"

# tells PATTERN: expects a line like this in the story.
tells() { grep -qE -- "$1" "$work/said" || fail "$name: wanted /$1/ in: $(<"$work/said")"; }

# explain BUG TEST SEED [OPTION...]: writes the story to $work/said.
explain() {
  name=$1
  program=("$build/grading/raft_tests_loaded" --server "$("$staff" mutants --build-only "$1")")
  "${program[@]}" --explain "$2" --seed "$3" "${@:4}" >"$work/said"
  [[ $? == 1 ]] || fail "$name: a failed run must end with 1"
  (($(grep -cE '^ [ >!x] +[0-9]+\.[0-9]{3}  ' "$work/said") <= 30)) || fail "$name: the story is too long"
}

# A server that saves nothing votes twice, before and after a power cut.
explain P18_nothing_saved Raft2C.Figure8 1
tells '^ ! .* gives n. its vote in term 1$'
tells '^ ! violates the rule: A server saves its vote before .*raft.save-vote; '
tells 'in a shorter run: seed [0-9]+, [0-9]+ events instead of [0-9]+'

# The replay of the shorter run breaks the same rule.
read -ra replay < <(sed -n 's/^a picture of this run: .\/lab replay \(.*\) --html .*/\1/p' "$work/said")
"${program[@]}" --replay "${replay[@]}" --log FAIL >"$work/replayed"
grep -q 'Each server votes for at most one candidate' "$work/replayed" || fail "the replay says: $(<"$work/replayed")"

# The longer log counts as up to date. An old log wins after its server has missed entries, and the lost entry shows later.
explain E24_longer_log_wins Raft2B.Swarm 45 --html "$work/run.html"
tells '^ > +[0-9.]+  '
tells '  n. acknowledges entr'
tells '^ > made the failure likely: before it [0-9]+% .* after it [0-9]+%\. Without this event, this run does not fail in this way\.$'
tells '^ x is the likely consequence, at '
if [[ -n $chromium ]]; then
  ask_page "$work/run.html" ''
  quiet "$name" 3
  has "$name" 'made the failure likely'
fi

name='a run that passes'
"$build/tests/raft_tests" --explain Raft2A.ReElection --seed 1 >"$work/said" || fail "$name must end with 0"
tells 'seed 1 passes: there is nothing to explain'

# Also the report of a test tells the operations that contradict each other. Here a write is carried out twice.
name=K01_no_duplicate_detection
"$build/grading/kvraft_tests_loaded" --server "$("$staff" mutants --build-only "$name")" --seeds 1 \
  --gtest_filter=Kv3A.UnreliableOneKey >"$work/said"
tells 'client [0-9]+ gets no reply to its PutAppend to n[0-9]'
tells 'n[0-9] gets Get from client [0-9]+'

finish
