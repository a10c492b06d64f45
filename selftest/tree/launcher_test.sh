#!/usr/bin/env bash
# Part of Raftlab, under the MIT License (see LICENSE).
#
#   selftest/tree/launcher_test.sh ROOT BUILD
#
# Tests the launcher ./lab of the repository ROOT on simulated systems: stubs replace the programs that it calls. Checks
# its packages, locks and messages. Nothing is installed or built.
set -uo pipefail
launcher=$(realpath "${1:?the folder of the repository}")/lab
# shellcheck source=selftest/checks.sh
. "$(dirname "$0")/../checks.sh"
trap 'kill $(jobs -p) 2>/dev/null; rm -rf "$work"' EXIT
trap 'exit 143' TERM
bin=$work/bin root=$work/root
export WORK=$work
unset MAMBA_EXE CONDA_EXE LAB_CONDA LAB_PRESET LAB_NO_INSTALL CMAKE_BUILD_PARALLEL_LEVEL CXX

# ---- The simulated system. ----

mkdir -p "$bin" "$root" && (cd "$1" && cp --parents CMake{Lists.txt,Presets.json} lab tools/__init__.py tools/launcher/*.{py,ini} environment.yml \
  cmake/{conda.sh,machine_faults.ini} \
  {raft,kvraft}/lab.json handout/*.py handout/{course,manual}/*.py tests/raft/known_bugs/E02_* tools/serve/labs/{kv,}raft.cc "$root/")
ln -s "$(python3 -c 'import sys; print(sys.executable)')" "$bin/python3"
for program in bash cat chmod cmp cp cut dirname dpkg env flock grep mkdir readlink rm sed sh sort tail touch true uname; do
  ln -s "$(type -P "$program")" "$bin/"
done
stub() { { echo '#!/bin/bash'; cat; } >"$bin/$1" && chmod +x "$bin/$1"; }
# Each line of $work/installed and $work/available has a package and its version.
stub dpkg-query <<'END'
sed -n "s/^${!#} /installed /p" "$WORK/installed"
END
stub apt-cache <<'END'
case $1 in
  policy) [[ ${LC_ALL-} == C || ${LANGUAGE-} != de ]] && word=Candidate || word=Installationskandidat
          sed -n "s/^$2 /  $word: /p" "$WORK/available" ;;
  pkgnames) grep -h "^$2" "$WORK/installed" "$WORK/available" | cut -d' ' -f1 ;;
esac
END
stub apt-get <<'END'
echo "Reading package lists..."
[[ -z ${APT_OFFLINE-} || $* != *update ]] || { echo "E: The repository has no Release file."; exit 100; }
[[ " $* " == *" install "* && $1 != --simulate ]] || exit 0
echo "$*" >>"$WORK/apt"
[[ " $* " != *" ${APT_CONFLICT-none} "* ]] || exit 100
[[ -z ${APT_ERROR-} ]] || { echo "Waiting for cache lock: held by process 7"; echo "E: $APT_ERROR"; exit 100; }
for package in "$@"; do grep "^$package " "$WORK/available" >>"$WORK/installed"; done
exit 0
END
stub sudo <<<'exec "$@"'
stub cmake <<'END'
if [[ $1 == --list-presets ]]; then echo '"release" "debug" "asan" "mine"'; exit; fi
echo "${CXX-}" >"$WORK/compiler"
echo "${LANGUAGE-} $LANG" >"$WORK/locale"
mkdir -p "build/$2"/{runner,grading,serve} && touch "build/$2/build.ninja"
cat >"build/$2/runner/raftlab" <<'TOOL'
#!/bin/bash
echo "the tool runs: $* (${RAFTLAB_BUILD##*/})"
echo "$RAFTLAB_PYTHON $CMAKE_BUILD_PARALLEL_LEVEL $RAFTLAB_JOBS" >"$WORK/decisions"
[[ $* != "test suspect"* ]] ||
  { reply=${RAFTLAB_REQUEST#*'"reply": "'}; echo "{\"suspect\": [\"raft_tests\", \"$2\", \"--seed\", \"7\"]}" >"${reply%%\"*}"; exit 1; }
TOOL
mkdir "build/$2/tests" && cat >"build/$2/tests/raft_tests" <<'TEST'
#!/bin/bash
[[ $* == *--from* ]] || echo '   0.000s a line of the log'
printf 'crash: the test runs: %s\n' "$*"
[[ $1 != suspect-guilty ]] || echo "ERROR: AddressSanitizer: heap-use-after-free" >&2
TEST
chmod +x "build/$2/runner/raftlab" "build/$2/tests/raft_tests"
for tool in grading/raftlab_{staff,reference} serve/raftlab_serve; do cp "build/$2/runner/raftlab" "build/$2/$tool"; done
END
# A build waits after its first step while its folder has a pipe "go".
stub ninja <<'END'
[[ " $* " != *" -n "* ]] || exit 0
[[ " $* " != *" -t "* ]] || { for ((i = 0; i < ${SOURCES-0}; ++i)); do echo "c++ -c $i.cc"; done; exit 0; }
echo "${*:5}" >>"$WORK/built"
echo "${*:3:2}" >"$WORK/jobs"
echo "[1/2] Building a.o"
[[ -z ${NINJA_ERROR-} ]] || { echo "ninja: error: $NINJA_ERROR"; exit 1; }
[[ ! -p $2/go ]] || cat "$2/go"
echo "[2/2] Linking a"
END

# system INSTALLED AVAILABLE: sets the system's packages; both arguments are words NAME=VERSION.
system() {
  rm -rf "$root/build" "$work/apt"
  tr ' =' '\n ' <<<"$1" >"$work/installed"
  tr ' =' '\n ' <<<"$2" >"$work/available"
}
lab() { (cd "$root" && PATH=$bin ./lab "$@") >"$work/said" 2>&1; }

expect() { # CODE WORDS...: of the last command
  local code=$1 got=$2 words
  shift 2
  ((code == got)) || fail "exit code $got instead of $code"
  for words in "$@"; do says "$words"; done
}

# ---- Packages. ----

# All packages of the launcher's list, in sufficient versions.
all=$(sed -n '/^packages=/,/"$/p; /^packages+=/p' "$launcher" | sed 's/.*="//; s/"//; s/>=[0-9.]*/=99/g' | xargs -n 1 |
  sed '/=/!s/$/=1/' | grep -v boost | xargs)

system "$all" "$all libboost-fiber-dev=1.74.0.3 libboost-fiber1.74-dev=1.74.0 libboost-fiber1.81-dev=1.81.0"
LANGUAGE=de lab test 2A
expect 0 $? 'the tool runs: test 2A'
grep -q 'install .* libboost-fiber1.81-dev$' "$work/apt" || fail "Boost 1.81 was not chosen where 1.74 is the default"
is "CMake's locale" "$(<"$work/locale")" ' C.UTF-8'
read -r python build_jobs jobs <"$work/decisions"
"$python" -c 'import tomllib' || fail "the tool did not get the launcher's Python"
((build_jobs >= 1 && build_jobs <= jobs && jobs <= $(nproc))) || fail "the tool got $build_jobs and $jobs jobs"
CMAKE_BUILD_PARALLEL_LEVEL=77 lab build
is "ninja's jobs" "$(<"$work/jobs")" '-j 77'
! grep -q -e -qq "$work/apt" || fail "apt would wait for its lock in silence"

# The stamp of an earlier release, or of another machine with the same home, proves nothing.
system "$all libboost-fiber-dev=1.74" "$all libboost-fiber1.81-dev=1.81.0"
mkdir "$root/build" && sed -n '/^packages=/,/"$/p; /^packages+=/p' "$launcher" | sed 's/.*="//; s/"//' | xargs >"$root/build/.installed-build"
lab build
grep -qs 'install .* libboost-fiber1.81-dev$' "$work/apt" || fail "an old stamp hides the wrong Boost"

system "$all" "$all"
lab build
says 'still missing or too old: libboost-fiber-dev>=1.81'
[[ ! -e $root/build/.installed-build ]] || fail "the stamp says that all is well"

# A first command runs apt once, for its own packages only, and keeps apt's output in a log.
system "$all" "libboost-fiber-dev=1.99 libdw-dev=0.188 node-prismjs=1.29 gdb=13"
CMAKE_BUILD_PARALLEL_LEVEL=2 SOURCES=45 lab test 2A
expect 0 $? 'installing packages for ./lab test: libboost-fiber-dev libdw-dev' 'the first build takes roughly 3 min'
is "the runs of apt" "$(sed 's/.*recommends //' "$work/apt")" 'libdw-dev libboost-fiber-dev'
! grep -q 'Reading package' "$work/said" || fail "apt's output is on the screen"
grep -q 'Reading package' "$root/build/apt.log" || fail "apt's output is not in its log"
SOURCES=45 lab test 2A
! grep -q 'first build\|packages' "$work/said" || fail "the second command repeats the set-up"

system "$all" "libboost-fiber-dev=1.99 libdw-dev=0.188 node-prismjs=1.29"
APT_OFFLINE=1 APT_ERROR='You have held broken packages.' lab grade --reference
expect 3 $? 'Waiting for cache lock' "(You have held broken packages); its output is in $root/build/apt.log"
is "the runs of apt" "$(sed 's/.*recommends //' "$work/apt")" libboost-fiber-dev

# A conflict costs only that package, and a network failure is no refusal.
system "$all libboost-fiber-dev=1.99" "jq=1 chromium=1 zip=1"
APT_CONFLICT=chromium lab --provide x compiler '?jq chromium' '?zip'
expect 0 $? 'continuing without chromium.'
system "$all libboost-fiber-dev=1.99" ""
APT_OFFLINE=1 lab test 2A && echo 'libdw-dev 1' >"$work/available" && lab test 2A
grep -qs 'install .* libdw-dev$' "$work/apt" || fail "a package was given up after a network failure"

# A missing debugger is no reason for another compiler.
system "$all libboost-fiber-dev=1.99" "gdb=13" && stub micromamba <<<'echo "conda runs"'
APT_CONFLICT=gdb lab install
expect 3 $? 'apt could not install'
! grep -q conda "$work/said" || fail "the tree has switched to conda-forge"
rm "$bin/micromamba"

system "$all" "$all libboost-fiber-dev=1.83.0.2 libboost-fiber1.83-dev=1.83.0 libboost-fiber1.88-dev=1.88.0"
lab build
expect 0 $?
grep -q 'install .* libboost-fiber-dev$' "$work/apt" || fail "the default Boost was not chosen where it will do"

system "$all gdb=13 python3-markdown-it=2.1 python3-pygments=2.14 libdw-dev=0.188 node-prismjs=1.29 libboost-fiber1.88-dev=1.88.0" "$all"
lab install
expect 0 $?
[[ ! -f $work/apt ]] || fail "packages were installed, though a newer Boost was there"

system "$all libboost-fiber-dev=1.99" "gdb=13"
lab build && touch -d 2000-01-01 "$root"/build/release/{CMakeCache.txt,build.ninja} && lab install
[[ $root/build/release/CMakeCache.txt -nt $root/build/release/build.ninja ]] || fail "CMake does not learn of new packages"

system "$all libboost-fiber-dev=1.99" "jq=1.6"
(cd "$1" && cp --parents selftest/selftest.sh "$root/") && lab selftest --quick
grep -qs 'install .* jq$' "$work/apt" || fail "the quick checks did not get jq"

NINJA_ERROR="unknown target 'x'" lab build
expect 3 $? "ninja: error: unknown target 'x'" 'fix the first error'

system "" "${all//cmake=99/cmake=3.18.4-2} libboost-fiber-dev=1.99"
lab test 2A
expect 3 $? 'this system is too old: its cmake is 3.18.4-2, and Raftlab needs 3.25' 'Reopen in Container'

if ((EUID == 0)); then
  mv "$bin/sudo" "$work/" && system "$all" "$all libboost-fiber-dev=1.99" && chmod -R a+rwX "$work"
  (cd "$root" && PATH=$bin "$(command -v setpriv)" --reuid=65534 --clear-groups ./lab test 2A) >"$work/said" 2>&1
  expect 3 $? 'only root can install' 'apt-get install libboost-fiber-dev' 'Reopen in Container'
  mv "$work/sudo" "$bin/"
fi

# sudo comes after the names of the packages, and an optional package is asked for only once.
as_student() {
  local user=()
  ((EUID != 0)) || { chmod -R a+rwX "$work" && user=("$(command -v setpriv)" --reuid=65534 --clear-groups); }
  (cd "$root" && HOME=$work PATH=$bin "${user[@]}" ./lab "$@") >"$work/said" 2>&1
}
system "$all libboost-fiber-dev=1.99 gdb=13 python3-markdown-it=2.1 python3-pygments=2.14 node-prismjs=1.29" "libdw-dev=0.188"
stub sudo <<<'echo "sudo: a terminal is required to read the password" >&2; exit 1'
as_student replay Raft2B.Backup --state
stub sudo <<<'echo "sudo: 3 incorrect password attempts" >&2; exit 1'
as_student replay Raft2B.Backup --state
expect 0 $? 'sudo did not accept the password' 'the tool runs: replay'
stub sudo <<<'echo "student is not in the sudoers file." >&2; exit 1'
as_student replay Raft2B.Backup --state
expect 0 $? 'continuing without libdw-dev' 'the tool runs: replay'
head -n 1 "$work/said" | grep -q 'asking for sudo.*: libdw-dev. LAB_NO_INSTALL=1' || fail "sudo came before the names"
as_student replay Raft2B.Backup --state
expect 0 $? 'the tool runs: replay'
! grep -q sudo "$work/said" || fail "the refusal was forgotten"
stub sudo <<<'exec "$@"'
as_student install
grep -qs 'install .* libdw-dev$' "$work/apt" || fail "./lab install did not ask again"

# A wrong password does not switch the tree to conda-forge either.
system "$all" "libboost-fiber-dev=1.99"
stub sudo <<<'echo "sudo: 3 incorrect password attempts" >&2; exit 1' && stub micromamba <<<'exit 0' && stub id <<<'echo sudo'
as_student test 2A
expect 3 $? 'sudo did not accept the password'
! grep -q conda "$work/said" || fail "a typo has led to conda-forge"
rm "$bin"/{micromamba,id} && stub sudo <<<'exec "$@"'

mv "$bin/apt-get" "$work/" && system "" ""
lab test 2A
expect 3 $? 'only on Debian and Ubuntu, and this is' 'Install micromamba or conda' 'Reopen in Container'
(($(wc -l <"$work/said") == 2)) || fail "more than a sentence and a command"

# A Mac gets the container first, also if it has micromamba.
rm "$bin/uname" && stub uname <<<'echo Darwin' && stub micromamba <<<'exit 1'
lab test 2A
expect 3 $?
matches '^lab: on macOS, Raftlab runs in its container'
lab --version
expect 0 $? 'Raftlab '
rm "$bin"/{uname,micromamba} && ln -s "$(command -v uname)" "$bin/"
mv "$work/apt-get" "$bin/"

# A system without Python gets it before the launcher starts, and nothing else.
sed 's,/usr/bin/python3,/no/python3,' "$launcher" >"$root/lab" && mv "$bin/python3" "$work/"
system "" "python3=3.11.2"
for words in '' --help 'test 2A -h' '--preset asan start --help'; do
  # shellcheck disable=SC2086  # several words
  lab $words
  expect 0 $? 'Usage: ./lab' '  replay'
done
for command in completion doctor; do
  lab $command
  expect 3 $? 'needs Python 3.11'
done
[[ ! -e $work/apt ]] || fail "a command that installs nothing has installed Python"
lab status
grep -qs 'install .*recommends python3$' "$work/apt" || fail "Python was not installed"
system "" "$all libboost-fiber-dev=1.99" && lab grade --reference
[[ $(<"$work/apt") == *cmake*python3* && $(wc -l <"$work/apt") == 1 ]] || fail "Python did not come along with the compiler"
cp "$launcher" "$root/lab" && mv "$work/python3" "$bin/"

# The user's own conda environment stays out of a build with the packages of apt.
system "$all libboost-fiber-dev=1.99" "$all"
mkdir -p "$work"/conda/{bin,conda-meta} && printf '#!/bin/bash\nexit 1\n' >"$work/conda/bin/cmake" && chmod +x "$work/conda/bin/cmake"
(cd "$root" && PATH=$work/conda/bin:$bin CXX=$work/conda/bin/g++ ./lab test 2A) >"$work/said" 2>&1
expect 0 $? 'the tool runs: test 2A'
[[ $(<"$work/compiler") != *conda* ]] || fail "CMake got the compiler of a conda environment"

# So does another compiler in PATH.
system "$all libboost-fiber-dev=1.99" "$all"
stub c++ <<<'exit 1' && lab build && rm "$bin/c++"
[[ ! -x /usr/bin/c++ ]] || is "CMake's compiler" "$(<"$work/compiler")" /usr/bin/c++

# ---- Builds: their steps show at once, and only builds in the same folder wait for each other. ----

# await FILE WORDS: waits until the file contains the words. The time limit of ctest ends a test that waits in vain.
await() { until grep -qsF -- "$2" "$1"; do sleep 0.05; done; }

system "$all libboost-fiber-dev=1.99" "$all"
mkdir -p "$root/build/release" && mkfifo "$root/build/release/go"
(cd "$root" && PATH=$bin exec ./lab test 2A) >"$work/first" 2>&1 &
first=$!
await "$work/first" '[1/2] Building a.o'
(cd "$root" && PATH=$bin exec ./lab test 2B) >"$work/second" 2>&1 &
await "$work/second" "waiting for another command, which builds in build/release: ./lab test 2A (process $first)"
lab --preset debug test 2C
expect 0 $? 'the tool runs: test 2C'
exec {go}>"$root/build/release/go" && rm "$root/build/release/go" && exec {go}>&-
wait
cat "$work/first" "$work/second" >"$work/said"
expect 0 0 'the tool runs: test 2A' 'the tool runs: test 2B'

# ---- A command builds what it runs, and no other labs. ----

# builds TARGETS COMMAND...
builds() {
  : >"$work/built"
  lab "${@:2}"
  [[ $(xargs <"$work/built") == "$1" ]] || fail "./lab ${*:2} did not build $1"
}
builds 'raftlab raft_tests raft_judge raft_server node_host raftlab_variables' test 2a --seeds 3
builds 'raftlab raft_tests raftlab_variables' --preset asan test 2A
echo '{"configurePresets": [{"name": "mine", "inherits": ["asan"]}]}' >"$root/CMakeUserPresets.json"
builds 'raftlab raft_tests raftlab_variables' --preset mine test 2A  # its sanitizer counts, and not its name
builds 'raftlab kvraft_judge' list 3
both_labs='raftlab raft_tests kvraft_tests raft_judge kvraft_judge raft_server kvraft_server node_host raftlab_variables'
builds "$both_labs" test 2A --seed 1 3B
builds "$both_labs" test 2A backup
builds "$both_labs" test --seeds 2
builds "$both_labs" test --json after2A.json
builds 'raftlab raft_tests raft_judge raft_server node_host raftlab_variables' test --json 3B 2A
builds 'raftlab raft_tests raftlab_variables' replay --seed 3 Raft2B.Backup
builds 'raftlab kvraft_tests kvraft_judge kvraft_server node_host' build --isolated 3
builds 'raftlab raft_tests raftlab_variables' explain Raft2B.Backup --seed 3
builds 'raftlab_reference raft_tests kvraft_tests' grade --reference
builds 'raftlab_reference raft_tests' grade --reference --stages 2A,2B,2C,2D
builds 'raftlab_reference raft_tests' grade --stages 2A --reference=true
builds 'raftlab_reference raft_tests kvraft_tests' grade --reference --stages=2X,3A
builds 'raftlab_staff raft_tests raft_judge raft_server node_host' build 2A --isolated --staff
builds 'raftlab_staff raft_tests raft_judge raft_server node_host' replay Raft2B.Backup --submission ada
builds 'raftlab_serve kvraft_server' serve
builds 'raftlab_serve raft_server' serve --lab=2
builds 'raftlab_staff raft_tests raft_tests_loaded raft_server' mutants E02 --quick
builds 'raftlab_staff raft_tests raft_tests_loaded raft_server' mutants 'E*'
builds 'raftlab_staff raft_tests raft_tests_loaded raft_server' mutants --zoo tests
builds '' status
echo '{"failed": 3, "reported": null, "stages": [{"name": "2A"}]}' >"$root/.raftlab/last.json"  # damaged
lab status
expect 0 $? '2A  Leader election' 'not tested'
builds raftlab replay
echo '{"failed": ["Kv3A.Basic"], "reported": {"test": "Raft2B.Backup", "strategy": "mix"}, "stages": []}' >"$root/.raftlab/last.json"
builds 'raftlab kvraft_tests kvraft_judge kvraft_server node_host raftlab_variables' test --failed
builds 'raftlab raft_tests raftlab_variables' replay
builds 'raftlab raft_tests raftlab_variables' replay --state 3.2
builds 'raftlab kvraft_tests raftlab_variables' replay --state Kv3A.Basic --seed 1

# A grading needs the labs of its stages, and those that its folder has already.
builds 'raftlab_staff kvraft_tests kvraft_judge kvraft_server node_host' grade class --stages 3A --out grades
mkdir -p "$root"/grades/{received/ada/2A-0123,submissions} && echo '{"schema": "raftlab-class-7"}' >"$root/grades/grades.json"
builds 'raftlab_staff raft_tests' export csv grades
builds 'raftlab_staff raft_tests raft_judge raft_server node_host' grade class --stages 2B --out grades
builds 'raftlab_staff raft_tests kvraft_tests raft_judge kvraft_judge raft_server kvraft_server node_host' grade class --stages 3A --out grades
echo '{"schema": "raftlab-class-3"}' >"$root/grades/grades.json"
builds 'raftlab_staff raft_tests kvraft_tests' export csv grades

# A mistake needs no build.
builds '' search
says 'NAMES is required'
builds '' test --seeds
says '--seeds needs a value'
builds '' test --sedes 3
lab test --sedes 3
expect 2 $? 'the nearest is --seeds'
lab --version
expect 0 $? "Raftlab $(sed -n 's/^CMAKE_PROJECT_VERSION:STATIC=//p' "$2/CMakeCache.txt")"

# ---- Help needs no package and no build. ----

system "" "$all"
mkdir "$root/mapreduce" && cp "$1/electives/mapreduce/lab.json" "$root/mapreduce/"
lab completion -- ''
commands=$(<"$work/said")
(($(wc -l <<<"$commands") > 30)) || fail "the completion offers too few commands"
for command in $commands; do
  lab "$command" --help
  expect 0 $? "Usage: ./lab $command"
done
builds '' test 2A -h
expect 0 0 '--seeds' '--course'
lab help test
expect 0 $? 'Usage: ./lab test'
lab help grade --reference
expect 0 $? 'Usage: ./lab grade --reference'
lab tset --help
expect 2 $? 'there is no command tset'
[[ ! -e $work/apt && ! -e $root/build ]] || fail "--help has installed or built something"

# ---- A new command is one row of the table. ----

system "$all libboost-fiber-dev=1.99" "$all sl=5"
cat >>"$root/tools/launcher/commands.ini" <<'END'

[commands.greet]
summary = greet the servers
about = Greets the servers of a stage.
program = runner/raftlab hello
packages = sl
targets = {lab}_server
labs = STAGE
completes = stages
[commands.greet.examples]
greet 2A = greet those of 2A
[commands.greet.arguments]
STAGE = as in 2A
--loudly = with a raised voice
END
builds 'raftlab kvraft_server' greet 3A --loudly
says 'the tool runs: hello 3A --loudly'
grep -q 'install .* sl$' "$work/apt" || fail "the new command did not get its package"
lab --help
matches '^  \./lab greet +greet the servers$'
lab greet --help
expect 0 $? 'Usage: ./lab greet STAGE [OPTION...]' 'with a raised voice' './lab greet 2A'
for words in 'gre=greet' 'greet --l=--loudly' 'greet 3B=3B'; do
  # shellcheck disable=SC2086  # several words
  lab completion -- ${words%=*}
  is "the completion of ${words%=*}" "$(<"$work/said")" "${words#*=}"
done
(cd "$root" && PATH=$bin python3 -Bc 'import pathlib, runpy
print(runpy.run_path("'"$1"'/tools/publish/commands_page.py")["commands_text"](pathlib.Path.cwd()))') >"$work/said"
says "\`--loudly\`: with a raised voice"

# ---- The debugger gets the debug build, unless the user has chosen a preset. ----

system "$all libboost-fiber-dev=1.99 gdb=13" "$all"
lab replay Raft2B.Backup --gdb
expect 0 $? '--gdb (debug)'
lab --preset asan replay Raft2B.Backup --gdb
expect 0 $? '--gdb (asan)'
LAB_PRESET=release lab replay Raft2B.Backup --gdb
expect 0 $? '--gdb (release)'

# ---- A run with signs of a memory error. ----

lab test suspect
expect 1 $? 'the tool runs: test suspect' 'looks for a memory error' 'found no error'
lab test suspect-guilty
expect 1 $? 'crash: the test runs: suspect-guilty --seed 7' 'build/asan/details.txt'
! grep -q 'a line of the log' "$work/said" || fail "the log hides the sanitizer's report"
lab test 2A
expect 0 $?
! grep -q 'memory error' "$work/said" || fail "an old run was looked at again"

finish
