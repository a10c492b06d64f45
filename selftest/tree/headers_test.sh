#!/usr/bin/env bash
# Part of Raftlab, under the MIT License (see LICENSE).
#
#   selftest/tree/headers_test.sh ROOT COMPILER [PATHSPEC...]
#
# Compiles the named headers of the repository ROOT alone, by default all. It must pass on every supported system,
# since each version of the C++ library includes other headers indirectly.
set -uo pipefail
cd "${1:?the folder of the repository}" || exit 2
export compiler=${2:?the compiler}
work=$(mktemp -d) && export work && trap 'rm -rf "$work"' EXIT
shift 2

check() {
  local folders=(-I. -Itools) lab said
  # An alternative Raft or service replaces files of the reference.
  # Includes of LAB/file.h therefore find the variant's file first.
  if [[ $1 == */variants/* ]]; then
    lab=$(cut -d/ -f2 <<<"$1")
    mkdir -p "$work/$1.d" && ln -sfn "$PWD/${1%/*}" "$work/$1.d/$lab" && folders=(-I"$work/$1.d" -I.)
  fi
  said=$("$compiler" -std=c++20 -fsyntax-only "${folders[@]}" -DLAB_SOLUTION=1 '-DRAFTLAB_GOLDENS=""' \
    '-DRAFTLAB_SOURCE_DIR=""' -include "$1" -x c++ /dev/null 2>&1) && return 0
  echo "$1 does not compile alone:"$'\n'"$(grep -m 1 -A 2 error <<<"$said")"
  return 1
}
export -f check

mapfile -t headers < <(git ls-files -- "${@:-*.h}" | grep -v '^selftest/attacks/')
((${#headers[@]} > 0)) || { echo "there is no such header." >&2; exit 2; }
printf '%s\0' "${headers[@]}" | xargs -0 -n 1 -P "$(nproc)" bash -c 'check "$1"' check || exit 1
echo "${#headers[@]} headers compile alone"
