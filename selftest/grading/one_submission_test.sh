#!/usr/bin/env bash
# Part of Raftlab, under the MIT License (see LICENSE).
#
#   selftest/grading/one_submission_test.sh TOOL ROOT
#
# Grades our Raft as a student's submission: from the folder through the sandbox to the exported points.
set -uo pipefail
# shellcheck source=selftest/checks.sh
. "$(dirname "$0")/../checks.sh"
chmod 755 "$work" && mkdir -p "$work/class/ada" && cp -r "$2/raft" "$work/class/ada/"
# Only this lab is built, and the deadlines also name a stage of another one.
export RAFTLAB_REQUEST='{"labs": ["raft"]}'
mkdir "$work/grades" && printf '%s\n' what,submission,value '2A,,2099-10-01 23:59' '3A,,2099-11-01 23:59' >"$work/grades/deadlines.csv"

exits 0 "$1" grade "$work/class" --stages 2A --seeds 1 --out "$work/grades"
says '[1 of 1] ada: the tests give 100 in 2A'
exits 0 "$1" export csv "$work/grades" --out "$work/points.csv"
grep -qE '^ada,.*\b100' "$work/points.csv" || fail "ada does not have 100 points: $(<"$work/points.csv")"
finish
