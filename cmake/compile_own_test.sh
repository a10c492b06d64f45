#!/usr/bin/env bash
# Part of Raftlab, under the MIT License (see LICENSE).
#
#   compile_own_test.sh COMPILER OPTION... -o OBJECT -c SOURCE
#
# Compiles a source of a student's own tests. Earlier releases compiled it without assertions, or not at all. So a source
# that has never done harm must not stop the graded tests now.
source=${*: -1} object=${*: -3:1}
# Ninja compares dates. With the date of the compiler's start, the object is older than a file that was saved meanwhile.
touch "$object.start"
trap 'touch -c -r "$object.start" "$object"; rm "$object.start"' EXIT
"$@" && exit
if "$@" -include sim/without_asserts.h -Wfatal-errors 2>/dev/null; then
  echo "$source compiles only with NDEBUG, so its assertions are off. The error above is in an assert, or in code for debugging."
  exit
fi
# An error in a test at its usual place stops the build, because the student wants that test to run.
[[ $source != */tests/* ]] || ! grep -qE 'LAB_TEST\(|TEST(_F|_P)? *\(' "$source" || exit 1
echo "$source does not compile. The graded tests do not need it, so the build goes on without it."
"${@:1:$#-1}" -x c++ /dev/null && touch -d @1 "$object.start"  # the next build tries again
