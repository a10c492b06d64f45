# The tests of the lab pages.

# clang's -Wthread-safety refuses some of the known bugs that the pages show. Sanitizers find nothing in a page.
if(LAB_SOLUTION AND NOT LAB_SANITIZE AND NOT CMAKE_CXX_COMPILER_ID MATCHES Clang)
  raftlab_check(lab_pages ABOUT handout/pages electives tests/*/*_test.cc tests/*/*/*_test.cc tools/runner/results/report_* tools/launcher/commands.ini *.h
                NEEDS python3 COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/check_pages --build ${PROJECT_BINARY_DIR})
  raftlab_check(lab_page_commands LONG NEEDS python3
                COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/check_pages --build ${PROJECT_BINARY_DIR} --all)
  raftlab_check(lab_figures LONG NEEDS python3 chromium
                COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/make_figures --check --build ${PROJECT_BINARY_DIR})
  # Before 2C, students have an empty Persist(): 2A and 2B pass without it. It is a known bug of 2C.
  set(unsaved "server=$($1 mutants --build-only P18_nothing_saved) && $2 --server $server --seeds 5 --gtest_filter=$3")
  foreach(stage 2A 2B)
    raftlab_check(lab_unsaved_${stage} LONG COMMAND sh -c ${unsaved} sh $<TARGET_FILE:raftlab_staff>
                                                    $<TARGET_FILE:raft_tests_loaded> Raft${stage}.*)
  endforeach()
endif()
