#!/usr/bin/env bash
# Part of Raftlab, under the MIT License (see LICENSE).
#
#   html_test.sh MADE_UP_CLASS [--large]
#
# Tests the HTML reports in a headless browser, with --large also for a class of 300. Hostile text must stay text, rows and
# totals must be there, and the console must stay empty. Sorting and filtering must work by click, by typing and by address.
# Without Chromium the exit code is 77, which ctest reports as a skip.
set -uo pipefail
made_up_class=$1
# shellcheck source=selftest/browser.sh
. "$(dirname "$0")/../browser.sh"
[[ -n $chromium ]] || { echo "skipped: no Chromium; apt-get install chromium-headless-shell"; exit 77; }

# order PAGE WANTED: checks the names of the visible rows, in their order.
order() {
  local got
  got=$(grep -o '<tr data-text="[^>]*>.\{0,200\}' "$work/dom" | grep -v '^<tr[^>]* hidden' |
    sed 's/.*<th scope="row" data-v="\([^"]*\)".*/\1/' | tr '\n' ' ')
  [[ $got == "$2"* ]] || fail "$1: wanted the rows $2, got $got"
}

# safe PAGE SCRIPTS: checks that the page has only our own scripts and markup.
safe() {
  grep -q '<title>Grade' "$work/dom" || fail "$1: the title is $(grep -o '<title>[^<]*' "$work/dom")"
  grep -q '<img' "$work/dom" && fail "$1: there is an image"
  quiet "$@"
}

"$made_up_class" "$work/some" || exit 1
page=$work/some/grades.html

# Proves that the checks of the console and the title can fail.
load "$page" 'document.title = "owned"; throw new Error("seen")'
[[ -s $work/console ]] || fail "an error does not reach the console"
grep -q '<title>owned' "$work/dom" || fail "a script cannot change the title"
load "$page" 'fetch("https://example.com")'
grep -q 'Content Security Policy' "$work/console" || fail "the policy lets the network through"

load "$page"
safe class 1
has class '11 of 11 students'
has class 'href="submissions/partial/grader.html"'
has class 'href="submissions/partial/report.html"'
has class '<b>54.84</b>'
has class 'aria-label="submissions by percent: 0: 2,'
order class 'build-error empty framework-fault has-findings hostile megabyte partial perfect safety-capped skipped with-hidden-tests '

load "$page#sort=total&dir=desc&filter=graded"
safe sorted 1
order sorted 'has-findings perfect skipped framework-fault with-hidden-tests safety-capped hostile megabyte partial '
has sorted 'data-key="total" data-first="descending" class="n" aria-sort="descending"'

load "$page" 'document.querySelector("th[data-key=\"2B\"] button").click();
  document.querySelector("th[data-key=\"2B\"] button").click();
  document.body.dataset.hash = location.hash;'
safe clicked 2
order clicked 'build-error empty hostile megabyte partial safety-capped '
has clicked 'data-hash="#sort=2B&amp;dir=asc"'

load "$page" 'const box = document.getElementById("filter"); box.value = "RAFT2b.z crash";
  box.dispatchEvent(new Event("input"));'
safe filtered 2
has filtered '2 of 11 students'
order filtered 'hostile megabyte '

load "$page" 'const rows = document.querySelector("#grades tbody").rows, box = document.getElementById("filter");
  rows[0].dataset.text += " kv1b.latecopy"; rows[1].dataset.text += " late";
  box.value = "late"; box.dispatchEvent(new Event("input"));'
has late '1 of 11 students'

load "$work/some/tests.html"
has tests 'href="grades.html#filter=Raft2A.Y"'
load "$page#filter=Raft2A.Y"
has followed '4 of 11 students'

for name in hostile megabyte partial build-error empty perfect; do
  load "$work/some/submissions/$name/report.html"
  safe "$name" 1
done
for name in hostile megabyte; do
  load "$work/some/submissions/$name/grader.html"
  safe "$name" 1
done
load "$work/some/submissions/hostile/report.html"
has hostile '&lt;/script&gt;&lt;script&gt;document.title='
has hostile '<code>./lab replay Raft2B.Z --seed 2</code><button type="button" class="copy"'
has hostile '<b>70.07%</b>'
grep -q $'\x1b\|\xe2\x80\xae' "$work/dom" && fail "hostile: an escape or a turn of direction is left"
load "$work/some/submissions/partial/report.html"
has partial '<li id="Raft2A.Y">'
has partial '2 of 4 seeds failed: liveness 2 (seeds 2, 4)'
[[ $(stat -c %s "$work/some/submissions/megabyte/report.html") -lt 500000 ]] ||
  fail "a megabyte of output is not cut"

if [[ ${2-} == --large ]]; then
  "$made_up_class" "$work/large" 300 30 || exit 1
  load "$work/large/grades.html" 'for (const key of ["2A", "2B", "total", "submission", "findings"]) {
    document.querySelector(`th[data-key="${key}"] button`).click(); }
    document.body.dataset.rows = document.querySelectorAll("#grades tbody tr").length;'
  safe large 2
  has large 'data-rows="300"'
  has large '300 of 300 students'
fi

finish
