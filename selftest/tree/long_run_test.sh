#!/usr/bin/env bash
# Part of Raftlab, under the MIT License (see LICENSE).
#
#   selftest/tree/long_run_test.sh ROOT
#
# Tests selftest/selftest.sh of the repository ROOT with a few small checks: which of them each command runs, in which
# order, what it reports, and how it resumes.
set -uo pipefail
root=$(realpath "${1:?the folder of the repository}")
# shellcheck source=selftest/checks.sh
. "$(dirname "$0")/../checks.sh"
mkdir -p "$work/project/selftest" && cd "$work/project" || exit 2
cp -r "$root"/selftest/{selftest.sh,shared,step.sh,needs.sh,declarations.cmake,slow_checks.cmake} selftest/

{
  echo 'cmake_minimum_required(VERSION 3.25)'
  echo 'project(small LANGUAGES NONE)'
  echo 'enable_testing()'
  echo 'include(selftest/declarations.cmake)'
  cat <<END
raftlab_check(daily COMMAND sh -c "echo daily >>$work/ran")
raftlab_check(fragile LONG COMMAND sh -c "echo fragile >>$work/ran && cat $work/repaired")
raftlab_check(second LONG RANK 2 COMMAND sh -c "echo second >>$work/ran")
raftlab_check(first LONG RANK 1 COMMAND sh -c "echo first >>$work/ran")
raftlab_check(exotic LONG NEEDS no-such-program COMMAND false)
raftlab_check(endless SOAK COMMAND sh -c "echo endless >>$work/ran")
raftlab_check(daily_for_hours SOAK COMMAND sh -c "echo daily_for_hours >>$work/ran")
raftlab_check(first_for_hours SOAK COMMAND sh -c "echo first_for_hours >>$work/ran")
raftlab_list_checks()
END
} >CMakeLists.txt
git init -q && cmake -G Ninja -B "$work/build" >"$work/said" || exit 2

# expect EXIT_CODE CHECKS ARGUMENT...: expects this exit code, and that exactly these checks run in this order.
expect() {
  : >"$work/ran"
  RAFTLAB_BUILD=$work/build exits "$1" selftest/selftest.sh "${@:3}" --jobs 1
  is "the list of checks of ${*:3}" "$(xargs <"$work/ran")" "$2"
}

expect 0 daily selftest
matches '^daily +passed +[0-9]+ +[0-9]+$'
expect 0 daily selftest  # an everyday check always runs again
is "the recorded costs" "$(awk '{ print $1 }' "$work/build/check_costs.txt")" daily
expect 0 'endless daily_for_hours first_for_hours' soak
expect 1 'first second fragile daily' selftest --long
matches '^fragile +failed +[0-9]+ +[0-9]+$'
matches '3 passed, 1 failed, 0 unfinished, 1 skipped'
matches 'repaired: No such file'
grep -q 'no-such-program is not installed' "$work/build/long_run/exotic.log" || fail "the skip has no reason"

touch "$work/repaired"
expect 0 fragile selftest --long
expect 0 daily selftest
matches 'The last long run: .* 4 passed, 0 failed'
expect 1 '' selftest --long --no-skips exotic
says 'exotic (skipped: no-such-program is not installed)'
expect 0 daily selftest --no-skips

# No result is valid for another tree.
touch new_file
expect 0 second selftest --long second
expect 2 '' selftest --long endless
matches 'no long check is called endless'

# expect_of_ctest CHECKS OPTION...: ctest itself runs a slow check only by its label or its whole name.
expect_of_ctest() {
  : >"$work/ran"
  exits 0 ctest --test-dir "$work/build" "${@:2}"
  is "the list of checks of ctest ${*:2}" "$(sort "$work/ran" | xargs)" "$1"
}

expect_of_ctest daily
expect_of_ctest daily -j 2 -LE soak
expect_of_ctest 'first fragile second' -L long
expect_of_ctest endless -R endless
expect_of_ctest daily -R daily
expect_of_ctest daily -R 'dai|end'
expect_of_ctest daily -L framework
expect_of_ctest first -R first
expect_of_ctest 'daily second' -R '^(second|daily)$'
expect_of_ctest first_for_hours -L soak -R first

finish
