#!/usr/bin/env bash
# Part of Raftlab, under the MIT License (see LICENSE).
# shellcheck disable=SC2317  # prints() calls the functions
#
#   same_points_test.sh TOOL
#
# Ordinary C++ earns the same points in ./lab test and at the grader. Where it cannot, ./lab submit says so.
set -uo pipefail
cd "$(dirname "$0")/../.." || exit 1
tool=$1
. selftest/checks.sh
tree=$work/tree lab=$work/tree/kvserver

# prints PATTERN COMMAND...
prints() {
  "${@:2}" >"$work/said" 2>&1
  matches "$1"
}
in_tree() { LAB_NO_INSTALL=1 "$tree/lab" "$@"; }
submit() { in_tree submit 1C --out "$work/handin.zip"; }
grade() {
  rm -rf "$work/grades"
  "$tool" grade "$1" --stages 1C --seeds 1..2 --out "$work/grades"
  grep -h 'It does not build' "$work"/grades/submissions/*/grade.json
}

prints . env LAB_NO_INSTALL=1 ./lab release 1C --no-verify --out "$work/handout.tar.gz"
mkdir "$tree" && tar xf "$work/handout.tar.gz" -C "$tree" && cp kvserver/{clerk,server,lock}.{h,cc} "$lab"

# The name of a lock's owner comes from a global generator in a subfolder.
mkdir -p "$lab/util" "$lab/old"
echo 'unsigned NewName();' >"$lab/names.h"
cat >"$lab/util/dice.cc" <<'END'
#include <names.h>
#include <random>
static std::mt19937 g_generator(std::random_device{}());
unsigned NewName() { return g_generator(); }
END
echo 'not ready' | tee "$lab/old/lock.cc" >"$lab/old/experiment.cc"
# Quotes kvserver/lock.cc: `sim::Random()()`
sed -i '1i #include <names.h>' "$lab/lock.cc" && sed -i 's/sim::Random()()/NewName()/' "$lab/lock.cc"
prints '1C: 100.0 of' in_tree test 1C --seeds 2
hash_of_replay() { in_tree replay Lock1C.ManyClients --seed 1 2>/dev/null | tail -n 1; }
prints "^pass: .*$(hash_of_replay | sed 's/.*hash //')" hash_of_replay
prints 'isolated servers give the same points' submit
prints '1C 100.0' grade "$work/handin.zip"
prints '1C 100.0' grade "$tree"

# A clerk that never resends earns 4.75 points, which both commands must round alike.
# Quotes kvserver/clerk.cc: `return RetryPut(args);`, `while (!reply.has_value()) reply =`, `GetReply`
sed -i 's/return RetryPut(args);/return Error::kMaybe;/
        s/while (!reply.has_value()) reply = .*GetReply.*/if (!reply.has_value()) return {};/' "$lab/clerk.cc"
prints '1B: 4.7 of' in_tree test 1B --seed 1
prints 'earn 4.7 points in' in_tree submit 1B --out "$work/handin.zip"
cp kvserver/clerk.cc "$lab"

# A global counter gives all clients the same name at the grader.
echo 'unsigned NewName() { static unsigned next = 0; return ++next; }' >"$lab/util/dice.cc"
prints 'WARNING: .* and 100.0 in ' submit

echo 'absl::Time sim::Now() { return absl::Now(); }' >>"$lab/lock.cc" && sed -i '1i #include "absl/time/clock.h"' "$lab/lock.cc"
prints 'nothing was packed: .*kvserver/lock.cc defines sim::Now\(\), as Raftlab does' submit
prints 'defines sim::Now\(\), as Raftlab does' grade "$tree"

finish
