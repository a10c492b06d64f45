# Part of Raftlab, under the MIT License (see LICENSE).
#
# For the tests of this folder: draws runs, and asks their pages. Without Chromium the exit code is 77, which ctest reports
# as a skip.
# shellcheck shell=bash

# shellcheck source=selftest/browser.sh
. "$(dirname "$0")/../browser.sh"
[[ -n $chromium ]] || { echo "skipped: no Chromium; apt-get install chromium-headless-shell"; exit 77; }

# draw PAGE TEST SEED COMMAND...: replays a run with this test program.
draw() {
  local page=$work/$1.html test=$2 seed=$3
  shift 3
  "$@" --replay "$test" --seed "$seed" --html "$page" >"$work/said" 2>&1
  grep -q 'the picture of this run: ' "$work/said" || fail "$test: no picture: $(tail -n 3 "$work/said")"
}

# ask PAGE SCRIPT: as ask_page, for a page in $work. The script may use measures.js. No labels may overlap, and the console
# must stay empty.
ask() {
  ask_page "$work/$1.html" "$(<"$(dirname "$0")/measures.js"); say('overlaps', findOverlaps()); drawAll(); $2"
  quiet "$1" 3
  said "$1" overlaps none
}

# said PAGE NAME PATTERN: the whole answer of say(NAME, ...) matches this extended regular expression.
said() {
  grep -qE -- " data-$2=\"($3)\"" "$work/dom" || fail "$1: wanted $2 = $3, got$(grep -oE " data-$2=\"[^\"]*\"" "$work/dom")"
}
