#!/usr/bin/env bash
# Part of Raftlab, under the MIT License (see LICENSE).
#
#   selftest/tree/apt_test.sh ROOT
#
# ./lab never removes a package, and does not take a failed download for a refusal. The real apt-get and dpkg work on a
# private root with tiny packages, so the machine stays as it is.
set -uo pipefail
source=$(realpath "${1:?the folder of the repository}")
# shellcheck source=selftest/checks.sh
. "$(dirname "$0")/../checks.sh"
system=$work/system tree="$work/my tree"
unset LAB_NO_INSTALL LAB_CONDA
export APT_CONFIG=$system/apt.conf DPKG_ADMINDIR=$system/var/lib/dpkg PATH=$work/bin:$PATH HOME=$work/home
mkdir "$work/bin" && printf '#!/bin/sh\nexec "$@"\n' >"$work/bin/sudo" && chmod +x "$work/bin/sudo"

# installed NAME [FIELD...] and offered NAME [FIELD...]. An offered package has the files in $work/NAME.
control() { printf '%s\n' "Package: $1" 'Version: 99' 'Architecture: all' 'Maintainer: nobody' 'Description: tiny' "${@:2}"; }
installed() {
  control "$@" 'Status: install ok installed' '' >>"$DPKG_ADMINDIR/status"
  : >"$DPKG_ADMINDIR/info/$1.list"
}
offered() {
  local file=$system/mirror/$1.deb
  mkdir -p "$work/$1/DEBIAN" && control "$@" >"$work/$1/DEBIAN/control"
  dpkg-deb --root-owner-group -Znone --build "$work/$1" "$file" &>/dev/null
  control "$@" "Filename: ./$1.deb" "Size: $(stat -c %s "$file")" "SHA256: $(sha256sum <"$file" | cut -c 1-64)" '' \
    >>"$system/mirror/Packages"
}
has() { [[ $(dpkg-query -W -f='${db:Status-Status}' "$1" 2>/dev/null) == installed ]]; }
# shellcheck disable=SC2317  # `exits` calls it
provide() { "$tree/lab" --provide x compiler "$@"; }

# system_without NAME: a new system that has all other packages of a build. The tree has no way to conda-forge.
system_without() {
  local name
  rm -rf "$system" "$tree"
  mkdir -p "$tree" "$DPKG_ADMINDIR"/{info,updates} "$system"/{mirror,etc/apt/{apt.conf,preferences,sources.list}.d} \
    "$system"/var/{log/apt,{cache/apt/archives,lib/apt/lists}/partial}
  cp "$source/lab" "$tree/"
  echo "deb [trusted=yes] copy:$system/mirror ./" >"$system/etc/apt/sources.list"
  cat >"$APT_CONFIG" <<END
Dir "$system/";
Dir::State::status "$DPKG_ADMINDIR/status";
APT::Sandbox::User "root";
DPkg::Options { "--root=$system"; "--log=$system/dpkg.log"; "--force-not-root"; "--force-bad-path"; };
END
  # shellcheck disable=SC2013  # words, not lines
  for name in $(sed -n '/^packages=/,/"$/p; /^packages+=/p' "$tree/lab" | sed 's/.*="//; s/"//; s/>=[0-9.]*//g'); do
    [[ $name == "$1" ]] || installed "$name"
  done
}

# Boost is unpacked beside the user's, and the compiler prefers it, also outside of CMake.
system_without libboost-fiber-dev
installed libboost1.74-dev && installed mine 'Depends: libboost1.74-dev'
mkdir -p "$work/libboost1.81-dev/usr/include/boost"
echo 'from the unpacked Boost' >"$work/libboost1.81-dev/usr/include/boost/version.hpp"
offered libboost1.81-dev 'Conflicts: libboost1.74-dev' && offered libboost-fiber1.81-dev 'Depends: libboost1.81-dev'
exits 0 provide
says 'conflicts with your Boost'
has mine || fail "the user's package is gone"
exits 0 provide
[[ ! -s $work/said ]] || fail "the second command repeats the set-up"
# apt gives up where it may not remove the other Boost. The result must be the same.
echo 'libboost1.74-dev hold' | dpkg --set-selections && rm -r "$tree/build"
exits 0 provide
says 'conflicts with your Boost'
# Neither result depends on the user's settings of apt. The hold decides how apt reports the conflict.
cp "$APT_CONFIG" "$work/plain.conf"
for name in Purge Download-Only Print-URIs Only-Upgrade Fix-Broken Assume-Yes Assume-No Trivial-Only AutomaticRemove; do
  echo "APT::Get::$name \"true\";"
done >>"$APT_CONFIG"
echo 'APT::Get::Remove "false"; APT::Cache::Installed "true"; APT::Color "true"; quiet "2";' >>"$APT_CONFIG"
for selection in hold install; do
  echo "libboost1.74-dev $selection" | dpkg --set-selections && rm -r "$tree/build"
  exits 0 provide
  [[ -f $tree/build/boost/usr/include/boost/version.hpp ]] || fail "with other settings of apt, Boost is not unpacked"
done
cp "$work/plain.conf" "$APT_CONFIG"
cat >"$work/use.cmake" <<END
set(CMAKE_CXX_COMPILER "$(command -v "${CXX:-c++}")")
include("$source/cmake/unpacked_boost.cmake")
raftlab_use_unpacked_boost("$tree/build/boost/usr")
execute_process(COMMAND "\${CMAKE_CXX_COMPILER}" -E -include boost/version.hpp -x c++ /dev/null)
END
if [[ ! -f $source/build/.conda ]]; then
  exits 0 cmake -P "$work/use.cmake"
  says 'from the unpacked Boost'
fi

# Any other conflict is named. An optional package with a conflict is not tried again.
system_without ninja-build
installed mine && offered ninja-build 'Conflicts: mine'
exits 3 provide
matches 'ninja-build only by removing mine.*conda-forge'
installed ninja-build && offered libdw-dev 'Conflicts: mine'
exits 0 provide '?libdw-dev'
says 'libdw-dev only by removing mine'
exits 0 provide '?libdw-dev'
[[ ! -s $work/said ]] || fail "the conflict is tried again"
has mine || fail "the user's package is gone"

# First the lists cannot be fetched, and then the packages.
system_without ninja-build
offered ninja-build && offered libdw-dev
mv "$system/mirror" "$system/away"
exits 3 provide '?libdw-dev'
says 'the download of the packages failed'
mkdir "$system/mirror" && mv "$system/away/Packages" "$system/mirror/"
exits 3 provide '?libdw-dev'
says 'the download of the packages failed'
mv "$system"/away/* "$system/mirror/"
exits 0 provide '?libdw-dev'
has libdw-dev || fail "a failed download counts as a refusal"

# No script installs without asking unless it forbids removals. Recipes of containers and CI start from a bare system.
unsafe=$(cd "$source" && grep -rnE --include=lab --include='*.sh' --include='*.py' 'apt.* install .*-q*y' lab cmake tools grading handout |
  grep -vF -- --no-remove)
is "the calls of apt that may remove packages" "$unsafe" ''

finish
