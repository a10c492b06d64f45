#!/usr/bin/env bash
# Part of Raftlab, under the MIT License (see LICENSE).
#
#   withdraw_test.sh TOOL
#
# This week's download, graded with last week's --stages, needs review and can be withdrawn without any loss.
set -uo pipefail
cd "$(dirname "$0")/../.." || exit 1
tool=$1
. selftest/checks.sh
grades=$work/grades

grade() { exits "$1" "$tool" grade "${@:2}" --seeds 1..1 --out "$grades"; }
# row LOGIN: prints the scores of 1A and 1B.
row() {
  jq -r --arg login "$1" '.grades[] | select(.student.sis_login_id == $login) | [.cells[].points] | join(" ")' \
    "$grades/grades.json"
}
needs_review() { grep -c ',needs a look,' "$grades/grades.csv"; }
stored_files() { (cd "$grades/received" && find . -mindepth 2 -type f | sort); }

mkdir -p "$grades" "$work/first" "$work/second" "$work/upload"
printf 'student,login,id\n"Quill, Ada",ada,4001\n"Pike, Gus",gus,4007\n' >"$grades/roster.csv"
echo '#error unfinished' >"$work/first/quillada_4001_100_server.cc"
cp -r kvserver "$work/upload"
echo '{"schema": "raftlab-submit-2", "compiler": "", "stages": ["1B"]}' >"$work/upload/raftlab-submit.json"
for name in quillada_4001_200 pikegus_4007_201; do tar -C "$work/upload" -czf "$work/second/${name}_handin.tgz" .; done
printf 'submission,stage,points\nada,1A,+5\n' >"$grades/adjustments.csv"

grade 0 "$work/first" --stages 1A
grade 2 "$work/second" --stages 1A --withdraw
says 'nothing is withdrawn'
grade 0 "$work/second" --stages 1A
matches 'pikegus_4007 needs review: 1A: The upload was packed for 1B.* --withdraw'
grade 0 "$work/second" --stages 1B
grep -q 'needs review' "$work/said" && fail 'the grading of 1B speaks of 1A'
is 'the grades that need review' "$(needs_review)" 2

before=$(stored_files)
grade 0 "$work/second" --stages 1A --withdraw
says 'pikegus_4007 1A: from 100 to no grade'
is "Gus's scores" "$(row gus)" '0 100'
is "Ada's scores" "$(row ada)" '5 100'
is 'the stored files' "$(stored_files)" "$before"
grade 0 "$grades/received" --stages 1A
is "Gus's scores after a regrading" "$(row gus)" '0 100'

grade 0 "$work/second" --stages 1A
is "Gus's restored scores" "$(row gus)" '100 100'

# An earlier grading of the same folder or repository stays. These need no compiler.
grades=$work/other-grades
mkdir -p "$grades" "$work/class/"{plain,repository}
printf 'what,submission,value\n1A,,2026-10-01\n' >"$grades/deadlines.csv"
commit() {
  echo "int $1;" >"$work/class/repository/server.cc"
  git -C "$work/class/repository" add -A
  GIT_COMMITTER_DATE="$2" git -C "$work/class/repository" -c user.name=a -c user.email=a@example.edu commit -qm "$1" --date "$2"
}
origins() { jq -c '[.grades[].origins[] | [.commit, .handed_in]]' "$grades/grades.json"; }
echo 'int plain;' >"$work/class/plain/server.cc"
git init -q "$work/class/repository"
commit first '2026-09-20 12:00 +0000'
grade 0 "$work/class" --stages 1A
before=$(origins)
commit second '2026-09-21 12:00 +0000'
for option in '' --withdraw; do
  grade 0 "$work/class/repository" --stages 1A $option
  grade 0 "$work/class/plain" --stages 1A --collected '2026-10-04 23:00' $option
  [[ -n $option || $(origins) != "$before" ]] || fail 'the mistaken commands have changed nothing'
done
is 'the versions that count' "$(origins)" "$before"

finish
