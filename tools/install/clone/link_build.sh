#!/usr/bin/env bash
# Part of Raftlab, under the MIT License (see LICENSE).
#
#   link_build.sh TARGET...
#
# ./lab has built these targets for a student's folder. This script puts the built files into build/student/, at their
# places in the students' package (../package/CMakeLists.txt). It takes no solution.
set -euo pipefail
shopt -s nullglob
prefix=$RAFTLAB_ROOT/build/student
programs=$prefix/lib/raftlab/programs
cd "$RAFTLAB_BUILD"

mkdir -p "$programs"/{archives,runner,serve,wordcount,tests}
for file in runner/{raftlab,linearize_command} serve/raftlab_serve wordcount/raftlab_wordcount tests/node_host; do
  [[ ! -f $file ]] || ln -sf "$PWD/$file" "$programs/$file"
done
for file in package/lib*_{archive,public_tests}.a tests/lib*_test_support.a tests/libtest_oracles.a sim/libsim_isolation.a; do
  [[ ! -f $file ]] || ln -sf "$PWD/$file" "$programs/archives/"
done
if [[ $* == *_for_folder* ]]; then
  cmake --install . --prefix "$prefix" --component raftlab_library >/dev/null
  # The ready objects come with the reference, so a folder compiles the given files itself.
  sed '/_ready /d' package/package.cmake >"$programs/package.cmake"
fi
printf '%s\n' "$@" >>"$programs/built"
