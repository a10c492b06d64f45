# The project that `./lab doctor` builds. It looks for the libraries as Raftlab's own build does. Its program includes
# only a small header of each, so that it compiles at once.
cmake_minimum_required(VERSION 3.25)
project(trial LANGUAGES CXX)
include("${FRAMEWORK}/cmake/ignore_conda.cmake")
raftlab_ignore_conda()
if(CMAKE_CXX_COMPILER_ID STREQUAL GNU AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 12)
  message(FATAL_ERROR "g++ is ${CMAKE_CXX_COMPILER_VERSION}, and Raftlab needs 12")
endif()

set(missing)
macro(need name)
  find_package(${name} ${ARGN} QUIET)
  if(NOT ${name}_FOUND)
    list(APPEND missing ${name})
  endif()
endmacro()
need(Boost 1.81 CONFIG COMPONENTS fiber context)
foreach(name absl GTest nlohmann_json ZLIB)
  need(${name})
endforeach()
if(BUILDS_FRAMEWORK)
  foreach(name CLI11 pugixml PkgConfig)
    need(${name})
  endforeach()
  if(PkgConfig_FOUND)
    pkg_check_modules(SECCOMP QUIET libseccomp)
  endif()
  if(NOT SECCOMP_FOUND)
    list(APPEND missing libseccomp)
  endif()
  find_path(LIBDW_HEADERS elfutils/libdw.h)
  find_library(LIBDW libdw.so)
  if(LIBDW_HEADERS AND LIBDW)
    message(STATUS "libdw: ${LIBDW}")
  endif()
endif()
if(missing)
  list(JOIN missing ", " missing)
  message(FATAL_ERROR "these libraries are missing or too old: ${missing}")
endif()
message(STATUS "versions: ${CMAKE_CXX_COMPILER_ID} ${CMAKE_CXX_COMPILER_VERSION}, CMake ${CMAKE_VERSION}, "
               "Boost ${Boost_VERSION}, Abseil ${absl_VERSION}")

file(WRITE "${PROJECT_BINARY_DIR}/trial.cc" [[
#include <boost/context/stack_traits.hpp>
#include <concepts>
#include <zlib.h>
#include "absl/base/log_severity.h"
int main() { return boost::context::stack_traits::page_size() > 0 && zlibVersion() != nullptr ? 0 : 1; }
]])
add_executable(trial "${PROJECT_BINARY_DIR}/trial.cc")
target_compile_features(trial PRIVATE cxx_std_20)
set_target_properties(trial PROPERTIES CXX_SCAN_FOR_MODULES OFF)
target_link_libraries(trial PRIVATE Boost::fiber Boost::context absl::strings GTest::gtest ZLIB::ZLIB)
