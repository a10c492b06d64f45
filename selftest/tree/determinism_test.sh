#!/usr/bin/env bash
# Part of Raftlab, under the MIT License (see LICENSE).
#
#   selftest/tree/determinism_test.sh RAFT_TESTS [OTHER_RAFT_TESTS]
#
# Checks that the same seed gives the same run hash in a suite with one job, in a suite with two, and in a replay. The
# second suite runs OTHER_RAFT_TESTS, another build, if given. Shows the differences if a hash differs.
set -uo pipefail

program=$1
other=${2:-$1}
seeds=5
work=$(mktemp -d) && trap 'rm -rf "$work"' EXIT

"$program" --list | jq -c --argjson seeds "$seeds" \
  '{id: 0, test: .name, seed: range(1; $seeds + 1), strategy: "mix", log: false}' >"$work/jobs"

# run PROGRAM JOBS: prints sorted lines "test seed hash".
run() { "$1" --worker --jobs "$2" <"$work/jobs" | jq -r '.run | "\(.test) \(.seed) \(.hash)"' | sort; }
run "$program" 1 >"$work/one"
run "$other" 2 >"$work/two"
while read -r test seed hash; do
  alone=$("$program" --replay "$test" --seed "$seed" --log FAIL | sed -nE 's/.*hash ([0-9a-f]+)$/\1/p')
  echo "$test $seed ${alone:-none}"
done < <(awk 'NR % 7 == 1' "$work/one") >"$work/alone"

pairs=$(wc -l <"$work/one")
((pairs >= seeds)) || { echo "$program has run no test" >&2; exit 1; }
if [[ $pairs -ne $(wc -l <"$work/jobs") ]] || ! diff "$work/one" "$work/two" ||
  ! diff <(awk 'NR % 7 == 1' "$work/one") "$work/alone"; then
  echo "the same seed ran differently: see the hashes above" >&2
  exit 1
fi
echo "determinism: $pairs pairs of test and seed have the same hash twice, $(wc -l <"$work/alone") of them alone"
