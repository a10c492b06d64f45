#!/usr/bin/env bash
# Part of Raftlab, under the MIT License (see LICENSE).
#
#   selftest/selftest.sh BUILD [--jobs N] [--long]
#
# Implements `./lab selftest`, which runs the project's own tests in a few minutes. With --long it also runs every
# slow test, which takes hours. An interrupted long run continues: a test that passed runs again only if a tracked
# file has changed. The results are in BUILD/long_run.txt.
set -uo pipefail

# Two more jobs than cores, because some tests only wait for a time limit.
build=$1 jobs=$(($(nproc) + 2)) long=''
shift
while (($# > 0)); do
  case $1 in
    --long) long=1 ;;
    --jobs) jobs=${2-} && shift ;;
    -h | --help) echo "./lab selftest [--jobs N]: tests every part of Raftlab once. With --long, tests all of it, for hours." && exit ;;
    *) echo "lab: selftest knows --jobs N and --long, not $1." >&2 && exit 2 ;;
  esac
  shift
done
[[ $jobs =~ ^[1-9][0-9]*$ ]] || { echo "lab: --jobs needs a number from 1 on." >&2; exit 2; }
results=$build/long_run.txt
cd "$(dirname "${BASH_SOURCE[0]}")/.." || exit 3

# run ARGUMENT...: runs ctest with these arguments.
run() { ctest --test-dir "$build" --output-on-failure --no-tests=error -j "$jobs" "$@"; }

# A hash of the tracked files as they are now.
tree=$(git rev-parse --verify -q "$(git stash create 2>/dev/null || true)^{tree}" || git rev-parse -q "HEAD^{tree}") || tree=unknown

# last RESULT: prints the tests with this latest result, in one line.
last() { awk -v result="$1" '{ ended[$5] = $2 } END { for (name in ended) if (ended[name] == result) print name }' "$results" | sort | xargs; }

if [[ -z $long ]]; then
  if [[ -f $results ]]; then
    echo "The last long run, of $(tail -n 1 "$results" | cut -d' ' -f4): $(last passed | wc -w) passed; failed: $(last failed | grep . || echo none)"
  fi
  run -LE long
  exit
fi

# check NAME ARGUMENT...: runs one step of the long run and records the result.
check() {
  local name=$1 began=$SECONDS result=passed log=$build/long_run.log
  shift
  if [[ $tree != unknown ]] && grep -q "^$tree passed .* $name\$" "$results" 2>/dev/null; then
    echo "$name: passed before"
    return 0
  fi
  run "$@" >"$log" 2>&1 || result=failed
  ! grep -q "Test #.* $name .*Skipped" "$log" || result=skipped
  echo "$tree $result $((SECONDS - began)) $(date +%F) $name" >>"$results"
  echo "$name: $result, $((SECONDS - began)) s"
  [[ $result != failed ]] || { cat "$log" && return 1; }
}

trap 'echo; echo "interrupted; the same command continues from here."; exit 130' INT TERM
failures=0
check everyday -LE long || failures=1
for name in $(ctest --test-dir "$build" -N -L long | sed -nE 's/^ *Test +#[0-9]+: //p'); do
  check "$name" -R "^$name\$" || failures=$((failures + 1))
done
echo "The long run is over: $failures failed."
exit $((failures > 0))
