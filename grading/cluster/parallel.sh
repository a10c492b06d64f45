#!/usr/bin/env bash
# Part of Raftlab, under the MIT License (see LICENSE).
#
#   grading/cluster/parallel.sh GRADES [PARALLEL_OPTION...]
#
# Grades the parts in the folder GRADES, which `./lab grade SUBMISSIONS --out GRADES --plan` has written, with GNU parallel,
# and then writes the reports. With --sshlogin ada,bob these machines do the work; all must see this folder and GRADES.
# If parts are left in the end, type the same command again.
set -euo pipefail

(($# > 0)) && [[ -d $1/parts ]] || { echo "usage: $0 GRADES [PARALLEL_OPTION...]; GRADES has the parts of a plan" >&2; exit 2; }
grades=$(realpath "$1")
shift
cd "$(dirname "${BASH_SOURCE[0]}")/../.."

find "$grades/parts" -name '[0-9]*.json' -printf '%f\n' | sed 's/\.json$//' | sort -n |
  parallel --workdir "$PWD" "$@" ./lab grade --part {} --jobs 1 --out "$grades" || true  # --merge names those that failed
lab=$PWD/lab
cd "$OLDPWD"  # the commands in the next output must work in the user's folder
"$lab" grade --merge --out "$grades"
