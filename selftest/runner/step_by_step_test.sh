#!/usr/bin/env bash
# Part of Raftlab, under the MIT License (see LICENSE).
#
# Tests how `test` guides a student in a terminal: the steps, the order of failures, subsets and --failed.
# Arguments: the tool, fake_tests, testdata.
set -uo pipefail
tool=$1 fake=$2 testdata=$3
# shellcheck source=selftest/checks.sh
. "$(dirname "$0")/../checks.sh"
root=$work/root steps=$work/root/handout/pages/steps last=$work/root/build/last.json
mkdir -p "$work/build/tests" "$root"/{build,raft,tests/raft} "$steps"
for program in raft_tests raft_judge; do ln -s "$fake" "$work/build/tests/$program"; done
cp "$testdata/lab.json" "$root/raft/"
touch "$root/MANIFEST.sha256"
printf '%s\n' test,virtual_seconds,rpcs,bytes Raft2B.Backup,1,2000,1 Raft2B.Count,1,50,1 >"$root/tests/raft/costs.csv"
echo '[{"title": "the log", "text": [], "passes": ["Step2B.Appends", "Raft2B.BasicAgree"]},
       {"title": "repairs", "text": ["Repair the logs."], "passes": ["Raft2B.Rejoin"], "reaches": ["old"], "keeps": []}]' >"$steps/2B.json"
export RAFTLAB_ROOT=$root RAFTLAB_BUILD=$work/build RAFTLAB_REQUEST='{"grader_check": "never"}' NO_COLOR=1 FAKE_RULES=''
# with_code DIGEST COMMAND...: the launcher has found this digest of the student's code.
with_code() { RAFTLAB_REQUEST="{\"grader_check\": \"never\", \"code\": {\"raft\": \"$1\"}}" "${@:2}"; }
export FAKE_LIST='{"name":"Step2B.Appends","stage":"step","title":"","points":0,"hidden":false,"program":""}
{"name":"Mine.X","stage":"own","title":"","points":0,"hidden":false,"program":""}'

# expect EXIT_CODE TEXT ARGUMENT...: in a terminal, the tool exits with this code and prints the text.
expect() {
  exits "$1" timeout 60 python3 -c 'import pty, sys; sys.exit(pty.spawn(sys.argv[1:]) >> 8)' "$tool" "${@:3}" </dev/null
  says "$2"
}
omits() { ! grep -qE -- "$1" "$work/said" || fail "the output has $1"; }
shows_no_score() { omits '[0-9]\.[0-9] (of|points)'; }

# The test stops at the first failing step, whatever has passed before.
expect 0 '2B: 100.0 of 100.0' test 2B
says './lab submit 2B'
FAKE_RULES='*:*:liveness'
expect 1 '2B, step 1 of 2 (the log): ' test 2B own
says 'Step2B.Appends fails with seed 1'
says 'Hints: ./lab hint'
shows_no_score
expect 1 '--replay Step2B.Appends --seed 1' replay
expect 1 'Step2B.Appends fails with seed 1' test 2B --failed
FAKE_RULES='Step2B.Appends:*:conduct;Raft2B.BasicAgree:*:skip;Raft2B.Rejoin:2:safety'
expect 1 '2B, step 2 of 2 (repairs): ' test 2b
says 'Raft2B.Rejoin fails with seed 2'

# An untouched step shows its task, unless its check crashes. The report stays available.
echo '[{"title": "the log", "text": ["- Write", "Start()."], "passes": ["Step2B.Appends"], "introduces": ["Raft::Start"]}]' \
  >"$work/table" && cp "$steps/2B.json" "$work/old_table" && cp "$work/table" "$steps/2B.json"
sed -i '/"2A"/s/\[\]/["raft.cc"]/' "$root/raft/lab.json"
echo '{"raft/raft.cc": "int Raft::Start() { return {}; }"}' >"$root/handout/.skeletons.json"
echo 'int Raft::Start() { return {}; }  // soon' >"$root/raft/raft.cc"
FAKE_RULES='*:*:liveness'
expect 1 '  - Write Start().' test 2B
says 'Next: write step 1'
omits 'fails with seed'
expect 0 'liveness: Step2B.Appends' report
FAKE_RULES='*:*:crash' expect 1 'Step2B.Appends crashes' test 2B
echo 'int Raft::Start() { return 1; }' >"$root/raft/raft.cc"
expect 1 'Step2B.Appends fails with seed' test 2B
# A student who has already written the step's stubs needs no task.
with_code 1 expect 1 'Step2B.Appends fails with seed' test 2B
omits 'your task'
cp "$testdata/lab.json" "$root/raft/"
cp "$work/old_table" "$steps/2B.json"

# A step without stubs shows its task from the arrival to the first edit, even if its check crashes.
FAKE_RULES='Raft2B.Rejoin:*:crash'
for _ in first again; do with_code 2 expect 1 'Next: write step 2' test 2B; done
with_code 3 expect 1 'Raft2B.Rejoin crashes' test 2B
FAKE_RULES='*:*:safety' with_code 4 expect 1 'Step2B.Appends fails with seed' test 2B # back at step 1
printf '\xff junk' >"$root/build/arrival-2B"
with_code 5 expect 1 'Next: write step 2' test 2B
# If a stage's first test already gets past a step, the student may have begun the next one, too.
echo '0 skeleton' >"$root/build/arrival-2B"
with_code 6 expect 1 'your task is this' test 2B
says 'Raft2B.Rejoin crashes'
with_code 6 expect 1 'Raft2B.Rejoin crashes' test 2B
omits 'your task'

# A finished step is praised once. If it fails again, the student keeps their place, and learns what has changed.
forget() { rm -f "$last" "$root"/build/{arrival,passed,start}-*; }
sed -i '/"2A"/s/\[\]/["raft.cc"]/' "$root/raft/lab.json"
write() { echo "int kLimit = $1; int Raft::Start() { return $2; } void Raft::Repair() { $3 }" >"$root/raft/raft.cc"; }
forget
write 1 1 ''
FAKE_RULES='Raft2B.Rejoin:*:safety'
with_code 7 expect 1 'Well done: step 1 (the log) passes.' test 2B
with_code 7 expect 1 '2B, step 2 of 2' test 2B
omits 'Well done'
write 2 '1 /* as before */' 'Truncate();'
for _ in first again; do
  FAKE_RULES='*:*:safety' with_code 8 expect 1 '2B, step 2 of 2 (repairs): step 1 passed before' test 2B
  says 'Changed since then: Raft::Repair(), raft/raft.cc.'
  says 'Step 1 (the log): Step2B.Appends fails'
  grep -q '"number":2' "$last" || fail "the stored step has gone back"
done
# Release 0.22.0 stored only the step.
rm "$root/build/passed-2B.json"
FAKE_RULES='*:*:safety' with_code 8 expect 1 'step 1 passed before' test 2B
omits 'Changed since'
FAKE_RULES='' with_code 8 expect 0 '2B: 100.0' test 2B
with_code 9 expect 1 '2B, after the last step: step 2 passed before' test 2B
printf '\xff junk' >"$root/build/passed-2B.json"
with_code 9 expect 1 '2B, step 2 of 2 (repairs): ' test 2B

# In a stage's first test, a step whose code is as at the start gets only its task.
sed -i 's/"reaches"/"changes": ["Raft::Repair"], "section": "Repairs", &/' "$steps/2B.json"
begin_stage() {
  forget
  echo '0 skeleton' >"$root/build/arrival-2B"
  echo '[{"path": "raft/raft.cc", "text": "int Raft::Start() { return 0; } void Raft::Repair() {}"}]' >"$root/build/start-2B.json"
}
begin_stage
with_code 10 expect 1 'Raft2B.Rejoin fails with seed' test 2B
begin_stage
write 1 1 ''
for _ in first again; do
  with_code 11 expect 1 'Explained in "Repairs": ./lab read 2B' test 2B
  omits 'fails with seed'
done

# A replay explains the topics that the code never logs.
write 1 1 'sim::Log(sim::Topic::kRole, "leader"); /* kLogs */'
FAKE_RULES='' expect 0 'Lines of LOGS, COMT come only from your own code' replay Raft2B.Rejoin --seed 1 --log logs,COMT,ROLE,APLY
FAKE_RULES='' expect 0 '--log ROLE,APLY' replay Raft2B.Rejoin --seed 1 --log ROLE,APLY
omits 'your own code'
cp "$testdata/lab.json" "$root/raft/"
cp "$work/old_table" "$steps/2B.json"

# A check fails its step if one seed gives two different runs, unless the real clock has ended the first.
mkdir "$work"/state{1,2}
FAKE_STATE=$work/state1 FAKE_RULES='Raft2B.Rejoin:1:fail-once' expect 1 '2B, step 2 of 2 (repairs): ' test 2B
says 'rule run.repeatable'
FAKE_STATE=$work/state2 FAKE_RULES='Raft2B.Rejoin:1:hang-once' expect 0 '2B: 100.0' test 2B
FAKE_RULES='*:*:liveness' expect 1 'Step2B.Appends fails with seed' test 2B

# Ctrl-C during the steps keeps the last report.
FAKE_SLEEP=600000 exits 130 python3 - "$tool" <<'END'
import contextlib, os, pty, sys
child, terminal = pty.fork()
if child == 0:
    os.execv(sys.argv[1], [sys.argv[1], "test", "2B"])
said = b""
while b" runs" not in said:
    said += os.read(terminal, 4096)
os.write(terminal, b"\x03")
with contextlib.suppress(OSError):  # after the last line
    while part := os.read(terminal, 4096):
        said += part
print(said.decode())
sys.exit(os.waitstatus_to_exitcode(os.waitpid(child, 0)[1]))
END
says 'interrupted before it had a result'
expect 0 'liveness: Step2B.Appends' report

# Everything else runs the whole stage, without the step checks.
FAKE_RULES='Step2B.Appends:*:safety'
for option in --all --rows --seeds=2 --seed=1 "--json=$work/results.json"; do
  expect 0 '10 tests, ' test 2B "$option"
done
exits 0 "$tool" test 2B
omits Step2B
exits 0 "$tool" list
omits Step2B
expect 1 'Step2B.Appends fails with seed' test Step2B

# A crash is always shown.
FAKE_RULES='Step2B.Appends:*:liveness;*:*:crash' expect 1 'Raft2B.BasicAgree crashes' test 2B
FAKE_RULES='Raft2B.BasicAgree:*:liveness;*:*:crash' expect 1 ' crashes with seed' test 2B --all
FAKE_RULES='Raft2B.Count:*:safety;Raft2B.Backup:*:crash' expect 1 'a crash in Raft2B.Backup' test 2B --all
says 'Raft2B.Count fails with seed'

# The whole stage stops at the simplest failure, also one of conduct. An own test does not hide the score.
FAKE_RULES='Raft2B.Count:10:conduct;Raft2B.Backup:2:safety'
for jobs in 1 8; do
  expect 1 '2B, after the last step: ' test 2B --jobs $jobs
  says 'Raft2B.Count fails with seed 10'
  omits 'other mistake'
  shows_no_score
done
FAKE_RULES='Mine.X:*:safety' expect 1 '100.0 of 100.0' test 2B own
says 'Mine.X fails with seed'

# Each failed test keeps its own seeds and strategy.
rm "$last"
FAKE_RULES='Raft2B.Backup:37:safety;Raft2B.Count:3:safety'
expect 1 'Raft2B.Backup fails with seed 37' test Backup --seeds 40
expect 0 'Other runs failed earlier' test Backup
expect 1 'seed 3' test Count --seed 3
expect 1 '2 tests, 2 runs: 0 passed' test --failed --rows
shows_no_score
FAKE_RULES='Raft2B.Backup:37:safety' expect 1 '1 of 2 failing tests now pass' test --failed
expect 1 'seed 3' test Count --strategy fifo
FAKE_RULES=''
expect 0 'Other runs failed earlier' test --failed
expect 0 'Next: run ./lab test 2B' test --failed
shows_no_score
expect 2 'no test has failed' test --failed
exits 0 "$tool" test Backup
says '2B: 14.0 of 14.0, for 1 of its 10 tests'

# The file of release 0.17.0.
echo '{"failed": ["Raft2B.Count"], "seeds": "5..7",
  "reported": {"test": "Raft2B.Count", "seed": 6, "strategy": "pct", "stop_at": "", "isolated": false},
  "stages": [{"name": "2A", "points": 65.5, "possible": 100, "seeds": 2, "code": ""}]}' >"$last"
FAKE_RULES='*:6:safety' expect 1 '1 test, 3 runs' test --failed --rows
says '--seed 6 --strategy pct'
grep -q 65.5 "$last" || fail "the old score is lost"

# A course's own table, as an editor on Windows saves it.
printf '\xef\xbb\xbf%s\r\n' '[{"title": "one", "text": [], "passes": ["Raft2D.Gone"]},
  {"title": "two", "text": [], "passes": ["Raft2D.SnapshotInit"]}]' >"$steps/2D.json"
FAKE_RULES='Raft2D.SnapshotInit:*:safety' expect 1 '2D, step 2 of 2 (two): ' test
says 'checked without Raft2D.Gone'
# If the very first check fails, an earlier stage may be unfinished.
FAKE_RULES='Raft2D.SnapshotInit:*:safety;Raft2B.Rejoin:*:safety' expect 1 'Step 2 of 2B fails too' test 2D
# Unless that check has passed before: then the changes are the better lead.
FAKE_RULES='' with_code 12 expect 0 '2D: 100.0' test 2D
FAKE_RULES='Raft2D.SnapshotInit:*:safety;Raft2B.Rejoin:*:safety' with_code 13 expect 1 'passed before' test 2D
omits 'fails too'
echo '[{"title": 3}]' >"$steps/2D.json"
expect 2 'steps/2D.json' test 2D
expect 0 '2D: 100.0' test 2D --all

finish
