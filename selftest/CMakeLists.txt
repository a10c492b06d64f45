# The tests of Raftlab itself, which `./lab selftest` runs. Each folder tests the folder of the same name; tree/ has the
# checks of the source tree, releases/ those of earlier releases, and standard/ those of standard C++ on a machine.
set(tool $<TARGET_FILE:raftlab_staff>)
raftlab_precompile(selftest_precompiled <filesystem> <fstream> <gmock/gmock.h> <gtest/gtest.h>)
target_link_libraries(selftest_precompiled PRIVATE GTest::gmock)
foreach(folder sim standard labgob labrpc linearizability kv coord oracles runner serve wordcount storage shortcuts library package grading handout practice course manual tree viewer explain lint releases)
  add_subdirectory(${folder})
endforeach()
