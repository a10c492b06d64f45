#!/usr/bin/env bash
# Part of Raftlab, under the MIT License (see LICENSE).
#
#   handing_in_test.sh TOOL
#
# Students pack lab 1 and hand it in at Moodle. The grader takes the download to the filled worksheet.
set -uo pipefail
cd "$(dirname "$0")/../.." || exit 1
tool=$1
export TZ=UTC LC_ALL=C
. selftest/checks.sh
grades=$work/grades tree=$work/tree

# expect CODE ARGUMENT...: runs the tool.
expect() { exits "$1" "$tool" "${@:2}"; }
# The status and the points of 1A and 1C.
row() { grep "^$1," "$grades/grades.csv" | cut -d, -f 2-4; }

# ---- ./lab submit, in a tree that has the checksums of a handout. ----

mkdir "$tree" && cp -r cmake kvserver labgob labrpc sim "$tree" && cp --parents handout/*.py "$tree"
(cd "$tree" && sha256sum cmake/* kvserver/program.* {labgob,labrpc,sim}/*.h >MANIFEST.sha256)
submit() { RAFTLAB_ROOT=$tree expect "$1" submit 1A --no-tests --out "$work/handin.zip"; }

echo '// changed' >>"$tree/sim/sim.h"
submit 2 && matches 'you have changed sim/sim.h'
cp sim/sim.h "$tree/sim"
sed -i '1i #include "kvserver/own.h"' "$tree/kvserver/server.h"
submit 2 && matches 'do not build in a fresh copy' && matches 'own.h: No such file'
cp kvserver/server.h "$tree/kvserver" && : >"$tree/kvserver/lock.cc"
submit 2 && matches 'no file defines kvserver::Lock::'
[[ ! -e $work/handin.zip ]] || fail "files that do not build were packed"
cp kvserver/lock.cc "$tree/kvserver"
submit 0

# ---- The download. ----

folder_of() { echo "$work/download/$1_assignsubmission_file"; }
for student in 'Jürgen Brück_1' '大文 陈_2' 'Cy Moss_3' 'Di Nettle_4'; do mkdir -p "$(folder_of "$student")"; done
# A zip that was packed for 1A would need review in 1C.
RAFTLAB_ROOT=$tree expect 0 submit 1C --no-tests --out "$(folder_of 'Jürgen Brück_1')/handin.zip"
cp kvserver/{clerk,server}.{h,cc} "$(folder_of '大文 陈_2')"
cp kvserver/{clerk,server,lock}.{h,cc} "$(folder_of 'Cy Moss_3')"
echo 'not ready' >>"$(folder_of 'Cy Moss_3')/lock.cc"
cp handout/skeletons/kvserver/{clerk,server,lock}.{h,cc} "$(folder_of 'Di Nettle_4')"
(cd "$work/download" && LC_ALL=C.UTF-8 cmake -E tar cf ../download.zip --format=zip -- *)
mkdir "$grades"
printf '%s\r\n' 'Vorname;Nachname;E-Mail-Adresse' 'Jürgen;Brück;jb@example.edu' '大文;陈;chen@example.edu' \
  'Cy;Moss;cy@example.edu' 'Di;Nettle;di@example.edu' 'Eli;Orr;eli@example.edu' >"$grades/roster.csv"
printf 'what,submission,value\n1A,,1.10.2026 23:59\npercent a day,,10\n' >"$grades/deadlines.csv"

grade() { expect 0 grade "$work/download.zip" "$@" --stages 1A,1C --seeds 1..1 --out "$grades"; }
grade
is 'the packed solution' "$(row Jürgen_Brück_1)" 'needs a look,100,100'
says 'Jürgen_Brück_1 needs review: 1A may be late'
is 'no lock' "$(row 大文_陈_2)" 'needs a look,100,0'
is 'a broken lock' "$(row Cy_Moss_3)" 'needs a look,100,0'
is 'the skeleton' "$(row Di_Nettle_4)" 'needs a look,0,0'
matches 'Cy_Moss_3 needs review: .*lock.cc:[0-9]+:1: error'
matches 'Di_Nettle_4 needs review: 1A, 1C: The files equal the skeleton'
matches 'the time is missing for 4 submissions'
is 'the summary' "$(sed -nE 's/^  [a-z ]+ ([0-9]+)$/\1/p' "$work/said" | xargs)" '5 4 1 0 4'
is 'the files that were taken' "$(cd "$grades/submissions/Jürgen_Brück_1/files/1A" && find kvserver -type f | sort)" \
  "$(cmake -E tar tf "$work/handin.zip" | grep -vx raftlab-submit.json | sort)"
grep -q '<h1 dir="auto">陈, 大文</h1>' "$grades/submissions/大文_陈_2/report.html" || fail "the report lacks the name"
expect 0 replay Kv1A.Versions --seed 1 --submission "$grades/submissions/Cy_Moss_3"

# ---- The worksheet comes later, and no test runs again. ----

cat >"$work/worksheet.csv" <<'END'
ID,"Vollständiger Name",E-Mail-Adresse,Bewertung,Bestwertung,"Zuletzt geändert (Abgabe)"
Teilnehmer/in1,"Jürgen Brück",jb@example.edu,,"20,00","Samstag, 3. Oktober 2026, 12:00"
Teilnehmer/in2,"大文 陈",chen@example.edu,,"20,00","Donnerstag, 1. Oktober 2026, 23:59"
Teilnehmer/in5,"Eli Orr",eli@example.edu,,"20,00",-
END
grade "$work/worksheet.csv"
matches '^Jürgen_Brück_1  1A  80.0  1C 100.0  1A 2 days late  needs review in 1A$'
says 'Jürgen_Brück_1 needs review: 1A: The files are late, and have most of our solution.'
matches '^  Jürgen_Brück_1 1A: from 100 to 80 \(2 days late'
grep -q '>2 days late</small>' "$grades/grades.html" || fail "the class's page does not show the lateness"
expect 0 export worksheet "$grades" --stage 1A --roster "$work/worksheet.csv" --out "$work/filled.csv"
is 'the filled grades' "$(tail -n +2 "$work/filled.csv" | cut -d, -f 4 | paste -sd ' ')" 20
says 'Jürgen_Brück_1 is held back for review'

# The same files, saved again, keep their first time.
sed -i 's/3. Oktober/4. Oktober/' "$work/worksheet.csv"
grade "$work/worksheet.csv"
matches '^Jürgen_Brück_1  1A  80.0  1C 100.0  1A 2 days late  needs review in 1A  \(as before\)'

# ---- A later commit does not make a stage late, and its time never counts against the platform. ----

commit() {
  git -C "$work/git" add "${@:2}" &&
    GIT_COMMITTER_DATE=$1 git -C "$work/git" -c user.name=a -c user.email=a@example.edu commit --quiet --message=work
}
git init --quiet "$work/git" && cp -r kvserver "$work/git" && mkdir "$work/canvas"
commit 2026-10-01T12:00:00Z 'kvserver/[cms]*' && commit 2026-10-05T12:00:00Z .
git -C "$work/git" bundle create --quiet "$work/canvas/late_LATE_7_901_lab.bundle" HEAD
expect 0 grade "$work/git" "$work/canvas" --stages 1A --seeds 1..1 --out "$grades"
is 'a later commit of the lock' "$(row git)" graded,100,
is "Canvas's mark" "$(row late_7)" 'needs a look,100,'

# ---- An earlier command again does not bring back the earlier files. ----

mkdir -p "$work/week1/zoe" "$work/week2/zoe" && cp kvserver/{clerk,server}.{h,cc} "$work/week2/zoe"
cp kvserver/clerk.h "$work/week1/zoe"
for week in 1 2 1; do expect 0 grade "$work/week$week" --stages 1A --seeds 1..1 --out "$grades"; done
is 'the later files' "$(row zoe)" 'needs a look,100,'  # they may be late

# ---- A failed build names both compilers if `submit` has used another one. ----

for student in same other; do
  mkdir -p "$work/compilers/$student" && (cd "$work/compilers/$student" && cmake -E tar xf "$work/handin.zip")
  echo '#include <only_in_a_later_standard>' >"$work/compilers/$student/kvserver/server.h"
done
is 'the stages of the note' "$(jq -c .stages "$work/compilers/other/raftlab-submit.json")" '["1A"]'
sed -i -E 's/[0-9]+[.][0-9.]+/99.1.0/' "$work/compilers/other/raftlab-submit.json"
expect 0 grade "$work/compilers" --stages 1A --seeds 1..1 --out "$work/by-compiler"
matches 'other needs review: .*packed with [a-z+]+ 99.1.0 but graded with [a-z+]+ [0-9]'
is 'the reports that blame the compiler' "$(cd "$work/by-compiler/submissions" && grep -l 'packed with' ./*/report.html)" \
  ./other/report.html

# ---- An export warns of a grading that is not finished. ----

expect 0 grade "$work/week1" --stages 1A --seeds 1..1 --out "$grades" --plan
expect 0 export csv "$grades" && matches 'is not finished'

# ---- The grader withdraws a submission. ----

rm -r "$grades/received/Cy_Moss_3"
expect 0 export all "$grades"
is 'a withdrawn submission' "$(row cy)" 'nothing handed in,,'
[[ ! -e $grades/submissions/Cy_Moss_3 ]] || fail "the report of a withdrawn submission stays"

finish
