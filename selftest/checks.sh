# shellcheck shell=bash
# Part of Raftlab, under the MIT License (see LICENSE).
#
# The base of the self-tests in bash. $work is a folder for their files, and $work/said has the output of the last
# command. A test goes on after a failure, and ends with `finish`.

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
failures=0

# fail SENTENCE: counts a failure, and shows the end of the last output.
fail() {
  echo "FAILED: $1"
  [[ ! -f $work/said ]] || tail -n 60 "$work/said" | cut -c 1-300 | sed 's/^/    | /'
  failures=$((failures + 1))
}

# is NAME VALUE WANTED
is() { [[ $2 == "$3" ]] || fail "$1 is $2, wanted $3"; }

# exits CODE COMMAND...: runs the command, and expects this exit code.
exits() {
  local code=0
  "${@:2}" >"$work/said" 2>&1 || code=$?
  is "the exit code of ${*:2}" "$code" "$1"
}

# The last output has this text, or a line that matches this extended regular expression.
says() { grep -qF -- "$1" "$work/said" || fail "wanted the text: $1"; }
matches() { grep -qE -- "$1" "$work/said" || fail "wanted the pattern: $1"; }

finish() {
  ((failures > 0)) || echo "all passed"
  exit $((failures > 0))
}
