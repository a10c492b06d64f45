#!/usr/bin/env bash
# Part of Raftlab, under the MIT License (see LICENSE).
#
#   selftest/lint/exempt_list_test.sh ROOT
#
# Checks that tools/lint/exempt.txt only shrinks.
set -uo pipefail
cd "${1:?the folder of the repository}" || exit 2
list=tools/lint/exempt.txt
count=657
failures=0

if (($(grep -vc '^#' "$list") != count)); then
  echo "$list does not have $count files. No file may join it; if one has left, lower the count in $0."
  failures=1
fi
# Otherwise a new file could inherit the exemption with the name.
while IFS= read -r path; do
  [[ ! -f $path ]] || continue
  echo "$path is gone: remove it from $list."
  failures=1
done < <(grep -v '^#' "$list")

((failures == 0)) && echo "$(grep -vc '^#' "$list") files are still exempt"
