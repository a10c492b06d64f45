#!/usr/bin/env bash
# Part of Raftlab, under the MIT License (see LICENSE).
#
#   compile_or_skip.sh COMPILER OPTION... -o OBJECT -c SOURCE
#
# A lab's folder may hold old copies and experiments. If such an optional source (handout/own_files.py) does not compile,
# the build goes on without it, as the grader does.
"$@" && exit
[[ " $* " == *" -DRAFTLAB_OPTIONAL_SOURCE "* ]] || exit 1
echo "${*: -1} does not compile. Perhaps no other file needs it, so the build goes on without it."
"${@:1:$#-1}" -x c++ /dev/null && touch -d @1 "${@: -3:1}"  # the next build tries again
