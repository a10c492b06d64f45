# shellcheck shell=bash disable=SC2034,SC2154  # the files of the launcher share their variables
# Part of Raftlab, under the MIT License (see LICENSE).
#
# The needs of a command, from the table commands.txt.

# has_option OPTION ARGUMENT...
has_option() { [[ " ${*:2} " == *" $1"[\ =]* ]]; }

# cells_of COLUMN COMMAND ARGUMENT...: prints that cell of each matching row, unless it is empty.
cells_of() {
  local column=$1 cells option matches
  shift
  while IFS='|' read -ra cells; do
    [[ ${cells[0]} == \** || " ${cells[0]}" == *" $1 "* ]] || continue
    matches=${cells[1]// /} && matches=${matches:+no}
    for option in ${cells[1]}; do
      if has_option "${option#!}" "$@"; then [[ $option == !* ]] || matches=''; else [[ $option != !* ]] || matches=''; fi
    done
    [[ -z $matches ]] && read -r cell <<<"${cells[column]-}" && [[ -n $cell ]] && echo "$cell"
  done < <(grep -v '^#' "$launcher/commands.txt")
}

# choose_program COMMAND ARGUMENT...: sets `program`, the `words` before the user's arguments, and `parses`.
choose_program() {
  read -ra words < <(cells_of 3 "$@" | tail -n 1)
  parses=''
  if [[ ${words[0]} == parse ]]; then parses=1 words=("${words[@]:1}"); fi
  program=${words[0]} words=("${words[@]:1}")
  words=("${words[@]/#PRACTICE/"$root/handout/practice"}") words=("${words[@]/#COMMAND/"$1"}")
}

# shellcheck disable=SC2086  # lists of words
# install_packages_of COMMAND ARGUMENT...: installs the packages that only this command needs.
install_packages_of() {
  local lists list
  mapfile -t lists < <(cells_of 2 "$@" | sed 's/^- *//; /^$/d')
  for list in "${lists[@]}"; do
    # Debian's npm would replace a Node from another source.
    [[ $list != *npm ]] || ! command -v npm >/dev/null || continue
    local wanted=${list#\?}
    ensure_packages "${wanted%% *}" "./lab $1" $wanted && continue
    [[ $list == \?* ]] || return 1
    say "going on without them."
  done
}

# targets_of COMMAND ARGUMENT...: prints the targets that the command needs in addition to its program.
targets_of() {
  local target lab
  for target in $(cells_of 4 "$@"); do
    case $target in
      LAB_*) for lab in $RAFTLAB_LABS; do echo "$lab${target#LAB}"; done ;;
      SERVICE_*) for lab in $(labs); do [[ ! -f $root/tools/serve/labs/$lab.cc ]] || echo "$lab${target#SERVICE}"; done ;;
      ARGUMENTS) printf '%s\n' "${@:2}" ;;
      *) echo "$target" ;;
    esac
  done
}

# parse PROGRAM ARGUMENT...: lets the program parse its arguments, and keeps its answer (tools/runner/parsed_command.h).
# Ends the launcher after an error.
parse() {
  parsed=$(RAFTLAB_PARSE_ONLY=1 RAFTLAB_ROOT=$root "$@")
  local code=$?
  ((code != 100)) || return 0
  [[ -z $parsed ]] || echo "$parsed"
  exit "$code"
}
parsed=''
is_given() { [[ $'\n'$parsed == *$'\n'"$1 "* ]]; }
values_of() { sed -n "s/^$1 //p" <<<"$parsed"; }

# The folders of the labs, such as "raft".
labs() { (cd "$root" && for manifest in */lab.json; do echo "${manifest%/*}"; done); }

# lab_of WORD: prints the lab's folder for a word such as 2, 2A or Raft2A.ReElection. Fails for other words.
lab_of() {
  local name=${1%%.*} own
  # A student's own suite may have any name.
  own=$(cd "${tests_root-$root}" && grep -rlsF --include='*.cc' "LAB_TEST($name," tests) &&
    cut -d/ -f2 <<<"$own" | grep -xFf <(labs) && return
  [[ $1 != *.* ]] || name=${name: -2}
  (cd "$root" && grep -liF -e "\"lab\": \"$name\"" -e "\"name\": \"$name\"" -- */lab.json) | cut -d/ -f1
}

# labs_for COMMAND: prints the labs whose tests the command names. In doubt, prints all labs.
labs_for() {
  local names='' name
  case $1 in
    build | test | search | list) names=$(values_of NAMES) ;;
    replay | explain) names=$(values_of TEST) ;;
    # LAB_STAFF begin
    # A stage begins with the name of its lab. The grades of a class need the tests of the whole term.
    grade) ! is_given --reference || names=$(values_of --stages | sed -E 's/([^,])[^,]*/\1/g; s/,/\n/g') ;;
    # LAB_STAFF end
    submit) names=$(values_of STAGE) ;;
  esac
  [[ -n $names ]] || { labs; return; }
  while IFS= read -r name; do lab_of "$name" || labs; done <<<"$names" | sort -u
}
