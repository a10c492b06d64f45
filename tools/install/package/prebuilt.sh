# shellcheck shell=bash disable=SC2034,SC2154  # ./lab shares its variables and functions with this file
# Part of Raftlab, under the MIT License (see LICENSE).
#
# ./lab reads this file in the staff's copy of the source (unpack.sh). There, build/installed/ has links to the
# installed programs. Only a command that needs other targets starts a build.

LAB_NO_INSTALL=1
[[ $command != interview ]] || build=$root/build/installed

make_targets() {
  local target
  build=$root/build/installed
  for target in "$@"; do
    [[ $preset == release && -n $(find "$root/build/installed" -mindepth 2 -name "$target" -o -name "lib$target.so") ]] ||
      build=$root/build/$preset
  done
  [[ $build == */installed ]] || { hold "$preset" "builds in build/$preset" && configure && build_targets "$@" && let_go; }
}
