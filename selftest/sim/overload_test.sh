#!/usr/bin/env bash
# Part of Raftlab, under the MIT License (see LICENSE).
#
#   overload_test.sh RAFTLAB
#
# The reference earns all points of the most expensive test of 3B, isolated as under the grader, while it shares its
# processor with 30 busy processes.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
# The list looks like "0-3,8". Take its last processor.
processor=$(sed -n 's/^Cpus_allowed_list:.*[^0-9]//p' /proc/self/status)
busy=()
trap 'kill "${busy[@]}"' EXIT
for _ in {1..30}; do
  # Linux may share a processor among sessions first (autogroups), so each loop and the test get their own.
  # The loop also ends if this script is killed and cannot run its trap.
  setsid taskset -c "$processor" bash -c "while kill -0 $$; do :; done" &
  busy+=($!)
done
setsid --wait taskset -c "$processor" "$1" test Kv3B.SnapshotRecoverManyClients --isolated --seed 1 --jobs 1
