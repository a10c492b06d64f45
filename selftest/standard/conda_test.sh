#!/usr/bin/env bash
# Part of Raftlab, under the MIT License (see LICENSE).
#
#   conda_test.sh SOURCE WORK
#
# Builds the table of standard programs with the packages of environment.yml, and runs it in one process and isolated.
# It also replays the zoo of types, whose layouts differ from Debian's.
# WORK keeps the environment and the build for the next time. RAFTLAB_CONDA_PREFIX names an existing environment.
set -euo pipefail
source=$1 work=$2
prefix=${RAFTLAB_CONDA_PREFIX:-$work/environment}

if [[ -z ${RAFTLAB_CONDA_PREFIX-} ]] && ! cmp -s "$source/environment.yml" "$work/environment.yml"; then
  rm -rf "$work" && mkdir -p "$work"
  micromamba create --yes --quiet --prefix "$prefix" --override-channels --channel conda-forge --file "$source/environment.yml"
  cp "$source/environment.yml" "$work/"
fi

export PATH=$prefix/bin:$PATH CXX=$prefix/bin/g++ CMAKE_PREFIX_PATH=$prefix PKG_CONFIG_PATH=$prefix/lib/pkgconfig
unset CXXFLAGS LDFLAGS CPATH CPLUS_INCLUDE_PATH LIBRARY_PATH
cmake -S "$source" -B "$work/build" -G Ninja -DCMAKE_BUILD_TYPE=Release >/dev/null
cmake --build "$work/build" --target standard_test zoo --parallel "${CMAKE_BUILD_PARALLEL_LEVEL:-2}"
"$work/build/selftest/standard/standard_test"
"$source/selftest/variables/zoo_test.py" "$work/build/selftest/zoo"
