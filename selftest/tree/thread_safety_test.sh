#!/usr/bin/env bash
# Part of Raftlab, under the MIT License (see LICENSE).
#
#   selftest/tree/thread_safety_test.sh ROOT CLANGXX
#
# Checks that clang's analysis of locks accepts the reference solutions, and finds a field that is read without its
# mutex. The compiler gets all sources as one file, so the test takes only seconds.
set -uo pipefail
cd "$1" || exit 2

# analyse TEXT: analyses the files in `sources`, followed by TEXT.
analyse() {
  { printf '#include "%s"\n' "${sources[@]}" && echo "$1"; } |
    "$clang" -std=c++20 -fsyntax-only -Wall -Wextra -Wno-missing-field-initializers -Wthread-safety -Werror -DLAB_SOLUTION=1 -I. -Ielectives -x c++ -
}
clang=$2
mapfile -t sources < <(for manifest in {,electives/}*/lab.json; do ls "${manifest%/*}"/*.cc; done | grep -v '/program.cc$')
((${#sources[@]} >= 20)) || { echo "$1 has only ${#sources[@]} sources of solutions"; exit 1; }
analyse '' || exit 1
sources=(sim/mutex.h)
said=$(analyse 'struct Wrong { sim::Mutex mutex; int field ABSL_GUARDED_BY(mutex) = 0; int Read() { return field; } };' 2>&1)
[[ $said == *thread-safety* ]] || { echo "clang misses a read without the mutex:"$'\n'"$said"; exit 1; }
