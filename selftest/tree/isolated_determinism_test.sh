#!/usr/bin/env bash
# Part of Raftlab, under the MIT License (see LICENSE).
#
#   selftest/tree/isolated_determinism_test.sh RAFT_TESTS RAFT_JUDGE NODE_HOST LIBRARY STEP SEEDS STRATEGY...
#
# Runs every test with each STRATEGY twice: with all servers in the run's own process, and with each server in its own
# locked-down process. The same seed must give the same run hash and verdict. Shows the differences if there are any.
# Uses no sandbox, since the processes are the same without it. A STEP of 6 takes only every sixth test.
set -uo pipefail

local=$1
isolated=("$2" --node-host "$3" "$4")
step=$5
seeds=$6
strategies=("${@:7}")
work=$(mktemp -d) && trap 'rm -rf "$work"' EXIT

"$local" --list | sed -n "1~${step}p" | jq -c --argjson seeds "$seeds" \
  '{id: 0, test: .name, seed: range(1; $seeds + 1), strategy: $ARGS.positional[], log: false}' \
  --args "${strategies[@]}" >"$work/jobs"

# run JOBS PROGRAM [WORD...]: prints sorted lines "test seed strategy verdict hash".
run() {
  local jobs=$1 program=$2
  shift 2
  "$program" --worker --jobs "$jobs" "$@" <"$work/jobs" |
    jq -r '.run | "\(.test) \(.seed) \(.strategy) \(.verdict) \(.hash)"' | sort
}
run 2 "$local" >"$work/local"
run 2 "${isolated[@]}" >"$work/isolated"

runs=$(wc -l <"$work/local")
if [[ $runs -eq 0 || $runs -ne $(wc -l <"$work/jobs") ]] || ! diff "$work/local" "$work/isolated"; then
  echo "a run differs between one process (<) and isolated servers (>): see above" >&2
  exit 1
fi
echo "isolated_determinism: $runs runs have the same hash and verdict in one process and isolated"
