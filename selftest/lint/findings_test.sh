#!/usr/bin/env bash
# Part of Raftlab, under the MIT License (see LICENSE).
#
#   selftest/lint/findings_test.sh ROOT
#
# Runs `./lab lint` of the repository ROOT in a small project. A mistake in a new file of each language must fail it.
set -uo pipefail
root=$(realpath "${1:?the folder of the repository}")
# shellcheck source=selftest/checks.sh
. "$(dirname "$0")/../checks.sh"
mkdir -p "$work/project/code" && cd "$work/project" || exit 2
export LAB_NO_INSTALL=1
unset LAB_PRESET

# expect EXIT_CODE PATTERN [ARGUMENT...]: expects this exit code and text from ./lab lint.
expect() {
  exits "$1" ./lab lint "${@:3}"
  matches "$2"
}

# plant FILE PATTERN LINE...: expects this finding in a new file with these lines, and removes the file.
plant() {
  printf '%s\n' "${@:3}" >"$1"
  expect 1 "$1.*$2"
  rm "$1"
}

# ---- A project with a unity build, a precompiled header, and one exempt file that has a mistake. ----

(cd "$root" && cp -r --parents lab tools/launcher tools/lint tools/upkeep CMakePresets.json .gitignore tools/__init__.py \
  handout/*.py "$work/project")
cat >CMakeLists.txt <<'END'
cmake_minimum_required(VERSION 3.25)
project(small LANGUAGES CXX)
set(CMAKE_UNITY_BUILD ON)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
file(GLOB sources CONFIGURE_DEPENDS code/*.cc)
add_library(code ${sources})
target_include_directories(code PRIVATE ${PROJECT_SOURCE_DIR})
target_compile_definitions(code PRIVATE FROM_CMAKE=2)
target_precompile_headers(code PRIVATE <cstddef>)
END
printf '%s\n' 'using Number = double;' 'inline bool IsOld(int n) { return n == n; }' >code/old.h
printf '%s\n' '#include "code/old.h"' 'double Half(Number n) { return 1.0 * (n / FROM_CMAKE); }' >code/half.cc
{ find lab tools handout -type f && echo code/old.h; } >tools/lint/exempt.txt
git init -q

expect 0 'clang-tidy: passed \(files: 1, unchanged: 0\)'
expect 0 'clang-tidy: passed \(files: 1, unchanged: 1\)'
expect 1 'code/old.h.*redundant-expression' code/old.h
expect 2 'code/none.cc has no C' code/none.cc
expect 2 '^lab: ../outside has no C' ../outside

# ---- A mistake in each language. ----

plant code/new.cc redundant-expression 'bool Same(int n) { return n == n; }'
plant code/unused.h definitions-in-headers 'int Twice(int n) { return 2 * n; }'
plant code/new.sh SC2164 '#!/bin/sh' 'cd /somewhere'
plant code/script SC2164 '#!/usr/bin/env bash' 'cd /somewhere'
plant code/new_test.py F821 'print(never_defined)'
plant code/new.py no-untyped-def 'def twice(n):' '    return 2 * n'
plant code/new.js no-undef 'neverDefined();'

# Sources are checked together. A finding names its own file and line, and a name in two files is no mistake.
printf '%s\n' 'namespace { int Own() { return 1; } }' 'int First() { return Own(); }' >code/first.cc
sed 's/First/Second/' code/first.cc >code/second.cc
plant code/third.cc ':2:.*unused-const-variable' '// Only a main file gets this warning.' 'const int kNeverUsed = 1;'
expect 0 'clang-tidy: passed \(files: 3, unchanged: 3\)'
rm code/first.cc code/second.cc

# flake8 and ESLint get all new files in one run, and only the file with the mistake fails.
echo 'print(1)' >code/clean_test.py
plant code/new_test.py F821 'print(never_defined)'
echo 'parseInt("1");' >code/clean.js
plant code/new.js no-undef 'neverDefined();'
expect 0 'eslint: passed \(files: 1, unchanged: 1\)'
rm code/clean_test.py code/clean.js

# A variant includes its headers by the name of its lab.
mkdir -p tests/code/variants/odd
printf '%s\n' '#include "code/old.h"' >tests/code/variants/odd/odd.cc
echo 'int Twice(int n) { return 2 * n; }' >tests/code/variants/odd/old.h
expect 1 'odd/code/old.h.*definitions-in-headers'
rm -r tests

# Tests need no types.
printf '%s\n' 'def twice(n):' '    return 2 * n' >code/untyped_test.py
expect 0 'flake8: passed'

# ---- A result is kept only while the included headers stay the same. ----

sed -i 's/double/int/' code/old.h
expect 1 'code/half.cc.*integer-division'
expect 1 'code/half.cc.*integer-division'
sed -i 's/= int/= double/' code/old.h

echo 'inline bool Same(int n) { return n == n; }' >code/used.h
echo '#include "code/used.h"' >>code/half.cc
expect 1 'code/used.h.*redundant-expression'

# ---- A linter that is not installed. ----

mkdir "$work/bin" && ln -s "$(command -v git)" "$work/bin/"
python=$(python3 -c 'import sys; print(sys.executable)')
PATH=$work/bin PYTHONPATH=. RAFTLAB_ROOT=. RAFTLAB_BUILD=build/release "$python" -B tools/lint/main.py |
  grep -F 'clang-tidy: skipped, because it is not installed' || fail "no word of the skip"
exits 3 env PATH="$work/bin" PYTHONPATH=. RAFTLAB_ROOT=. RAFTLAB_BUILD=build/release "$python" -B tools/lint/main.py --no-skips

finish
