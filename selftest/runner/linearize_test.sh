#!/usr/bin/env bash
# Part of Raftlab, under the MIT License (see LICENSE).
#
#   linearize_test.sh LINEARIZE_COMMAND
#
# Tests the command ./lab linearize: exit codes and messages. Also tests its page in a headless browser:
# hostile text stays text, links to bars work, clicks show details, and the console stays empty. Exit code 77 (a skipped
# test for ctest) means that there is no Chromium, and that everything else has passed.
set -uo pipefail
linearize=$1 lab=$(dirname "$0")/../../lab
# shellcheck source=selftest/browser.sh
. "$(dirname "$0")/../browser.sh"

# linearize EXIT_CODE TEXT ARGUMENT...: expects this exit code and text.
linearize() {
  local code=$1 text=$2 got=0
  shift 2
  RAFTLAB_ROOT=$work RAFTLAB_BUILD=$work "$linearize" "$@" >"$work/said" 2>&1 </dev/null || got=$?
  [[ $got == "$code" ]] || fail "linearize $*: exit code $got, wanted $code: $(head -n 3 "$work/said")"
  grep -qF -- "$text" "$work/said" || fail "linearize $*: wanted the text: $text"
}

# ---- The command. ----

cat >"$work/legal" <<'END'
{"schema": "raftlab-history-1", "model": "kv"}
{"client": 1, "call": 100, "return": 250, "op": "append", "key": "x", "value": "1 7;"}
{"client": 3, "call": 300, "return": 420, "op": "get", "key": "x", "output": "1 7;"}
{"client": 1, "call": 500, "return": null, "op": "put", "key": "x", "value": "</title><script>document.title='owned'</script>"}
{"band": "<b>partition</b>", "begin": 240, "end": 310}
END
sed 's/"output": "1 7;"/"output": ""/' "$work/legal" >"$work/illegal"
linearize 0 'is linearizable' "$work/legal"
linearize 1 'The longest prefix of the operations on "x" that is linearizable ends at 420 ns' "$work/illegal"
linearize 2 'line 1: has an unterminated quote' "$work/legal" --format plain --model kv
linearize 2 'line 1: is not {"schema": "raftlab-history-1", "model": "lock"}' "$work/legal" --model lock
linearize 2 'there is no model tree.' "$work/legal" --model tree
linearize 2 'No such file or directory' "$work/nothing"
linearize 2 'cannot be read: Is a directory' "$work"
linearize 2 '--max-steps none: the number of search steps must be a positive integer' "$work/legal" --max-steps none
linearize 2 'cannot write --html' "$work/legal" --html "$work/no/folder.html"
linearize 2 'would replace a file that Raftlab reads' "$work/legal" --html "$work/legal"
within_limit() (ulimit -v 100000 && exec "$command" "$@")
command=$linearize
if within_limit "$work/legal" &>/dev/null; then # a sanitizer cannot start with this limit
  linearize=within_limit linearize 3 'ran out of memory' /dev/zero
fi
linearize 2 'FILE' # is required
linearize=$lab linearize 0 'band 240 310 partition' linearize --help
{
  echo 'model queue'
  for i in {0..9}; do echo "$i 0 100 enqueue $i"; done
  for i in {1..10}; do echo "1$i 200 300 dequeue $i"; done
} >"$work/hard"
linearize 1 'do not assume that it is: the budget of 1000 steps ran out' "$work/hard" --max-steps 1000
# The examples in the help are valid.
linearize=$lab linearize 0 '' linearize --help
sed -n 's/^  \([{1-9mb]\)/\1/p' "$work/said" >"$work/examples"
grep '^{' "$work/examples" >"$work/example.json"
grep '^model\|^[1-9]\|^band' "$work/examples" >"$work/example.txt"
linearize 0 '(3 operations by 2 clients, model kv) is linearizable' "$work/example.json"
linearize 0 '(3 operations by 2 clients, model kv) is linearizable' "$work/example.txt"

cat >"$work/jepsen" <<'END'
{:process :nemesis, :type :info, :f :start-partition}
{:process 0, :type :invoke, :f :read, :value nil}
{:process 0, :type :ok, :f :read, :value 0}
{:process :nemesis, :type :info, :f :stop-partition}
END
linearize 1 'Read() by client 0 returned 0' "$work/jepsen" --html "$work/jepsen.html"
linearize 0 'model register) is linearizable' "$work/jepsen" --initial 0 --ignore-nil-reads --model cas-register

# ---- The page. ----

if [[ -z $chromium ]]; then
  [[ $failures == 0 ]] || exit 1
  echo "the pages were skipped: no Chromium; apt-get install chromium-headless-shell"
  exit 77
fi

# safe NAME TITLE SCRIPTS: expects that only the page's own scripts have run, and that it has only its own markup.
safe() {
  grep -qF "<title>$2" "$work/dom" || fail "$1: the title is $(grep -o '<title>[^<]*' "$work/dom" | head -n 1)"
  grep -q '<b>partition' "$work/dom" && fail "$1: a text has become markup"
  quiet "$1" "$3"
}

linearize 0 'is linearizable' "$work/legal" --html "$work/legal.html"
load "$work/legal.html" 'document.title = "owned"; throw new Error("seen")'
[[ -s $work/console ]] || fail "an error does not reach the console"
load "$work/legal.html" 'fetch("https://example.com")'
grep -q 'Content Security Policy' "$work/console" || fail "the policy lets the network through"

ask_page "$work/legal.html" 'goTo(run.lines.length - 1);'
safe legal 'legal: ' 3
has legal 'number 2 in a legal order'
has legal "document.title=\\'owned\\'&lt;/script&gt;"
has legal '&lt;b&gt;partition&lt;/b&gt;'

linearize 1 'is not linearizable' "$work/illegal" --html "$work/illegal.html"
ask_page "$work/illegal.html" 'document.body.dataset.witness = run.witness;
  document.body.dataset.operands = run.operations.map((it) => `${it.key}=${it.value ?? ""}`); goTo(run.operations[run.culprit].returned);'
safe illegal 'illegal: ' 3
has illegal 'data-witness="0,1"'
has illegal 'data-operands="x=1 7;,x=,x='
has illegal 'no order of the operations explains this result'

ask_page "$work/jepsen.html" 'goTo(run.lines.length - 1);'
safe jepsen 'illegal: ' 3
has jepsen 'nemesis :start-partition'

# A long history is whole, and opens at the wrong answer.
{
  echo 'model kv'
  for i in {1..2000}; do echo "$((i % 7)) $((10 * i)) $((10 * i + 25)) put x v$i;"; done
  echo '8 15000 15001 get x v900;'
} >"$work/long"
linearize 1 'is not linearizable' "$work/long" --html "$work/long.html" --max-steps 100000
ask_page "$work/long.html" 'document.body.dataset.found = `${run.operations.length} of ${run.machines.length} machines`;
  document.body.dataset.cursor = ui.cursor === run.operations.find((it) => it.text.startsWith("Get")).returned;'
safe long 'illegal: ' 3
has long 'data-found="2001 of 8 machines"'
has long 'data-cursor="true"'

finish
