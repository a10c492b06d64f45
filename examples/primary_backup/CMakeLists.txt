# A project of its own, which uses Raftlab as a library. Copy this folder to begin yours.
cmake_minimum_required(VERSION 3.25)
project(primary_backup LANGUAGES CXX)

set(RAFTLAB_URL "" CACHE STRING "Raftlab's git repository; if empty, an installed Raftlab is used")
if(RAFTLAB_URL)
  include(FetchContent)
  FetchContent_Declare(raftlab GIT_REPOSITORY "${RAFTLAB_URL}" GIT_TAG HEAD)  # name a commit to keep one version
  FetchContent_MakeAvailable(raftlab)
else()
  find_package(raftlab REQUIRED)
endif()

add_executable(primary_backup_tests primary_backup.cc primary_backup_test.cc)
target_link_libraries(primary_backup_tests PRIVATE raftlab::harness)

enable_testing()
# RAFTLAB_SEEDS=5000 ctest runs more seeds.
add_test(NAME split_brain COMMAND primary_backup_tests --gtest_filter=WithoutArbiter.* --default-seeds 200)
set_tests_properties(split_brain PROPERTIES PASS_REGULAR_EXPRESSION clients.linearizable)
add_test(NAME seeds COMMAND primary_backup_tests --gtest_filter=WithArbiter.* --default-seeds 200)
add_test(NAME search COMMAND primary_backup_tests --search WithArbiter.* --deviations 1)
