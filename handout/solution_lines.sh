#!/usr/bin/env bash
# Part of Raftlab, under the MIT License (see LICENSE).
#
#   handout/solution_lines.sh ROOT
#
# Prints the lines of the repository ROOT that only the solution has, as "FILE:LINE<tab>TEXT" with single blanks. These
# are the lines that `#if LAB_SOLUTION` removes and that no skeleton contains, not even within a longer line. Lines
# of fewer than 16 characters, such as "while (true) {", are too common to count. So are lines that students also find in
# the code of another folder, such as "return std::nullopt;" in labrpc/. LAB/ and tests/LAB/ count as one folder.
set -uo pipefail

(($# == 1)) || { echo "usage: $0 ROOT" >&2; exit 2; }
cd "$1" || exit 2
mapfile -t files < <(git grep -lE '^#.*LAB_SOLUTION' -- '*.h' '*.cc')
((${#files[@]} > 0)) || { echo "lab: no tracked file has an #if LAB_SOLUTION." >&2; exit 1; }

# The code that students receive unchanged.
mapfile -t given < <(git ls-files -- '*.h' '*.cc' ':!bench' ':!grading' ':!selftest' ':(exclude,glob)tests/*/*/**' |
  grep -vxF "$(printf '%s\n' "${files[@]}")")

skeletons=$(mktemp) && trap 'rm -f "$skeletons"' EXIT
for file in "${files[@]}"; do
  unifdef -DLAB_SOLUTION=0 "$file" >>"$skeletons"
  (($? <= 1)) || { echo "lab: unifdef could not read $file; see its message above." >&2; exit 1; }
done
# Prints "FILE:TEXT" for the given lines that contain a line of a lab. This keeps the search below short.
suspects() {
  grep -H '' "${given[@]}" | tr -s ' \t' ' ' |
    grep -aFf <(cat "${files[@]}" | tr -s ' \t' ' ' | sed 's/^ //; s/ $//' | awk 'length >= 16')
}
suspects | awk -F: '
  function folder(path) { sub(/^tests\//, "", path); sub(/\/.*/, "", path); return path }
  { line = $0; gsub(/[ \t]+/, " ", line); sub(/^ /, "", line); sub(/ $/, "", line) }
  kind == "skeleton" { skeletons = skeletons "\n" line; next }
  kind == "given" { code[folder($1)] = code[folder($1)] "\n" line; next }
  length(line) < 16 || index(skeletons, line) || line ~ /^#.*LAB_SOLUTION/ { next }
  {
    for (other in code) if (index(code[other], line) && other != folder(FILENAME)) next
    print FILENAME ":" FNR "\t" line
  }
' kind=skeleton "$skeletons" kind=given - kind=solution "${files[@]}"
