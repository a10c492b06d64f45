cmake_minimum_required(VERSION 3.25)
project(raftlab VERSION 0.23.0 LANGUAGES CXX)
if(NOT PROJECT_IS_TOP_LEVEL)
  include(cmake/subproject.cmake)
  return()
endif()

# LAB_STAFF begin
option(LAB_SOLUTION "Build the reference solution; OFF builds the skeleton that students receive" ON)
# LAB_STAFF end
option(LAB_ON_PAXOS "The services of labs 3 and 4 run on the log of lab P, and not on Raft" OFF)
option(LAB_ON_PUBLISHED_RAFT "The services run on the Raft in solution-2D/ or a later solution, and not on raft/" OFF)
set(LAB_SANITIZE "" CACHE STRING "Sanitizers for every target, as for -fsanitize= (address, undefined)")

if(NOT CMAKE_BUILD_TYPE)
  set(CMAKE_BUILD_TYPE Release)
endif()
set(CMAKE_CXX_STANDARD 20)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)  # there are none, and the search would switch the next option off
# Several sources are compiled as one file: that reads the headers once, and takes a third of the time. So names in
# their unnamed namespaces must differ. The preset small_units compiles each alone.
option(CMAKE_UNITY_BUILD "" ON)
set(CMAKE_UNITY_BUILD_BATCH_SIZE 48)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
# With frame pointers and line tables, failures carry file and line in every build. Asserts of
# ours are always on (CHECK-like), so NDEBUG only switches off those of the libraries.
# In DWARF 5, Debian 12's addr2line takes all sources that are compiled together for one. -gdwarf-4 also asks
# for all variables and types, which is slow to compile. So -g1 must come after it.
set(CMAKE_CXX_FLAGS_RELEASE "-O1 -gdwarf-4 -g1 -fno-omit-frame-pointer -DNDEBUG")
set(CMAKE_CXX_FLAGS_DEBUG "-O0 -g3")

if(LAB_ON_PUBLISHED_RAFT)
  file(GLOB published CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/solution-2[D-Z]/raft/raft.h)
  if(NOT published)
    message(FATAL_ERROR "This preset needs your course's solution-2D.tar.gz. Unpack it beside ./lab, and try again.")
  endif()
  list(GET published -1 published)
  string(REGEX REPLACE "/raft/raft.h$" "" raft_published "${published}")  # for raftlab_lab()
endif()

include(cmake/ignore_conda.cmake)
raftlab_ignore_conda()
include(cmake/raftlab.cmake)
enable_testing()

add_subdirectory(labgob)
add_subdirectory(sim)
add_subdirectory(labrpc)
add_subdirectory(report)
add_subdirectory(linearizability)
raftlab_find_labs(raftlab_labs)
if(LAB_ON_PAXOS AND NOT "PC" IN_LIST paxos_stages)
  message(FATAL_ERROR "This tree has no stage PC, which is the log on Paxos.")
endif()
foreach(lab ${raftlab_labs})
  raftlab_lab(${lab})
endforeach()
add_subdirectory(tests)
include(cmake/library.cmake)
# Scripts find the tools' programs at the top of the build folder.
add_subdirectory(tools/command_line command_line)
add_subdirectory(tools/runner runner)
if(EXISTS ${PROJECT_SOURCE_DIR}/tools/serve/CMakeLists.txt)  # not in each handout
  add_subdirectory(tools/serve serve)
endif()
if(TARGET mapreduce)
  add_subdirectory(tools/wordcount wordcount)
endif()
# LAB_STAFF begin
add_subdirectory(grading)
add_subdirectory(tools/install/package package)
include(selftest/declarations.cmake)
add_subdirectory(selftest)
add_subdirectory(handout/pages)
raftlab_list_checks()
find_package(benchmark QUIET)
if(benchmark_FOUND)
  add_subdirectory(bench EXCLUDE_FROM_ALL)
endif()
# LAB_STAFF end
