#!/usr/bin/env bash
# Part of Raftlab, under the MIT License (see LICENSE).
#
#   compile_own_test.sh COMPILER OPTION... -o OBJECT -c SOURCE
#
# Compiles a source of a student's own tests.
object=${*: -3:1}
# Ninja compares dates. With the date of the compiler's start, the object is older than a file that was saved meanwhile.
touch "$object.start"
trap 'touch -c -r "$object.start" "$object"; rm "$object.start"' EXIT
"$@"
