#!/usr/bin/env bash
# Part of Raftlab, under the MIT License (see LICENSE).
#
# `./lab package` builds the programs and becomes this script. LAB_PACKAGES has the launcher's list of system packages.
set -uo pipefail
fail() { echo "lab: $2" >&2; exit "$1"; }

prefix='' components=(raftlab student staff) parsed=''
while (($#)); do
  case $1 in
    --prefix | --prefix=*)
      if [[ $1 == *=* ]]; then prefix=${1#*=}; else prefix=${2-} && shift; fi
      [[ -n $prefix && $prefix != -* ]] || fail 2 "--prefix needs a folder, as in --prefix ~/.local."
      prefix=${prefix/#\~\//$HOME/} parsed+=$'--prefix given\n' ;;
    --without-staff) components=(raftlab student) parsed+=$'--without-staff given\n' ;;
    *) fail 2 "package has no option $1; \`./lab package --help\` shows all." ;;
  esac
  shift
done
[[ -n $prefix ]] || command -v dpkg-query >/dev/null ||
  fail 2 "this system has no Debian packages. Install into a folder instead: ./lab package --prefix ~/.local"
[[ -z ${RAFTLAB_PARSE_ONLY-} ]] || { printf %s "$parsed"; exit 100; }
build=$RAFTLAB_BUILD log=$RAFTLAB_BUILD/package/log.txt

if [[ -n $prefix ]]; then
  prefix=$(realpath -m -- "$prefix")
  mkdir -p "$prefix" 2>/dev/null
  [[ -d $prefix && -w $prefix ]] || fail 2 "cannot write to $prefix; name a folder of yours."
  for component in "${components[@]}"; do
    cmake --install "$build" --prefix "$prefix" --component "$component" >"$log" || fail 3 "the installation has failed."
  done
  echo "Installed $prefix/bin/raftlab."
  [[ :$PATH: == *":$prefix/bin:"* ]] || printf 'Add its folder to your PATH: export PATH=%q:%s\n' "$prefix/bin" "\$PATH"
  exit 0
fi

# installed_as WORD...: prints the dependencies for words such as cmake>=3.25. The compiled code fits only the installed
# Boost, whose name has its version.
installed_as() {
  local boost
  boost=$(sed -nE 's/^#define BOOST_LIB_VERSION "([0-9]+)_([0-9]+).*/\1.\2/p' /usr/include/boost/version.hpp)
  printf '%s\n' "$@" | sed -E -e "s/^libboost-fiber-dev.*/libboost-fiber$boost-dev/" -e 's/^g\+\+>=.*/g++/' \
    -e 's/^python3$/python3>=3.11/; s/>=(.*)/ (>= \1)/; /^build-essential$/d' | paste -sd,
}
# The students' build needs the headers of these libraries, and their tool needs these programs.
# shellcheck disable=SC2086  # a list of words
mapfile -t students < <(printf '%s\n' $LAB_PACKAGES |
  grep -E '^(g\+\+|cmake|ninja|python3|binutils|bubblewrap|libboost|libabsl|libgtest|libgmock|nlohmann|zlib)')
version=$("$RAFTLAB_ROOT/lab" --version) version=${version#* }
# shellcheck disable=SC2086
settings=(-D "CPACK_COMPONENTS_ALL=$(IFS=';' && echo "${components[*]}");debian"
          -D "CPACK_DEBIAN_STUDENTS_PACKAGE_DEPENDS=$(installed_as "${students[@]}")"
          -D "CPACK_DEBIAN_STAFF_PACKAGE_DEPENDS=raftlab (= $version),$(installed_as $LAB_PACKAGES)")
[[ -z ${DEBEMAIL-} ]] || settings+=(-D "CPACK_DEBIAN_PACKAGE_MAINTAINER=${DEBFULLNAME:-Raftlab maintainers} <$DEBEMAIL>")

made=$build/package/made out=$RAFTLAB_ROOT/build/packages
rm -rf "$made" && umask 022
echo "lab: packing" >&2
cpack --config "$build/CPackConfig.cmake" "${settings[@]}" >"$log" || fail 3 "CPack has failed; its output is in $log."
mkdir -p "$out" && rm -f "$out"/raftlab_*.deb "$out"/raftlab-staff_*.deb && mv "$made"/*.deb "$out/" || exit 3
rm -rf "$made"
du -h "$out"/*.deb
