#!/usr/bin/env bash
# Part of Raftlab, under the MIT License (see LICENSE).
#
#   RAFTLAB_BUILD=BUILD selftest/selftest.sh selftest|soak [OPTION...] [CHECK...]
#
# Implements `./lab selftest` and `./lab soak` (selftest/checks.md). ctest schedules the checks, and step.sh records them.
set -uo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)

refuse() { echo "lab: $*" >&2; exit 2; }
python=("${RAFTLAB_PYTHON:-python3}" -Bm)

kind=everyday jobs='' list='' no_skips=0 chosen='' since=() tier=() names=() part=(-LE 'long|soak')
only_one() {
  [[ $kind != soak ]] || refuse "$1 is an option of ./lab selftest, not of ./lab soak."
  [[ ${chosen:=$1} == "$1" ]] || refuse "give only one of $chosen and $1."
}
[[ $1 != soak ]] || kind=soak
shift
while (($# > 0)); do
  case $1 in
    --long) only_one "$1"; kind=long ;;
    --quick) only_one "$1"; part=(-L '^quick$') ;;
    --others) only_one "$1"; part=(-LE '^(quick|long|soak)$') ;;
    --changed) only_one "$1" ;;
    --cheap) only_one --changed; tier=(--cheap) ;;
    --since) only_one --changed; since=("--since=${2-}") && shift ;;
    --since=*) only_one --changed; since=("$1") ;;
    --list) list=1 ;;
    --no-skips) no_skips=1 ;;
    --jobs) jobs=${2-} && shift; [[ $jobs =~ ^[1-9][0-9]*$ ]] || refuse "--jobs needs a positive number." ;;
    -*) refuse "unknown option $1; see \`./lab selftest --help\`." ;;
    *) names+=("$1") ;;
  esac
  shift
done

build=${RAFTLAB_BUILD:?the build folder}
unset RAFTLAB_ROOT RAFTLAB_BUILD RAFTLAB_REQUEST  # checks choose their own trees
cd "$here/.." || exit 3

if [[ $chosen == --changed ]]; then
  ((${#names[@]} == 0)) || refuse "--changed chooses the checks itself, so it takes no names."
  choose=("${python[@]}" tools.upkeep.choice . "$build" "${since[@]}" "${tier[@]}")
  [[ -z $list ]] || exec "${choose[@]}" --list
  numbers=$("${choose[@]}") || exit
  [[ -n $numbers ]] || exit 0
  part=(-I "0,0,1,$numbers")  # an empty range, and then single numbers
fi
if [[ $kind == everyday ]]; then selection=("${part[@]}"); else selection=(-C slow -L "$kind"); fi
ctest=(ctest --test-dir "$build" --output-on-failure --no-tests=error)
# Two more jobs than cores, because some everyday tests only wait for a time limit.
everyday_jobs=${jobs:-$(($(nproc) + 2))}

selected_checks() { "${ctest[@]}" -N "${selection[@]}" | sed -nE 's/^ *Test +#[0-9]+: //p'; }

if ((${#names[@]} > 0)); then
  all=$(selected_checks)
  for name in "${names[@]}"; do
    grep -qxF -- "$name" <<<"$all" || refuse "no $kind check is called $name; use --list to see the names."
  done
  selection+=(-R "^($(IFS='|' && echo "${names[*]}"))\$")
fi
[[ -z $list ]] || { selected_checks; exit; }

steps=$build/${kind}_run

# Not in the build folder, which the user of a sandbox may be unable to reach.
shared=$(mktemp -d) || exit 3
trap 'rm -rf "$shared"' EXIT
# shellcheck source=selftest/shared/set_up.sh
. "$here/shared/set_up.sh" && share_work "$shared" "${python[0]}" || exit 3

# report STEP...: prints a table of the results. Fails unless each step has passed or was skipped.
report() {
  local step
  for step in "$@"; do
    echo "$step $(cat "$steps/$step.result" 2>/dev/null || echo 'unfinished 0 0')"
  done | sort -k 4,4nr | awk -v today="$(date +%F)" '
    BEGIN { printf "%-32s %-10s %7s %7s\n", "check", "result", "wall s", "CPU s" }
    { printf "%-32s %-10s %7d %7d\n", $1, $2, $3, $4; count[$2]++; cpu += $4 }
    END {
      printf "%s: %d passed, %d failed, %d unfinished, %d skipped; %d minutes of CPU time\n", today, count["passed"],
        count["failed"], count["unfinished"], count["skipped"], (cpu + 30) / 60
      exit count["failed"] + count["unfinished"] > 0
    }'
}

# check_skips STEP...: with --no-skips, names each skipped step with its reason, and then fails.
check_skips() {
  local step skipped=0
  ((no_skips)) || return 0
  for step in "$@"; do
    grep -qs '^skipped ' "$steps/$step.result" || continue
    echo "FAILED, because of --no-skips: $step ($(tail -n 1 "$steps/$step.log"))"
    skipped=1
  done
  return "$skipped"
}

# record_costs TABLE: keeps the latest row of each check that has passed, for tools/upkeep/costs.py.
record_costs() {
  local costs=$build/check_costs.txt
  touch "$costs"
  awk '$2 == "passed" && !seen[$1]++' "$1" "$costs" >"$costs.$$" && mv "$costs.$$" "$costs"
}

if [[ $kind == everyday ]]; then
  [[ ! -f $build/long_run.txt ]] || echo "The last long run: $(tail -n 1 "$build/long_run.txt")"
  rm -rf "$steps" && mkdir -p "$steps" || exit 3
  code=0
  # The linters are quicker than the checks, so their findings come first.
  if [[ $chosen == --changed ]]; then
    lint=(tools.lint.main --changed "${since[@]}")
    ((no_skips == 0)) || lint+=(--no-skips)
    RAFTLAB_ROOT=. RAFTLAB_BUILD=$build RAFTLAB_STEPS=$steps "$here/step.sh" lint "${python[@]}" "${lint[@]}" || code=1
  fi
  RAFTLAB_STEPS=$steps "${ctest[@]}" -j "$everyday_jobs" "${selection[@]}" || code=$?
  mapfile -t all_steps < <(find "$steps" -name '*.result' -printf '%f\n' | sed 's/.result$//')
  report "${all_steps[@]}" >"$steps.txt"
  record_costs "$steps.txt"
  echo && sed '$d' "$steps.txt" | head -n 11 && echo "All checks are in $steps.txt."
  for step in "${all_steps[@]}"; do
    ! grep -qs '^failed ' "$steps/$step.result" || echo "FAILED: $step. Its output is above, and in $steps/$step.log."
  done
  check_skips "${all_steps[@]}" || code=1
  exit "$code"
fi

# ---- The long run and the soak tests. ----

# Prints a digest of the tree as it is now, with its new files. Outside git, no two runs have the same.
tree_digest() {
  { git ls-files -z --cached --others --exclude-standard || date +%s%N; } 2>/dev/null | xargs -0 sha256sum 2>&1 | sha256sum
}

digest=$(tree_digest)
[[ -f $steps/tree && $(<"$steps/tree") == "$digest" ]] || rm -rf "$steps"
mkdir -p "$steps" && echo "$digest" >"$steps/tree" || exit 3
mapfile -t all_steps < <(selected_checks)
echo "Results and logs of ${#all_steps[@]} checks go to $steps/"

trap 'echo; echo "interrupted; run the same command again to resume."; exit 130' INT TERM
export RAFTLAB_STEPS=$steps
# Several steps build at once, so each takes fewer jobs than ninja would.
export CMAKE_BUILD_PARALLEL_LEVEL=${CMAKE_BUILD_PARALLEL_LEVEL:-$(nproc)}
"${ctest[@]}" -j "${jobs:-$(nproc)}" "${selection[@]}"
code=$?
if [[ $kind == long ]] && ((${#names[@]} == 0)); then
  echo "Running the everyday checks."
  all_steps+=(everyday)
  "$here/step.sh" everyday "${ctest[@]}" -j "$everyday_jobs" || code=1
fi
echo
# Only a whole run is kept as the last run.
table=$build/${kind}_run.txt
((${#names[@]} == 0)) || table=/dev/null
report "${all_steps[@]}" | tee "$table" && check_skips "${all_steps[@]}" && ((code == 0))
