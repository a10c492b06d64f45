#!/usr/bin/env bash
# Part of Raftlab, under the MIT License (see LICENSE).
#
#   link_alone.sh COMPILER ARGUMENT...
#
# Links a lab's code with only the libraries of a server (cmake/lab_targets.cmake). If the code needs another library,
# the linker prints hundreds of lines. This script prints one sentence instead. Other errors stay as they are.
set -uo pipefail
shopt -s nullglob

errors=$("$@" 2>&1) && exit 0

# libraries COMPILER: prints the files that its linker could be given with -l.
libraries() {
  local folder
  for folder in $("$1" -print-search-dirs | sed -n 's/^libraries: =//p' | tr : ' '); do
    realpath -eq "$folder"
  done | sort -u | while read -r folder; do printf '%s\n' "$folder"/lib*.so "$folder"/lib*.a; done
}

# defines LIBRARY SYMBOL
defines() {
  local table=--extern-only
  [[ $1 != *.so ]] || table=--dynamic
  grep -qE " [A-Za-z] $2(@|\$)" < <(nm "$table" --defined-only "$1" 2>/dev/null)
}

# A search takes a moment, so the first missing symbols stand for all.
symbols=$(LC_ALL=C "$@" -Wl,--no-demangle 2>&1 | sed -nE "s/.*undefined reference to .([A-Za-z0-9_]+)'.*/\1/p" | awk '!seen[$0]++' | head -n 3)
for symbol in $symbols; do
  while read -r library; do
    defines "$library" "$symbol" || continue
    name=${library##*/}
    echo "error: your code needs the library ${name%%.*} (for $(c++filt -p "$symbol")), but a server may only link" \
      "the standard library, zlib, and Abseil's containers, strings, time, status and random numbers."
    exit 1
  done < <(libraries "$1" | xargs -rd '\n' grep -lsF -- "$symbol")
done
printf '%s\n' "$errors"
exit 1
