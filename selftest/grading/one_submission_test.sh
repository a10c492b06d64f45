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
export RAFTLAB_LABS=raft

exits 0 "$1" grade "$work/class" --stages 2A --seeds 1 --out "$work/grades"
exits 0 "$1" export csv "$work/grades" --out "$work/points.csv"
grep -qE '^ada,.*\b100' "$work/points.csv" || fail "ada does not have 100 points: $(<"$work/points.csv")"
finish
