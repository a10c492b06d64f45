#!/usr/bin/env bash
# Part of Raftlab, under the MIT License (see LICENSE).
#
#   handout/check_text.sh ROOT TREE
#
# Prints a sentence for each problem in the students' tree TREE: lines of the solution or its marks, hidden tests, paths
# of this machine, files that are not plain text, and dead links. Exit code 1 if there are any.
set -uo pipefail

(($# == 2)) || { echo "usage: $0 ROOT TREE" >&2; exit 2; }
root=$(realpath "$1") tree=$(realpath "$2") bad=0
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
# shellcheck source=handout/labs.sh
. "$here/labs.sh"
work=$(mktemp -d) && trap 'rm -rf "$work"' EXIT

# complain WHY: prints a sentence for each "FILE:LINE:TEXT" on standard input.
complain() {
  local why=$1 place
  while IFS= read -r place; do
    echo "lab: ${place%%:*}:$(cut -d: -f2 <<<"$place") $why: $(cut -d: -f3- <<<"$place" | head -c 160)" >&2
    bad=1
  done
}

cd "$tree" || exit 2
while IFS= read -r file; do
  echo "lab: $file is not plain text, so it cannot be checked; leave it out of the handout." >&2
  bad=1
done < <(find . -type f ! -name '*.png' -size +0 -printf '%P\n' | sort | xargs -d '\n' grep -L -I '' ;
         find . ! -type f ! -type d -printf '%P\n'; find . -name .git -printf '%P\n')

# Links from pages to files: [text](path) or ![text](path#part), but not https://....
while IFS=: read -r file line link; do
  link=${link#"]("} link=${link%")"}
  [[ -e $(dirname "$file")/${link%%#*} ]] && continue
  echo "lab: ${file#./}:$line links to $link, which is not in this handout." >&2
  bad=1
done < <(grep -rnoE --include='*.md' '\]\([^#):][^):]*\)' . | sort)

# Pages name functions like this: `StepDown()`. Those of another skeleton would confuse students.
grep -rhoE --include='*.h' --include='*.cc' '\w+' . | sort -u >"$work/words"
complain "names a function that is not in this handout" < <(
  grep -rnoE --include='*.md' '`[A-Za-z_:]+\(\)`' . | sed 's|^\./||' | sort |
    awk -F '[`:()]+' 'FILENAME == ARGV[1] { words[$0]; next } !($(NF - 1) in words)' "$work/words" -)

complain "has a mark of text that is not for students" < <(grep -rInE 'LAB_(SOLUTION|STAFF|GUIDE)' . | sed 's|^\./||' | sort)
# A path of one word, such as /raftlab in the container, tells nothing about a machine.
printf '%s\n' "$root" "$tree" "${HOME:-/root}/" | grep '^/.\+/' >"$work/paths"
complain "has a path of this machine" < <(grep -rInFf "$work/paths" . | sed 's|^\./||' | sort)

# Tests appear as "Raft2A.Name" or "Raft2A, Name".
hidden_tests_of "$root" | sed -E 's/\./(\\.|_|, *)/' >"$work/hidden_patterns"
complain "names a hidden test" < <(grep -rInEf "$work/hidden_patterns" . | sed 's|^\./||' | sort)

"$here/solution_lines.sh" "$root" >"$work/solution" || exit 1
complain "has a line of the solution" < <(
  grep -rIn '' | tr -s ' \t' ' ' | grep -aFf <(cut -f2 "$work/solution") | sort | awk '
    FS != ":" { origin[$2] = $1; next }
    { for (text in origin) if (index($0, text)) print $1 ":" $2 ":" text " (" origin[text] ")" }
  ' FS='\t' "$work/solution" FS=: -)
exit $bad
