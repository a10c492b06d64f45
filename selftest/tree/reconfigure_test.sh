#!/usr/bin/env bash
# Part of Raftlab, under the MIT License (see LICENSE).
#
#   selftest/tree/reconfigure_test.sh ROOT
#
# An edit in tests/LAB/ runs CMake again only if the lab then needs other libraries. A small project has that part of
# tests/CMakeLists.txt, and compiles nothing.
set -uo pipefail
root=$(realpath "${1:?the folder of the repository}")
# shellcheck source=selftest/checks.sh
. "$(dirname "$0")/../checks.sh"
mkdir -p "$work/a project"/{cmake,toy,tests/toy} && cd "$work/a project" || exit 2
cp "$root"/cmake/{find_included,test_sources}.cmake cmake/ && touch toy/lab.json
echo '#include "tests/harness/registry.h"' | tee tests/toy/one_test.cc >tests/toy/two_test.cc
printf '%s\n' 'cmake_minimum_required(VERSION 3.25)' 'project(small NONE)' 'add_subdirectory(tests)' >CMakeLists.txt
{
  sed -n '/^set(included /,/^add_custom_target(included_by_tests/p' "$root/tests/CMakeLists.txt"
  echo 'file(GLOB tests CONFIGURE_DEPENDS toy/*.cc)'
  # shellcheck disable=SC2016
  echo 'message("toy links ${toy_includes}.")'
} >tests/CMakeLists.txt
cmake -G Ninja -B build >"$work/said" 2>&1 || { cat "$work/said"; exit 2; }

# expect TEXT: after a build, CMake has said this about the lab. If CMake has not run, the text is empty.
expect() {
  ninja -C build >"$work/said" 2>&1 && [[ $(grep '^toy links' "$work/said") == "$1" ]] && sleep 0.1 && return
  fail "line ${BASH_LINENO[0]}: wanted \"$1\""
}

expect ''
echo '// an edit' >>tests/toy/one_test.cc && expect ''
echo '#include "linearizability/check.h"' >>tests/toy/one_test.cc && expect 'toy links linearizability;test_harness.'
rm tests/toy/one_test.cc && expect 'toy links test_harness.'
touch tests/toy/new_test.cc && expect 'toy links test_harness.'
echo '#include "tests/raft/cluster.h"' >>tests/toy/new_test.cc && expect 'toy links raft_test_support;test_harness.'
expect ''
finish
