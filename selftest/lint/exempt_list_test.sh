#!/usr/bin/env bash
# Part of Raftlab, under the MIT License (see LICENSE).
#
#   selftest/lint/exempt_list_test.sh ROOT
#
# Checks that tools/lint/exempt.txt names no deleted file, whose exemption a new file could inherit with the name.
set -uo pipefail
cd "${1:?the folder of the repository}" || exit 2
list=tools/lint/exempt.txt
failures=0

while IFS= read -r path; do
  [[ ! -f $path ]] || continue
  echo "$path is gone: remove it from $list."
  failures=1
done < <(grep -v '^#' "$list")

((failures == 0)) && echo "$(grep -vc '^#' "$list") files are still exempt"
