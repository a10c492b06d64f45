if(LAB_SOLUTION AND NOT LAB_SANITIZE AND NOT CMAKE_CXX_COMPILER_ID MATCHES Clang)
  raftlab_check(explain ABOUT tests/explain tests/raft ${pictures}
                COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/explain_test.sh $<TARGET_FILE:raftlab_staff> ${PROJECT_BINARY_DIR})
  set(reports NEEDS python3 COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/reports_test.py $<TARGET_FILE:raftlab_staff> ${PROJECT_BINARY_DIR})
  raftlab_check(reports_and_races ABOUT ${run_reports} tests/raft tests/kvraft selftest/explain/zoo ${reports} Reports Races)
  raftlab_check(races_of_variants LONG ${reports} Variants)
  raftlab_check(explain_known_bugs SOAK NEEDS python3
                COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/known_bugs.py $<TARGET_FILE:raftlab_staff> ${PROJECT_BINARY_DIR})
endif()
