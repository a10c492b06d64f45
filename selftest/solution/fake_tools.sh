#!/usr/bin/env bash
# Part of Raftlab, under the MIT License (see LICENSE).
#
# Stands in for the compiler, the linker, nm and objcopy in source_stamp_test.py, and understands only that test's code.
# An object is a text with one line for each function, in the format of nm.
declare -A seen
status=0 top="" files=() objects=()

include() {  # NAME FOLDER
  [[ $1 != climits ]] || { has_limits=1; return; }
  local file line number=0
  for file in "$1" "$2/$1" "$top/$1" ""; do [[ $file != /* || ! -f $file ]] || break; done
  [[ $file ]] || { echo "fatal error: $1: No such file or directory"; exit 1; }
  [[ -z ${seen[$file]} ]] || return
  seen[$file]=1
  while read -r line; do
    ((++number))
    case $line in
      '#include '*) include "${line:10:-1}" "${file%/*}" ;;
      '#define VALUE '*) value=${line:15:-1} ;;
      '#if __has_include'*) [[ ! -f ${file%/*}/extra.h ]] || extra=extra ;;
      *INT_MAX*) [[ $has_limits ]] || { echo "$file:$number:1: error: no INT_MAX"; status=1; } ;;
      *mistake*) echo "$file:$number:1: error: mistake"; status=1 ;;
      *) [[ ! $line =~ Server::([a-z]+).*\"(@[a-z0-9]+) ]] || code+="${BASH_REMATCH[1]} T ${BASH_REMATCH[2]}$value$extra@"$'\n' ;;
    esac
  done <"$file"
}

case $1 in
  -D) exit ;;
  --format=posix) exec cat "${@: -1}" ;;
  --localize-symbols=*) exec cp "$2" "$3" ;;
esac
while (($#)); do
  case $1 in
    -o) output=$2; shift ;;
    -MF) rule=$2; shift ;;
    -c | -include) files+=("$2"); shift ;;
    -I*) top=${top:-${1#-I}} ;;
    *.o) objects+=("$1") ;;
  esac
  shift
done
[[ $rule ]] || exec cat "${objects[@]}" >"$output"
for name in "${files[@]}"; do include "$name" "$top"; done
echo "object: ${!seen[*]}" >"$rule"
((status)) || printf %s "$code" >"$output"
exit $status
