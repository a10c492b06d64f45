#!/usr/bin/env bash
# Part of Raftlab, under the MIT License (see LICENSE).
#
#   selftest/library/old_system_test.sh student|autograder BUILD
#
# Uses the last commit on a bare Debian 11, with this machine's micromamba and certificates. Debian 11 is older than
# Gradescope's Ubuntu 22.04 in every package.
#
#   student      a user without root types ./lab test 2A. The runs must have the same hashes as with BUILD.
#   autograder   setup.sh builds the autograder, and run_autograder grades the reference and the skeleton.
#
# RAFTLAB_KEEP=NAME keeps the system and its builds for the next time (.ci/on-debian --keep).
set -euo pipefail
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
seeds=5

hashes_in() { grep -oE '"hash": *"[0-9a-f]+"' "$1" | sort; }

# as_student FOLDER: FOLDER has micromamba, and the results of the other system.
as_student() {
  id student >/dev/null 2>&1 || useradd --create-home --shell /bin/bash student
  mkdir -p build && chown student build && chmod -R a+rX "$1"
  for where in '' --isolated; do
    su student -c "cd /raftlab && PATH=$1:\$PATH ./lab test 2A --seeds $seeds $where --json build/there.json"
    diff <(hashes_in "$1/here.json") <(hashes_in build/there.json)
  done
  echo "$(hashes_in build/there.json | wc -l) runs have the same hash, in one process and isolated"
}

# grade CONDITION FILE...
grade() {
  rm -rf /autograder/submission && mkdir /autograder/submission && cp "${@:2}" /autograder/submission/
  (cd /autograder && ./run_autograder)
  "$(</autograder/source/raftlab/build/.conda)/bin/python3" grading/gradescope/check_results.py \
    /autograder/results/results.json "$1"
}

# as_gradescope FOLDER: FOLDER has the archive. The system has no micromamba of its own.
as_gradescope() {
  apt-get -qq update
  apt-get -qq install -y unzip
  mkdir -p /autograder && unzip -qo "$1/autograder.zip" -d /autograder/source
  cp /autograder/source/run_autograder /autograder/
  bash /autograder/source/setup.sh
  grade 'score == 100' raft/*.{h,cc}
  grade 'score == 0 and len(tests) > 1' handout/skeletons/raft/*
}

if [[ ${1-} == --inside ]]; then
  "${@:2}"
  exit
fi

build=${2:?a build}
work=$(mktemp -d) && trap 'rm -rf "$work"' EXIT
export RAFTLAB_ROOT=$root RAFTLAB_BUILD=$build RAFTLAB_REQUEST='{"labs": ["raft"]}'
if [[ $1 == student ]]; then
  action=as_student
  cp "$(command -v micromamba)" "$work/"
  "$build/runner/raftlab" test 2A --seeds $seeds --json "$work/here.json" >/dev/null
  hashes_in "$work/here.json" >/dev/null  # fails if there are none
else
  action=as_gradescope
  "$build/grading/raftlab_staff" gradescope 2A --seeds $seeds --out "$work/autograder.zip"
fi
with=()
for file in "$work"/* /etc/ssl/certs/ca-certificates.crt; do with+=(--with "$file"); done
"$root/.ci/on-debian" ${RAFTLAB_KEEP:+--keep "$RAFTLAB_KEEP"} "${with[@]}" 11 \
  env CMAKE_BUILD_PARALLEL_LEVEL="${CMAKE_BUILD_PARALLEL_LEVEL:-2}" selftest/library/old_system_test.sh --inside "$action" "$work"
