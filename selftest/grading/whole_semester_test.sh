#!/usr/bin/env bash
# Part of Raftlab, under the MIT License (see LICENSE).
#
#   whole_semester_test.sh TOOL [STUDENTS]
#
# A made-up class hands in lab 1 at Canvas. It has 300 students of ten kinds, and each kind has a row in the tables below.
# All numbers in the class's files are compared with these tables, which were written by hand.
set -uo pipefail
cd "$(dirname "$0")/../.." || exit 1
tool=$1 students=${2-300}
export TZ=UTC RAFTLAB_ROOT=$PWD
. selftest/checks.sh
grades=$work/grades

# ---- The kinds of students. ----

kinds=(
  'works'
  'works, two days late'
  'does not compile'
  'hands in nothing'
  'sends each request once'         # right in 1A, where no message is lost; in 1B only LateCopy passes, and its rules take 50% and 5%
  'works, no report'                # costs 10 points
  'has changed nothing'             # hands in the skeleton
  'works, two days late, was ill'   # with an extension
  'sends each request once, late'
  'works, late and no report'
)

# The points of 1A, 1B and lab 1 of each kind after the first grading. Both stages are worth the same.
# The seed is fixed, because a wrong solution may break more rules with another one.
first=(100,100,100 100,100,100 0,0,0 ,, 100,4.75,52.38 100,100,100 0,0,0 100,100,100 100,4.75,52.38 100,100,100)
# A late day costs 10%, and a missing report 10 points. 1A is worth 10% of the lab now, and 1B 90%.
last=(100,100,100 80,100,98 0,0,0 ,, 100,4.75,14.28 90,100,99 0,0,0 100,100,100 80,4.75,12.28 70,100,97)

name() { printf 'student%03d' "$1"; }
is_late() { [[ ${kinds[$1]} == *late* ]]; }

# hand_in NUMBER: writes the archive that Canvas keeps of this student.
hand_in() {
  local kind=$(($1 % 10)) files=$work/files late=''
  [[ ${kinds[$kind]} != 'hands in nothing' ]] || return 0
  rm -rf "$files" && mkdir "$files" && cp -r kvserver "$files"
  case ${kinds[$kind]} in
    'does not compile') echo 'no C++' >>"$files/kvserver/server.cc" ;;
    'sends each request once'*)
      # Quotes kvserver/clerk.cc: `return RetryPut(args);`, `while (!reply.has_value()) reply =`, `GetReply`
      sed -i 's/return RetryPut(args);/return Error::kMaybe;/
              s/while (!reply.has_value()) reply = .*GetReply.*/if (!reply.has_value()) return {};/' "$files/kvserver/clerk.cc" ;;
    'has changed nothing') cp handout/skeletons/kvserver/* "$files/kvserver" ;;
  esac
  echo "// $(name "$1")" >>"$files/kvserver/server.cc"  # no two are equal
  is_late "$kind" && late=LATE_
  (cd "$files" && zip -qr "$work/canvas/$(name "$1")_${late}$((4000 + $1))_$((90000 + $1))_lab1.zip" kvserver)
}

mkdir "$work/canvas"
for ((i = 0; i < students; ++i)); do hand_in "$i"; done
(cd "$work/canvas" && zip -q0r "$work/submissions.zip" .)

# The gradebook. There, 1A has 20 points and 1B has 30.
mkdir "$grades"
{
  echo 'Student,ID,SIS User ID,SIS Login ID,Section,Lab 1A (501),Lab 1B (502)'
  echo '    Points Possible,,,,,20,30'
  for ((i = 0; i < students; ++i)); do echo "\"Last$i, First$i\",$((4000 + i)),,$(name "$i"),S$((i % 3)),,"; done
} >"$grades/roster.csv"

# ---- Checks. ----

run() { exits 0 "$tool" "$@"; }

# quick COMMAND...: the command runs no test. On two cores it may take 10 seconds, which is 20 seconds of CPU time.
quick() {
  local before after
  before=$(cpu_seconds)
  run "$@"
  after=$(cpu_seconds)
  echo "$1 $2: $((after - before)) s of CPU time"
  ((after - before <= 20)) || fail "$1 $2 took too long"
}
# The CPU time of all commands that this shell has waited for (proc(5): cutime and cstime).
cpu_seconds() { awk -v ticks="$(getconf CLK_TCK)" '{ print int(($16 + $17) / ticks) }' /proc/$$/stat; }

# check WHAT TABLE: compares the class's points with a table above.
check() {
  local i row wanted
  local -n table=$2
  for ((i = 0; i < students; ++i)); do
    row=$(grep "^$(name "$i")[_,]" "$grades/grades.csv" | cut -d, -f 3-5)
    wanted=${table[i % 10]}
    [[ $i != "${mended-}" ]] || wanted=100,100,100
    [[ $row == "$wanted" ]] || fail "$1: $(name "$i") (${kinds[i % 10]}) has $row, wanted $wanted"
  done
}

# ---- The semester. ----

grade() { run grade "$@" --stages 1A,1B --seeds 1..1 --out "$grades"; }

# An interrupted grading goes on where it was. The result of 1B is the last that a submission gets.
"$tool" grade "$work/submissions.zip" --stages 1A,1B --seeds 1..1 --out "$grades" >"$work/interrupted" 2>&1 &
until compgen -G "$grades/received/*/1B-*/run-1.json" >"$work/graded" || ! kill -0 $!; do sleep 0.2; done
kill -INT $!
wait $!
grep -q 'Run the same command again' "$work/interrupted" || fail "the grading was not interrupted"
grade "$work/submissions.zip"
grep -q 'as before' "$work/said" || fail "the interrupted grading was lost"
check 'the first grading' first
quick grade "$work/submissions.zip" --stages 1A,1B --seeds 1..1 --out "$grades"

# Deadlines, extensions and changes by hand. Canvas says who was late, but not when.
{
  echo 'what,submission,value'
  echo '1A,,2026-10-01 23:59'
  echo 'percent a day,,10'
  for ((i = 0; i < students; ++i)); do
    is_late $((i % 10)) && echo "handed in 1A,$(name "$i")_$((4000 + i)),2026-10-03 12:00"
    [[ ${kinds[i % 10]} != *ill* ]] || echo "1A,$(name "$i")_$((4000 + i)),2026-10-08"
  done
} >"$grades/deadlines.csv"
{
  echo 'submission,stage,points,comment'
  for ((i = 0; i < students; ++i)); do
    [[ ${kinds[i % 10]} != *'no report' ]] || echo "$(name "$i")_$((4000 + i)),1A,-10,no report"
  done
} >"$grades/adjustments.csv"
# The instructor decides that 1B is most of the lab.
mkdir "$work/tree" && git ls-files -z | tar --null --files-from=- --create | tar --extract --directory="$work/tree"
jq '(.stages[0].share) = 10 | (.stages[1].share) = 90' kvserver/lab.json >"$work/tree/kvserver/lab.json"
export RAFTLAB_ROOT=$work/tree
quick export all "$grades"
check 'the new rules' last

# One student hands in again.
mended=2
mkdir "$work/again" && (zip -qr "$work/again/$(name 2)_4002_99999_lab1.zip" kvserver)
grade "$work/again"
check 'a second submission' last

# ---- The files for other programs. ----

! grep -q "$(name 6)" "$grades/canvas.csv" || fail "canvas.csv has the skeleton's grade before its review"
for ((i = 0; i < students; ++i)); do
  [[ ${kinds[i % 10]} == 'hands in nothing' ]] || echo "$(name "$i")_$((4000 + i)),1A+1B,ok,"
done >>"$grades/adjustments.csv"
quick export all "$grades"
for ((i = 0; i < students; ++i)); do
  [[ ${kinds[i % 10]} != 'hands in nothing' ]] || continue
  IFS=, read -r a b _ <<<"${last[i % 10]}"
  [[ $i != "$mended" ]] || a=100 b=100
  echo "\"Last$i, First$i\",$((4000 + i)),,$(name "$i"),S$((i % 3)),${a:+$((a / 5))},${b:+$(awk "BEGIN { print int($b * 30 + 0.5) / 100 }")}"
done | sort >"$work/wanted"
cmp "$work/wanted" <(tail -n +3 "$grades/canvas.csv" | tr -d '\r' | sort) || fail "canvas.csv has other points"

# export FORMAT: the format of student001, who has 80 and 100 points.
export_one() { run export "$1" "$grades" --submission "$(name 1)_4001" --out "$work/$1"; }
export_one gradescope && is gradescope "$(jq .score "$work/gradescope")" 180
export_one autolab && is autolab "$(tail -n 1 "$work/autolab" | jq -c .scores)" '{"1A":80,"1B":100}'
export_one prairielearn && is prairielearn "$(jq '.score * 1e9 | round / 1e9' "$work/prairielearn")" 0.98
quick export moodle "$grades" --out "$work/moodle"
is moodle "$(grep -c "^$(name 1),,16,.*" "$work/moodle")" 1
quick export mail "$grades" --domain example.edu --out "$work/mail"
quick export all "$grades" --anonymous --out "$work/pages"

finish
