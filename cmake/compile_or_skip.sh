#!/usr/bin/env bash
# Part of Raftlab, under the MIT License (see LICENSE).
#
#   compile_or_skip.sh COMPILER OPTION... -o OBJECT -c SOURCE
#
# Compiles a source of a lab as leniently as the grader does. If only its assertions do not compile, it goes on without
# them. A lab's folder may also hold old copies and experiments. If such an optional source (handout/own_files.py) does not
# compile, the build goes on without it.
"$@" && exit
if "$@" -include sim/without_asserts.h -Wfatal-errors 2>/dev/null; then
  echo "${*: -1} compiles only with NDEBUG, so its assertions are off. The error above is in an assert, or in code for debugging."
  exit
fi
[[ " $* " == *" -DRAFTLAB_OPTIONAL_SOURCE "* ]] || exit 1
echo "${*: -1} does not compile. Perhaps no other file needs it, so the build goes on without it."
"${@:1:$#-1}" -x c++ /dev/null && touch -d @1 "${@: -3:1}"  # the next build tries again
