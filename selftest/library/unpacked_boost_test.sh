#!/usr/bin/env bash
# Part of Raftlab, under the MIT License (see LICENSE).
#
#   selftest/library/unpacked_boost_test.sh ROOT
#
# find_package() finds a library that was installed from a clone with an unpacked Boost, also after the clone is deleted
# and the prefix is moved. The clone has only Raftlab's CMake files, and a mock of a Boost that no system has.
set -uo pipefail
source=$(realpath "${1:?the folder of the repository}")
# shellcheck source=selftest/checks.sh
. "$(dirname "$0")/../checks.sh"
[[ ! -f $source/build/.conda ]] || { echo 'skipped: conda-forge has its own Boost' && exit 77; }
clone="$work/my clone"
boost=$clone/build/boost/usr
config=$boost/lib/$("${CXX:-c++}" -print-multiarch)/cmake/Boost-1.999.0
mkdir -p "$config" "$boost/include/boost" "$work/project" && touch "$boost/unpacked.txt"
echo 'constexpr bool kIsUnpacked = true;' >"$boost/include/boost/version.hpp"
printf 'set(PACKAGE_VERSION 1.999.0)\nset(PACKAGE_VERSION_EXACT TRUE)\n' >"$config/BoostConfigVersion.cmake"
cat >"$config/BoostConfig.cmake" <<'END'
add_library(Boost::fiber INTERFACE IMPORTED)
target_include_directories(Boost::fiber INTERFACE "${CMAKE_CURRENT_LIST_DIR}/../../../../include")
END
cat >"$clone/CMakeLists.txt" <<END
cmake_minimum_required(VERSION 3.25)
project(clone CXX)
include("$source/cmake/unpacked_boost.cmake")
raftlab_use_unpacked_boost("$boost")
find_package(absl REQUIRED)
find_package(Boost 1.999.0 CONFIG REQUIRED)
configure_file("$source/cmake/raftlabConfig.cmake.in" package/raftlabConfig.cmake @ONLY)
file(WRITE "\${PROJECT_BINARY_DIR}/package/raftlabTargets.cmake" "")
file(WRITE "\${PROJECT_BINARY_DIR}/package/races.cmake" "function(raftlab_instrument_users)\nendfunction()")
install(DIRECTORY "\${PROJECT_BINARY_DIR}/package/" DESTINATION lib/cmake/raftlab COMPONENT raftlab_library)
$(grep '^raftlab_install_unpacked_boost' "$source/cmake/library.cmake")
END
cat >"$work/project/CMakeLists.txt" <<'END'
cmake_minimum_required(VERSION 3.25)
project(user CXX)
find_package(raftlab REQUIRED)
add_library(user OBJECT user.cc)
target_link_libraries(user Boost::fiber)
END
printf '#include <boost/version.hpp>\nstatic_assert(kIsUnpacked);\n' >"$work/project/user.cc"

exits 0 cmake -G Ninja -S "$clone" -B "$clone/build/release"
exits 0 cmake --install "$clone/build/release" --component raftlab_library --prefix "$work/prefix"
rm -r "$clone" && mv "$work/prefix" "$work/moved prefix"
exits 0 cmake -G Ninja -S "$work/project" -B "$work/build" -Draftlab_DIR="$work/moved prefix/lib/cmake/raftlab"
exits 0 cmake --build "$work/build"
finish
