# shellcheck shell=bash disable=SC2034,SC2154  # the files of the launcher share their variables
# Part of Raftlab, under the MIT License (see LICENSE).
#
# The help texts, which need no build.

show_help() {
  cat "$root/tools/runner/help.txt"
  # LAB_STAFF begin
  cat "$root/grading/staff_help.txt"
  # LAB_STAFF end
}

asks_for_help() { [[ " $* " == *" --help "* || " $* " == *" -h "* ]]; }

# help_of ARGUMENT...: prints the help text of a command. It needs no build. Fails if there is no such command.
help_of() {
  local name=$1 files=("$root/tools/runner/options.txt") mark
  # LAB_STAFF begin
  files+=("$root/grading/staff_options.txt")
  [[ $1 != grade || " $* " != *" --reference "* ]] || name=grade--reference
  # LAB_STAFF end
  if [[ ! $name =~ ^[a-z-]+$ ]] || ! grep -qxF "== $name" "${files[@]}"; then
    say "there is no command $1; \`./lab --help\` shows all."
    return 2
  fi
  for mark in == ++; do
    sed -sn -e '1h; /^\(==\|++\) /{h;d}' -e "x; /^$mark\( .*\)\? $name\( \|\$\)/{x;p;x}; x" "${files[@]}"
  done
}
