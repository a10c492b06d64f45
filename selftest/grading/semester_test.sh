#!/usr/bin/env bash
# Part of Raftlab, under the MIT License (see LICENSE).
#
#   semester_test.sh TOOL
#
# Grades a class of two over a semester: stage by stage, with changes by hand. One folder has all grades, and nothing is run
# again without a reason.
set -uo pipefail
cd "$(dirname "$0")/../.." || exit 1
tool=$1
. selftest/checks.sh
grades=$work/grades

grade() { exits 0 "$tool" grade "$@" --seeds 1..2 --out "$grades"; }
# The columns from `status` to `total` of a submission in the class's table.
row() { grep "^$1," "$grades/grades.csv" | cut -d, -f 2-6; }

# ada hands in a repository, and bob a folder.
for name in ada bob; do
  mkdir -p "$work/class/$name" && cp -r kvserver "$work/class/$name"
done
git -C "$work/class/ada" init --quiet
git -C "$work/class/ada" add .
GIT_COMMITTER_DATE='2026-10-02T12:00:00Z' git -C "$work/class/ada" -c user.name=ada -c user.email=ada@example.edu \
  commit --quiet --message=done

grade "$work/class" --stages 1A
is 'the head' "$(head -n 1 "$grades/grades.csv" | cut -d, -f 1-5)" 'submission,status,1A,lab 1,total'
is ada "$(row ada)" graded,100,100,100,0
grade "$work/class" --stages 1A
says 'ada  1A 100.0  (as before)'

# Another stage of one submission: everybody and everything else stays.
grade "$work/class/ada" --stages 1A,1B
says '1 graded in'
is ada "$(row ada)" graded,100,100,100,100
is bob "$(row bob)" graded,100,,50,50
grep -q '"judge"' "$grades/submissions/ada/grade.json" || fail "the grade does not say which judge it is of"

# A dispute: the submission runs as it was graded, whatever the student has done to it since.
echo 'no C++' >>"$work/class/bob/kvserver/server.cc"
exits 0 "$tool" replay Kv1A.Versions --seed 1 --submission "$grades/submissions/bob"
says 'pass: Kv1A.Versions, seed 1'
"$tool" replay Kv1A.Versions --seed 1 --submission "$work/class/bob" >"$work/said" 2>&1
is 'the exit code' $? 2
says 'kvserver/server.cc'
"$tool" replay Kv1B.LostReply --seed 1 --submission "$grades/submissions/bob" >"$work/said" 2>&1
is 'the exit code' $? 2
says 'nothing of 1B was graded there'
cp kvserver/server.cc "$work/class/bob/kvserver"

# Late days and changes by hand need no test.
printf 'what,submission,value\n1A,,2026-10-01 23:59\npercent a day,,10\n' >"$grades/deadlines.csv"
printf 'submission,stage,points,comment\nbob,1A,-30,no report\nbod,1A,+5,misspelled\n' >"$grades/adjustments.csv"
TZ=UTC exits 0 "$tool" export all "$grades"
says 'the time is missing for 1 submission: bob'
is ada "$(row ada | cut -d, -f 2,3)" 90,100
is bob "$(row bob | cut -d, -f 2,3)" 70,
grep -q '1 day late: 10% of the points' "$grades/submissions/ada/report.html" || fail "ada's report does not say that she was late"
grep -q 'no report (-30)' "$grades/submissions/bob/report.html" || fail "bob's report does not say why he has lost points"
TZ=UTC grade "$work/class" --stages 1A
says 'bob  1A  70.0  needs review in 1A  (as before)'
says 'names bod, who has no grade; the nearest is bob.'
says 'ada  1A  90.0  1A 1 day late  needs review in 1A  (as before)'
says 'ada needs review: 1A: The files are late, and have most of our solution.'

sed -i '/^bod,/d' "$grades/adjustments.csv"

# The platform's gradebook names the students, and what the assignments are worth.
printf 'Student,ID,SIS Login ID,Section,Lab 1A (77)\nPoints Possible,,,,20\n%s\n%s\n' '"Lovelace, Ada",1,ada,A,' Zoe,3,zoe,B, \
  >"$grades/roster.csv"
TZ=UTC exits 0 "$tool" export canvas "$grades" --stage 1A
says 'ada is held back for review'
echo 'ada,1A,ok,' >>"$grades/adjustments.csv"
TZ=UTC exits 0 "$tool" export all "$grades"
grep -qF '"Lovelace, Ada",1,,ada,A,18,' "$grades/canvas.csv" || fail "ada does not get 18 of 20 points"
is zoe "$(row zoe)" 'nothing handed in,,,,'
grep -qF 'Lovelace, Ada</a><small class="soft">ada (A)<' "$grades/grades.html" || fail "the table does not name ada"

# Others may read the reports without the names, and look for copied code.
exits 0 "$tool" export all "$grades" --anonymous --out "$work/pages"
code=$(sed -n 's/,ada\r$//p' "$grades/names.csv")
is "ada's points" "$(grep "^$code," "$work/pages/grades.csv" | cut -d, -f 3)" 90
! grep -rlwE 'ada|Lovelace|bob|zoe' "$work/pages" || fail "these pages have names"
"$tool" export all "$grades" --anonymous --out "$work/pages" >"$work/said" 2>&1
is "ada's code" "$(sed -n 's/,ada\r$//p' "$grades/names.csv")" "$code"
"$tool" export jplag "$grades" --out "$work/jplag" >"$work/said" 2>&1
is 'the exit code' $? 2
says 'select it with --stage'
exits 0 "$tool" export jplag "$grades" --stage 1A --out "$work/jplag"
cmp kvserver/server.cc "$work/jplag/submissions/bob/kvserver/server.cc" || fail "bob's file is another one"
cmp -s {handout/skeletons,"$work/jplag/skeleton"}/kvserver/server.cc || fail "the skeleton has the solution"
exits 0 "$tool" export dolos "$grades" --stage 1A --out "$work/dolos"
is 'the files for Dolos' "$(cut -d, -f 1 "$work/dolos/info.csv" | xargs)" 'filename skeleton.cc submissions/ada.cc submissions/bob.cc submissions/raftlab+reference.cc'

# On several machines: the parts together give what one machine gives.
parts=$work/parts
exits 0 "$tool" grade "$work/class" --stages 1A --seeds 2 --out "$parts" --plan
says '2 parts.'
exits 0 "$tool" grade --part 2 --out "$parts"
"$tool" grade --merge --out "$parts" >"$work/said" 2>&1
is 'the exit code' $? 3
says '1 part is not graded yet: 1.'
exits 0 "$tool" grade --part 1 --out "$parts"
exits 0 "$tool" grade --merge --out "$parts"
"$tool" grade "$work/class" --stages 1A --seeds 2 --key "$parts/course.key" --out "$work/one" >"$work/said" 2>&1
for file in grades.csv canvas.csv moodle.csv; do cmp "$work/one/$file" "$parts/$file" || fail "$file differs"; done

printf 'submission,stage,points,comment\nbob,1Z,-30,no report\n' >"$grades/adjustments.csv"
"$tool" export csv "$grades" >"$work/said" 2>&1
is 'the exit code' $? 2
says 'no stage is called 1Z; the nearest is 1A.'

finish
