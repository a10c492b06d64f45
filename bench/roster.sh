#!/usr/bin/env bash
# Part of Raftlab, under the MIT License (see LICENSE).
#
#   bench/roster.sh [STUDENTS...]
#
# Prints the CPU time of `./lab export all` for classes of these sizes, by default 300 and 3,000. Each student has a row in
# the roster, a result of 1A with its files, and an adjustment. All results are copies of one real grading. STAGE=2A LAB=raft
# chooses another stage.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
(($# > 0)) || set -- 300 3000
tool=${RAFTLAB:-build/release/grading/raftlab_staff} stage=${STAGE:-1A}
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

mkdir -p "$work/class/NAME" && cp -r "${LAB:-kvserver}" "$work/class/NAME"
"$tool" grade "$work/class" --stages "$stage" --seeds 1 --out "$work/one" >/dev/null
result=$(cd "$work/one/received/NAME" && echo "$stage"-*)
text=$(<"$work/one/received/NAME/receipts.json")

for students in "$@"; do
  grades=$work/$students
  mkdir -p "$grades/received" && cp "$work/one/grades.json" "$grades" && cp "$work/one/received/log.json" "$grades/received"
  echo "Student,ID,SIS Login ID,Section,Lab $stage (1)" >"$grades/roster.csv"
  echo 'Points Possible,,,,20' >>"$grades/roster.csv"
  echo 'submission,stage,points,comment' >"$grades/adjustments.csv"
  for ((i = 1; i <= students; ++i)); do
    echo "\"Last$i, First$i\",$i,login$i,A," >>"$grades/roster.csv"
    echo "$i,$stage,-1,by hand" >>"$grades/adjustments.csv"
    mkdir "$grades/received/login$i"
    cp -rl "$work/one/received/NAME/$result" "$grades/received/login$i"
    echo "${text//NAME/login$i}" >"$grades/received/login$i/receipts.json"
  done
  "$tool" export all "$grades"
  TIMEFORMAT="$students students: %U s + %S s of CPU time"
  time "$tool" export all "$grades"
done
