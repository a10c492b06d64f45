#!/usr/bin/env bash
# Part of Raftlab, under the MIT License (see LICENSE).
#
#   compile_or_skip.sh COMPILER OPTION... -o OBJECT -c SOURCE
#
# A subfolder of a lab may hold old copies and experiments. If one of its sources does not compile, the build goes on
# without it, as the grader does.
"$@" && exit
[[ " $* " == *" -DRAFTLAB_IN_SUBFOLDER "* ]] || exit 1
echo "${*: -1} does not compile. It is in a subfolder, so the build goes on without it."
"${@:1:$#-1}" -x c++ /dev/null && touch -d @1 "${@: -3:1}"  # the next build tries again
