#!/usr/bin/env bash
# Part of Raftlab, under the MIT License (see LICENSE).
#
#   grading/gradescope/autograder_test.sh TOOL SOURCE FOLDER [BUILD]
#
# Makes an autograder from a copy of the tree SOURCE, and uses it in FOLDER like Gradescope: unpacks it, runs setup.sh
# once, and runs run_autograder for several submissions, with and without a working bubblewrap. With BUILD, a build
# of SOURCE, the test is shorter: it builds nothing, and grades only two submissions.
set -uo pipefail

(($# == 3 || $# == 4)) || { echo "usage: $0 TOOL SOURCE FOLDER [BUILD]" >&2; exit 2; }
for program in git zip unzip python3 setpriv; do
  command -v "$program" >/dev/null || { echo "skipped: $program is not installed"; exit 77; }
done
((EUID == 0)) || { echo "skipped: Gradescope runs an autograder as root, and this is not root"; exit 77; }
tool=$1 tree=$2 folder=$3 build=${4-}
mkdir -p "$folder" && folder=$(realpath "$folder") || exit 2
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
repository=$folder/repository out=$folder/out log=$folder/log failures=0
export RAFTLAB_AUTOGRADER=$folder/autograder GIT_CONFIG_GLOBAL=/dev/null GIT_CONFIG_SYSTEM=/dev/null
autograder=$RAFTLAB_AUTOGRADER
if command -v ccache >/dev/null; then
  export CMAKE_CXX_COMPILER_LAUNCHER=ccache CCACHE_DIR=${CCACHE_DIR:-$folder/ccache} CCACHE_NOHASHDIR=1
  export CCACHE_BASEDIR=$autograder/source/raftlab
fi

fail() {
  echo "FAILED: $1"
  [[ -z ${2-} ]] || tail -n 25 "$2" | sed 's/^/    | /'
  failures=$((failures + 1))
}

finish() {
  ((failures == 0)) && echo "all as it should be" && rm -rf "$repository" "$out" "$autograder"
  exit $((failures > 0))
}

# lab EXIT_CODE TEXT ARGUMENT...: expects this exit code and text from ./lab gradescope in the repository.
lab() {
  local code=$1 text=$2 got=0
  shift 2
  RAFTLAB_ROOT=$repository "$tool" gradescope "$@" >"$log" 2>&1 </dev/null || got=$?
  [[ $got == "$code" ]] || fail "gradescope $*: exit code $got, wanted $code" "$log"
  grep -qF -- "$text" "$log" || fail "gradescope $*: wanted the text: $text" "$log"
}

# submit FILE...: makes the next submission from only these files.
submit() {
  rm -rf "$autograder/submission" "$autograder/results" && mkdir -p "$autograder/submission" "$autograder/results"
  (($# == 0)) || cp "$@" "$autograder/submission/"
}

# run WHAT CONDITION TEXT [PATH]: runs run_autograder with this PATH. Expects valid results that satisfy CONDITION,
# and TEXT in the output for instructors.
run() {
  (cd "$autograder" && PATH=${4-$PATH} ./run_autograder) >"$autograder/results/stdout" 2>&1 || fail "$1: exit code $?" "$autograder/results/stdout"
  check "$1" "$2"
  grep -qF -- "$3" "$autograder/results/stdout" || fail "$1: wanted the text: $3" "$autograder/results/stdout"
}
check() {
  python3 "$here/check_results.py" "$autograder/results/results.json" "$2" >"$log" || fail "$1" "$log"
  [[ -z $(find "$autograder/results" -mindepth 1 ! -name results.json ! -name stdout) ]] || fail "$1: something else is in results/"
}

as_sandbox_user() { setpriv --reuid=65533 --regid=65533 --clear-groups "$@" 2>/dev/null; }

# kill_tree SIGNAL PID: sends the signal to the process and all its descendants.
kill_tree() {
  local child
  for child in $(ps -o pid= --ppid "$2"); do kill_tree "$1" "$child"; done
  kill -"$1" "$2" 2>/dev/null
}

# ---- Arguments. ----

rm -rf "$repository" "$out" "$autograder" && mkdir -p "$repository" "$out" "$autograder"
tar -C "$tree" --exclude=./build --exclude='./build-*' --exclude=./out --exclude=./.git -c . | tar -C "$repository" -x
# Some tests are hidden, and count as one. A build of SOURCE cannot know of it.
hidden=0
if [[ -z $build ]]; then
  hidden=1
  mv "$repository/tests/raft/2a/raft_2a_directed_votes_test.cc" "$repository/tests/raft/raft_2a_votes_hidden_test.cc"
fi
tests_2a=$((hidden + $(find "$repository/tests/raft" -name 'raft_2a*_test.cc' ! -name '*_hidden_test.cc' -exec cat {} + | grep -c '^LAB_TEST(Raft')))
git -C "$repository" init -q && git -C "$repository" add -A &&
  git -C "$repository" -c user.name=T -c user.email=t@example.com commit -qm tree || exit 2
zip=$out/autograder.zip key=$out/key
echo 'a course key for tests, of no value' >"$key"
echo short >"$out/short"

lab 2 'which stages?'
lab 2 'which stages?' 2A --stages 2B
lab 2 'no stage is called 2X' 2X
lab 2 'no stage is called 9' --stages 2A,9
lab 2 '--seeds 0' 2A --seeds 0
lab 2 '--minutes 4: expected a whole number from 5 to 40.' 2A --minutes 4
lab 2 '--visibility later: expected hidden' 2A --visibility later
lab 2 'needs at least 16' 2A --key-file "$out/short"
lab 2 'No such file or directory' 2A --out "$out/none/x.zip"
echo >>"$repository/README.md"
lab 1 'tracked files differ from it (README.md)' 2A --out "$zip"
git -C "$repository" checkout -q README.md
[[ ! -e $zip ]] || fail "a zip was written in spite of an error"

LAB_MICROMAMBA=$key lab 1 'not a standalone program' 2A --out "$zip"

# ---- The zip. ----

# A small program stands for micromamba, which this system does not need.
[[ $(uname -m) != x86_64 ]] || export LAB_MICROMAMBA=/bin/false

# The default is the seeds of `grade`, with as much time as they need.
lab 0 'stages 2A, planned seeds, a limit of 10 minutes' 2A --out "$out/other.zip"
lab 0 'stages 2A,2B, 200 seeds, a limit of 40 minutes' 2B --seeds 200 --out "$out/other.zip"
lab 0 'stages 2A, 2 seeds, a limit of 10 minutes' 2A --seeds 2 --key-file "$key" --out "$zip"
lab 0 'wrote' --stages 2A --seeds 2 --key-file "$key" --out "$out/again.zip"
cmp "$zip" "$out/again.zip" || fail "made again, the autograder has other bytes"
git clone -q "$repository" "$out/clone" && (umask 077 && TZ=Asia/Tokyo PYTHONPATH=$out/clone python3 -BPm handout autograder \
  2A 2 10 hidden "$key" "$out/clone.zip" 2>"$log")
[[ -z $(unzip -l "$zip" | awk 'NR > 3 && NF == 4 && $2 != "2000-01-01"') ]] || fail "the zip has other times than one"
cmp "$zip" "$out/clone.zip" || fail "made from a clone, the autograder has other bytes" "$log"

unzip -q "$zip" -d "$autograder/source" || fail "unzip cannot unpack it"
for name in setup.sh run_autograder raftlab/lab; do
  [[ -x $autograder/source/$name ]] || fail "the zip has no $name that can be run"
done
[[ -z ${LAB_MICROMAMBA-} ]] || cmp -s /bin/false "$autograder/source/bin/micromamba" || fail "the zip has no micromamba"
cmp -s "$key" "$autograder/source/course.key" || fail "the zip has no key"
[[ -f $autograder/source/raftlab/tests/raft/2a/raft_2a_test.cc ]] || fail "the zip has no tests"
unzip -p "$out/other.zip" course.key | cmp -s - "$out/course.key" || fail "a key was not made, or not kept"
mkdir "$out/reference"
for path in $(cd "$repository" && python3 -B -c 'from handout.labs import lab_in; print(*lab_in("raft").reference())'); do
  cp "$repository/$path" "$out/reference"
  cmp -s "$repository/$path" "$repository/handout/skeletons/$path" && continue
  cmp -s "$repository/$path" "$autograder/source/raftlab/$path" && fail "the zip has the solution's $path"
done

# ---- The image. ----

if [[ -n $build ]]; then
  mkdir -p "$autograder/source/raftlab/build" && ln -s "$(realpath "$build")" "$autograder/source/raftlab/build/release"
  chmod o= "$autograder/source"
else
  LAB_NO_INSTALL=1 bash "$autograder/source/setup.sh" >"$log" 2>&1 || { fail "setup.sh" "$log"; exit 1; }
fi
grep -qE 'lab: line [0-9]+:|unused parameter' "$log" && fail "setup.sh complains" "$log"
cp "$autograder/source/run_autograder" "$autograder/"
echo '{"users": []}' >"$autograder/submission_metadata.json"

# ---- Submissions. ----

skeleton=("$repository/handout/skeletons/raft/"*)
# A PATH with all programs except bubblewrap.
mkdir "$out/bin" && ln -s /usr/bin/* /usr/sbin/* "$out/bin/" 2>/dev/null
rm -f "$out/bin/bwrap"

# Without a sandbox, the tool grades only with --no-sandbox.
if (export PATH=$out/bin RAFTLAB_ROOT=$repository; "$tool" grade "$out/reference" --stages 2A --out "$out/refused" >"$log" 2>&1); then
  fail "without bubblewrap, submissions are graded"
fi
grep -q 'bubblewrap util-linux` installs it. --no-sandbox' "$log" || fail "without bubblewrap" "$log"

submit "$out/reference"/*
run "the reference" "score == 100 and len(tests) == $tests_2a"' and all(t["status"] == "passed" for t in tests)' \
  'run_autograder: graded in'
if bwrap --unshare-all --ro-bind / / true 2>/dev/null && grep -qF 'limits alone' "$autograder/results/stdout"; then
  fail "the reference: bubblewrap works, but was not used" "$autograder/results/stdout"
fi
if [[ -n $build ]]; then
  submit "${skeleton[@]}"
  run "a skeleton" "score == 0 and len(tests) == $tests_2a"' and all(t["status"] == "failed" for t in tests)' 'run_autograder: graded in'
  finish
fi

run "the reference, without bubblewrap" "score == 100 and len(tests) == $tests_2a" \
  'Student code runs with limits alone, as user 65533' "$out/bin"

# Student code cannot read these files, although it can enter the folders above them.
echo open >"$autograder/open" && chmod 644 "$autograder/open"
if as_sandbox_user test -r "$autograder/open"; then
  for path in source/settings.sh source/course.key source/raftlab/tests/raft/2a/raft_2a_test.cc submission/raft.cc \
    submission_metadata.json results/results.json results/stdout run_autograder; do
    [[ -e $autograder/$path ]] || fail "there is no $path"
    as_sandbox_user test -r "$autograder/$path" && fail "student code can read $path"
  done
  for path in . source results results/results.json run_autograder; do
    as_sandbox_user test -w "$autograder/$path" && fail "student code can write $path"
  done
  submit "${skeleton[@]}"
  printf '#include "%s"\n' "$autograder/open" "$autograder/source/raftlab/tests/raft/2a/raft_2a_test.cc" "$autograder/source/course.key" \
    >>"$autograder/submission/raft.cc"
  run "a curious one, without bubblewrap" 'score == 0 and output.count("Permission denied") >= 1 and "Raft2A" not in output' \
    'limits alone' "$out/bin"
else
  echo "skipped: $folder is closed to other users, so the test cannot see what the autograder itself closes"
fi

sed -i 's/^visibility=hidden /visibility=after_published /' "$autograder/source/settings.sh"
submit "${skeleton[@]}"
run "a skeleton" "score == 0 and len(tests) == $tests_2a"' and all(t["status"] == "failed" for t in tests)' 'run_autograder: graded in'
check "a skeleton: tests that are not public" \
  '[t["name"] for t in tests if t["visibility"] == "after_published"] == ["hidden tests of 2A"] and "LateVote" not in str(results)'
check "a skeleton: seeds from the key" 'all(t["extra_data"]["seed"] > 10**6 for t in tests if "hidden" not in t["name"])'
echo '{"assignment": {"due_date": "2999-01-01T00:00:00.000000-08:00"}}' >"$autograder/submission_metadata.json"
submit "${skeleton[@]}"
run "before the deadline" 'score == 0 and "--seed (secret until the deadline)" in str(results)' 'run_autograder: graded in'
check "before the deadline: no seed is named" 'not any("seed" in t["extra_data"] for t in tests)'
echo '{"users": []}' >"$autograder/submission_metadata.json"

submit "${skeleton[@]}"
echo 'int broken = "no number";' >>"$autograder/submission/raft.cc"
run "a build error" 'score == 0 and "raft/raft.cc" in output and "invalid conversion" in output' 'run_autograder: graded in'
submit
run "an empty submission" 'score == 0 and "raft.cc" in output' 'run_autograder: graded in'
submit "$repository/README.md" "$repository/LICENSE"
run "files of other names" 'score == 0 and "raft.cc" in output' '1 graded in'

# ---- Faults and interrupted runs. ----

submit "$out/reference"/*
(cd "$autograder" && exec ./run_autograder >/dev/null 2>&1) &
while [[ ! -s $autograder/results/results.json ]]; do sleep 0.05; done
kill_tree KILL $!
wait 2>/dev/null
rm -f "$autograder/results/.results.json"
check "a run that was killed" 'score == 0 and "cut off" in output and "not the fault" in output'

submit "$out/reference"/*
(cd "$autograder" && exec ./run_autograder >/dev/null 2>&1) &
until ps -o comm= --ppid $! | grep -qx timeout; do sleep 0.05; done
kill -TERM $!
wait 2>/dev/null
check "a run that was stopped" 'score == 0 and "not the fault" in output'

raftlab=$autograder/source/raftlab/build/release/grading/raftlab_staff
# broken WHAT PROGRAM CONDITION TEXT: like run, but with the shell script PROGRAM in place of the tool.
broken() {
  submit "$out/reference"/*
  printf '#!/bin/sh\n%s\n' "$2" >"$raftlab.broken" && chmod +x "$raftlab.broken" && mv "$raftlab.broken" "$raftlab"
  run "$1" "$3" "$4"
}
broken "a fault" 'echo secret; exit 3' 'score == 0 and "not the fault" in output and "secret" not in output' 'exit code 3'
broken "no time left" 'exit 124' 'score == 0 and "within 10 minutes" in output' 'was not over after 510 s.'
broken "no score" '[ "$1" = grade ] || echo "{}" >'"$autograder"'/results/.results.json' \
  'score == 0 and "not the fault" in output' 'exit code 0'

chown -R 65533:65533 "$autograder" && submit && chown -R 65533:65533 "$autograder"
as_sandbox_user bash "$autograder/run_autograder" >"$log" || fail "without privileges: exit code $?" "$log"
grep -qF 'it must run as root' "$log" || fail "without privileges" "$log"
check "without privileges" 'score == 0 and "not the fault" in output'

finish
