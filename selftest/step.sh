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

# Drops the lines about tests that have passed, and the middle of each long line, where an assertion may quote a whole
# file. GTEST_BRIEF would also reach the programs whose output a check reads. The RUN line of a test that crashes stays.
shorten() {
  tr -d '\0' | LC_ALL=C awk '
    /^\[       OK \]/ { running = ""; next }
    running != "" { print running; running = "" }
    /^\[ RUN      \]/ { running = $0; next }
    /^\[----------\]/ || / \.\.\. ok$/ || /^$/ { next }
    length($0) > 400 { $0 = substr($0, 1, 250) " [...] " substr($0, length($0) - 139) }
    { print }
    END { if (running != "") print running }'
}

# Prints at most 100 lines. Of a longer output, these are the first failed assertions and the end.
excerpt() {
  LC_ALL=C awk -v most=100 -v at_end=30 -v per_assertion=15 '
    # GoogleTest; unittest and checks.sh; the last line of a Python traceback.
    /: Failure$/ || /^(FAIL|FAILED|ERROR): / || /^[A-Za-z_.]*Error(: |$)/ { wanted = per_assertion }
    wanted > 0 && shown < most - at_end { is_shown[NR] = 1; shown++; wanted-- }
    { line[NR] = $0 }
    END {
      for (at = NR; at > 0 && shown < most; at--) if (!(at in is_shown)) { is_shown[at] = 1; shown++ }
      for (at = 1; at <= NR; at++) {
        if (at in is_shown) print line[at]
        else if (at == 1 || (at - 1) in is_shown) print "[...]"
      }
    }'
}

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
shorten <"$folder/$name.log" | excerpt
echo "All output is in $folder/$name.log"
exit "$code"
