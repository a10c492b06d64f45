#!/usr/bin/env bash
# Part of Raftlab, under the MIT License (see LICENSE).
#
#   selftest/lint/exempt_list_test.sh ROOT
#
# Checks that tools/lint/exempt.txt only shrinks. A file leaves the list by a "#" before its name. So the names never change,
# apart from their folder tools/. Their digest proves this without the history of the repository.
set -uo pipefail
cd "${1:?the folder of the repository}" || exit 2
list=tools/lint/exempt.txt
first_names=ebf1024418209ed1e968f0fcd6f67391ee7784dde19f213d1afd1aac73f27581
failures=0

if [[ $(grep -v '^##' "$list" | sed 's/^# *//; s,^tools/,,' | sha256sum) != "$first_names  -" ]]; then
  echo "$list has other names than at first. No file may join it. To take a file off the list, put # before its name."
  failures=1
fi
# Otherwise a new file could inherit the exemption with the name.
while IFS= read -r path; do
  [[ ! -f $path ]] || continue
  echo "$path is gone: put # before its name in $list."
  failures=1
done < <(grep -v '^#' "$list")

((failures == 0)) && echo "$(grep -vc '^#' "$list") files are still exempt"
