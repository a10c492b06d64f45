#!/usr/bin/env bash
# Part of Raftlab, under the MIT License (see LICENSE).
#
#   mutants_test.sh RAFTLAB ROOT
#
# Tests `./lab mutants` with a small zoo, made here from the reference solution: mutants that die, survive or cannot be
# built, and an interrupted run. Uses the tool's own build.
set -uo pipefail
tool=$1 root=$2
# shellcheck source=selftest/checks.sh
. "$(dirname "$0")/../checks.sh"
zoo=$work/zoo
mkdir -p "$zoo"/{raft,kvraft,shardkv}/{known_bugs,variants}

# header NAME HARD: prints the header of a known bug.
header() {
  printf '%s\n' "Number: ${1%%_*}" "Title: $1" 'Rule: Figure 2' 'Class: liveness' "Hard: $2" 'Stage: 2A' \
    'Killed by: InitialElection' 'Message: leader'
}

# mutant NAME HARD LINE...: makes a known bug with these lines below its header.
mutant() { { header "$1" "$2" && printf '%s\n' "${@:3}"; } >"$zoo/raft/known_bugs/$1.bug"; }

# control NAME SED: makes a control, as a folder, by applying SED to the reference.
control() {
  local folder=$zoo/raft/variants/$1
  mkdir -p "$folder"
  cp "$root"/raft/*.{h,cc} "$folder/"
  sed -i "$2" "$folder"/*.cc
  echo "The reference, or nearly." >"$folder/about.txt"
}

# expect EXIT_CODE TEXT ARGUMENT...: expects this exit code and text from ./lab mutants.
expect() {
  exits "$1" timeout 600 "$tool" mutants --zoo "$zoo" --out "$work/out" --jobs 1 "${@:3}" </dev/null
  matches "$2"
}

# seeds JSON: prints the results without times: each mutant's fate, and its tests with their seeds and verdicts.
seeds() { grep -vE '"(cpu_seconds|real_seconds)"|^ *[0-9.]+,?$' "$1"; }

# Quotes raft: `Raft::HandleVoteReply`, `votes_.insert(peer);`, `sim::Mutex mu_;`, `Raft::GetState`
count_vote=('In: Raft::HandleVoteReply' '- votes_.insert(peer);')
mutant M1_no_votes 1 "${count_vote[@]}" '+ (void)peer;'
mutant M2_other_header 3 'In: Raft' '  sim::Mutex mu_;' '+ int unused_ = 0;'
mutant M3_survivor 1 'In: Raft::GetState' '+ // The same.'
mutant M4_no_compile 1 'After: Raft::GetState' '+ #error no'
mutant M5_no_apply 2 'In: Raft::GetState' '- no'
control same ''
control deaf 's/^  votes_.insert(peer);/  (void)peer;/'

# Each result alone.
expect 0 'M1_no_votes +2A  1  killed +Raft2A[.][A-Za-z]+ seed 1,' M1
expect 0 'M1_no_votes is reported as raft[.][a-z-]+: ' M1 --write-witnesses
grep -q '^Message' "$zoo/raft/known_bugs/M1_no_votes.bug" && fail "the id has not replaced the message"
expect 0 'The failure names a listed rule for 1 of 1 \(100%\)' M1 --quick
sed -i 's/^Reported as: .*/Reported as: raft.one-vote/' "$zoo/raft/known_bugs/M1_no_votes.bug"
expect 1 'M1_no_votes: misnamed' M1 --write-witnesses
grep -qx 'Reported as: raft.one-vote' "$zoo/raft/known_bugs/M1_no_votes.bug" || fail "a listed id was replaced"
mutant M1_no_votes 1 "${count_vote[@]}" '+ (void)peer;'
expect 1 'M2_other_header +2A  3  open' M2 --seeds 1
grep -q 'run it with --seeds 100' "$work/said" || fail "an open bug has no advice"
expect 1 'M3_survivor: survived' M3 --quick
expect 1 'it does not compile' M4 --quick
grep -q 'error: #error no' "$work/said" || fail "the compiler is not heard"
expect 1 'it does not apply' M5 --quick
expect 0 'variant-same +-  passed' 'control-same' --quick
expect 1 'variant-deaf +-  failed' 'control-deaf' --quick
expect 0 '1 variant: 1 passed' --tests Raft2B.BasicAgree,Raft2C.Persist1 --seeds 2 same M1
[[ $(jq '.tests | length' "$work/out/results/control-same.json") == 2 ]] || fail "--tests runs other tests, too"

# A single bug has its report, with the lines of the changed source.
mutant M6_crash 1 "${count_vote[@]}" + + '+ *static_cast<volatile int*>(nullptr) = peer;'
IFS=: read -r file line _ < <(cd "$root" && grep -n '^  votes_.insert(peer);' raft/*.cc)
expect 0 "$file:$((line + 2)) [+] .*volatile int" M6 --tests Raft2A.InitialElection --seeds 1
grep -qE "$file:$((line + 2)) .*Raft::" "$work/said" || fail "the backtrace lacks the changed line"
grep -q 'kills nothing' "$work/said" && fail "a single bug has the table of tests"
read -ra replay < <(sed -n 's/^ *replay: //p' "$work/said")
grep -q '^crash: ' <<<"$("${replay[@]}" 2>&1)" || fail "the report's command does not replay the bug"

# Witnesses: found, recorded, used, and replaced.
bug=$zoo/raft/known_bugs/M6_crash.bug
sed -i 's/^Hard: 1/Hard: 2/' "$bug"
expect 0 'M6_crash: Raft2A[.][A-Za-z]+ 1$' M6 --quick
grep -q '^Witness' "$bug" && fail "a witness was recorded without --write-witnesses"
expect 0 'a new witness in 1 file' M6 --write-witnesses
grep -qE '^Witness: Raft2A[.][A-Za-z]+ 1$' "$bug" || fail "no witness was recorded"
sed -i 's/^Witness: .*/Witness: Raft2A.ReElection 7/' "$bug" && rm -r "$work/out/results"
expect 0 'killed +Raft2A.ReElection seed 7,' M6 --quick
[[ $(jq '[.witness, .tests[]] | map(.cpu_ms | length) | add' "$work/out/results/M6_crash.json") == 1 ]] ||
  fail "a bug with a witness needs more than one run"
sed -i 's/^Witness: .*/Witness: Raft2A.Renamed 7/' "$bug"
expect 0 'in place of Raft2A.Renamed 7' M6 --write-witnesses
[[ $(grep -c '^Witness: Raft2A.* 1$' "$bug") == 1 ]] || fail "the old witness was not replaced"
rm "$bug"
# A witness that passes kills nothing.
sed -i 's/^Hard: 1/&\nWitness: Raft2A.ReElection 1/' "$zoo/raft/known_bugs/M3_survivor.bug"
expect 1 'M3_survivor: survived' M3 --write-witnesses

# Only built.
expect 0 '/M1_no_votes[.][0-9a-f]+/libraft_server.so$' M1 --build-only
[[ -f $(<"$work/said") ]] || fail "there is no such shared object"
expect 2 'M4_no_compile does not compile' M4 --build-only

# All mutants together, and the reports.
expect 1 '5 known bugs: 1 killed, 2 survived, 2 broken' --quick --sample monday
grep -q 'again: ./lab mutants --quick --sample monday' "$work/said" || fail "how is it repeated?"
for file in mutants.html mutants.json results/M1_no_votes.json; do
  [[ -s $work/out/$file ]] || fail "no $file"
done

# An interrupted run that continues has the same result as an uninterrupted run.
: >"$work/said"  # so that the loop does not find the last command's output
"$tool" mutants --zoo "$zoo" --out "$work/out" --jobs 1 M1 same --seeds 5 >"$work/said" 2>&1 &
pid=$!
for ((i = 0; i < 600; ++i)); do
  grep -q '^M1' "$work/said" && break
  sleep 0.1
done
kill -INT $pid
wait $pid
[[ $? == 130 ]] || fail "the exit code after Ctrl-C is not 130"
grep -q 'again to resume' "$work/said" || fail "nothing about the interruption"
expect 0 '1 variant: 1 passed' M1 same --seeds 5
cp "$work/out/mutants.json" "$work/in_parts.json"
rm -r "$work/out/results"
expect 0 '1 variant: 1 passed' M1 same --seeds 5
[[ $(seeds "$work/in_parts.json") == "$(seeds "$work/out/mutants.json")" ]] ||
  fail "an interruption changes the result"

# Finished runs are not repeated: an edited result stays.
sed -i 's/"message": "[^"]/&EDITED /' "$work/out/results/M1_no_votes.json"
expect 0 'killed' M1 --seeds 5
grep -q EDITED "$work/out/mutants.json" || fail "what was known was run again"
# A changed mutant is run again.
mutant M1_no_votes 1 "${count_vote[@]}" '+ (void)peer;  // Changed.'
expect 0 'killed' M1 --seeds 5
grep -q EDITED "$work/out/mutants.json" && fail "what has changed was not run again"

# Services have their own tests, and run on the reference's Raft.
cp "$root"/tests/kvraft/known_bugs/K01_no_duplicate_detection.bug "$zoo/kvraft/known_bugs/"
cp "$root"/tests/shardkv/known_bugs/M05_served_before_its_data_is_in.bug "$zoo/shardkv/known_bugs/"
service=$zoo/kvraft/variants/service
mkdir -p "$service" "$zoo/kvraft/variants/nothing"
cp "$root"/kvraft/*.{h,cc} "$service/"
echo '// The same.' >>"$service/clerk.h"
echo "The reference." | tee "$service/about.txt" >"$zoo/kvraft/variants/nothing/about.txt"
expect 0 'K01_no_duplicate_detection +3A  1  killed +Kv3A[.][A-Za-z]+ seed 1,' K01 --quick
expect 0 'M05_served_before_its_data_is_in +4B  1  killed +Shard4B[.][A-Za-z]+ seed 1,' M05 --quick
expect 0 'variant-service +-  passed' control-service --quick
expect 1 'its folder has no C[+][+] file' control-nothing --quick
grep -q '"Raft2' "$work/out/results/control-service.json" && fail "a service ran the tests of lab 2"

# A bug may build on a variant, and a patch for the reference of an earlier release still fits.
mutant M7_on_a_variant 1 'Builds on: deaf' 'Source: a lecture' 'In: Raft::GetState' '+ // The same.'
expect 0 'Its source: a lecture' M7 --quick
{
  header M8_patch 1 && echo
  cat "$root/selftest/grading/testdata/earlier_release.diff"
} >"$zoo/raft/known_bugs/M8_patch.patch"
expect 0 'M8_patch +2A  1  killed' M8 --quick

# A seeded solution: each draw is another solution, with seeds of its own.
control seeded 's/^  votes_.insert(peer);/  if (!kDeaf.Flag("votes")) votes_.insert(peer);/'
printf '%s\n' '#pragma once' '#include "tests/harness/design_choice.h"' 'constexpr tests::DesignChoice kDeaf{"2A", "Deaf"};' \
  >"$zoo/raft/variants/seeded/design_choices.h"
echo '#include "raft/design_choices.h"' >>"$zoo/raft/variants/seeded/raft.h"
expect 1 '12 variants: [0-9]+ passed, [0-9]+ failed' --draws 12 --tests Raft2A.InitialElection
draw=$(sed -n 's/^variant-seeded-\([0-9]*\) .* failed .*/\1/p' "$work/said" | tail -1)
expect 1 "InitialElection, seed $draw," seeded --draws "$draw..$draw" --tests Raft2A.InitialElection
read -ra replay < <(sed -n 's/^ *replay: //p' "$work/said")
grep -q '^liveness: ' <<<"$(env "${replay[@]}" 2>&1)" || fail "the report's command does not replay the draw"
expect 2 'needs a seeded solution' same --draws 3
expect 2 'give a number up to' --draws many

# Generated edits. A test of 1A cannot find a mistake in the lock.
"$tool" mutants --generate 8 --sample monday kvserver --tests 1A --seeds 1 --out "$work/drawn" >"$work/said" 2>&1
[[ $? == 1 ]] || fail "a survivor does not give exit code 1"
grep -q 'Drew 8 of' "$work/said" || fail "not eight edits were drawn"
grep -qE '^[0-9] known bugs: [1-9] killed, [1-9] survived' "$work/said" || fail "not both kinds of generated edits"
grep -qE '^ +kvserver/lock.cc:[0-9]+ - ' "$work/said" || fail "a survivor has no diff"

# Wrong arguments.
expect 2 'no known bug or variant is called M9' M9
expect 2 'no stage is called 2Z' --stage 2Z
expect 2 'no test .*Bakup' --tests Bakup
expect 2 'none of these tests' M1 --tests 2B
expect 2 'expected the number of seeds' --seeds 3..5
expect 2 'it requires --quick' --sample monday

finish
