#!/usr/bin/env bash
# Part of Raftlab, under the MIT License (see LICENSE).
#
# Tests the command line from outside: commands, error messages and exit codes. fake_tests replaces the test programs,
# and testdata/ has their lab. Arguments: the tool, the program of grade --reference, fake_tests, testdata.
set -uo pipefail
tool=$1 reference=$2 fake=$3 testdata=$4 lab=$(dirname "$0")/../../lab
# shellcheck source=selftest/checks.sh
. "$(dirname "$0")/../checks.sh"
mkdir -p "$work/build/tests" "$work/root"/{raft,tests/raft} "$work/state"
for program in raft_tests raft_judge; do ln -s "$fake" "$work/build/tests/$program"; done
cp "$testdata/lab.json" "$work/root/raft/" && cp "$testdata/costs.csv" "$work/root/tests/raft/"
export RAFTLAB_ROOT=$work/root RAFTLAB_BUILD=$work/build FAKE_STATE=$work/state

# expect EXIT_CODE TEXT ARGUMENT...: the tool exits with this code, and its output contains the text.
expect() {
  exits "$1" timeout 60 "$tool" "${@:3}" </dev/null
  says "$2"
}

# with NAME=VALUE...: replaces the settings of fake_tests until the next call.
with() {
  unset FAKE_RULES FAKE_LIST FAKE_ONLY FAKE_SLEEP
  [[ $# == 0 ]] || export "$@"
}

with
expect 0 '28 tests, 560 runs: 28 passed' test
expect 0 '3 tests, 600 runs: 3 passed' test 2A --seeds 200 --jobs 3
expect 0 '0 failures in 200 seeds: a bug that appears in more than 1.5%' test 2A --seeds 200
expect 0 '28 tests, 28 runs' test lab2 --seed 5
expect 0 '2 tests, 202 runs' test '*churn' --seeds 100..200
expect 0 '4 tests, 80 runs' test 2A backup
expect 0 'Raft2A.InitialElection: 1,001 RPCs (ours: 100)' test 2A
expect 0 '2A: 100.0 of 100.0' test 2A
expect 0 'Raft2B.Backup' list 2B
expect 0 '--strategy' test --help
tool=$lab expect 0 'docs/points.md' grade --help

# Failures.
with FAKE_RULES='Raft2B.Backup:4:safety;Raft2B.Backup:7:liveness;Raft2B.Count:2:skip'
expect 1 'tests with this failure: Raft2B.Backup (1 of 20)' test 2B
expect 1 'replay it: ./lab replay Raft2B.Backup --seed 4 --strategy fifo' test 2B --strategy fifo
expect 0 '19/19' test Count
expect 0 'It counts neither for nor against you' test Count
expect 1 'inconclusive (Raft2B.Count)' test Count --seeds 2..2
with FAKE_RULES='Raft2B.Backup:1:contract' # with invalid UTF-8 and an escape in its report
expect 1 'contract' test Backup --junit "$work/junit.xml" --json "$work/results.json"
grep -q $'\x1b' "$work/said" && fail "an escape reached the terminal"
grep -q 'schema": "raftlab-results-2' "$work/results.json" || fail "no JSON"
grep -q '<failure type="contract"' "$work/junit.xml" || fail "no JUnit"

# The seed plan. ManyElections has no row, so it gets all seeds.
printf '%s\n' test,seeds Raft2A.InitialElection,3 Raft2A.ReElection,7 >"$work/root/tests/raft/seeds.csv"
with
expect 0 '3 tests, 30 runs: 3 passed' test 2A
expect 0 '3 tests, 15 runs: 3 passed' test 2A --seeds 5
expect 0 '3 tests, 60 runs: 3 passed' test 2A --seeds 20
with FAKE_RULES='Raft2A.InitialElection:3:safety;Raft2A.InitialElection:19:safety;Raft2A.ReElection:8:safety'
expect 1 '3 tests, 47 runs' test 2A
says 'Raft2A.InitialElection (2 of 20)'
with FAKE_RULES='Raft2A.ReElection:7:skip'
expect 0 '3 tests, 43 runs' test 2A
echo Raft2A.ManyElections,some >>"$work/root/tests/raft/seeds.csv"
expect 3 'seeds.csv, row 4 is not a test with its number of seeds' test 2A
rm "$work/root/tests/raft/seeds.csv"

# Tests that keep failing get no more seeds, unless the user has named the seeds.
mkdir "$work/root/build"
with FAKE_RULES='Raft2A.ReElection:*:safety'
expect 1 '3 tests, 45 runs' test 2A
says '1 test failed in every run, so the remaining seeds were skipped'
says '2A: 54.0 of'
expect 1 '1 test, 5 runs' test --failed
expect 1 '1 test, 5 runs' test 2A --failed
expect 2 'none of these tests failed' test 2B --failed
expect 1 '3 tests, 30 runs' test 2A --seeds 10
says '2A: 54.0 of'
with FAKE_RULES='*:5:pass;Raft2A.ReElection:*:safety'
expect 1 '3 tests, 60 runs' test 2A
with FAKE_RULES='Raft2A.ReElection:*:hang'
expect 1 '3 tests, 41 runs' test 2A
with FAKE_RULES='Raft2B.Count:*:pass;Raft2B.Backup:*:crash;*:*:safety'
expect 1 '10 tests, 29 runs' test 2B
expect 1 '10 tests, 100 runs' test 2B --seeds 10

# A terminal is told of the first failure while a later run has not ended. Ctrl-C then prints its report.
with FAKE_RULES='Raft2A.InitialElection:1:safety;Raft2A.ReElection:1:mute'
exits 0 timeout 60 python3 -c '
import os, pty, sys
def interrupt_at_notice(terminal):
    text = os.read(terminal, 1 << 16)
    if b"Ctrl-C reports now" in text:
        os.write(terminal, b"\x03")
    return text
pty.spawn(sys.argv[1:], interrupt_at_notice)' "$tool" test 2A --jobs 1 </dev/null
says 'Interrupted before'
[[ $(grep -c 'wanted 1' "$work/said") == 1 ]] || fail "the first report does not come once"
with FAKE_RULES='Raft2A.ReElection:*:safety'
exits 0 python3 -c 'import pty, sys; pty.spawn(sys.argv[1:])' "$tool" test 2A --jobs 1 </dev/null
ends_on_failure() {
  [[ $(tail -n 30 "$work/said") == *' points '*' fails with seed '*'at index 7'*'./lab test 2A --failed'* ]] ||
    fail "the output does not end on the failure"
}
ends_on_failure
[[ $(grep -c 'at index 7' "$work/said") == 1 ]] || fail "the terminal does not show the failure exactly once"
FAKE_RULES='Raft2A.ReElection:*:safety;Raft2B.Backup:1:hang' expect 1 'Raft2B.Backup: hang' test 2
says 'replay it: ./lab replay Raft2B.Backup --seed 1'
ends_on_failure
[[ $(sed '/ fails with seed /q' "$work/said" | grep -c 'wanted 1') == 1 ]] || fail "there is not exactly one full report"

# The reports of the last test, by their numbers.
expect 0 'Mistake 1 of 2: safety' report
expect 0 'hang: Raft2B.Backup, seed 1' report 2
says 'wanted 1, got 2'
says 'Your code has changed'  # the launcher has named no lab
python3 -c 'import json, sys
mistakes = json.load(sys.stdin, object_hook=lambda it: it | {"sections": []} if "sections" in it else it)
print(json.dumps(mistakes, separators=(",", ":")))' <"$work/root/build/mistakes.json" >"$work/emptied"
mv "$work/emptied" "$work/root/build/mistakes.json"
grep -q '"kind":"detail"' "$work/root/build/mistakes.json" && fail "the stored reports were not removed"
RAFTLAB_REQUEST='{"labs": ["raft"]}' FAKE_RULES='*:*:hang' expect 0 'wanted 1, got 2' report 2  # repeats the run
expect 2 'there is no mistake 3; the last test found 2 mistakes' report 3
expect 2 'there is no mistake x' report x
FAKE_RULES='' expect 0 '1 passed' test Backup
expect 0 'There is no mistake to report' report
rm -r "$work/root/build"

# Framework faults.
with FAKE_RULES='Raft2A.ReElection:3:die'
expect 3 'was killed by signal 9 (Killed) while this run was under way' test 2A
with FAKE_RULES='Raft2A.ReElection:3:die-once'
expect 0 'repeated after a framework fault' test 2A
with FAKE_RULES='*:*:exit'
expect 3 'the remaining runs are skipped' test 2A
with FAKE_RULES='*:1:framework-fault;*:2:safety'
expect 3 'not your code' test InitialElection
with FAKE_LIST=$'Hello, world\n'
expect 3 'printed a line that is not a test: Hello, world' test 2A
with FAKE_ONLY=nothing
expect 3 'printed no test' test 2A
with FAKE_LIST='{"name":"Raft9Z.X","stage":"9Z","title":"","points":1,"hidden":false,"program":""}'
expect 3 'belongs to stage 9Z, which is not defined in any lab.json' test 2A
# A suite that is not named after a stage is a student's own.
with FAKE_LIST='{"name":"Mine.X","stage":"ne","title":"","points":9,"hidden":false,"program":""}'
expect 0 '2A: 100.0 of 100.0' test 2A Mine
expect 0 'own    Mine.X' list own
with
RAFTLAB_BUILD=$work/none expect 3 'there is no test program at' test 2A
RAFTLAB_ROOT=$work/none expect 3 'has a lab.json' test 2A

# Wrong arguments.
expect 2 'no test or stage is called Raft2B.Bakcup; the nearest is Raft2B.Backup. `./lab list`' \
  test Raft2B.Bakcup
expect 2 'no test or stage is called 2E; the nearest is 2A.' test 2E
expect 2 'there is no command tset; the nearest is test.' tset
expect 2 'test has no option --sedes; the nearest is --seeds;' test --sedes 3
expect 2 'no strategy is called fiffo; the nearest is fifo.' test --strategy fiffo
expect 2 '--seeds needs a value; `./lab test --help` shows all.' test --seeds
expect 2 'b is an unexpected argument' replay a b
expect 2 'begin with a command' --verbose
expect 2 '--seed abc: a seed is a whole number' test 2A --seed abc
expect 2 'a seed is a whole number' test 2A --seed -1
expect 2 'too large' test 2A --seed 99999999999999999999
expect 2 '--seeds 0: the number of seeds is at least 1.' test 2A --seeds 0
expect 2 'write the smaller seed first' test 2A --seeds 9..3
expect 2 '--jobs 0: the number of jobs is at least 1.' test 2A --jobs 0
expect 2 'give one of the two options' test 2A --seed 1 --seeds 2
expect 2 'No such file or directory' test 2A --json "$work/no/such/file"
expect 2 'it is a folder' test 2A --junit "$work"
grep -q verdict "$work/said" && fail "it ran before it looked at the file"

# `replay` becomes the test program.
expect 0 '--replay Raft2B.Backup --seed 17 --strategy mix' replay backup --seed 17
expect 0 '--replay Raft2B.Backup --seed 17 --strategy mix --no-fork' replay backup --seed 17 --debugged
expect 0 '--strategy pct --log VOTE,TERM --node 2 --from 1.5 --until 3 --check-determinism' replay \
  Raft2B.Backup --seed 17 --strategy pct --log VOTE,TERM --node n2 --from 1.5s --until 3 \
  --check-determinism
with FAKE_RULES='Raft2B.Backup:17:safety'
expect 1 '--replay Raft2B.Backup' replay Raft2B.Backup --seed 17
with
expect 2 'which run? Name its seed' replay Raft2B.Backup
expect 2 '2B names 10 tests' replay 2B --seed 17
expect 2 'the nearest is Raft2B.Backup' replay Raft2B.Bakup --seed 17
expect 2 '--node x: nodes are numbered from 0.' replay Raft2B.Backup --seed 17 --node x
expect 2 '--from x: a time is in virtual seconds' replay Raft2B.Backup --seed 17 --from x
expect 2 '--until 1 is before --from 2' replay Raft2B.Backup --seed 17 --from 2 --until 1
(
  mkdir "$work/bin"
  for program in timeout grep sed tail cut bash; do ln -s "$(command -v $program)" "$work/bin/"; done
  PATH=$work/bin
  expect 3 'gdb is not installed' replay Raft2B.Backup --seed 17 --gdb
  printf '#!/bin/bash\nprintf "[%%s]" "$@"\n' >"$work/bin/gdb"
  chmod +x "$work/bin/gdb" 2>/dev/null || /bin/chmod +x "$work/bin/gdb"
  expect 0 'raft_tests][--replay][Raft2B.Backup][--seed][17][--strategy][mix][--no-fork]' replay \
    Raft2B.Backup --seed 17 --gdb
  exit $failures
)
failures=$?

# Grading.
tool=$reference expect 0 'lab 2: 100.0%' grade --reference --seeds 4 --out "$work/grades"
for file in scores.txt results.json results.xml; do
  [[ -s $work/grades/$file ]] || fail "no $file"
done
with FAKE_RULES='Raft2A.ReElection:3:safety'
tool=$reference expect 1 '20.0 of 40.0' grade --reference --seeds 20
with FAKE_RULES='Raft2A.ReElection:*:framework-fault'
tool=$reference expect 3 'lab 2: 90.0%' grade --reference --seeds 2
with
tool=$reference expect 0 '3 tests, 6 runs: 3 passed' grade --reference --stages 2A --seeds 2
# in_terminal ARGUMENT...: runs grade --reference with a terminal as its output.
in_terminal() {
  python3 -c 'import pty, sys; pty.spawn(sys.argv[1:])' "$reference" grade --reference "$@" >"$work/said" </dev/null
}
in_terminal --out "$work/grades"
grep -qE '^2A +3 of 3 +100.0 of 100.0 ' "$work/said" || fail "a terminal gets no row for the stage"
grep -q 'Try next' "$work/said" || fail "a terminal gets no next steps"
grep -q Raft2A.ReElection "$work/said" && fail "a terminal gets a row for a passed test"
grep -q Raft2A.ReElection "$work/grades/scores.txt" || fail "the file lacks the rows of the tests"
in_terminal --all-rows
[[ $(grep -c ^Raft2A.ReElection "$work/said") == 2 ]] || fail "--all-rows gives not both tables"
FAKE_RULES='Raft2A.ReElection:3:safety' in_terminal
grep -qE '^2A +2 of 3 ' "$work/said" || fail "the short sheet hides a failed test"
grep -q 'replay Raft2A.ReElection --seed 3' "$work/said" || fail "the short sheet has no failure report"
tool=$reference expect 2 'there is no stage 2E; the nearest is 2A.' grade --reference --stages 2E
tool=$reference expect 2 'cannot be combined with --raft' grade --reference --raft reference
expect 2 'the folder for the grades is missing' grade submissions/
expect 2 'specify the submissions' grade
with FAKE_ONLY=2A
tool=$reference expect 3 'the stage 2B has no tests' grade --reference
with
sed -i 's/"share"/"chare"/' "$work/root/raft/lab.json"
expect 3 'raft/lab.json: stages[0].share is missing' test 2A
cp "$testdata/lab.json" "$work/root/raft/"

# After Ctrl-C the tool prints the known results and writes the files.
with FAKE_SLEEP=50 FAKE_RULES=Raft2A.InitialElection:4:die-once
"$tool" test 2A --seeds 1000 --json "$work/part.json" >"$work/said" 2>&1 &
pid=$!
until [[ -e $FAKE_STATE/Raft2A.InitialElection.4 ]] || ! kill -0 $pid; do sleep 0.05; done  # the runs have begun
kill -INT $pid
wait $pid
[[ $? == 130 ]] || fail "the exit code after Ctrl-C is not 130"
grep -q '^Interrupted before the last run' "$work/said" || fail "nothing about the interruption"
grep -q '"interrupted_by": 2' "$work/part.json" || fail "no JSON after the interruption"

finish
