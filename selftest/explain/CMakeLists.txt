if(LAB_SOLUTION AND NOT LAB_SANITIZE AND NOT CMAKE_CXX_COMPILER_ID MATCHES Clang)
  raftlab_check(explain COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/explain_test.sh $<TARGET_FILE:raftlab_staff> ${PROJECT_BINARY_DIR})
  raftlab_check(reports_name_the_step LONG COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/steps_test.sh $<TARGET_FILE:raftlab_staff>)
  set(hints NEEDS python3 COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/hints_test.py $<TARGET_FILE:raftlab_staff>)
  raftlab_check(some_hints ${hints} acquire-writes-lock-name)
  raftlab_check(hints_of_all_labs LONG RANK 5 ${hints})
  raftlab_check(explain_known_bugs SOAK NEEDS python3
                COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/known_bugs.py $<TARGET_FILE:raftlab_staff> ${PROJECT_BINARY_DIR})
endif()
