#!/usr/bin/env bash
# Part of Raftlab, under the MIT License (see LICENSE).
#
#   regrade_test.sh TOOL
#
# A grading also grades the stored versions of its students again, if other tests have judged them.
set -uo pipefail
cd "$(dirname "$0")/../.." || exit 1
tool=$1
export TZ=UTC
. selftest/checks.sh
grades=$work/grades

grade() { exits 0 "$tool" grade "$@" --stages 1A --seeds 1..1 --out "$grades"; }
row() { grep '^cyd,' "$grades/grades.csv" | cut -d, -f 2-3; }

for day in monday wednesday; do
  mkdir -p "$work/$day/cyd" && cp -r kvserver "$work/$day/cyd"
  echo "// $day" >>"$work/$day/cyd/kvserver/server.cc"
done
cp kvserver/server.cc "$work/monday/cyd/kvserver/server (1).cc"
mkdir "$grades" && printf 'what,submission,value\n1A,,2026-10-01\npercent a day,,10\n' >"$grades/deadlines.csv"
grade "$work/monday" --collected '2026-10-01 20:00'
monday=$(echo "$grades"/received/cyd/1A-*)
last_run() { printf '%s\n' "$monday"/run-*.json | tail -n 1; }
findings=$(jq -c .findings "$(last_run)")
[[ $findings != '[]' ]] || fail "the second server.cc has no finding"

# Turns the stored result into that of a judge with a wrong test. A real one would cost minutes of compiling.
misjudge() {
  jq '.judge = "wrong" | .score.tests[0].tally |= (.passed = 0 | .failed = 1)' "$(last_run)" >"$work/wrong"
  mv "$work/wrong" "$(last_run)"
}

misjudge
exits 0 "$tool" export all "$grades"
printf 'submission,stage,points,comment\ncyd,1A,+5,a wrong test\n' >"$grades/adjustments.csv"
grade "$work/wednesday" --collected '2026-10-03 20:00'
is 'the punctual version' "$(row)" 'needs a look,105'
matches 'row 2 was written when the tests gave [0-9.]+ points in 1A, and now they give 100'
is 'the findings about the upload' "$(jq -c .findings "$(last_run)")" "$findings"
rm "$grades/adjustments.csv"
grade "$grades/received"
matches '^cyd  1A 100.0'
grade "$grades/received/cyd"
says '(as before)'

# The details of a doubt are updated, but only its kind can cause a regrade. These uploads need no compiler.
for folder in first second; do
  mkdir -p "$work/rivals/dan/$folder/kvserver" && echo "int $folder;" >"$work/rivals/dan/$folder/kvserver/server.cc"
done
grade_rivals() { exits 0 "$tool" grade "$work/rivals" --stages 1A --seeds 1..1 --out "$work/rival-grades"; }
grade_rivals
mv "$work/rivals/dan/second" "$work/rivals/dan/the-other"
grade_rivals
says '(as before)'
exits 0 jq -r '.findings[] | select(.kind == "ambiguous").text' "$work/rival-grades/submissions/dan/grade.json"
says 'the-other'

# Files that are not those of the result are never graded in its name.
misjudge
rm "$monday/files/kvserver/clerk.cc"
grade "$grades/received"
says 'is not graded again, because its files are missing or changed'
says 'was graded with other tests or seeds'
is 'the judge' "$(jq -r '.judge' "$(last_run)")" wrong

finish
