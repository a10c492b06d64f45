#!/usr/bin/env bash
# Part of Raftlab, under the MIT License (see LICENSE).
#
#   repositories_test.sh TOOL
#
# Grades a download of Classroom 50 with commits on both sides of the deadline. Also checks the seeds of each stage, the
# lock of the folder, and a build that failed on a full disk.
set -uo pipefail
cd "$(dirname "$0")/../.." || exit 1
tool=$1
export TZ=UTC
. selftest/checks.sh
grades=$work/grades class=$work/cs-lab-1_submissions_2026_10_06_T_08_00_00

run() { exits 0 "$tool" "$@"; }
grade() { run grade "$class" --seeds 1 --out "$grades" "$@"; }

ada=$class/cs-lab-1-ada
commit() {
  git -C "$ada" add . && GIT_COMMITTER_DATE=$1 git -C "$ada" -c user.name=a -c user.email=a@example.edu commit --quiet --message=work
}
git init --quiet "$ada" && cp -r kvserver "$ada" && commit 2026-09-30T12:00:00Z
punctual=$(git -C "$ada" rev-parse HEAD)
python3 -Bm handout skeleton 1C "$ada" && commit 2026-10-05T12:00:00Z
echo '{"classroom": "cs", "assignment": "lab-1", "submission": "submit/x", "score": 1}' >"$ada/result.json"
printf 'username,first_name,last_name,email,section\nada,Ada,Quill,aq@example.edu,\n' >"$class/scores.csv"

# ---- The deadline comes after the first grading. ----

grade --stages 1A,1B
printf 'what,submission,value\n1A,,2026-10-01 23:59\n1B,,2026-10-01 23:59\npercent a day,,10\n' >"$grades/deadlines.csv"
run export all "$grades"
grep -q "The commit ${punctual:0:12} .* is not graded" "$grades/grades.html" || fail "nobody asks for the punctual commit"
grade --stages 1A,1B
says 'cs-lab-1-ada 1A: from 0 to 100 (another submission counts)'
is ada "$(grep '^cs-lab-1-ada,' "$grades/grades.csv" | cut -d, -f 2-4)" graded,100,100
grep -q "Commit: $punctual" "$grades/submissions/cs-lab-1-ada/report.html" || fail "the report does not name the commit"
grep -q aq@example.edu "$grades/moodle.csv" || fail "scores.csv was not read"
run export classroom50 "$grades"
is result.json "$(jq -c '[.schema, .assignment, .score, ."max-score"]' "$work/said")" '["classroom50/result/v1","lab-1",200,200]'

# ---- Each stage has its own seeds, and the manual's commands give its key and digest. ----

is 'different seeds' "$(jq '[.grades[0].origins[].seeds[0]] | unique | length' "$grades/grades.json")" 2
key=$(printf 'raftlab stage 1B' | openssl dgst -sha256 -r -hmac "$(cat "$grades/course.key")" | cut -c 1-64)
grep -q "1B: 1 seed .*$(printf %s "$key" | sha256sum | cut -c 1-64)" "$grades/grades.html" || fail "the digest of 1B is missing"

# ---- A stored build that failed on a full disk is tried again. A second command waits for the first. ----

# Only the runs of earlier commits are damaged. Their receipts have no history.
for receipts in "$grades"/received/*/receipts.json; do
  for version in $(jq -r '.records[] | select(.stage == "1A" and .receipts[0].history == []).digest[:12]' "$receipts"); do
    result=${receipts%/*}/1A-$version/run-1.json
    jq '.build += {ok: false, output: "Fatal error: No space left on device", cpu_seconds: 1}' "$result" >"$work/full"
    mv "$work/full" "$result"
  done
done
exec {lock}<"$grades" && flock "$lock"
"$tool" grade "$class" --stages 1A --seeds 1 --out "$grades" >"$work/said" 2>&1 {lock}<&- &
until grep -q 'waiting for it' "$work/said" || ! kill -0 $!; do sleep 0.1; done
says 'another command is using'
exec {lock}<&-
wait $! || fail "the second command ended with $?"
! grep -rq 'No space left' "$grades/submissions" || fail "the failed build still counts"
compgen -G "$grades/received/*/1A-*/run-2.json" >"$work/said" || fail "the failed build was not tried again"

# ---- Ordinary things that students do with git. ----

class=$work/repositories grades=$work/more_grades
mkdir -p "$grades" && printf 'what,submission,value\n1A,,2026-10-01 23:59\nfree days,,2\npercent a day,,10\n' >"$grades/deadlines.csv"
begin() { ada=$class/$1 && git init -q -b main "$ada" && python3 -Bm handout skeleton 1A "$ada" && commit 2026-09-20T12:00:00Z; }
solve() { python3 -Bm handout solution 1A "$ada/${2-}" && commit "$1"; }
begin copies && solve 2026-10-02T12:00:00Z
begin unpacks && solve 2026-09-30T12:00:00Z solution-1A
begin pulls && solve 2026-09-29T12:00:00Z
git -C "$ada" checkout -qb partner HEAD~ && touch "$ada/TEAM" && commit 2026-09-30T12:00:00Z
git -C "$ada" -c user.name=a -c user.email=a@example.edu merge -q --no-commit main && commit 2026-10-06T12:00:00Z
git -C "$ada" symbolic-ref HEAD refs/heads/missing
git init -q "$class/empty"
grade --stages 1A
is points "$(tail -n +2 "$grades/grades.csv" | cut -d, -f 1-3 | xargs)" \
  'copies,needs a look,0 empty,needs a look,0 pulls,graded,100 unpacks,needs a look,0'
grep -q 'has no commit' "$grades/grades.html" || fail "the empty repository is not explained"

finish
