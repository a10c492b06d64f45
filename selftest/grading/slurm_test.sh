#!/usr/bin/env bash
# Part of Raftlab, under the MIT License (see LICENSE).
#
#   selftest/grading/slurm_test.sh ROOT
#
# slurm.sh submits each part once, also beyond Slurm's limits on arrays. A script stands in for sbatch.
set -uo pipefail
# shellcheck source=selftest/checks.sh
. "$(dirname "$0")/../checks.sh"
export WORK=$work PATH=$work/bin:$PATH
mkdir -p "$work/bin" "$work/my grades/parts"

cat >"$work/bin/sbatch" <<'END'
#!/bin/bash
indices=
for word in "$@"; do
  case $word in
    --array=*) indices=${word#*=} ;;
    --dependency=*) echo "${word#*=}" >"$WORK/dependency" ;;
    --wrap=*) command=${word#*=./lab } ;;
  esac
done
((${#indices} <= 4096)) || { echo "Job array specification is too long" >&2; exit 1; }
tasks=(${indices//,/ })
((${#tasks[@]} <= ${MAX_TASKS:-99999})) || { echo "Invalid job array specification" >&2; exit 1; }
for SLURM_ARRAY_TASK_ID in ${indices//,/ }; do
  ((SLURM_ARRAY_TASK_ID < ${MAX_ARRAY_SIZE:-1001})) || { echo "Invalid job array specification" >&2; exit 1; }
  eval "set -- $command" && echo "$3" >>"$WORK/graded"
done
echo >>"$WORK/jobs" && wc -l <"$WORK/jobs"
END
cat >"$work/bin/scontrol" <<'END'
#!/bin/bash
[[ -n ${MAX_ARRAY_SIZE-} ]] && echo "MaxArraySize            = $MAX_ARRAY_SIZE" || exit 1
echo "SchedulerParameters     = bf_continue${MAX_TASKS:+,max_array_tasks=$MAX_TASKS},nohold_on_prolog_fail"
END
chmod +x "$work"/bin/*
slurm=${1:?the folder of the repository}/grading/cluster/slurm.sh

# submit DEPENDENCY PART...: these parts are left, and the last job must wait for these arrays.
submit() {
  rm -f "$work"/{graded,jobs} "$work/my grades"/parts/*
  (cd "$work/my grades/parts" && printf '%s.json\n' "${@:2}" | xargs touch)
  "$slurm" "$work/my grades" >"$work/said" 2>&1 || fail "slurm.sh has failed"
  is "the graded parts" "$(xargs <"$work/graded")" "${*:2}"
  is "the dependency of the merge" "$(<"$work/dependency")" "$1"
}

submit afterany:1 {1..1000}
submit afterany:1:2:3 {1..2002}
MAX_ARRAY_SIZE=100 submit afterany:1:2 7 99 350
MAX_ARRAY_SIZE=10001 submit afterany:1:2 {1..1200}
MAX_ARRAY_SIZE=10001 MAX_TASKS=10 submit afterany:1:2:3 {1..25}

rm "$work/my grades"/parts/* && exits 0 "$slurm" "$work/my grades"
says "$1/lab grade --merge"

finish
