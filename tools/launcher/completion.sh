#!/usr/bin/env bash
# Part of Raftlab, under the MIT License (see LICENSE).
#
#   completion.sh ROOT [bash|zsh]           `./lab completion`: prints the script for a shell
#   completion.sh ROOT -- WORD... PREFIX    prints the words that may follow; that script calls this
#
# Commands and options come from the help texts, stages from the manifests, and tests from their sources.
set -uo pipefail
shopt -s nullglob
cd "$1" || exit 3
shift

if [[ ${1-} != -- ]]; then
  [[ $* =~ ^(bash|zsh|)$ ]] || { echo "lab: completion is for bash and zsh." >&2; exit 2; }
  cat <<'END'
if [ -n "${ZSH_VERSION-}" ]; then
  type compdef >/dev/null || { autoload -Uz compinit && compinit -i; }
  autoload -Uz bashcompinit && bashcompinit
fi
_raftlab() {
  COMPREPLY=($("${COMP_WORDS[@]:0:1}" completion -- "${COMP_WORDS[@]:1:$COMP_CWORD-1}" "${COMP_WORDS[@]:$COMP_CWORD:1}" 2>/dev/null))
}
complete -o default -F _raftlab ./lab lab raftlab
END
  exit 0
fi
shift
[[ ${1-} != --preset || $# -le 2 ]] || shift 2
prefix=${*: -1} && (($# > 0)) || prefix=''
helps=(tools/runner/help.tx[t] grading/staff_help.tx[t] tools/install/folder/help.tx[t])
texts=(tools/runner/options.tx[t] grading/staff_options.tx[t])

stages() { sed -sn 's/^ *"name": "\(.*\)".*/\1/p' ./*/lab.json; }
tests() { sed -snE 's/^LAB_TEST\( *(\w+), *(\w+).*/\1.\2/p' /dev/null tests/*/*_test.cc; }

if (($# <= 1)); then
  sed -snE 's,^  (\./lab|raftlab) ([a-z]+).*,\2,p' "${helps[@]}"
elif [[ $prefix == -* && $1 =~ ^[a-z]+$ ]]; then
  sed -snE -e '/^(==|\+\+) /{h;d}' -e "G; s/^  (--[a-z-]+).*\n.* $1( .*)?$/\1/p" "${texts[@]}"
else
  case $1 in
    test | watch | list | search | build) stages && tests ;;
    replay | explain) tests ;;
    read | start | next | submit | practice | release | gradescope) stages ;;
  esac
fi | sort -u | while IFS= read -r word; do [[ $word != "$prefix"* ]] || echo "$word"; done
