#!/usr/bin/env bash
# Part of Raftlab, under the MIT License (see LICENSE).
#
#   selftest/library/conda_choice_test.sh ROOT
#
# When does ./lab use conda-forge, and how? Stubs replace apt and conda's programs, so nothing is installed.
set -uo pipefail
# shellcheck source=selftest/checks.sh
. "$(dirname "$0")/../checks.sh"
bin=$work/bin root="$work/my tree"
mkdir "$bin" "$root" && (cd "${1:?the folder of the repository}" && cp --parents lab environment.yml cmake/conda.sh "$root/")
for program in bash cat cut df dirname dpkg env find flock grep id mkdir readlink realpath rm sed sha256sum sort tail touch tr uname; do
  ln -s "$(command -v "$program")" "$bin/"
done
unset LAB_PRESET LAB_NO_INSTALL LAB_CONDA MAMBA_EXE CONDA_EXE CONDA_PKGS_DIRS
export WORK=$work LAB_CONDA_DIR=$work/environments

stub() { printf '#!/bin/bash\n%s\n' "$2" >"$1" && chmod +x "$1"; }
# shellcheck disable=SC2016  # for the stub's shell
conda_stub() { stub "$1" 'echo "${0##*/} $*" >>"$WORK/calls"; mkdir -p "$4/bin"
  echo "$CONDA_PKGS_DIRS" >"$WORK/downloads"; [[ ! -e $WORK/offline ]] || { echo "the channel is out of reach"; exit 1; }'; }
# apt_has VERSION: all packages are available in this version, and none is installed.
apt_has() {
  stub "$bin/dpkg-query" 'exit 1'
  stub "$bin/apt-cache" "echo '  Candidate: $1'"
  stub "$bin/apt-get" 'exit 0'
  stub "$bin/sudo" 'exit 0'
}
start_anew() { rm -rf "$root/build" "$LAB_CONDA_DIR"; }

# expect CODE CALLS WORDS: `./lab install` ends with this code, after this many calls of conda, and says the words.
expect() {
  : >"$work/calls"
  PATH=$bin "$root/lab" install >"$work/said" 2>&1
  local code=$? calls
  calls=$(wc -l <"$work/calls")
  ((code == $1 && calls == $2)) && [[ $(cat "$work/said" "$work/calls") == *"$3"* ]] && return
  cat "$work/calls" >>"$work/said"
  fail "line ${BASH_LINENO[0]}: exit code $code after $calls calls; wanted $1 after $2, and \"$3\""
}

# A system without apt.
expect 3 0 'Install micromamba or conda'
for tool in conda mamba micromamba; do
  start_anew && conda_stub "$bin/$tool"
  expect 0 1 "$tool create --yes --prefix $LAB_CONDA_DIR/conda-"
done
expect 0 0 ''
rm -r "$root/build"  # another tree shares the environment
expect 0 0 'Using conda-forge instead.'

# An unfinished environment is made again, and only from conda-forge.
start_anew && touch "$work/offline"
expect 3 1 'micromamba could not make the environment'
says 'the channel is out of reach'
is 'the place of the downloads' "$(<"$work/downloads")" "$LAB_CONDA_DIR/packages"
rm "$work/offline"
expect 0 1 '--override-channels --channel conda-forge gxx=15.3.0 '

# An update with other packages gets another environment, and a new configuration. Windows has saved this file.
mkdir "$root/build/release" && touch "$root"/build/release/{CMakeCache.txt,build.ninja}
echo '  - jq' >>"$root/environment.yml" && sed -i 's/$/\r/' "$root/environment.yml"
LAB_NO_INSTALL=1 expect 3 0 'LAB_NO_INSTALL is set'
expect 0 1 ' jq'
! grep -q $'\r' "$work/calls" || fail "a call has a carriage return"
[[ ! -e $root/build/release/build.ninja ]] || fail "the old build.ninja stays"

start_anew
LAB_CONDA_DIR="$work/a b" expect 3 0 'a path without spaces'

# conda-forge lacks one package on Arm.
start_anew && expect 0 1 ' cmark-gfm '
start_anew && mv "$bin/uname" "$work/" && stub "$bin/uname" 'echo aarch64'
expect 0 1 ' sysroot_linux-aarch64=2.28 '
! grep -q cmark-gfm "$work/calls" || fail "cmark-gfm is requested on Arm"
mv "$work/uname" "$bin/"

# apt comes first, unless its packages are too old or the user says otherwise.
start_anew && apt_has 99
expect 0 0 'installing packages'
LAB_CONDA=1 expect 0 1 'from conda-forge'
start_anew && apt_has 10
expect 0 1 'this system is too old'

# In a shell, conda is a function, and only a variable names the program.
start_anew && rm "$bin"/{conda,mamba,micromamba} && conda_stub "$work/conda"
CONDA_EXE=$work/conda expect 0 1 'conda create'

finish
