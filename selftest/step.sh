#!/usr/bin/env bash
# Part of Raftlab, under the MIT License (see LICENSE).
#
#   selftest/step.sh NAME COMMAND...
#
# Runs one check, and records it. selftest.sh names a folder in RAFTLAB_STEPS. The step's output goes
# to NAME.log there, and its result to NAME.result: "RESULT WALL_SECONDS CPU_SECONDS". A step that has passed does not
# run again. Without RAFTLAB_STEPS, as under a plain ctest, this only runs the command.
set -uo pipefail
name=$1 folder=${RAFTLAB_STEPS-}
shift
unset RAFTLAB_STEPS  # the command may run checks of its own
[[ -n $folder ]] || exec "$@"

if grep -qs '^passed ' "$folder/$name.result"; then
  echo "$name has passed before."
  exit 0
fi
echo 'unfinished 0 0' >"$folder/$name.result"
TIMEFORMAT='%0R %3U %3S'
times=$({ time "$@" >"$folder/$name.log" 2>&1 </dev/null; } 2>&1)
code=$?
read -r wall user system < <(tail -n 1 <<<"$times")
case $code in
  0) result=passed ;;
  77) result=skipped ;;
  *) result=failed ;;
esac
echo "$result $wall $(((10#${user/[.,]} + 10#${system/[.,]} + 500) / 1000))" >"$folder/$name.result"
tail -n 100 "$folder/$name.log"
echo "All output is in $folder/$name.log"
exit "$code"
