# A project of its own, which uses Raftlab as a library. Copy this folder to begin yours.
cmake_minimum_required(VERSION 3.25)
project(register LANGUAGES CXX)

set(RAFTLAB_URL "" CACHE STRING "Raftlab's git repository; if empty, an installed Raftlab is used")
if(RAFTLAB_URL)
  include(FetchContent)
  FetchContent_Declare(raftlab GIT_REPOSITORY "${RAFTLAB_URL}" GIT_TAG HEAD)  # name a commit to keep one version
  FetchContent_MakeAvailable(raftlab)
else()
  find_package(raftlab REQUIRED)
endif()

add_executable(register_tests register.cc register_test.cc)
target_link_libraries(register_tests PRIVATE
  raftlab::sim raftlab::labrpc raftlab::labgob raftlab::linearizability raftlab::harness)

enable_testing()
# RAFTLAB_SEEDS=5000 ctest runs more seeds.
add_test(NAME register COMMAND register_tests --default-seeds 200)
