#!/usr/bin/env bash
# Part of Raftlab, under the MIT License (see LICENSE).
#
#   grading/cluster/slurm.sh GRADES [SBATCH_OPTION...]
#
# Hands the parts in the folder GRADES, which `./lab grade SUBMISSIONS --out GRADES --plan` has written, to Slurm: an array
# with a task for each part that is left, and then a job that writes the reports. If a node fails, Slurm runs its tasks
# again. If parts are left in the end, type the same command again. All nodes must see this folder and GRADES.
set -euo pipefail

(($# > 0)) && [[ -d $1/parts ]] || { echo "usage: $0 GRADES [SBATCH_OPTION...]; GRADES has the parts of a plan" >&2; exit 2; }
grades=$(realpath "$1")
shift
cd "$(dirname "${BASH_SOURCE[0]}")/../.."

mapfile -t left < <(find "$grades/parts" -name '[0-9]*.json' -printf '%f\n' | sed 's/\.json$//' | sort -n)
printf -v out %q "$grades"
printf -v lab %q "$PWD/lab"
((${#left[@]} > 0)) || { echo "All parts are graded. $lab grade --merge --out $out writes the reports."; exit; }
(umask o= && mkdir -p "$grades/logs")

# An index must be below MaxArraySize, and an array has at most max_array_tasks tasks. Slurm also limits the list of
# indices to 4,096 characters, which 1,001 indices fit. So higher parts go into further arrays, each with an offset.
config=$(scontrol show config 2>/dev/null) || true
size=1001
for limit in 'MaxArraySize *= *' 'max_array_tasks='; do
  if [[ $config =~ $limit([1-9][0-9]*) ]] && ((BASH_REMATCH[1] < size)); then size=${BASH_REMATCH[1]}; fi
done
indices=()
for part in "${left[@]}"; do indices[part / size * size]+=,$((part % size)); done
array=
for offset in "${!indices[@]}"; do
  name=part-$offset+%a
  ((offset > 0)) || name=part-%a
  job=$(sbatch --parsable --job-name=raftlab --array="${indices[offset]#,}" --requeue --cpus-per-task=2 --mem=4G \
    --output="$grades/logs/$name.log" "$@" \
    --wrap="./lab grade --part \$((SLURM_ARRAY_TASK_ID + $offset)) --jobs \$SLURM_CPUS_PER_TASK --out $out")
  array+=${array:+:}${job%%;*}  # with several clusters, the id is followed by the cluster's name
done
# Outside of Raftlab's folder, the commands in the job's output have the launcher's full path.
merge=$(sbatch --parsable --job-name=raftlab-merge --dependency="afterany:$array" --output="$grades/logs/merge.log" "$@" \
  --wrap="cd $out && $lab grade --merge --out $out")
echo "Job ${array//:/, } grades the parts, and then job $merge writes the reports. Their output is in $grades/logs/."
