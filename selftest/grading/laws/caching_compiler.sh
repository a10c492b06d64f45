#!/bin/sh
# Part of Raftlab, under the MIT License (see LICENSE).
#
#   caching_compiler.sh COMPILER CACHE ARGUMENT...
#
# Runs COMPILER, unless it has made the same output before. A semester builds the same few solutions hundreds of times, so
# this also keeps links, and skips the preprocessor that selftest/shared/cc1plus runs for each file.
# CACHE must not outlive the compiler or the precompiled header, because neither is part of the key.
set -eu
compiler=$1 cache=$2
shift 2

output='' previous=''
for argument; do
  [ "$previous" != -o ] || output=$argument
  case $argument in *.unit*.cc) exec "$compiler" "$@" ;; esac  # it includes other sources
  previous=$argument
done
[ -n "$output" ] || exec "$compiler" "$@"

# Absolute paths name scratch folders, so only the contents of their files count.
print_inputs() {
  for argument; do
    case $argument in /* | -ffile-prefix-map=*) ;; *) echo "$argument" ;; esac
    if [ -f "$argument" ] && [ "$argument" != "$output" ]; then cat "$argument"; fi
  done
  find . -name '*.h' -type f -exec cksum {} + | sort
}
entry=$cache/$(print_inputs "$@" | cksum | tr ' ' -)
dependencies=${output%.*}.d

if [ -e "$entry" ]; then
  [ ! -e "$entry.d" ] || cp "$entry.d" "$dependencies"
  exec cp "$entry" "$output"
fi
"$compiler" "$@"
[ ! -e "$dependencies" ] || cp "$dependencies" "$entry.d"
cp "$output" "$entry.$$"
mv "$entry.$$" "$entry"  # a killed command leaves no half of an entry
