if(LAB_SOLUTION AND NOT LAB_SANITIZE AND NOT CMAKE_CXX_COMPILER_ID MATCHES Clang)
  raftlab_check(run_pages ABOUT ${pictures} tests/kvserver tests/raft tests/kvraft tests/shardkv electives/tests/mapreduce
                COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/run_pages_test.sh
                                  $<TARGET_FILE:raftlab_staff> ${PROJECT_BINARY_DIR})
  raftlab_check(lab_pictures LONG COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/lab_pictures_test.sh
                                          $<TARGET_FILE:raftlab_staff> ${PROJECT_BINARY_DIR})
endif()
