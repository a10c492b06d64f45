# One solution at home, in the zip of ./lab submit, and at the grader (tools/runner/solution/).
if(NOT TARGET raftlab_student_package)
  return()
endif()
set(here ${CMAKE_CURRENT_SOURCE_DIR})
set(python NEEDS git COMMAND ${CMAKE_COMMAND} -E env PYTHONPATH=${PROJECT_SOURCE_DIR}:${PROJECT_SOURCE_DIR}/selftest/package
    BUILD=${PROJECT_BINARY_DIR} LAB_NO_PRACTICE=1 python3 -B)
raftlab_check(one_solution RANK 2 ABOUT tools/launcher/testing.py ${python} ${here}/one_solution_test.py Everyday)
raftlab_check(one_solution_long LONG RANK 5 ${python} ${here}/one_solution_test.py Long)

set(stamps ABOUT raftlab_solution selftest/solution/fake_tools.sh COMMAND ${CMAKE_COMMAND} -E env PYTHONPATH=${PROJECT_SOURCE_DIR}
    BUILDER=$<TARGET_FILE:raftlab_solution> COMPILER=${CMAKE_CXX_COMPILER} NM_OPTIONS=${raftlab_nm_options})
raftlab_check(source_stamp COLD ${stamps} python3 -B ${here}/source_stamp_test.py Fake Real)
raftlab_check(source_stamp_long LONG COLD ${stamps} SEQUENCES=200 python3 -B ${here}/source_stamp_test.py)

raftlab_check(test_program_linker ABOUT cmake ${python} ${here}/linker_test.py)
# No raftlab_unit_test, because this source must have only the precompiled headers that a solution has.
raftlab_program(given_headers_test given_headers_test.cc labgob GTest::gtest_main)
raftlab_check(given_headers_test COMMAND given_headers_test)
